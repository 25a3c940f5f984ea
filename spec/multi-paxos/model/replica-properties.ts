/**
 * The safety properties of replicas, and the properties about what replicas keep and announce. Each
 * `check...` function returns a description of the violation, or undefined.
 */

import { newlySent, sent } from '../../model/facts.ts';
import type { Proposal } from '../../proposal.ts';
import { clause } from '../../shared/clause.ts';
import { isDecided } from '../state-machine.ts';
import type { LogTopology } from './configuration.ts';
import { recipientsOfDecisionsFrom } from './contexts.ts';
import type { LogClause, LogFacts, LogProperty, LogStep, ReplicaView } from './facts.ts';
import { checkAtMostOnce, checkInOrder, checkNoGap, checkPrefix, checkSameReplies } from './invariants.ts';

/**
 * Returns the `notApplicable` reason if the topology has fewer than `count` replicas, and otherwise
 * undefined.
 */
export const needsReplicas = ({ replicas }: LogTopology, count: number) =>
  replicas.length < count ? `needs at least ${count === 1 ? '1 replica' : `${count} replicas`}` : undefined;

/** Section 3: the servers "will produce the same sequences of states and outputs if they all execute the same sequence of commands". */
export function replicaProperties(topology: LogTopology, facts: LogFacts): LogProperty[] {
  const { applied } = facts;
  const everyReplica = (check: (view: ReplicaView) => string | undefined) => (views: ReplicaView[]) =>
    views.map(check).find((violation) => violation !== undefined);
  const everyPair =
    (check: (a: ReplicaView, b: ReplicaView) => string | undefined) => (views: ReplicaView[]) =>
      views.flatMap((a) => views.map((b) => check(a, b))).find((violation) => violation !== undefined);
  const clausesOnReplicas = (check: (views: ReplicaView[]) => string | undefined): LogClause[] => [
    clause([applied], check),
  ];
  return [
    {
      name: 'prefix',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 2),
      statement:
        'For any two replicas, the commands that one has applied are a prefix of those that the other has applied.',
      clauses: clausesOnReplicas(everyPair(checkPrefix)),
    },
    {
      name: 'no-gap',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 1),
      statement: 'A replica applies a slot only if it knows the values chosen in all earlier slots.',
      clauses: clausesOnReplicas(everyReplica(checkNoGap)),
    },
    {
      name: 'in-order',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 1),
      statement: 'A replica has applied exactly the commands of a prefix of the log, in slot order.',
      clauses: topology.snapshots
        ? [appliedAsChosenClause(topology, facts)]
        : clausesOnReplicas(everyReplica(checkInOrder)),
    },
    {
      name: 'at-most-once',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 1),
      statement: 'A command takes effect at most once, even if it is chosen in several slots.',
      clauses: clausesOnReplicas(everyReplica(checkAtMostOnce)),
    },
    {
      name: 'same-replies',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 2),
      statement: 'All replicas compute the same reply to a command.',
      clauses: clausesOnReplicas(everyPair(checkSameReplies)),
    },
    {
      name: 'decisions-kept',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 1),
      statement:
        'A replica keeps a decision at least until it has applied the slot, and keeps votes exactly until it knows the slot to be decided. Its catch-up requests ask for the slots after the last one it has applied.',
      step: (step) => checkDecisionsKept(step) ?? checkVotesKept(step),
    },
    {
      name: 'decisions-announced',
      kind: 'requirement',
      notApplicable: topology.decisionRecipients.length === 0 ? 'needs a recipient of decisions' : undefined,
      statement:
        'A replica that informs other actors announces to them every decision that it learns from votes, every snapshot that it installs, and every truncation.',
      step: (step) => checkDecisionsAnnounced(topology, step),
    },
  ];
}

function checkDecisionsKept({ actor, before, after }: LogStep): string | undefined {
  const oldState = before.state;
  const newState = after.state;
  if (!('applied' in oldState) || !('applied' in newState)) return undefined;
  if (newState.truncated > newState.applied)
    return `${actor} has truncated its log up to slot ${newState.truncated}, but has applied it only up to slot ${newState.applied}`;
  const forgotten = oldState.decided.find(({ slot }) => !isDecided(newState, slot));
  if (forgotten) return `${actor} has forgotten the value chosen in slot ${forgotten.slot}`;
  const wrongRequest = newlySent(before, after, 'ask').find((ask) => ask.after !== newState.applied);
  return (
    wrongRequest &&
    `${actor} has applied the log up to slot ${newState.applied}, but asks for the slots after ${wrongRequest.after}`
  );
}

function checkVotesKept({ actor, event, before, after }: LogStep): string | undefined {
  const oldState = before.state;
  const newState = after.state;
  if (!('votes' in oldState) || !('votes' in newState) || event.type === 'crash') return undefined;
  const forgotten = oldState.votes.find(
    ({ acceptor, proposal }) =>
      !isDecided(newState, proposal.slot) &&
      !newState.votes.some((vote) => vote.acceptor === acceptor && vote.proposal.slot === proposal.slot),
  );
  if (forgotten)
    return `${actor} has forgotten the vote of ${forgotten.acceptor} in slot ${forgotten.proposal.slot}`;
  const staleVote = newState.votes.find(({ proposal }) => isDecided(newState, proposal.slot));
  return (
    staleVote &&
    `${actor} keeps the vote of ${staleVote.acceptor} in slot ${staleVote.proposal.slot}, which is decided`
  );
}

function checkDecisionsAnnounced(
  topology: LogTopology,
  { actor, event, before, after }: LogStep,
): string | undefined {
  const oldState = before.state;
  const newState = after.state;
  const recipients = recipientsOfDecisionsFrom(topology, actor);
  if (!('votes' in oldState) || !('votes' in newState) || recipients.length === 0) return undefined;
  const coversTruncation = ({ last, to }: { last: number; to: readonly string[] }) =>
    last >= newState.truncated && recipients.every((id) => to.includes(id));
  if (newState.truncated > oldState.truncated && !sent(after, 'truncated').some(coversTruncation))
    return `${actor} has truncated its log up to slot ${newState.truncated}, but does not announce the truncation`;
  const learned = newState.decided.filter(
    ({ slot }) => !isDecided(oldState, slot) && !carriesDecision(event, slot),
  );
  const announced = sent(after, 'decision');
  const unannounced = learned.find(({ slot }) => !announced.some((decision) => decision.slot === slot));
  return (
    unannounced &&
    `${actor} has learned the value chosen in slot ${unannounced.slot}, but does not announce it`
  );
}

/** Returns whether the event delivers the decision for `slot`, or a snapshot that includes the slot. */
function carriesDecision(event: LogStep['event'], slot: number): boolean {
  const message = event.type === 'receive' ? event.message : undefined;
  if (message?.type === 'decision') return message.slot === slot;
  return message?.type === 'snapshot' && message.last >= slot;
}

/**
 * Returns the clause of `in-order` for configurations with snapshots. A replica may have truncated its
 * decisions, so the clause compares its state with the values chosen according to the acceptors' votes.
 */
function appliedAsChosenClause({ slots }: LogTopology, { applied, chosen }: LogFacts): LogClause {
  const check = (views: ReplicaView[], ...proposals: Proposal[][]) => {
    const decided = slots.flatMap((slot, index) =>
      (proposals[index] ?? []).map(({ value }) => ({ slot, value })),
    );
    return views
      .map((view) => checkInOrder({ ...view, decided }))
      .find((violation) => violation !== undefined);
  };
  return clause([applied, ...slots.map((slot) => chosen(slot))], check);
}
