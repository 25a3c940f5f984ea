/**
 * The parts that the trace checkers for Paxos and for Raft share: finding a root cause, and deciding the
 * verdict. A *contradiction* is a violation of safety that the recorded votes and learned values show
 * directly.
 */
import { withoutUndefined } from '../support/collections.ts';
import type { TraceReport } from './report.ts';

/**
 * Follows a chain of stuck lines, in which each line waits for a message whose sender is stuck at the next
 * line, and returns the last line of the chain. If the chain runs into a cycle, no line is the cause, and
 * `first` is returned.
 *
 * @param findBlocker returns the line at which the sender of the awaited message is stuck, if there is one
 */
export function findRootCause<T>(first: T, findBlocker: (waiting: T) => T | undefined): T {
  const chain = [first];
  for (let blocker = findBlocker(first); blocker; blocker = findBlocker(blocker)) {
    if (chain.includes(blocker)) return first;
    chain.push(blocker);
  }
  return chain.at(-1) as T;
}

/**
 * Completes a report with its format and its verdict. A refused line makes the verdict `violated`, unless the
 * refusal names a bound that may have been too small, in which case the verdict is `incomplete`. A
 * contradiction always makes the verdict `violated`.
 *
 * @param mayHaveMissedContradiction whether the checker has dropped votes or slots to save memory
 */
export function withVerdict(
  results: Omit<TraceReport, 'format' | 'verdict'>,
  mayHaveMissedContradiction = false,
): TraceReport {
  const { system, refusal, stopped, contradictions, ...otherFields } = results;
  const isViolated = contradictions.length > 0 || (refusal && refusal.bound === undefined);
  const isIncomplete = refusal || mayHaveMissedContradiction || stopped !== undefined;
  const verdictUnlessViolated = isIncomplete ? 'incomplete' : 'holds';
  return {
    format: 'synod-trace-report/1',
    system,
    verdict: isViolated ? 'violated' : verdictUnlessViolated,
    ...otherFields,
    ...withoutUndefined({ refusal, stopped }),
    contradictions,
  };
}
