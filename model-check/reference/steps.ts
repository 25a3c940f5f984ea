import type { Actor, Crash, Envelope, Link, System } from '../system/system.ts';
import { listActionSteps, listLinkFaults } from './design-steps.ts';
import { isOrdered, linkOf, linksAfterCrash } from './links.ts';
import { canonicalText, deepCopy, isWithinConstraints, type ReferenceState, visiblePart } from './state.ts';
import {
  localOf,
  type ReferenceStep,
  toLocalStep,
  toStep,
  toStepIfLinksHaveRoom,
  union,
} from './successor.ts';

export type { ReferenceStep };

/** Returns the initial state, or the first initial state if the system has several. */
export function initialStateUnvalidated<S, M extends Envelope, E>(
  system: System<S, M, E>,
): ReferenceState<S, M> {
  return initialStatesUnvalidated(system)[0]!;
}

/** Returns all initial states, in the order of their declaration. */
export function initialStatesUnvalidated<S, M extends Envelope, E>({
  actors,
  observers = [],
  links,
  initials = [{}],
}: System<S, M, E>): ReferenceState<S, M>[] {
  const names = actors.map(({ name }) => name);
  const allLinks = names.flatMap((from) => names.map((to): Link => ({ from, to })));
  const emptyLinks = (links === 'ordered' ? allLinks : (links ?? [])).map(
    ({ from, to, breaks = 0 }) => [`${from}->${to}`, { state: breaks, sent: [] }] as const,
  );
  return initials.map((overrides) => ({
    actors: Object.fromEntries(
      actors.map(({ name, initial }) => [
        name,
        { state: Object.hasOwn(overrides, name) ? (overrides[name] as S) : initial, sent: [] },
      ]),
    ),
    records: Object.fromEntries(observers.map(({ name, initial }) => [name, initial])),
    crashes: 0,
    ...(links && { links: Object.fromEntries(emptyLinks) }),
  }));
}

/** Returns every step that is enabled in a state, including steps that leave the state unchanged. */
export function stepsFromUnvalidated<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
): ReferenceStep<S, M, E>[] {
  if (!isWithinConstraints(system, from)) return [];
  return [
    ...system.actors.flatMap((actor) => listActorSteps(system, from, actor)),
    ...listActionSteps(system, from),
    ...listLinkFaults(system, from),
    ...listCrashes(system, from),
  ];
}

/** Lists the steps in which one actor handles an event: its own, such as a timeout, or the receipt of a message. */
function listActorSteps<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
  actor: Actor<S, M, E>,
): ReferenceStep<S, M, E>[] {
  const { state } = localOf(from, actor.name);
  const events = [
    ...(actor.internal?.(deepCopy(state)) ?? []),
    ...listDeliverable(system, from, actor).flatMap((message) => {
      const event = { type: 'receive' as const, message };
      // An actor that can handle a message in several ways lists them as `choices`. Each is a step of its own.
      const choices = actor.transition?.(deepCopy(state), deepCopy(event)).choices;
      return choices ? choices.map((choice) => ({ ...event, choice })) : [event];
    }),
    ...listJointEvents(system, from, actor),
  ];
  const distinct = new Map(events.map((event) => [canonicalText(event), deepCopy(event)]));
  return [...distinct.values()].flatMap((event) => {
    const outcome = actor.transition?.(deepCopy(state), deepCopy(event)) ?? { state, send: [], rule: null };
    return toStepIfLinksHaveRoom(system, from, [toLocalStep(from, actor, event, deepCopy(outcome))]);
  });
}

/** Lists the messages that an actor can receive now. */
function listDeliverable<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
  actor: Actor<S, M, E>,
): M[] {
  const { name } = actor;
  // Every message that was ever sent to the actor can be delivered, and stays in the network afterwards.
  const onNetwork = Object.values(from.actors)
    .flatMap(({ sent }) => sent)
    .filter((message) => message.to.includes(name) && !linkOf(from, message.from, name));
  // An ordered link offers only its first message, and no link offers one for which the actor is not ready.
  const onLinks = system.actors
    .flatMap(
      (sender) =>
        linkOf(from, sender.name, name)?.sent.slice(
          0,
          isOrdered(system, sender.name, name) ? 1 : undefined,
        ) ?? [],
    )
    .filter((message) => actor.accepts?.(deepCopy(localOf(from, name).state), deepCopy(message)) ?? true);
  // A stub stands in for an actor whose states a reduction derives, so the network delivers nothing to it.
  return actor.stub ? onLinks : [...onNetwork, ...onLinks];
}

/** Lists the events that an actor gets from reading other actors, as when it gathers the replies of a quorum. */
function listJointEvents<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
  { name }: Actor<S, M, E>,
): E[] {
  const read = (actor: string) => deepCopy(visiblePart(localOf(from, actor)));
  return (system.jointSteps ?? [])
    .filter((jointStep) => jointStep.actor === name && (jointStep.when?.(read(name)) ?? true))
    .flatMap((jointStep) =>
      jointStep.events(
        read(name),
        jointStep.of.map((other) => deepCopy(jointStep.view(read(other), other))),
      ),
    );
}

/** Lists the crashes. In one step, an actor or a group of actors loses all but its durable state, and restarts. */
function listCrashes<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
): ReferenceStep<S, M, E>[] {
  if (from.crashes >= (system.crashes?.budget ?? 0)) return [];
  const enabled: ReferenceStep<S, M, E>[] = [];
  const singleActorGroups = system.actors.filter(({ restart }) => restart).map(({ name }) => [name]);
  for (const group of system.crashes?.groups ?? singleActorGroups) {
    const actors = group.map((name) => system.actors.find((candidate) => candidate.name === name));
    const choices = actors[0]?.restartChoices?.(deepCopy(localOf(from, group[0]!).state));
    // Each actor has its own disk, so any subset of the group may lose its last write.
    const ways = choices
      ? union([], deepCopy(choices)).map((choice) => ({ lostBy: [] as string[], choice }))
      : subsets(group.filter((name) => 'unsynced' in localOf(from, name))).map((lostBy) => ({
          lostBy,
          choice: undefined,
        }));
    for (const { lostBy, choice } of ways) {
      const event: Crash = {
        type: 'crash',
        actors: group,
        ...(lostBy.length > 0 ? { lost: true as const } : {}),
        ...(lostBy.length > 0 && group.length > 1 ? { lostBy } : {}),
        ...(choices && { choice }),
      };
      const changes = group.map((name, index) => {
        const actor = actors[index];
        const before = localOf(from, name);
        const stateOnDisk = lostBy.includes(name) ? (before.unsynced as S) : before.state;
        const state = deepCopy(actor?.restart?.(deepCopy(stateOnDisk), deepCopy(choice)) as S);
        return {
          actor: name,
          role: actor?.role ?? '',
          event,
          rule: 'crash',
          before,
          after: { state, sent: before.sent },
        };
      });
      const links = from.links && { links: linksAfterCrash(system, from.links, group) };
      enabled.push(toStep(system, from, changes, { crashes: from.crashes + 1, ...links }));
    }
  }
  return enabled;
}

function subsets(names: readonly string[]): string[][] {
  const [first, ...rest] = names;
  if (first === undefined) return [[]];
  return subsets(rest).flatMap((others) => [others, [first, ...others]]);
}
