/** Claims of docs/reading/questions.md for which the page shows no check. */
import { expect, test } from 'vitest';
import { Seat } from '../../docs/.vitepress/site/figures/seat.ts';
import { check } from '../../model-check/index.ts';
import { compareBallots } from '../../spec/ballot.ts';
import { paxos, paxosRoles } from '../../spec/model/system.ts';
import { withAcceptor } from '../../spec/mutants/mutant.ts';
import { budget } from '../budget.ts';

test.each([
  ['reports its last vote', 'holds'],
  ['reports no vote', 'violated'],
  ['lowers its promise', 'violated'],
] as const)(
  'if an acceptor answers a late prepare and %s, the verdict on agreement is "%s"',
  async (reaction, verdict) => {
    const roles = withAcceptor(paxosRoles, {
      '1b': (context, state, event) => {
        const { message } = event;
        if (message.type !== 'prepare' || compareBallots(message.ballot, state.promised) >= 0)
          return paxosRoles.acceptor.rules['1b']?.(context, state, event);
        const { from, ballot } = message;
        const accepted = reaction === 'reports no vote' ? null : state.accepted;
        return {
          state: reaction === 'lowers its promise' ? { ...state, promised: ballot } : state,
          send: [{ type: 'promise', from: context.id, to: [from], ballot, accepted }],
        };
      },
    });
    // Ann's second ballot makes Bo's prepare late. A complete search of three ballots is too slow for CI.
    const ballots = verdict === 'holds' ? budget({ ci: [1, 1], night: [2, 1] }) : [2, 1];
    const system = paxos({ acceptors: 3, proposers: 2, ballots }, roles);
    expect((await check(system, { properties: ['agreement'] })).verdict).toBe(verdict);
  },
);

test.each([
  [['a3'], ['Ann']],
  [['a2', 'a3'], []],
])('after higher promises of %j, a resent proposal chooses %j', (promisers, owners) => {
  const seat = new Seat();
  const proposal = seat.ask('p1', ['a1', 'a2']);
  seat.deliver(proposal, ['a1']);
  seat.ask('p2', promisers);
  seat.deliver(proposal, ['a1', 'a2', 'a3']);
  expect(seat.owners()).toEqual(owners);
});
