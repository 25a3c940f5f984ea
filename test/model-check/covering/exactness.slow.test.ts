/** The covering search against the reference checker, on random systems and on the mutants. */

import { afterEach, describe, expect, test, vi } from 'vitest';
import { CoveringSearch } from '../../../model-check/covering/covering-search.ts';
import { Deliveries } from '../../../model-check/covering/deliveries.ts';
import { MaximalNetworks } from '../../../model-check/covering/maximal-networks.ts';
import { explainNoCovering } from '../../../model-check/covering/payoff.ts';
import { type Report, selectSent } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { SentHistory } from '../../../model-check/tables/sent-history.ts';
import { raft } from '../../../spec/index.ts';
import { buildSystem, systems } from '../../../src/systems/registry.ts';
import { budget, everyNth } from '../../budget.ts';
import { checkTuned } from '../compare.ts';
import { createSamples, FAMILIES, withCombinations } from '../dead-messages/samples.ts';
import { expectReplay } from '../protocol/helpers.ts';
import { type Any, type AnySystem, prototypeOf } from '../untyped.ts';
import { createForgetfulSystem } from './forgetful.ts';

const SIZE = budget({ ci: { count: 18, maxStates: 200 }, night: { count: 200, maxStates: 1000 } });
/** Switches to the covering search after the first level, and reports its own counterexamples. */
const AT_ONCE = { minCoveringStates: 0, minStatesPerCore: 0, minFrontierShare: 0, maxShortestRunStates: 0 };
const checkCovering = (system: AnySystem, options = {}) =>
  checkTuned(system, AT_ONCE, { reduce: true, passive: false, symmetry: false, ...options });

const forgetful = Array.from({ length: 3 * SIZE.count }, (_, seed) => seed).flatMap((seed) =>
  createSamples(`forgetful system ${seed}`, createForgetfulSystem(seed), {
    maxStates: 2000,
    throwsIfUnreachable: seed % 4 === 0,
  }),
);
const families = await Array.fromAsync(Object.values(FAMILIES), (createFamily) => createFamily(SIZE));
const samples = [...forgetful, ...families.flat()]
  .map((sample) => {
    const properties = sample.system.properties.filter(
      (property) => !explainNoCovering({ ...sample.system, properties: [property] }),
    );
    return { ...sample, system: { ...sample.system, properties } };
  })
  .filter(({ system }) => !explainNoCovering(system));

afterEach(() => {
  vi.restoreAllMocks();
});

/** Compares the combinations of local states, the violations and the goals. Returns the reports that used covering. */
async function compareAll() {
  const reports: Report[] = [];
  for (const { name, system, expected, combinations } of samples) {
    const seen = new Set();
    const watched = withCombinations(system, (combination) => {
      seen.add(combination);
      return combinations.has(combination) ? undefined : 'the full system does not reach this combination';
    });
    const report = await checkCovering(watched, { enough: () => false });
    expect(
      [...combinations].filter((combination) => !seen.has(combination)),
      name,
    ).toEqual([]);
    for (const { name: claim, length } of [...report.properties, ...report.reached]) {
      expect(length !== undefined, `${name}: ${claim}`).toBe(claim in expected.found);
      if (length !== undefined && report.properties.some((property) => property.name === claim))
        expect(length, `${name}: ${claim}`).toBeGreaterThanOrEqual(expected.found[claim] ?? 0);
    }
    const fired = report.rules.filter(({ tabulated }) => tabulated > 0).map((rule) => rule.name);
    expect(fired.sort(), name).toEqual(Object.keys(expected.fired).sort());
    if (report.counterexample) expectReplay(watched, report);
    if (report.covering) reports.push(report);
  }
  return reports;
}

test('reaches exactly the combinations and the verdicts of the reference checker', async () => {
  const reports = await compareAll();
  expect(reports.length).toBeGreaterThan(30);
  expect(reports.filter(({ counterexample }) => counterexample?.isShortest === false).length).toBeGreaterThan(
    5,
  );
});

