/**
 * The three safety requirements of the paper, as invariants that the checker evaluates for every reachable state.
 * `chosen` lists each proposal for which a phase 2 quorum has ever voted, so a later vote cannot hide an earlier choice.
 */
import type { Proposal, Value } from '../proposal.ts';

/** Section 2.1: "Only a value that has been proposed may be chosen." */
export const validity = (chosen: readonly Proposal[], proposed: readonly Value[]): boolean =>
  chosen.every(({ value }) => proposed.includes(value));

/** Section 2.1: "Only a single value is chosen." Several ballots may choose a proposal, but all with the same value. */
export const agreement = (chosen: readonly Proposal[]): boolean =>
  chosen.every((a) => chosen.every((b) => a.value === b.value));

/**
 * Section 2.1: "A process never learns that a value has been chosen unless it actually has been." The checker asks
 * this of each learner, whose `learned` is null until it has learned a value.
 */
export const learnedIsChosen = (learned: Value | null, chosen: readonly Proposal[]): boolean =>
  learned === null || chosen.some(({ value }) => value === learned);
