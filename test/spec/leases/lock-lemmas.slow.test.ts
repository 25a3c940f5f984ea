/** The lemmas of the nodes and clients of locks: each can fail, and together they reject every mutant. */
import { describe, expect, test } from 'vitest';
import { lockMutants } from '../../../spec/leases/locks/mutants.ts';
import { believesItHoldsLock, lockRules } from '../../../spec/leases/locks/roles.ts';
import { type LocksSystem, locks } from '../../../spec/leases/locks/system.ts';
import { openClient } from '../../../spec/verification/roles/locks/client.ts';
import { openClients, openNodes, runManyLeases } from '../../../spec/verification/roles/locks/domains.ts';
import type { LocksMessage } from '../../../spec/verification/roles/locks/harness.ts';
import { openNode } from '../../../spec/verification/roles/locks/node.ts';
import { checkOpenActors } from '../../../spec/verification/roles/open-actor.ts';

type Rewrite = (message: LocksMessage) => object[];

/** The system in which each message that an actor sends is replaced. */
function rewritingMessages(rewrite: Rewrite): LocksSystem {
  const system = locks({ lease: 6, attempts: [3, 3] });
  const actors = system.actors.map((actor): typeof actor => ({
    ...actor,
    transition(state, event) {
      const outcome = actor.transition(state, event);
      return { ...outcome, send: outcome.send.flatMap(rewrite) as LocksMessage[] };
    },
  }));
  return { ...system, actors };
}

const inReplies =
  (change: (token: number | null) => object): Rewrite =>
  (message) => [message.type === 'reply' ? { ...message, ...change(message.token) } : message];
const inCommands =
  (fields: object): Rewrite =>
  (message) => [
    message.type === 'request' ? { ...message, command: { ...message.command, ...fields } } : message,
  ];

const node = (rewrite: Rewrite) => openNode(rewritingMessages(rewrite), { entries: 3, leases: [6] });
const client = (rewrite: Rewrite, holdTicks = 4) =>
  openClient(rewritingMessages(rewrite), (state, now) => believesItHoldsLock(state, now, holdTicks), {
    lease: 6,
    requests: 3,
  });
const unchanged: Rewrite = (message) => [message];

const nodeFaults = {
  'message-is-known': node(inReplies(() => ({ lasts: 9 }))),
  'lease-is-exclusive': node(inReplies((token) => ({ token: token ?? 1 }))),
  'token-counts-leases': node(inReplies((token) => ({ token: token && 1 }))),
  'node-replies': node(inReplies(() => ({ token: null }))),
  'end-is-timely': node(inCommands({ passed: 50 })),
  'lease-expires': node(inCommands({ passed: 1 })),
  'end-name-is-fresh': node((message) => [
    message.type === 'request' ? { ...message, name: 'end' } : message,
  ]),
};

const clientFaults = {
  'message-is-known': client(inCommands({ force: true })),
  'belief-is-within-lease': client(unchanged, 5),
  'lease-is-used': client(unchanged, 1),
  'value-is-fresh': client(inCommands({ by: 'me' })),
  'request-name-is-fresh': client((message) => [{ ...message, name: 'c1:0' }]),
  'client-proceeds': client(() => []),
};

describe('a node', () => {
  test('keeps its lemmas, each of which has a planted fault', () => {
    const correct = node(unchanged);
    expect(checkOpenActors([correct]).broken).toBeUndefined();
    expect(Object.keys(nodeFaults)).toEqual(correct.lemmas.map(({ name }) => name));
  });

  test.each(Object.entries(nodeFaults))('with a fault breaks %s', (name, actor) => {
    expect(checkOpenActors([actor]).broken?.lemma).toBe(name);
  });
});

describe('a client', () => {
  test('keeps its lemmas, each of which has a planted fault', () => {
    const correct = client(unchanged);
    expect(checkOpenActors([correct]).broken).toBeUndefined();
    expect(Object.keys(clientFaults)).toEqual(correct.lemmas.map(({ name }) => name));
  });

  test.each(Object.entries(clientFaults))('with a fault breaks %s', (name, actor) => {
    expect(checkOpenActors([actor]).broken?.lemma).toBe(name);
  });
});

test('the long runs accept the correct rules, and notice a value that returns after 256 requests', () => {
  expect(runManyLeases().broken).toBeUndefined();
  const valueFor = (name: string, request: number): string => `${name}.${request % 256}`;
  expect(runManyLeases({ ...lockRules, valueFor }).broken?.lemma).toBe('value-is-fresh');
});

test.each(lockMutants)('the mutant $name breaks a lemma', ({ rules }) => {
  expect(
    checkOpenActors(openNodes(rules)).broken ?? checkOpenActors(openClients(rules)).broken,
  ).toBeDefined();
});
