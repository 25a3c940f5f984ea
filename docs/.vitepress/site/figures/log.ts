/** Phase 1 once for the whole log; then the leader crashes and leaves a hole. */

import { sent } from '../../../../spec/model/facts.ts';
import { NO_OP } from '../../../../spec/multi-paxos/entry.ts';
import type { Bar } from '../frame.ts';
import { servers } from '../words.ts';
import { Cluster, learnedIn, type Server, voteIn } from './cluster.ts';

export const SLOTS = [1, 2, 3, 4, 5, 6, 7, 8];

export function* logScenes() {
  const cluster = new Cluster(3);
  const [first, second, third] = cluster.servers as [Server, Server, Server];
  let up = cluster.servers;
  const trips: string[] = [];
  /** Requests that leave together take one round trip. */
  const trip = (requests: Readonly<Cluster['sent']>) => {
    trips.push(...new Set(requests.map(({ type }) => type)));
    return requests;
  };
  const book = ({ leader }: Server, value: string) => leader.act({ type: 'request', value });
  const scene = (name: string, caption: string, { isQuestion = false } = {}) => ({
    name,
    caption,
    isQuestion,
    ...pictureOf(cluster, up),
    trips: [...trips],
    tripsIfAsking: trips.flatMap((type) => (type === 'accept' ? ['prepare', type] : [])),
  });

  cluster.exchange(trip(first.leader.act({ type: 'time-out' })), up);
  yield scene(
    'Ask',
    'Server 1 asks once, and leads. Its request names no booking, so it can cover every slot.',
  );
  cluster.exchange(trip(book(first, '11A')), up);
  yield scene(
    'Book',
    'Seat 11A takes one round trip. The votes go to every server, so all learn the result.',
  );
  for (const seat of ['11B', '11C', '12A', '12B']) cluster.exchange(trip(book(first, seat)), up);
  yield scene('Repeat', 'So does each further booking, until another server asks with a higher ballot.');
  const both = trip([...book(first, '12C'), ...book(first, '13A')]);
  cluster.deliver(both, ['a1']);
  cluster.deliver(both.slice(1), ['a2']);
  up = [second, third];
  yield scene('Crash', 'Server 1 proposes 12C and 13A together, and crashes. Only 13A reaches server 2.');
  const promises = cluster.deliver(trip(second.leader.act({ type: 'time-out' })), ['a2', 'a3']);
  const repairs = cluster.deliver(promises, ['p2']);
  yield scene(
    'Hole',
    'Server 2 asks once, from slot 6 on, and finds only 13A in slot 7. What goes into slot 6?',
    { isQuestion: true },
  );
  cluster.exchange(trip(repairs), up);
  yield scene(
    'No-op',
    'A no-op, which changes nothing, fills the hole. Server 2 also proposes 13A again, and now it can be applied.',
  );
  cluster.exchange(trip(book(second, '12C')), up);
  yield scene(
    'Retry',
    'The customer for 12C got no reply, and retries. It goes into slot 8, in one round trip.',
  );
}

function pictureOf(cluster: Cluster, up: readonly Server[]) {
  const chosen = SLOTS.map((slot) => cluster.chosen(slot)[0]);
  const last = chosen.findLastIndex(Boolean) + 1;
  const applied = Math.min(...up.map(({ replica }) => replica.state.applied));
  const promise = sent(cluster, 'promise').at(-1);
  const informed = up.filter((server) => learnedIn(server, last)).map(({ id }) => id);
  const booked = chosen.filter((value) => value && value !== NO_OP).length;
  const bar: Bar =
    last === 0
      ? { tone: 'open', fact: 'No seat is booked yet', knowledge: 'Nothing to know yet' }
      : {
          tone: 'chosen',
          fact:
            last > applied
              ? `${chosen[last - 1]} is chosen, but waits for slot ${applied + 1}`
              : `${booked} ${booked === 1 ? 'seat is' : 'seats are'} booked`,
          knowledge: informed.length > 0 ? `${servers(informed)} know it` : 'Nobody knows it yet',
        };
  return {
    bar,
    promise: { first: promise?.first ?? 1, leader: promise?.ballot.proposer ?? '' },
    rows: cluster.servers.map((server) => ({
      id: server.id,
      note: !up.includes(server) ? 'down' : server.leader.state.phase === 'lead' ? 'leads' : '',
      votes: SLOTS.map((slot) => voteIn(server, slot)),
    })),
    slots: SLOTS.map((slot) =>
      slot <= applied ? 'done' : chosen[slot - 1] ? 'waits' : slot < last ? 'hole' : '',
    ),
  };
}
