/** Adding and removing members while the cluster runs. */

import { describe, expect, test } from 'vitest';
import { encodeChange } from '../../../../spec/multi-paxos/reconfiguration.ts';
import type { Addresses, NodeId } from '../../../src/node/contracts/interfaces.ts';
import {
  computeMembers,
  findChangeRefusal,
  isConcurrentChange,
  type MembershipChange,
} from '../../../src/node/runtime/members.ts';
import { Cluster, get, set } from './cluster.ts';

const at = (node: NodeId): Addresses => ({ peer: `${node}:7101`, client: `${node}:7001` });
const placed = (nodes: readonly NodeId[]) => Object.fromEntries(nodes.map((node) => [node, at(node)]));
const wanted = (after: number, voters: readonly NodeId[], nodes = voters): MembershipChange => ({
  voters: [...voters],
  nodes: placed(nodes),
  after,
});

describe('the members', () => {
  const beginning = { id: 'n1', nodes: ['n1', 'n2', 'n3'], settings: { window: 4, changesAfter: 4 } };
  const change = (slot: number, { voters, nodes, after }: MembershipChange) => ({
    slot,
    acceptors: voters.map((node) => `a${node.slice(1)}`),
    ...(after ? { after } : {}),
    about: JSON.stringify(nodes),
  });
  const joins = change(5, wanted(0, beginning.nodes, ['n1', 'n2', 'n3', 'n4']));
  const votes = change(9, wanted(5, ['n1', 'n2', 'n3', 'n4']));
  const leaves = change(20, wanted(9, ['n2', 'n3', 'n4']));
  const known = (applied: number) => computeMembers(beginning, [joins, votes, leaves], applied);

  test('start as the initial nodes, and follow each applied change a few slots later', () => {
    expect(known(4)).toMatchObject({ since: 0, inForce: true, voters: beginning.nodes });
    expect(known(5)).toMatchObject({ since: 5, from: 9, inForce: false, voters: beginning.nodes });
    expect(known(8)).toMatchObject({ since: 5, inForce: true });
    expect([...known(8).nodes]).toEqual(Object.entries(placed(['n1', 'n2', 'n3', 'n4'])));
    expect(known(12)).toMatchObject({ since: 9, from: 13, inForce: true, voters: ['n1', 'n2', 'n3', 'n4'] });
  });

  test('keep a removed node as a peer until the next change, and remember its name', () => {
    expect([...known(99).nodes.keys()]).toEqual(['n2', 'n3', 'n4']);
    expect([...known(99).known.keys()].sort()).toEqual(['n1', 'n2', 'n3', 'n4']);
    expect([...known(99).usedNames].sort()).toEqual(['n1', 'n2', 'n3', 'n4']);
    const next = change(30, wanted(20, ['n2', 'n3', 'n4'], ['n2', 'n3', 'n4', 'n5']));
    const later = computeMembers(beginning, [joins, votes, leaves, next], 99);
    expect([...later.known.keys()].sort()).toEqual(['n2', 'n3', 'n4', 'n5']);
  });

  test('reject a change that is stale, overlaps another, changes several voters or has an invalid node', () => {
    const ask = (applied: number, request: MembershipChange) => findChangeRefusal(known(applied), request);
    const four = ['n2', 'n3', 'n4', 'n5'];
    expect(ask(99, wanted(20, ['n2', 'n3', 'n4'], four))).toBeNull();
    expect(ask(99, wanted(20, ['n2', 'n3']))).toBeNull();
    expect(ask(99, wanted(9, ['n2', 'n3']))).toEqual('the nodes have been changed meanwhile');
    expect(ask(21, wanted(20, ['n2', 'n3']))).toEqual(
      'another change is under way, in force from slot 24 on',
    );
    expect(ask(99, wanted(20, ['n2']))).toEqual('one node at a time');
    expect(ask(99, wanted(20, ['n3', 'n4', 'n5']))).toEqual('one node at a time');
    expect(ask(99, wanted(20, ['n2', 'n3', 'n4'], ['n1', ...four]))).toEqual(
      'n1 was removed: no name is used again, and no disk under another',
    );
    expect(ask(99, wanted(20, four))).toEqual('n5 cannot vote before it has joined');
    expect(ask(99, { ...wanted(20, ['n2', 'n3']), nodes: placed(['n2']) })).toEqual(
      'n3 is to vote, and is none of the nodes',
    );
  });

  test('tolerate a change with missing or malformed addresses', () => {
    for (const about of [undefined, 'no JSON', '{"n4":7}']) {
      const odd = { slot: 5, acceptors: ['a1', 'x'], ...(about ? { about } : {}) };
      expect(computeMembers(beginning, [odd], 9)).toMatchObject({
        voters: ['n1'],
        nodes: new Map([['n1', null]]),
      });
    }
    expect(encodeChange(['a1'], { about: '' })).toBe('acceptors=a1');
  });
});

