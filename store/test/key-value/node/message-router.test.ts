/** The order in which a node's router delivers messages. */
import { expect, test } from 'vitest';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { clusterActors } from '../../../src/node/runtime/actors.ts';
import { MessageRouter } from '../../../src/node/runtime/message-router.ts';

const ballot = { round: 1, proposer: 'p1' };
const vote = (value: string): LogMessage => ({
  ...{ type: 'accepted', from: 'a1', to: ['r1', 'r2', 'r3'] },
  ...{ ballot, slot: 1, value },
});
const accept: LogMessage = {
  ...{ type: 'accept', from: 'p1', to: ['a1', 'a2', 'a3'] },
  ...{ ballot, slot: 2, value: 'c1-w0:2:x' },
};

function routerOf(self: string, leader: string | null): MessageRouter {
  const router = new MessageRouter(
    clusterActors(self, ['n1', 'n2', 'n3']),
    () => {},
    () => 0.5,
  );
  router.leader = leader;
  return router;
}

/** Returns the messages that are delivered at once, and those that are deferred until `admit()`. */
function taken(router: MessageRouter, messages: readonly LogMessage[]) {
  router.receive(messages);
  const first = router.inbox.splice(0);
  const more = router.admitDeferred();
  const last = router.inbox.splice(0);
  expect(more).toBe(last.length > 0);
  expect(router.admitDeferred()).toBe(false);
  return { first, last };
}

test("a follower defers a vote for another node's client until after the next accept message", () => {
  const elsewhere = vote('c1-w0:1:x');
  expect(taken(routerOf('n2', 'n1'), [elsewhere, accept])).toEqual({ first: [accept], last: [elsewhere] });
});

test("a vote is handled at once by the leader, by the client's node, and when no leader is known", () => {
  for (const [router, value] of [
    [routerOf('n1', 'n1'), 'c2-w0:1:x'],
    [routerOf('n2', 'n1'), 'c2-w0:1:x'],
    [routerOf('n2', null), 'c1-w0:1:x'],
  ] as const)
    expect(taken(router, [vote(value), accept])).toEqual({ first: [vote(value), accept], last: [] });
});

test('admits more deferred votes than one call can take as arguments', () => {
  const { last } = taken(routerOf('n2', 'n1'), Array(140_000).fill(vote('c1-w0:1:x')));
  expect(last).toHaveLength(140_000);
});
