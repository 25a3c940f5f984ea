/** Clusters of several versions: spec/mutants/README.md has those that break. */
import { expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import { paxos } from '../../spec/index.ts';
import { findMutant as findGallery, mutated } from '../../spec/mutants/index.ts';
import { mixVersions } from '../../spec/shared/mixture.ts';
import { findMutant } from '../../src/systems/registry.ts';
import { refusal, report, synod } from '../cli/run.ts';
import { byEngine, byOracle } from '../model-check/compare.ts';

const bounds = { acceptors: 2, proposers: 2, ballots: 1 };

test('a mixture in which all actors run one version has the counts of that version', async () => {
  const plain = paxos(bounds);
  const lower = mutated(bounds, findGallery('accepts-lower')!);
  expect(await byEngine(mixVersions(plain, new Map([['a1', paxos(bounds)]])))).toEqual(await byEngine(plain));
  const all = new Map(plain.actors.map(({ name }) => [name, lower]));
  expect(await byEngine(mixVersions(plain, all))).toEqual(await byEngine(lower));
});

test('a mixture with one different actor matches the reference checker and keeps the remaining symmetry', async () => {
  const three = { ...bounds, acceptors: 3, proposers: 1 };
  const lower = mutated(three, findGallery('accepts-only-what-it-promised')!);
  const system = mixVersions(paxos(three), new Map([['a1', lower]]));
  expect(await byEngine(system)).toEqual(byOracle(system));
  expect(system.symmetry?.permutations).toEqual([{ a1: 'a1', a2: 'a3', a3: 'a2' }]);
  const { symmetry, distinctStates } = await check(system, { symmetry: true });
  expect(symmetry?.represented).toBe((await check(system)).distinctStates);
  expect(distinctStates).toBeLessThan(symmetry?.represented as number);
});

test('--mutant selects a mixture by actor name and rejects invalid mixtures', async () => {
  expect(findMutant('paxos', 'a1=Accepts Lower')?.name).toBe('a1=accepts-lower');
  expect(findMutant('paxos', 'own-value,a1=accepts-lower')?.name).toBe('own-value,a1=accepts-lower');
  for (const wrong of ['a1=', 'a1=none', 'a1=half-is-a-quorum', 'own-value,accepts-lower'])
    expect(findMutant('paxos', wrong), wrong).toBeUndefined();
  const one = ['--acceptors', '3', '--ballots', '1', '--property', 'agreement'];
  const { verdict, mutant, guiltyAnswers } = await report('--mutant', 'a2=accepts-lower', ...one);
  expect([verdict, mutant]).toEqual(['violated', 'a2=accepts-lower']);
  expect(guiltyAnswers?.answers.map(({ actor }) => actor)).toEqual(['a2']);
  expect(refusal(await synod('check', '--mutant', 'a7=accepts-lower', ...one))).toMatch(
    /^--mutant: "a7=accepts-lower": there is no a7: expected one of p1, p2, a1, a2, a3/,
  );
});
