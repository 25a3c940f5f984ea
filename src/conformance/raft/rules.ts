/**
 * Checks a single step of a single server against Figure 2 of the Raft paper, to find the wrong responses in
 * a counterexample.
 *
 * Raft implementations differ too much to be compared with Synod's server response by response: a server may
 * always do less, or do it later. So these rules state only what Figure 2 forbids, given the messages that
 * the server has received and sent so far.
 */
import { isUpToDate } from '../../../spec/raft/election.ts';
import { type Log, termAt } from '../../../spec/raft/log.ts';
import { merged } from '../../../spec/raft/replication.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { majorityOf } from './cluster.ts';
import { type StandardMessage, toSpecLog } from './messages.ts';
import { showLog } from './show.ts';
import type { Expectation } from './vector-format.ts';

/** One step of a server, with the states that it reports before and after the step. */
export interface ServerStep {
  readonly before: RaftServerState;
  readonly after: RaftServerState;
  readonly isRestart: boolean;
  /** The message that the server received, or undefined if the step is a timeout, a command or a restart. */
  readonly received: StandardMessage | undefined;
  /** The vote requests, granted votes and successful `appended` messages that the server sent in the step. */
  readonly sent: readonly StandardMessage[];
}

export interface RuleViolation {
  /** What the server does, to be printed after its name: "votes for s2". */
  readonly did: string;
  /** What the server should do, to be printed after "It should": "refuse, because ...". */
  readonly should: string;
  /** What a test vector for this step should expect instead. */
  readonly expected: Expectation;
}

/**
 * A rule returns how a step violates it, or undefined if the step is allowed.
 *
 * @param steps all steps of this server so far, including `step`
 */
type Figure2Rule = (
  step: ServerStep,
  steps: readonly ServerStep[],
  serverCount: number,
  commitQuorum: number,
) => RuleViolation | undefined;

const isPrefix = (prefix: Log, log: Log) => showLog(prefix) === showLog(log.slice(0, prefix.length));

type SupportTest = (message: StandardMessage) => boolean;

/** Counts the server itself and the senders of the supporting messages that it has received. */
const countSupporters = (steps: readonly ServerStep[], isSupport: SupportTest) =>
  1 + new Set(steps.flatMap(({ received }) => (received && isSupport(received) ? [received.from] : []))).size;

/**
 * Checks that the term never decreases, and that a server which grants a request adopts the request's term.
 */
const checkTerm: Figure2Rule = ({ before, after, received, sent }) => {
  // `sent` has no refusals, so a server that sends anything in response has granted the request.
  const minTerm = Math.max(before.term, received && sent.length > 0 ? received.term : 0);
  if (after.term >= minTerm) return undefined;
  return {
    did: `ends up in term ${after.term}`,
    should: `be in term ${minTerm}`,
    expected: { state: { term: minTerm } },
  };
};

/**
 * Checks that a granted vote is not for a past term, a second candidate, or a candidate with an outdated log.
 */
const checkVote: Figure2Rule = ({ before, received, sent }, steps) => {
  if (received?.type !== 'request-vote' || !sent.some(({ type }) => type === 'vote')) return undefined;
  const { from, term, lastIndex, lastTerm } = received;
  const violation = (reason: string) => ({
    did: `votes for ${from}`,
    should: `refuse, because ${reason}`,
    expected: { send: [] },
  });
  if (term < before.term) return violation(`it is in term ${before.term}`);

  // A request for votes counts as the server's vote for itself.
  const otherCandidate = steps
    .flatMap((step) => step.sent)
    .filter((message) => message.term === term && message.type !== 'appended')
    .flatMap((message) => (message.type === 'vote' ? message.to : [message.from]))
    .find((candidate) => candidate !== from);
  if (otherCandidate) return violation(`it has voted for ${otherCandidate} in this term`);

  if (before.log.length === 0 || isUpToDate({ lastIndex, lastTerm }, toSpecLog(before))) return undefined;
  return violation(`its log ${showLog(before.log)} is more up-to-date`);
};

/** Checks that a server becomes the leader of a term only with the votes of a majority in that term. */
const checkElection: Figure2Rule = ({ before, after: { role, term } }, steps, serverCount) => {
  if (role !== 'leader' || (before.role === 'leader' && before.term === term)) return undefined;
  const isVote: SupportTest = (vote) => vote.type === 'vote' && vote.granted && vote.term === term;
  if (countSupporters(steps, isVote) >= majorityOf(serverCount)) return undefined;
  return {
    did: `becomes the leader of term ${term}`,
    should: 'wait for the votes of a majority in that term',
    expected: { state: { role: before.role === 'leader' ? 'follower' : before.role } },
  };
};

const wrongLogViolation = (after: RaftServerState, expectedLog: Log): RuleViolation => ({
  did: `ends up with the log ${showLog(after.log)}`,
  should: `have the log ${showLog(expectedLog)}`,
  expected: { state: { log: expectedLog } },
});