test.each([
  ['the nodes have been changed meanwhile', true],
  ['another change is under way, in force from slot 24 on', true],
  ['n3 is to vote, and is none of the nodes', false],
  ['one node at a time', false],
  ['n1 was removed: no name is used again, and no disk under another', false],
  ['n5 cannot vote before it has joined', false],
])('whether the released refusal %j reports a concurrent change is %j', (text, isConcurrent) => {
  expect(isConcurrentChange(text)).toBe(isConcurrent);
});

describe('a cluster', () => {
  const settings = { changesAfter: 8, window: 8, keptSlots: 20 };
  const change = (cluster: Cluster, by: NodeId, voters: readonly NodeId[], nodes = voters) => {
    const { members } = cluster.node(by).status();
    const request = wanted(members.since, voters, nodes);
    expect(findChangeRefusal(cluster.node(by).members, request)).toBeNull();
    cluster.node(by).reconfigure(request);
    const there = () => {
      const { since, inForce } = cluster.node(by).status().members;
      return since > members.since && inForce;
    };
    cluster.until(there);
  };

  test('grows to four nodes and shrinks to three, with the leader removed, and nothing is lost', async () => {
    const cluster = new Cluster(3, settings, 5, undefined, 1);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    for (let number = 0; number < 30; number++) cluster.ask('n2', set(`k${number}`, `${number}`));
    await cluster.start('n4');
    expect(cluster.node('n4').status()).toMatchObject({ part: 'listens', leader: null, applied: 0 });
    change(cluster, 'n1', ['n1', 'n2', 'n3'], ['n1', 'n2', 'n3', 'n4']);
    cluster.until(() => cluster.node('n4').status().applied === cluster.node('n1').status().applied);
    expect(cluster.node('n4').status()).toMatchObject({ part: 'listens', keys: 30, leads: false });
    change(cluster, 'n2', ['n1', 'n2', 'n3', 'n4']);
    cluster.until(() => cluster.node('n4').status().part === 'votes');
    // Two of four are no majority, three are.
    cluster.crash('n1');
    cluster.crash('n2');
    const refused: unknown[] = [];
    cluster.node('n4').execute([set('lost', 'x')], (answer) => refused.push(answer));
    cluster.until(() => refused.length === 1);
    expect(refused[0]).not.toHaveProperty('replies');
    await cluster.start('n1');
    cluster.until(() => cluster.leader() !== undefined);
    expect(cluster.ask('n4', set('four', 'yes'), get('k7'))).toEqual([{ ok: true }, '7']);
    await cluster.start('n2');
    const gone = cluster.leader()?.status().id as NodeId;
    const rest = cluster.nodes.filter((node) => node !== gone);
    change(cluster, gone, rest);
    expect(cluster.node(gone).status().part).toBe('removed');
    cluster.until(() => rest.some((node) => cluster.node(node).status().leads));
    cluster.crash(gone);
    expect(cluster.ask(rest[0] as NodeId, set('three', 'yes'), get('four'))).toEqual([{ ok: true }, 'yes']);
    // Two of the three remaining members are a majority.
    cluster.crash(rest[1] as NodeId);
    expect(cluster.ask(rest[2] as NodeId, get('three'), get('k29'), set('two', 'yes'))).toEqual([
      'yes',
      '29',
      { ok: true },
    ]);
    // The removed node restarts, and causes no new ballot.
    const { promised } = cluster.node(rest[2] as NodeId).status();
    await cluster.start(gone);
    cluster.advance(5000);
    expect(cluster.node(gone).status()).toMatchObject({ part: 'removed', leads: false });
    expect(cluster.node(rest[2] as NodeId).status().promised).toEqual(promised);
  });
});
