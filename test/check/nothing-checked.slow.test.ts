/** Options with which a check would leave out what the user has asked for. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import {
  acceptor,
  assertHolds,
  assertRaftSample,
  assertRoles,
  check,
  paxos,
  paxosRoles,
  simulate,
} from '../../src/index.ts';
import { report, root } from '../cli/run.ts';
import { needsTool } from '../needs.ts';

describe('a selection in which no property applies', () => {
  const system = paxos({ acceptors: 1, learners: 0 });
  const properties = ['learned-is-chosen'];
  const FAILED = { verdict: 'incomplete', namedWarnings: [{ name: 'trivial-property' }] };

  test('fails every check but that of a draft', async () => {
    expect((await check(system, { properties, strict: false })).verdict).toBe('holds');
    expect(await check(system, { properties })).toMatchObject(FAILED);
    expect(await check({ ...system, properties: [], coverageGoals: [] })).toMatchObject(FAILED);
    await expect(assertHolds(system, { properties })).rejects.toThrow('no selected property applies');
  });

  test('is still searched for a violation', async () => {
    const never = {
      name: 'never',
      kind: 'lemma',
      statement: '',
      notApplicable: 'too small',
      step: () => 'a step',
    } as const;
    expect((await check({ ...system, properties: [never] })).verdict).toBe('violated');
  });

  test('also fails together with a property that applies', async () => {
    await assertHolds(system);
    await expect(assertHolds(system, { properties: [...properties, 'agreement'] })).rejects.toThrow(
      'learned-is-chosen is selected, but these bounds leave it unchecked',
    );
  });

  test('fails a search or sample of Raft servers', needsTool('python3'), async () => {
    const server = `python3 -B '${join(root, 'examples/python/raft.py')}'`;
    const options = '--campaigns 1,0,0 --property match-grows --property one-vote'.split(' ');
    expect(await report('raft', '--server', server, ...options)).toMatchObject({
      verdict: 'incomplete',
      namedWarnings: [{ name: 'unchecked-property' }],
    });
    const sample = { properties: ['match-grows', 'one-vote'], walks: 3 };
    await expect(assertRaftSample(server, sample)).rejects.toThrow(
      'match-grows is selected, but not checked',
    );
    const accepted = await assertRaftSample(server, { ...sample, acceptedWarnings: ['unchecked-property'] });
    expect(accepted.accepted).toBe(true);
  });
});

test.each([
  [NaN, 2],
  [2, 2],
  [-1, 2],
  [0.5, 2],
  [0, NaN],
])('simulate refuses the shard %d of %d', async (index, of) => {
  await expect(simulate(paxos({}), { walks: 4, shard: { index, of } })).rejects.toThrow(
    'simulate: shard: expected',
  );
});

describe('assertRoles', () => {
  const forgetful = { ...acceptor, durable: z.object({}) } as never;
  const checkWith = (bounds: object) =>
    assertRoles('paxos', { acceptor: forgetful }, { quick: true, bounds });

  test('takes an undefined bound for an absent one', async () => {
    await expect(checkWith({ crashes: undefined })).rejects.toThrow('is violated by the acceptor');
    expect((await checkWith({ crashes: 0 })).verdict).toBe('holds');
  });

  test('refuses the bound recovery', async () => {
    await expect(checkWith({ recovery: true, learners: 1 })).rejects.toThrow(
      'recovery is for the built-in roles',
    );
  });
});

test('paxos names a missing role, unless no actor has that role', () => {
  const roles = { acceptor, proposer: paxosRoles.proposer } as typeof paxosRoles;
  expect(() => paxos({ learners: 1 }, roles)).toThrow('the roles have no learner');
  expect(() => paxos({ learners: 0 }, roles)).not.toThrow();
});
