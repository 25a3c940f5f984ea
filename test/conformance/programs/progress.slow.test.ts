/** Programs that are safe only because they do nothing, or stop early. */
import { expect, test } from 'vitest';
import {
  acceptor,
  learner,
  type Message,
  MultiPaxosConfiguration,
  PaxosConfiguration,
  paxosRoles,
  proposer,
} from '../../../spec/index.ts';
import { logRoles } from '../../../spec/log/model/multi-paxos.ts';
import { createLogSetup } from '../../../src/conformance/paxos/setup/setup.ts';
import { checkedFunction, programOf } from './in-process.ts';

const small = PaxosConfiguration.parse({ acceptors: 1, proposers: 2, learners: 1, crashes: 1 });
const without = (type: Message['type']) => (send: readonly Message[]) =>
  send.filter((message) => message.type !== type);
const inRound1 = (send: readonly Message[]) =>
  send.filter((message) => !('ballot' in message) || message.ballot.round === 1);

test.each(Object.values(paxosRoles).filter((role) => typeof role === 'object'))(
  'the built-in $name makes progress',
  async (role) => {
    const report = await checkedFunction(role.name as 'acceptor', small, programOf(role));
    expect([report.verdict, report.counterexample]).toEqual(['holds', undefined]);
  },
);

const getNowhere = [
  ['an acceptor that answers nothing', acceptor, () => [], /no value is chosen/],
  ['an acceptor that only promises', acceptor, without('accepted'), /no value is chosen/],
  ['a proposer that never begins', proposer, () => [], /no value is chosen/],
  ['a proposer that only prepares', proposer, without('accept'), /no value is chosen/],
  ['a proposer that works in its first ballot only', proposer, inRound1, /no value is chosen/],
  ['a learner that never learns', learner, () => [], /l1 has not learned it/],
  [
    'an acceptor that works for the first ballot only',
    acceptor,
    (send: readonly Message[], state: object) =>
      'promised' in state && state.promised !== null ? without('promise')(send) : send,
    /no value is chosen/,
  ],
] as const;

test.each(getNowhere)(
  '%s violates makes-progress and no other requirement',
  async (_, role, sends, facts) => {
    const report = await checkedFunction(role.name as 'acceptor', small, programOf(role, sends));
    expect([report.verdict, report.counterexample?.property]).toEqual(['violated', 'makes-progress']);
    expect(report.counterexample?.facts).toMatch(facts);
    const broken = report.properties.filter(
      ({ kind, verdict }) => kind === 'requirement' && verdict === 'violated',
    );
    expect(broken.map(({ name }) => name)).toEqual(['makes-progress']);
  },
);

test('a log acceptor that sends nothing violates makes-progress', async () => {
  const setup = createLogSetup(
    MultiPaxosConfiguration.parse({ acceptors: 1, leaders: 1, replicas: 1, slots: 1 }),
  );
  const check = (sends?: () => []) =>
    checkedFunction('log-acceptor', setup, programOf(logRoles.acceptor, sends));
  expect((await check()).verdict).toBe('holds');
  expect(await check(() => [])).toMatchObject({
    verdict: 'violated',
    counterexample: { property: 'makes-progress' },
  });
});
