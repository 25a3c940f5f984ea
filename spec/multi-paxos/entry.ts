/** Slots and their entries, and helpers for lists of entries that are sorted by slot. */
import { z } from 'zod';
import { Ballot, compareBallots, showBallot } from '../ballot.ts';
import { showValue, Value } from '../proposal.ts';

/**
 * A position in the log. Each slot is a separate instance of consensus. As in the paper, slots count from 1.
 */
export const Slot = z.int().min(1);
export type Slot = z.infer<typeof Slot>;

/**
 * A slot and its value: an encoded command (state-machine.ts), a reconfiguration (reconfiguration.ts), or the
 * no-op. The value is usually a chosen one, but leaders keep their pending proposals in this form too.
 */
export const Decided = z.strictObject({ slot: Slot, value: Value });
export type Decided = z.infer<typeof Decided>;

/** A proposal in one slot. */
export const SlotProposal = z.strictObject({ slot: Slot, ballot: Ballot, value: Value });
export type SlotProposal = z.infer<typeof SlotProposal>;

/** The command that leaves the state unchanged (section 3), with which a new leader fills holes. */
export const NO_OP: Value = 'no-op';

/**
 * Returns a copy of a list sorted by slot with `entry` inserted, replacing any entry of the same slot. The
 * search starts at the end, where the entry nearly always belongs.
 */
export function withEntry<T extends { readonly slot: Slot }>(list: readonly T[], entry: T): T[] {
  let end = list.length;
  while (end > 0 && (list[end - 1] as T).slot > entry.slot) end--;
  const first = list[end - 1]?.slot === entry.slot ? end - 1 : end;
  return list.toSpliced(first, end - first, entry);
}

/**
 * Returns the entries after `slot` in a list sorted by slot. The search starts at the end, since the slot is
 * usually recent.
 */
export function entriesAfter<T extends { readonly slot: Slot }>(list: readonly T[], slot: number): T[] {
  return list.slice(list.findLastIndex((entry) => entry.slot <= slot) + 1);
}

/** Returns the entries of each slot that has some, sorted by slot. */
export function groupBySlot<T extends { readonly slot: Slot }>(list: readonly T[]): T[][] {
  const groups = new Map<Slot, T[]>();
  for (const entry of list) groups.set(entry.slot, [...(groups.get(entry.slot) ?? []), entry]);
  return [...groups].sort(([a], [b]) => a - b).map(([, group]) => group);
}

/** Returns whether a list sorted by slot has an entry for `slot`. */
export function hasEntry(list: readonly { readonly slot: Slot }[], slot: Slot): boolean {
  return list.findLast((entry) => entry.slot <= slot)?.slot === slot;
}

/** Orders proposals by slot, then by ballot, then by value. Never returns 0, even for equal proposals. */
export function compareSlotProposals(a: SlotProposal, b: SlotProposal): number {
  return a.slot - b.slot || compareBallots(a.ballot, b.ballot) || (a.value < b.value ? -1 : 1);
}

/** Formats a proposal in a slot: `(1.p1, c1:1:x) in slot 2`. */
export function showSlotProposal({ slot, ballot, value }: SlotProposal): string {
  return `(${showBallot(ballot)}, ${showValue(value)}) in slot ${slot}`;
}
