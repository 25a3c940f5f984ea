/** The proof covers neither `majorities` nor the recipients of messages, and the random walks have small clusters. */
import { expect, test } from 'vitest';
import { fire, logRoles, majorities, paxosRoles } from '../../spec/index.ts';
import { plainRoles } from '../../spec/multi-paxos/model/plain-multi-paxos.ts';
import type { Any } from '../model-check/untyped.ts';

const listNames = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`).sort();

// Sixteen members already have more majorities than a configuration may list.
test.each(Array.from({ length: 16 }, (_, index) => index + 1))(
  'the majorities of %d members are all smallest sets of more than half',
  (count) => {
    const members = listNames('a', count);
    const expected = Array.from({ length: 2 ** count }, (_, bits) =>
      members.filter((_name, index) => bits & (1 << index)),
    )
      .filter(({ length }) => 2 * length > count && 2 * (length - 1) <= count)
      .map(String)
      .sort();
    const { phase1, phase2 } = majorities(members);
    expect([phase1.map(String).sort(), phase2.map(String).sort()]).toEqual([expected, expected]);
  },
);

/**
 * Gives each role lists of `count` recipients, but runs only the first actor of each role. Returns, for each type of
 * message, the names of the lists to which it was sent.
 */
function listRecipients(roles: Record<string, Any>, count: number, events: [id: string, event: object][]) {
  const prefixes = {
    acceptors: 'a',
    tells: 'r',
    announcesTo: 'p',
    peers: 'q',
    replicas: 's',
    followers: 'f',
  };
  const lists = Object.fromEntries(
    Object.entries(prefixes).map(([name, prefix]) => [name, listNames(prefix, count)]),
  );
  const settings = {
    ...lists,
    quorums: majorities(['a1']),
    election: { peers: lists['followers'], backOff: 1 },
    window: 4,
    nacks: true,
    replies: true,
  };
  const states: Any = {};
  const recipients: Record<string, Set<string>> = {};
  for (const first of events) {
    const queue = [first];
    for (const [id, event] of queue) {
      const { state, send } = fire(roles[id], { ...settings, id }, states[id] ?? roles[id].initial, event);
      states[id] = state;
      for (const message of send) {
        const to = new Set(message.to);
        const whole = Object.keys(lists).filter((name) => lists[name]!.every((each) => to.has(each)));
        const description = message.to.length === whole.length * count ? whole : message.to;
        recipients[message.type] = (recipients[message.type] ?? new Set()).add(description.join(' and '));
        for (const name of Object.keys(roles))
          if (to.has(name)) queue.push([name, { type: 'receive', message }]);
      }
    }
  }
  return Object.fromEntries(
    Object.entries(recipients).map(([type, each]) => [type, [...each].join(', or ')]),
  );
}

const receive = (message: object) => ({ type: 'receive', message: { to: [], ...message } });
const LATE_PREPARE = receive({ type: 'prepare', from: 'p0', ballot: { round: 1, proposer: 'p0' }, first: 1 });
const PAXOS = {
  prepare: 'acceptors',
  promise: 'p1',
  accept: 'acceptors',
  accepted: 'tells',
  decision: 'announcesTo',
  nack: 'p0',
};
const LOG = { ...PAXOS, reply: 'c1', ask: 'peers', decision: 'announcesTo, or q2' };
const LOG_EVENTS: [string, object][] = [
  ['p1', { type: 'time-out' }],
  ['p1', { type: 'request', value: 'c1:1:x' }],
  ['a1', LATE_PREPARE],
  ['r1', { type: 'catch-up' }],
  ['r1', receive({ type: 'ask', from: 'q2', after: 0 })],
];
const SIZES = [2, 17, 300, 5000];

test.each(SIZES)('single-decree Paxos addresses all of %d recipients', (count) => {
  const { acceptor: a1, proposer: p1, learner: r1 } = paxosRoles;
  expect(
    listRecipients({ a1, p1, r1 }, count, [
      ['p1', { type: 'start', value: 'x' }],
      ['a1', LATE_PREPARE],
    ]),
  ).toEqual(PAXOS);
});

test.each(SIZES)('the plain log addresses all of %d recipients', (count) => {
  const { acceptor: a1, leader: p1, replica: r1 } = plainRoles;
  expect(listRecipients({ a1, p1, r1 }, count, LOG_EVENTS)).toEqual(LOG);
});

test.each(SIZES)('the full log addresses all of %d recipients', (count) => {
  const { acceptor: a1, leader: p1, replica: r1 } = logRoles;
  const recipients = listRecipients({ a1, p1, r1 }, count, [
    ...LOG_EVENTS,
    ['p1', { type: 'beat' }],
    ['p1', receive({ type: 'read', from: 'c1', number: 2, query: '?' })],
    ['r1', { type: 'truncate' }],
    ['r1', { type: 'catch-up' }],
  ]);
  expect(recipients).toEqual({
    ...LOG,
    heartbeat: 'followers',
    confirm: 'acceptors',
    confirmed: 'p1',
    'read-index': 'replicas',
    truncated: 'acceptors and announcesTo, or announcesTo',
    snapshot: 'peers',
  });
});