test('a search that starts again does not use the message ids of the one before', () => {
  const system = createForgetfulSystem(1);
  const history = new SentHistory<Any>(system.actors.length);
  const selectKind = ({ kind }: Any) => kind;
  selectSent(history.createLocal(0, 0, []), selectKind);
  expect([0, 1].map((id) => history.representativeOf(0, id, { kind: 1 }))).toEqual([0, 0]);
  new CoveringSearch(system, history);
  expect(history.representativeOf(0, 1, { kind: 2 })).toBe(1);
});

describe('the comparison notices', () => {
  const expectDisagreement = (message: RegExp) => expect(compareAll()).rejects.toThrow(message);

  test('a property that reads sent messages, which the cores leave out', async () => {
    vi.spyOn(prototypeOf(SentHistory), 'noteRead').mockImplementation(() => {});
    await expectDisagreement(/^forgetful system \d+: states: expected false/);
  });

  test('a state that is dropped although it has more messages', async () => {
    vi.spyOn(MaximalNetworks.prototype, 'covers').mockImplementation(function (this: MaximalNetworks, core) {
      return this.hasCore(core);
    });
    await expectDisagreement(/^forgetful system \d+: expected \[ .* to deeply equal \[]/);
  });

  test('a message that is sent but not recorded', async () => {
    const { send } = Deliveries.prototype;
    vi.spyOn(Deliveries.prototype, 'send').mockImplementation(function (this: unknown, transition) {
      return Object(this).onlySends(transition) ? false : send.call(this, transition);
    });
    await expectDisagreement(/^forgetful system \d+: steps: expected false/);
  });
});

const mutants = systems.flatMap(({ name: system, mutants }) =>
  mutants.map(({ name: mutant, smallest: configuration }) => ({ system, mutant, configuration })),
);

// The first mutant has half a million states.
test.each(everyNth(mutants, 12).slice(budget({ ci: 1, night: 0 })))(
  '$system with $mutant keeps its verdict',
  async (recipe) => {
    const { system } = buildSystem({ ...recipe, demonstration: true }, String);
    const report = await checkCovering(system);
    expect(report.verdict).toBe((await searchSystem(system, { reduce: true })).verdict);
    if (report.covering && report.counterexample) expectReplay(system, report);
  },
);

describe('reduce', () => {
  const system = raft({ campaigns: [1, 0, 0], entries: 2, crashes: 1 });
  const skippedIn = ({ reductions }: Report) => reductions?.find(({ name }) => name === 'covering')?.skipped;
  const { maxShortestRunStates: _, ...withShortestRuns } = AT_ONCE;

  test('switches to covering if most states differ only in their messages', async () => {
    const options = { reduce: true, symmetry: false };
    const [plain, covering] = [
      await searchSystem(system, options),
      await checkTuned(system, { minCoveringStates: 100, minStatesPerCore: 1.5 }, options),
    ];
    expect([skippedIn(plain), skippedIn(covering)]).toEqual(['it would not be faster', undefined]);
    expect(covering.verdict).toBe('holds');
    expect(covering.distinctStates).toBeLessThan(plain.distinctStates);
  });

  test('still reports a shortest run if a short breadth-first search finds one', async () => {
    const { system: broken } = buildSystem(
      { system: 'raft', mutant: 'votes-twice', configuration: {}, demonstration: true },
      String,
    );
    const { counterexample } = await checkTuned(broken, withShortestRuns, { reduce: true, symmetry: false });
    expect(counterexample).toEqual(
      (await searchSystem(broken, { reduce: true, symmetry: false })).counterexample,
    );
  });

  test('does not use covering for a property about steps that are impossible', async () => {
    const anything = {
      facts: [{ name: 'none', of: ['s1'], view: () => 0, combine: () => 0 }],
      holds: () => true,
    };
    const properties = [
      { name: 'recovers', kind: 'requirement' as const, statement: '', alwaysReachable: anything },
    ];
    expect(skippedIn(await checkCovering({ ...system, properties }))).toContain('recovers');
  });
});
