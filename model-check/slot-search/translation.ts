/** Finds out whether the search by slots can explore a system, and lists the handlers that it then runs. */
import { findActionRuns } from '../protocol/parts/action.ts';
import { findOwnHandlers } from '../protocol/parts/actor.ts';
import { findGlobalStep } from '../protocol/parts/claims.ts';
import type { HandlerRuns } from '../protocol/parts/handler-runs.ts';
import type { Any } from '../protocol/parts/types.ts';
import type { Fact, System } from '../system/system.ts';

export type AnySystem = System<Any, Any, Any>;

export interface Handler {
  readonly kind: 'step' | 'action' | 'crash';
  readonly rule: string;
  /** The indexes of the actors whose states the handler gets. */
  readonly actors: readonly number[];
  readonly runs: HandlerRuns;
}

/**
 * Returns the handlers of a design whose global state consists of the actors' states and the number of crashes, and
 * whose claims are decided state by state or step by step. Returns undefined for any other system.
 */
export function listHandlers(system: AnySystem): Handler[] | undefined {
  const { actors, actions = [], crashes, properties, coverageGoals = [], stateConstraints = [] } = system;
  const { links, jointSteps = [], observers = [], tally } = system;
  if (links || jointSteps.length > 0 || observers.length > 0 || tally || crashes?.groups) return undefined;
  const hasOtherClaim =
    properties.some((property) => property.alwaysReachable || (property.step && !findGlobalStep(property))) ||
    coverageGoals.some(({ step, state }) => step || state?.extra);
  const facts = [
    ...properties.flatMap((property) => [
      ...(property.clauses ?? []),
      findGlobalStep(property),
      property.finalStates,
    ]),
    ...coverageGoals.map(({ state }) => state),
    ...stateConstraints,
  ].flatMap((claim) => claim?.facts ?? []);
  if (hasOtherClaim || !readsOnlyActors(system, facts)) return undefined;

  const steps: Handler[] = [];
  const crashHandlers: Handler[] = [];
  for (const [index, actor] of actors.entries()) {
    const own = findOwnHandlers(actor);
    if (!own) return undefined;
    for (const [rule, runs] of own.steps) steps.push({ kind: 'step', rule, actors: [index], runs });
    if (own.crash) crashHandlers.push({ kind: 'crash', rule: 'crash', actors: [index], runs: own.crash });
  }
  const handlers = [...steps, ...crashHandlers];
  for (const action of actions) {
    const runs = findActionRuns(action);
    if (!runs) return undefined;
    handlers.push({ kind: 'action', rule: action.name, actors: findActors(system, action.of), runs });
  }
  return handlers;
}

export const findActors = ({ actors }: AnySystem, names: readonly string[]): number[] =>
  names.map((name) => actors.findIndex((actor) => actor.name === name));

/** A hand-written fact may also read the number of crashes. */
export const readsOnlyActors = (system: AnySystem, facts: readonly Fact<Any, Any>[]): boolean =>
  facts.every(({ of }) => !findActors(system, of).includes(-1));
