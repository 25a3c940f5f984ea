/**
 * The properties which ensure that read-index reads (reads.ts) are served as soon as that is safe. Their
 * safety is the property `linearizable`. Each `check...` function returns a description of the violation in a
 * step, or undefined.
 */

import { compareBallots, showBallot } from '../../ballot.ts';
import { newlySent, sent } from '../../model/facts.ts';
import type { LogTopology } from './configuration.ts';
import type { LogProperty, LogStep } from './facts.ts';
import { READ } from './journal.ts';

export function readProperties(topology: LogTopology): LogProperty[] {
  const hasReads = topology.clients.some(({ asks }) => asks.some(({ kind }) => kind === 'query'));
  return [
    {
      name: 'reads-served',
      kind: 'requirement',
      notApplicable: hasReads ? undefined : 'needs read-index reads',
      statement:
        'A read is not delayed needlessly: its read index is no higher than the last slot that the leader knows of, a leader with fixed acceptors waits for no more confirmations than it needs, and a replica that has applied the read index serves the read.',
      step: (step) =>
        checkReadIndexNotTooHigh(step) ??
        checkLeaderDoesNotDelay(topology, step) ??
        checkReplicaDoesNotDelay(step),
    },
    {
      name: 'reads-remembered',
      kind: 'requirement',
      notApplicable: hasReads ? undefined : 'needs read-index reads',
      statement:
        'An active leader remembers every read that it has accepted, and counts only confirmations for that read and its current ballot.',
      step: checkReadsRemembered,
    },
  ];
}

function checkReadIndexNotTooHigh({ actor, before, after }: LogStep): string | undefined {
  if (!('chosenUpTo' in after.state)) return undefined;
  const { chosenUpTo, chosen, reported } = after.state;
  const proposedSlots = [...sent(after, 'accept'), ...reported].map(({ slot }) => slot);
  const lastKnownSlot = Math.max(chosenUpTo, ...chosen, ...proposedSlots);
  const delayedRead = newlySent(before, after, 'read-index').find(({ index }) => index > lastKnownSlot);
  return (
    delayedRead &&
    `${actor} gives the read of ${delayedRead.client} the read index ${delayedRead.index}, but knows of no proposal after slot ${lastKnownSlot}`
  );
}

function checkLeaderDoesNotDelay(
  { quorums, changed }: LogTopology,
  { actor, after }: LogStep,
): string | undefined {
  if (!('chosenUpTo' in after.state)) return undefined;
  const [client] = after.state.phase === 'lead' ? [] : Object.keys(after.state.reads);
  if (client)
    return `${actor} is not the leader but still remembers the read of ${client}, so it would ignore that read if it arrived again`;
  if (changed) return undefined;
  const confirmedRead = Object.entries(after.state.reads).find(
    ([, { waiting }]) =>
      waiting && quorums.phase1.every((quorum) => quorum.some((id) => waiting.confirmed.includes(id))),
  );
  return (
    confirmedRead &&
    `${actor} has enough confirmations for the read of ${confirmedRead[0]}, but keeps waiting`
  );
}

function checkReplicaDoesNotDelay({ actor, rule, event, before }: LogStep): string | undefined {
  if (event.type !== 'receive' || event.message.type !== 'read-index' || !('applied' in before.state))
    return undefined;
  const { index, client, query } = event.message;
  return rule === null && query === READ && before.state.applied >= index
    ? `${actor} has applied the log up to slot ${before.state.applied}, but does not serve the read of ${client} with read index ${index}`
    : undefined;
}

function checkReadsRemembered({ actor, rule, event, before, after }: LogStep): string | undefined {
  const oldState = before.state;
  const newState = after.state;
  if (!('reads' in oldState) || !('reads' in newState) || newState.phase !== 'lead') return undefined;
  if (event.type === 'receive' && event.message.type === 'confirmed' && rule !== null) {
    const { ballot, client, number } = event.message;
    if (compareBallots(ballot, oldState.ballot) !== 0 || oldState.reads[client]?.number !== number)
      return `${actor} counts a confirmation of read ${number} in ballot ${showBallot(ballot)} towards a different read or ballot`;
  }

  const forgottenClient = Object.keys(oldState.phase === 'lead' ? oldState.reads : {}).find(
    (client) => !newState.reads[client],
  );
  if (forgottenClient) return `${actor} has forgotten the read of ${forgottenClient}`;

  const confirmRequests = sent(after, 'confirm');
  const spuriousRead = Object.entries(newState.reads).find(
    ([client, { number }]) =>
      !confirmRequests.some((request) => request.client === client && request.number === number),
  );
  return (
    spuriousRead &&
    `${actor} remembers read ${spuriousRead[1].number} of ${spuriousRead[0]}, but never asked the acceptors to confirm it`
  );
}
