/** Walks by episodes. Their counterexamples are replayed by the reference checker, which shares no tables with them. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { mergeSimulations, simulate } from '../../../model-check/index.ts';
import { TabulatedRun } from '../../../model-check/walks/tabulated-run.ts';
import { PaxosConfiguration } from '../../../spec/model/configuration.ts';
import { paxos } from '../../../spec/model/system.ts';
import { findMutant, type Mutant, mutated } from '../../../spec/mutants/index.ts';
import { replayCounterexample } from '../../../src/runs/confirm.ts';
import { budget } from '../../budget.ts';
import { Additions, build, extended, Spec } from '../random-system.ts';

afterEach(() => vi.restoreAllMocks());

/** Walks through random systems with actions and links, and returns the number of replayed counterexamples. */
async function replayRandomCounterexamples(numRuns: number): Promise<number> {
  let replayed = 0;
  for (const [spec, additions] of await fc.sample(fc.tuple(Spec, Additions), { numRuns, seed: 1 })) {
    const system = extended(build({ ...spec, ballast: { actors: 0, observers: 0 } }), additions);
    const { counterexample } = await simulate(system, { episodes: true, walks: 3, steps: 20 });
    if (!counterexample?.length) continue;
    replayCounterexample(system, counterexample, String);
    replayed += 1;
  }
  return replayed;
}

test('the shortened counterexamples of random systems are real runs', async () => {
  expect(await replayRandomCounterexamples(budget({ ci: 150, night: 5000 }))).toBeGreaterThan(15);
});

test('the replay notices a walk that delivers a message that nobody has sent', async () => {
  const { deliver } = TabulatedRun.prototype;
  vi.spyOn(TabulatedRun.prototype, 'deliver').mockImplementation(function (
    this: typeof TabulatedRun.prototype,
    send,
  ) {
    return deliver.call(this, { ...send, message: { ...send.message, kind: 0 } });
  });
  await expect(replayRandomCounterexamples(300)).rejects.toThrow(/counterexample,steps/);
});

const configuration = PaxosConfiguration.parse({ acceptors: 5, proposers: 3, ballots: 3, crashes: 2 });

test('a violation in a large Paxos stops the walks, is shortened, and depends only on the seed', async () => {
  const system = mutated(configuration, findMutant('own-value') as Mutant);
  const walk = () => simulate(system, { episodes: true, properties: ['agreement'] });
  const { counterexample, walked, longest } = await walk();
  expect(counterexample).toMatchObject({ property: 'agreement', isShortest: false });
  // Each of two ballots needs a start, three prepares, three promises and three accepts.
  expect(counterexample?.length).toBeLessThanOrEqual(20 + 2);
  expect(longest).toBeGreaterThan(25);
  expect(walked).toBeLessThan(200);
  expect((await walk()).counterexample).toEqual(counterexample);
});

test('shards add up to the walks of a single run, and find nothing in Paxos', async () => {
  const walk = (index: number, of: number) =>
    simulate(paxos(configuration), { episodes: true, walks: 10, shard: { index, of } });
  const { verdict, stepsTaken, rules } = await walk(0, 1);
  expect(verdict).toBe('incomplete');
  expect(mergeSimulations([await walk(0, 2), await walk(1, 2)])).toMatchObject({
    verdict,
    stepsTaken,
    rules,
  });
});
