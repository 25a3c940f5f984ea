/** Turns the checker's report on the adapter into a report on the student's solution. */

import { CHANGED_RESPONSE, WELL_BEHAVED_PROPERTY, withRemarks } from '../../conformance/index.ts';
import type { ProgramFinding } from '../../conformance/kinds/raft-servers.ts';
import type { AnyReport } from '../../report/rows.ts';
import { InputError } from '../../support/input-error.ts';
import { listChangedFiles } from './adapter.ts';
import type { ProbeSummary } from './build.ts';
import { describeCause } from './cause.ts';
import { describeRpcs } from './rpcs.ts';
import type { Solution } from './solution.ts';

/**
 * The solution behaves differently in states that look the same to the adapter. That is no mistake of the student,
 * but a search would mix up the states.
 */
export class HiddenStateError extends InputError {
  /** Says what differs, and what the student can do about it. */
  readonly explanation: string;

  constructor({ folder }: Solution, { text }: ProgramFinding) {
    // The checker names the first part of the response that differs, such as rf.votedFor.
    const field = /^(?:state\.)?(rf\.\w+)/.exec(text.split(CHANGED_RESPONSE).at(-1) ?? '')?.[1];
    const explanation = `${field ?? 'the result of a step'} depends on something that the adapter cannot see, which need not be a bug. Move variables that outlive an RPC into the Raft struct, and mark fields that depend on time or chance with the tag \`synod:"ignore"\``;
    super(`${folder}: no verdict, because ${explanation}`);
    this.explanation = explanation;
  }
}

/** The checker's own statement is about the adapter's protocol, which a student never sees. */
const WELL_BEHAVED_IN_LAB =
  "A server does not panic or stop responding, and gives its service what the course's tester expects.";

/** Returns the report with more lines about what it covers, and with its run in the terms of the solution. */
export function translateReport<R extends AnyReport>(checked: R, assumptions: readonly string[]): R {
  const report = withRemarks(checked, 'assumed', assumptions);
  const { counterexample } = report;
  if (!counterexample) return report;
  const facts = describeCause(counterexample.facts, counterexample.steps.at(-1)?.actor);
  const steps = describeRpcs(counterexample.steps);
  const statement =
    counterexample.property === WELL_BEHAVED_PROPERTY ? WELL_BEHAVED_IN_LAB : counterexample.statement;
  return { ...report, counterexample: { ...counterexample, statement, steps, facts } };
}

/** Returns what the adapter leaves out in every check. */
export function describeAssumptions(
  solution: Solution,
  { log, commit, unread, withoutSnapshots, abandonsCalls, forbidsRepeats }: ProbeSummary,
): string[] {
  const changedFiles = listChangedFiles(solution);
  return [
    `the lab adapter reads the log from rf.${log}, and the commit index from rf.${commit}`,
    'one order of goroutines within a step, so no data races, and no goroutine that overtakes another',
    'no timing, so election timers that are not reset or not random go unnoticed',
    ...(abandonsCalls
      ? ['no replies to calls that the leader has replaced by newer ones, because it ignores late replies']
      : []),
    ...(forbidsRepeats ? [] : ["a command may arrive on applyCh again, as that year's tester allows"]),
    ...(withoutSnapshots === '' ? [] : [`no snapshots: ${withoutSnapshots}`]),
    ...(unread.length === 0
      ? []
      : [`no lemmas about the messages ${unread.join(', ')}, whose fields the adapter does not recognize`]),
    ...(changedFiles.length === 0 ? [] : [`an edited or outdated adapter: ${changedFiles.join(', ')}`]),
  ];
}

/** Returns what the adapter leaves out everywhere but in walks by episodes. */
export function describeSearchAssumptions(
  { needsHeartbeatReplies }: ProbeSummary,
  isQuick: boolean,
): string[] {
  const lostHeartbeats = needsHeartbeatReplies
    ? 'replies to the heartbeats of a former leader'
    : "confirmations of heartbeats that follow an entry of the leader's term";
  const lostIfQuick = needsHeartbeatReplies
    ? ''
    : ', and so are refusals of those heartbeats and replies to a separate heartbeat RPC';
  return [
    `within bounds: a leader's periodic timers fire after each command and reply; lost are replies to all but one of equal calls, ${lostHeartbeats}, and votes that reach a leader after a command`,
    ...(isQuick
      ? [
          `within the bounds of --quick: a leader gets each follower's replies in order; entries that are sent again are lost${lostIfQuick}; only the first command is compacted, and not by the last server`,
        ]
      : []),
  ];
}
