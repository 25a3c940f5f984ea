/** Computes the global state after a step, for the reference checker. */

import { getOwn } from '../json/get-own.ts';
import type { Actor, Envelope, LocalStep, Outcome, System } from '../system/system.ts';
import { findLink, linkOf, linksAfter } from './links.ts';
import { canonicalText, deepCopy, type ReferenceActor, type ReferenceState, visiblePart } from './state.ts';

/** A step from one global state to the next. */
export interface ReferenceStep<S, M, E> {
  /** The local steps. There are several only if a group crashes or an action changes several actors. */
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The global state after the step. */
  readonly next: ReferenceState<S, M>;
}

export const localOf = <S, M>(state: ReferenceState<S, M>, name: string) => state.actors[name]!;

/** Returns the local step in which an actor goes to a state and sends messages. */
export function toLocalStep<S, M extends Envelope, E>(
  from: ReferenceState<S, M>,
  actor: Actor<S, M, E>,
  event: LocalStep<S, M, E>['event'],
  outcome: Outcome<S, M>,
): LocalStep<S, M, E> {
  const { name, role } = actor;
  const { state, send, rule } = outcome;
  const before = localOf(from, name);
  // The messages that are sent over ordered links.
  const queued = send.filter(({ to }) => to.some((receiver) => linkOf(from, name, receiver)));
  // A message without recipients also counts as sent, since facts and joint steps may read it.
  const unordered = send.filter(
    ({ to }) => to.length === 0 || to.some((receiver) => !linkOf(from, name, receiver)),
  );
  const after = { state, sent: union(before.sent, unordered), ...unsyncedAfter(actor, before, state) };
  return { actor: name, role, event, rule, before, after, ...(queued.length > 0 && { queued }) };
}

/**
 * Applies local steps to a state, and shows them to the observers.
 *
 * @param after the changes to the links and to the number of crashes
 */
export function toStep<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
  localSteps: readonly LocalStep<S, M, E>[],
  after: Partial<ReferenceState<S, M>> = {},
): ReferenceStep<S, M, E> {
  const steps = localSteps.map((step) => ({
    ...step,
    before: visiblePart(step.before),
    after: visiblePart(step.after),
  }));
  let records = from.records;
  for (const observer of system.observers ?? []) {
    for (const step of steps) {
      const label = observer.label(deepCopy(step));
      if (label === undefined) continue;
      const { name } = observer;
      const record = deepCopy(observer.observe(deepCopy(getOwn(records, name)), deepCopy(label)));
      records = { ...records, [name]: record };
    }
  }
  const changed = Object.fromEntries(localSteps.map(({ actor, after }) => [actor, after]));
  return { steps, next: { ...from, ...after, actors: { ...from.actors, ...changed }, records } };
}

/** Applies local steps of which only the first receives or sends. Returns no step if that overfills a link. */
export function toStepIfLinksHaveRoom<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
  localSteps: readonly LocalStep<S, M, E>[],
): ReferenceStep<S, M, E>[] {
  const first = localSteps[0]!;
  const links = from.links && linksAfter(system, from.links, first);
  const isOverfull = (receiver: string) =>
    (links?.[`${first.actor}->${receiver}`]?.sent.length ?? 0) >
    (findLink(system, first.actor, receiver)?.capacity ?? Infinity);
  return first.queued?.some(({ to }) => to.some(isOverfull))
    ? []
    : [toStep(system, from, localSteps, links && { links })];
}

/**
 * Returns the `unsynced` field of an actor after a step from `before` to `state`. The field exists only for
 * an actor with `writeBehind`, because no other actor can lose its last write.
 */
function unsyncedAfter<S, M extends Envelope, E>(
  actor: Actor<S, M, E>,
  before: ReferenceActor<S, M>,
  state: S,
): { readonly unsynced?: S } {
  if (!actor.writeBehind) return {};
  if (canonicalText(state) !== canonicalText(before.state)) return { unsynced: before.state };
  return 'unsynced' in before ? { unsynced: before.unsynced as S } : {};
}

/** Returns the union of two sets of messages, sorted by canonical JSON. */
export function union<M>(sent: readonly M[], more: readonly M[]): readonly M[] {
  const all = new Map([...sent, ...more].map((message) => [canonicalText(message), message]));
  return [...all.entries()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, message]) => message);
}