/** Checks that the log keeps all its entries, unless the server receives an append. */
const checkLogIsKept: Figure2Rule = ({ before, after, received }) =>
  received?.type === 'append' || isPrefix(toSpecLog(before), toSpecLog(after))
    ? undefined
    : wrongLogViolation(after, toSpecLog(before));

/**
 * Checks that a server accepts only a valid append, merges its entries, and confirms only entries that are
 * known to match the leader's log.
 */
const checkAppend: Figure2Rule = ({ before, after, received, sent }) => {
  if (received?.type !== 'append') return undefined;
  const { term, prevIndex, prevTerm, entries } = received;
  const log = toSpecLog(before);
  const confirmation = sent.find((message) => message.type === 'appended');
  // Committed entries match those of every later leader, so they may be confirmed without a comparison.
  const confirmsUncommitted = confirmation !== undefined && confirmation.index > before.commit;
  // A server may always ignore or refuse an append.
  if (!confirmsUncommitted && showLog(after.log) === showLog(log)) return undefined;

  const violation = (reason: string) => ({
    did: 'accepts an append',
    should: `refuse, because ${reason}`,
    expected: { state: { log }, send: [] },
  });
  if (term < before.term) return violation(`it is in term ${before.term}`);
  // Log indices start at 1, so `prevIndex` 0 means that no entry precedes the new ones. `termAt` returns 0
  // for a missing entry.
  if (prevIndex > 0 && termAt(log, prevIndex) !== prevTerm) {
    // A server that refuses the append may still delete the conflicting entry and all that follow it.
    const onlyDropsConflict = !confirmation && showLog(after.log) === showLog(log.slice(0, prevIndex - 1));
    return onlyDropsConflict ? undefined : violation(`its log ${showLog(log)} does not match`);
  }

  // `merged` deletes a conflicting entry and all that follow it, and appends the missing entries.
  const expectedLog = merged(log, prevIndex, entries as Log);
  if (showLog(after.log) !== showLog(expectedLog)) return wrongLogViolation(after, expectedLog);

  const lastRequestIndex = prevIndex + entries.length;
  // A server may confirm beyond the end of the request if the entry at the confirmed index has the leader's
  // term, because such an entry can only have come from this leader.
  if (
    !confirmsUncommitted ||
    confirmation.index <= lastRequestIndex ||
    termAt(expectedLog, confirmation.index) === term
  )
    return undefined;
  return {
    did: `confirms its log up to index ${confirmation.index}`,
    should: `confirm only up to index ${lastRequestIndex}, where the append ends`,
    expected: { send: [{ ...confirmation, index: lastRequestIndex }] },
  };
};

/**
 * Checks a change of the commit index. The index may decrease only in a restart. A leader may advance it to
 * an entry of its own term that a majority has confirmed. Any other server may advance it only as an append
 * allows.
 */
const checkCommit: Figure2Rule = (
  { before, after, received, isRestart },
  steps,
  serverCount,
  commitQuorum,
) => {
  const { role, term, commit } = after;
  if (commit === before.commit || (isRestart && commit < before.commit)) return undefined;
  const violation = (reason: string, expectedCommit = before.commit) => ({
    did: `sets its commit index to ${commit}`,
    should: `have the commit index ${expectedCommit}, because ${reason}`,
    expected: { state: { commit: expectedCommit } },
  });
  if (commit < before.commit) return violation('the commit index must not decrease');

  const isEntryOfCurrentTerm = termAt(toSpecLog(after), commit) === term;
  if (role === 'leader') {
    const confirmsEntry = (message: StandardMessage) =>
      message.type === 'appended' && message.success && message.term === term && message.index >= commit;
    // An entry that every server has is committed whatever its term (section 5.4.2).
    if (countSupporters(steps, confirmsEntry) === serverCount) return undefined;
    if (!isEntryOfCurrentTerm) return violation('it has no entry of its current term at that index');
    return countSupporters(steps, confirmsEntry) >= commitQuorum
      ? undefined
      : violation('too few servers have confirmed that entry in this term');
  }

  if (received?.type !== 'append') return violation('no leader has announced that commit index');
  // A follower may commit up to the leader's commit index, but only as far as its log is known to match the
  // leader's: up to an entry of the current term, or else up to the end of the request.
  const maxCommit = Math.min(
    received.commit,
    isEntryOfCurrentTerm ? commit : received.prevIndex + received.entries.length,
  );
  return commit <= maxCommit
    ? undefined
    : violation('the append does not justify a higher index', Math.max(before.commit, maxCommit));
};

/**
 * Checks the last of a server's steps against all rules, and returns the first violation, if there is one.
 */
export function findRuleViolation(
  steps: readonly ServerStep[],
  serverCount: number,
  commitQuorum = majorityOf(serverCount),
): RuleViolation | undefined {
  return [checkTerm, checkVote, checkElection, checkLogIsKept, checkAppend, checkCommit]
    .map((rule) => rule(steps.at(-1) as ServerStep, steps, serverCount, commitQuorum))
    .find((violation) => violation !== undefined);
}
