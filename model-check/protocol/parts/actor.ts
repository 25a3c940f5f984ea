/** Creates the checker's actors from the handlers of a protocol. */

import { markSelfValidating } from '../../gateway/field-wrappers.ts';
import { callInBothOrders } from './both-orders.ts';
import { createRestart } from './crashes.ts';
import type { HandlerEvent } from './events.ts';
import { createGatherStep } from './gather.ts';
import { HandlerRunner, listHandlerNames } from './handler-runner.ts';
import { HandlerRuns } from './handler-runs.ts';
import { withGuardedThis } from './handlers.ts';
import { validateBehaviour } from './misuse.ts';
import type { Any, AnyActor, Behaviour, ProtocolActor, Typed } from './types.ts';

export function createActor<S, M extends Typed>(
  name: string,
  behaviour: Behaviour<S, M>,
): ProtocolActor<S, M> {
  validateBehaviour(name, behaviour);
  const guarded = withGuardedThis(behaviour);
  const {
    state: initial,
    initials = [initial],
    receive = {},
    gather = {},
    accepts,
    steps = {},
    crash,
  } = guarded;
  const runner = new HandlerRunner(name, guarded);
  const gatherStep = createGatherStep<S>(name, gather, (state, event) =>
    runner.listAlternatives(state, event),
  );
  const actor: ProtocolActor<S> = {
    name,
    role: name,
    initial: initials[0] as S,
    initials,
    behaviour,
    transition: markSelfValidating((state: S, event: HandlerEvent) => runner.transition(state, event)),
    gathers: gatherStep ? [gatherStep] : [],
    rules: [receive, gather, steps].flatMap(listHandlerNames),
    internal: markSelfValidating((state: S) => runner.listEnabledEvents(state)),
    ...(accepts && {
      accepts: (state, message) =>
        callInBothOrders(
          `accepts of ${name}`,
          (values) => accepts(values[0] as S, values[1] as Any),
          [state, message],
          (first, second) => Boolean(first) === Boolean(second),
        ),
    }),
    ...(crash && createRestart(crash)),
  };
  const crashRuns =
    crash &&
    new HandlerRuns(`the handler "crash" of ${name}`, [name], /* needsChoice */ true, ([self]) =>
      crash(self),
    );
  if ([receive, gather].flatMap(listHandlerNames).length === 0)
    silentActors.set(actor.transition, {
      original: { ...actor },
      steps: runner.listSteps(),
      crash: crashRuns,
    });
  return actor;
}

/** The handlers of an actor that handles no messages. */
export interface OwnHandlers {
  readonly steps: ReadonlyMap<string, HandlerRuns>;
  readonly crash: HandlerRuns | undefined;
}

const silentActors = new WeakMap<object, OwnHandlers & { readonly original: AnyActor }>();

/** Returns undefined if the actor handles messages, or if any of its functions is not that of `createActor`. */
export function findOwnHandlers(actor: AnyActor): OwnHandlers | undefined {
  const found = silentActors.get(actor.transition);
  const fields = ['name', 'internal', 'restart', 'restartChoices', 'writeBehind', 'stub'] as const;
  return found && fields.every((field) => actor[field] === found.original[field]) ? found : undefined;
}
