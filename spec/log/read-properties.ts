/** Reads are answered, as soon as that is safe. */

import { compareBallots, showBallot } from '../ballot.ts';
import { newlySent, sent } from '../facts.ts';
import type { LogTopology } from './configuration.ts';
import type { LogProperty, LogStep } from './facts.ts';
import { READ } from './journal.ts';

export function readProperties(topology: LogTopology): LogProperty[] {
  const reads = topology.clients.some(({ asks }) => asks.some(({ kind }) => kind === 'query'));
  return [
    {
      name: 'reads-served',
      kind: 'requirement',
      notApplicable: reads ? undefined : 'needs reads by index',
      statement:
        'A read waits for no slot in which its leader knows of no proposal, for no more acceptors than can tell that nobody else leads, and at a replica that has applied enough for nothing.',
      step: (step) => waitsForNothing(step) ?? waitsForMore(topology, step) ?? waitsAtReplica(step),
    },
    {
      name: 'reads-remembered',
      kind: 'requirement',
      notApplicable: reads ? undefined : 'needs reads by index',
      statement:
        'While it leads, a leader remembers each read that it has taken, and counts only confirmations of that read in its ballot.',
      step: forgottenRead,
    },
  ];
}

function waitsForNothing({ actor, before, after }: LogStep): string | undefined {
  if (!('chosenUpTo' in after.state)) return undefined;
  const { chosenUpTo, chosen, reported } = after.state;
  const known = [...sent(after, 'accept'), ...reported].map(({ slot }) => slot);
  const last = Math.max(chosenUpTo, ...chosen, ...known);
  const late = newlySent(before, after, 'read-index').find(({ index }) => index > last);
  return (
    late &&
    `${actor} has the read of ${late.client} wait for slot ${late.index}, and knows of none after ${last}`
  );
}

function waitsForMore({ quorums, changed }: LogTopology, { actor, after }: LogStep): string | undefined {
  if (!('chosenUpTo' in after.state)) return undefined;
  const [client] = after.state.phase === 'lead' ? [] : Object.keys(after.state.reads);
  if (client) return `${actor} does not lead, and keeps the read of ${client}, which it will not take again`;
  if (changed) return undefined;
  const confirmed = Object.entries(after.state.reads).find(
    ([, { waiting }]) =>
      waiting && quorums.phase1.every((quorum) => quorum.some((id) => waiting.confirmed.includes(id))),
  );
  return confirmed && `${actor} has all that it needs to answer the read of ${confirmed[0]}, and waits`;
}

function waitsAtReplica({ actor, rule, event, before }: LogStep): string | undefined {
  if (event.type !== 'receive' || event.message.type !== 'read-index' || !('applied' in before.state))
    return undefined;
  const { index, client, query } = event.message;
  return rule === null && query === READ && before.state.applied >= index
    ? `${actor} has applied slot ${before.state.applied}, and does not answer the read of ${client}, which waits for slot ${index}`
    : undefined;
}

function forgottenRead({ actor, rule, event, before, after }: LogStep): string | undefined {
  const [was, is] = [before.state, after.state];
  if (!('reads' in was) || !('reads' in is) || is.phase !== 'lead') return undefined;
  if (event.type === 'receive' && event.message.type === 'confirmed' && rule !== null) {
    const { ballot, client, number } = event.message;
    if (compareBallots(ballot, was.ballot) !== 0 || was.reads[client]?.number !== number)
      return `${actor} counts a confirmation of read ${number} in ballot ${showBallot(ballot)} for another`;
  }
  const lost = Object.keys(was.phase === 'lead' ? was.reads : {}).find((client) => !is.reads[client]);
  if (lost) return `${actor} has forgotten the read of ${lost}`;
  const asked = sent(after, 'confirm');
  const other = Object.entries(is.reads).find(
    ([client, { number }]) => !asked.some((each) => each.client === client && each.number === number),
  );
  return other && `${actor} remembers read ${other[1].number} of ${other[0]}, which it has not taken`;
}
