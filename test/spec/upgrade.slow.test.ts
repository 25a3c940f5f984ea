/** Clusters that are upgraded: spec/mutants/README.md says how to check one. */
import { expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import { lockMutants, multiPaxos, paxos, raft } from '../../spec/index.ts';
import { findMutant, mutated } from '../../spec/mutants/index.ts';
import { withRollingUpgrades } from '../../spec/shared/upgrade.ts';
import { findMutant as findNamed } from '../../src/systems/registry.ts';
import { byEngine, byOracle } from '../model-check/compare.ts';

const small = { acceptors: 1, proposers: 2, ballots: 1 };
const smallest = { acceptors: 1, proposers: 1, ballots: 2 };

test('an upgrade to the same version keeps agreement and matches the reference checker', async () => {
  const system = withRollingUpgrades(paxos(smallest), paxos(smallest));
  const counts = await byEngine(system);
  expect(counts).toEqual(byOracle(system));
  expect(counts.distinctStates).toBeGreaterThan((await check(paxos(smallest))).distinctStates);
  expect(counts.found['agreement']).toBeUndefined();
});

test('an upgrade keeps only durable state, so a promise that is not durable violates agreement', async () => {
  const forgetful = findMutant('promise-not-durable')!;
  const { verdict, counterexample } = await check(
    withRollingUpgrades(paxos(small), mutated(small, forgetful)),
    {
      properties: ['agreement'],
    },
  );
  expect(verdict).toBe('violated');
  const texts = counterexample?.steps.map(({ text }) => text);
  expect(texts).toContain('acceptor a1 restarts as the newer version, with what is on its disk');
});

test('upgrade names resolve to mutants, and malformed names do not', () => {
  expect(findNamed('paxos', 'upgrade:own-value')?.name).toBe('upgrade:own-value');
  expect(findNamed('paxos', 'Upgrade:Own Value:accepts-lower')?.name).toBe('upgrade:own-value:accepts-lower');
  for (const wrong of [
    'upgrade',
    'upgrade:',
    'upgrade:none',
    'upgrade:half-is-a-quorum',
    'own-value:own-value',
  ])
    expect(findNamed('paxos', wrong), wrong).toBeUndefined();
});

test.each([
  ['paxos', () => paxos({ acceptors: 2, proposers: 1, learners: 1 })],
  ['multi-paxos', () => multiPaxos({ acceptors: 1, leaders: 1, replicas: 1, slots: 1, commands: 1 })],
  ['raft', () => raft({ servers: 2, campaigns: [1, 0], entries: 1 })],
])(
  'an upgrade of %s to the same version violates nothing, although it loses volatile state',
  async (_, build) => {
    const version = build() as ReturnType<typeof raft>;
    const { properties } = await check(withRollingUpgrades(version, version));
    expect(properties.filter(({ verdict }) => verdict !== 'holds')).toEqual([]);
  },
);

test('an upgrade to a mutant whose mistake is in the properties is refused', () => {
  const refusedNames = lockMutants.flatMap(({ name }) => {
    try {
      findNamed('locks', `upgrade:${name}`)?.buildDemonstration();
      return [];
    } catch (error) {
      expect((error as Error).message).toContain('cannot be combined with another version');
      return [name];
    }
  });
  expect(refusedNames).toEqual(['holds-until-the-end']);
});
