import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { canonical } from '../../../model-check/json/canonical.ts';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { PredecessorFilter } from '../../../model-check/search/predecessor-filter.ts';
import { PaxosConfiguration } from '../../../spec/model/configuration.ts';
import { findMutant, mutants, mutated } from '../../../spec/mutants/index.ts';
import { budget, everyNth } from '../../budget.ts';
import { byOracleWithin } from '../compare.ts';
import { compareCounterexamples } from '../compare-counterexamples.ts';
import { build, most, Spec } from '../random-system.ts';
import { flaw } from '../shortest.ts';

describe('counterexamples of random systems', () => {
  test('are the first of the shortest runs, and replay through the transition functions', async () => {
    const lengths: number[] = [];
    await fc.assert(
      fc.property(Spec, async (spec) => {
        const system = build(spec);
        if (byOracleWithin(system, most(spec, budget({ ci: 60, night: 300 }))))
          lengths.push(await compareCounterexamples(system));
      }),
      { numRuns: budget({ ci: 25, night: 100 }) },
    );
    expect(lengths.filter((length) => length >= 0).length).toBeGreaterThan(budget({ ci: 4, night: 10 }));
    expect(lengths.filter((length) => length > 1).length).toBeGreaterThan(0);
  });
});

test('the comparison detects a state that is skipped while tracing back', async () => {
  const mutant = findMutant('promise-not-durable');
  if (!mutant) throw new Error('no such mutant');
  const system = mutated(PaxosConfiguration.parse(mutant.smallest), mutant);
  const { forEachState } = BreadthFirstSearch.prototype;
  const spy = vi.spyOn(BreadthFirstSearch.prototype, 'forEachState');
  spy.mockImplementation(function (this: BreadthFirstSearch<never, never, never>, depth, expanded, visit) {
    let at = 0;
    forEachState.call(this, depth, expanded, (locals) => {
      at += 1;
      if (depth === 0 || at > 1) visit(locals);
    });
  });
  // The run is still a shortest one, but not the first of them.
  await expect(compareCounterexamples(system)).rejects.toThrow('not the first shortest run');
  spy.mockRestore();
});

test('the comparison notices a filter of predecessors that sees the steps of only one actor', async () => {
  const mutant = findMutant('promise-not-durable')!;
  const system = mutated(PaxosConfiguration.parse(mutant.smallest), mutant);
  const { mayBePredecessor } = PredecessorFilter.prototype;
  const spy = vi.spyOn(PredecessorFilter.prototype, 'mayBePredecessor').mockImplementation(function (
    this: never,
    locals,
  ) {
    const { actorSets } = this as { actorSets: number[][] };
    return mayBePredecessor.call(
      Object.create(this, { actorSets: { value: actorSets.slice(0, 1) } }),
      locals,
    );
  });
  onTestFinished(() => spy.mockRestore());
  // A TypeError would come from the mock itself, and say nothing about the comparison.
  await expect(compareCounterexamples(system)).rejects.toMatchObject({
    name: expect.not.stringMatching('TypeError'),
  });
});

describe('counterexamples of Paxos mutants match the reference checker', () => {
  test.each(
    everyNth(
      [
        'own-value',
        'accepted-not-durable',
        'promise-not-durable',
        'send-before-write',
        'old-promises-counted',
        'half-is-a-quorum',
        'quorums-apart',
        'shared-ballots',
        'accepts-lower',
        'learner-believes-one',
        'announced-after-phase-1',
      ],
      11,
    ),
  )('%s, for every property that it breaks', async (name) => {
    const mutant = findMutant(name);
    if (!mutant) throw new Error(`no mutant ${name}`);
    const system = mutated(PaxosConfiguration.parse(mutant.smallest), mutant);
    expect(await compareCounterexamples(system)).toBeGreaterThan(3);
  });
});

describe('replaying a counterexample', () => {
  test('detects every single change to its steps, facts or property', async () => {
    const mutant = findMutant('promise-not-durable');
    if (!mutant) throw new Error('no such mutant');
    const system = mutated(PaxosConfiguration.parse({ acceptors: 1, proposers: 2, crashes: 1 }), mutant);
    const { counterexample: right } = await check(system, { properties: ['agreement'] });
    if (!right) throw new Error('no counterexample');
    expect(flaw(system, right)).toBeUndefined();
    const { steps } = right;
    for (const at of steps.keys()) {
      const without = steps.filter((_, other) => other !== at);
      expect(flaw(system, { ...right, steps: without }), `without step ${at + 1}`).toBeDefined();
      expect(flaw(system, { ...right, steps: without, length: without.length })).toBeDefined();
      const sent = steps.with(at, { ...steps[at]!, sent: [...steps[at]!.sent, { type: 'prepare' }] });
      expect(flaw(system, { ...right, steps: sent })).toBeDefined();
      const changed = steps.with(at, { ...steps[at]!, changed: steps[at]!.changed.slice(1) });
      if (canonical(changed) !== canonical(steps))
        expect(flaw(system, { ...right, steps: changed })).toBeDefined();
    }
    expect(flaw(system, { ...right, facts: 'something else' })).toBeDefined();
    expect(flaw(system, { ...right, property: 'validity' })).toBeDefined();
  });
});

test('counterexamples of all small mutants match the reference checker', async () => {
  let compared = 0;
  for (const mutant of mutants) {
    const system = mutated(PaxosConfiguration.parse(mutant.smallest), mutant);
    const { stopped, properties } = await check(system, { maxStates: budget({ ci: 50, night: 2_500 }) });
    // For the other mutants, the reference checker would take too long, or nothing is violated.
    if (stopped !== 'a violation was found') continue;
    const broken = properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name);
    const shown = { ...system, properties: system.properties.filter(({ name }) => broken.includes(name)) };
    expect(await compareCounterexamples(shown), mutant.name).toBeGreaterThan(3);
    compared += 1;
  }
  expect(compared).toBeGreaterThan(2);
});
