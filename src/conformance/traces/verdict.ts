/** What the trace checkers of Paxos and Raft have in common: the cause of a refusal, and the verdict. */
import { withoutUndefined } from '../../collections.ts';
import type { TraceReport } from './report.ts';

/** The last in a chain of lines that wait for one another's messages. In a cycle, none is the cause of the others. */
export function rootCause<T>(first: T, awaitedBy: (waiting: T) => T | undefined): T {
  const chain = [first];
  for (let next = awaitedBy(first); next; next = awaitedBy(next)) {
    if (chain.includes(next)) return first;
    chain.push(next);
  }
  return chain.at(-1) as T;
}

/** @param hasForgotten whether a contradiction may have been missed */
export function withVerdict(
  findings: Omit<TraceReport, 'format' | 'verdict'>,
  hasForgotten = false,
): TraceReport {
  const { system, refusal, stopped, contradictions, ...counts } = findings;
  const isViolated = contradictions.length > 0 || (refusal && refusal.bound === undefined);
  const isIncomplete = refusal || hasForgotten || stopped !== undefined;
  return {
    format: 'synod-trace-report/1',
    system,
    verdict: isViolated ? 'violated' : isIncomplete ? 'incomplete' : 'holds',
    ...counts,
    ...withoutUndefined({ refusal, stopped }),
    contradictions,
  };
}
