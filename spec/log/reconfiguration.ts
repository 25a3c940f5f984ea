/**
 * Who the acceptors of a slot are. The paper (section 3): the set of servers is part of the state, and changed by commands; a leader gets α
 * commands ahead "by letting the set of servers that execute instance i + α of the consensus algorithm be specified by the state
 * after execution of the ith state machine command". So whoever knows what is chosen in the slots up to i − α knows the acceptors of slot i.
 */
import { z } from 'zod';
import { ActorId } from '../ballot.ts';
import type { Value } from '../proposal.ts';
import { majorities, type QuorumSystem } from '../quorum.ts';
import { type Decided, Slot, withEntry } from './entry.ts';

/** A change of the acceptors, which is chosen in a slot. */
export const Change = z.strictObject({
  slot: Slot,
  acceptors: z.array(ActorId).min(1).readonly(),
  /** The slot of the change that this one follows; absent if it replaces the initial acceptors. */
  after: Slot.optional(),
  /** Data for the runtime; the roles do not read it. */
  about: z.string().min(1).optional(),
});
export type Change = z.infer<typeof Change>;

/** A change of the acceptors as a value that can be chosen: `acceptors=a2,a3`, `acceptors=a3 after 7: why`. To the user's machine it is a no-op. */
export function encodeChange(
  acceptors: readonly ActorId[],
  { after, about }: Pick<Change, 'after' | 'about'> = {},
): Value {
  const list = [...new Set(acceptors)].sort().join(',');
  return `acceptors=${list}${after ? ` after ${after}` : ''}${about ? `: ${about}` : ''}`;
}

/** The changes among some decided entries, by slot. */
export function changesIn(entries: readonly Decided[]): Change[] {
  // There are many entries and few changes, and the prefix is tested far faster than the expression.
  const candidates = entries.filter(({ value }) => value.startsWith('acceptors='));
  return candidates.flatMap(({ slot, value }) => {
    const [, list, after, about] =
      /^acceptors=([^:\s]+)(?: after ([1-9]\d*))?(?:: (.+))?$/s.exec(value) ?? [];
    if (list === undefined) return [];
    const change = Change.safeParse({
      slot,
      acceptors: [...new Set(list.split(','))].sort(),
      ...(after ? { after: Number(after) } : {}),
      ...(about ? { about } : {}),
    });
    return change.success ? [change.data] : [];
  });
}

/** `changesIn` for all of a replica's decisions. It is needed for each vote, so it is cached by the list, which is immutable. */
export function changesOf(decided: readonly Decided[]): readonly Change[] {
  const known = changesKnown.get(decided) ?? changesIn(decided);
  changesKnown.set(decided, known);
  return known;
}
const changesKnown = new WeakMap<readonly Decided[], readonly Change[]>();

/** Adds a decided slot, and updates the cached changes. */
export function withDecided(decided: readonly Decided[], entry: Decided): readonly Decided[] {
  const after = withEntry(decided, entry);
  const [change] = changesIn([entry]);
  changesKnown.set(after, change ? withChanges(changesOf(decided), [change]) : changesOf(decided));
  return after;
}

/** The chosen changes that take effect: each must name the previous effective one. A stale or repeated request changes nothing. */
export function succession(changes: readonly Change[]): Change[] {
  let last = 0;
  return changes.filter(({ slot, after = 0 }) => {
    const counts = after === last;
    if (counts) last = slot;
    return counts;
  });
}

/** The initial acceptors, and the number of slots after which a change takes effect. */
export interface Membership {
  readonly acceptors: readonly ActorId[];
  readonly quorums: QuorumSystem;
  /** A change chosen in slot i is in force from slot i + this on. It is the window, or more. Absent where acceptors never change. */
  readonly changesAfter?: number | undefined;
}

/**
 * The acceptors of a range of slots: the initial ones, or those of the change chosen in slot `since`. After a change,
 * quorums are majorities.
 */
export interface Members extends Pick<Membership, 'acceptors' | 'quorums'> {
  readonly since: number;
}

/** Merges changes into a list sorted by slot. */
export function withChanges(known: readonly Change[], more: readonly Change[]): Change[] {
  const others = more.filter(({ slot }) => !known.some((each) => each.slot === slot));
  return [...known, ...others].sort((a, b) => a.slot - b.slot);
}

/** The acceptors of a slot, given all changes that were chosen in the slots up to `changesAfter` before it. */
export function membersAt(context: Membership, changes: readonly Change[], slot: Slot): Members {
  return membersFrom(context, changes, slot, slot)[0] as Members;
}

/** The successive sets of acceptors from the first slot to the last, according to the known changes. */
export function membersFrom(
  { acceptors, quorums, changesAfter }: Membership,
  changes: readonly Change[],
  first: Slot,
  last: number = Number.POSITIVE_INFINITY,
): Members[] {
  const inForce =
    changesAfter === undefined ? [] : succession(changes).filter(({ slot }) => slot + changesAfter <= last);
  const all = [
    { since: 0, acceptors, quorums },
    ...inForce.map(({ slot: since, acceptors: changed }) => ({
      since,
      acceptors: changed,
      quorums: majorities(changed),
    })),
  ];
  const before = inForce.filter(({ slot }) => slot + (changesAfter ?? 0) <= first).length;
  return all.slice(before);
}

/** The union of these sets of acceptors. */
export function acceptorsOf(members: readonly Members[]): ActorId[] {
  return [...new Set(members.flatMap(({ acceptors }) => acceptors))].sort();
}

/** The last slot whose acceptors a leader is known to have asked in its ballot. Later slots need another ballot. */
export function lastCovered(
  { changesAfter = 0 }: Pick<Membership, 'changesAfter'>,
  { changes, covered }: { readonly changes: readonly Change[]; readonly covered: number },
): number {
  const next = succession(changes).find(({ slot }) => slot > covered);
  return next ? next.slot + changesAfter - 1 : Number.POSITIVE_INFINITY;
}
