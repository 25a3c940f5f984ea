/** The default suite: its entries, and the failures it reports. The suite itself is run by `npm run check`. */

import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import type { check, Report, System } from '../../model-check/index.ts';
import { searchSystem } from '../../model-check/internal.ts';
import { lockMutants } from '../../spec/leases/locks/mutants.ts';
import { logMutants } from '../../spec/multi-paxos/mutants/index.ts';
import { mutants } from '../../spec/mutants/index.ts';
import { raftMutants } from '../../spec/raft/mutants/index.ts';
import { buildEntry, controlEntries } from '../../src/suite/controls.ts';
import { correctEntries, largeEntries, mutantEntries, singleServerEntries } from '../../src/suite/entries.ts';
import { findUnexpectedResults, type SuiteEntry } from '../../src/suite/entry.ts';
import { runSuiteTasks } from '../../src/suite/pool.ts';
import { statements } from '../../src/suite/statements.ts';
import { systems } from '../../src/systems/registry.ts';

const entries = [
  ...correctEntries,
  ...largeEntries,
  ...controlEntries,
  ...mutantEntries,
  ...singleServerEntries,
];
const key = (entry: SuiteEntry) =>
  JSON.stringify([entry.system, entry.mutant, entry.configuration, entry.hears]);

async function reportOf(entry: SuiteEntry, options: Parameters<typeof check>[1] = {}): Promise<Report> {
  return await searchSystem(buildEntry(entry).system, options);
}

describe('the suite entries', () => {
  test('can all be built and are unique', () => {
    for (const entry of entries) expect(buildEntry(entry).system.actors.length).toBeGreaterThan(0);
    expect(new Set(entries.map(key)).size).toBe(entries.length);
  });

  test('expect correct systems to hold, and every mutant to be caught or harmless', () => {
    expect(new Set(correctEntries.map(({ mutant, expected }) => `${mutant} ${expected}`))).toEqual(
      new Set(['null holds', 'null safe']),
    );
    expect(
      mutantEntries.map(({ mutant, configuration, expected }) => ({ mutant, configuration, expected })),
    ).toEqual(
      [...mutants, ...logMutants, ...lockMutants, ...raftMutants].map((mutant) => ({
        mutant: mutant.name,
        configuration: mutant.smallest,
        expected: 'harmless' in mutant ? 'harmless' : 'caught',
      })),
    );
  });

  test('catch the foil by decision-in-reach and by no other property', async () => {
    for (const entry of singleServerEntries) {
      const report = await reportOf(entry);
      expect(findUnexpectedResults(entry, report)).toEqual([]);
      const broken = report.properties.filter(({ verdict }) => verdict === 'violated');
      expect(broken.map(({ name }) => name)).toEqual(['decision-in-reach']);
    }
  });

  test('include every system and the main options of paxos', () => {
    expect(new Set(correctEntries.map(({ system }) => system))).toEqual(
      new Set(systems.map(({ name }) => name)),
    );
    const used = new Set(
      correctEntries
        .filter(({ system }) => system === 'paxos')
        .flatMap(({ configuration }) => Object.keys(configuration)),
    );
    expect([...used]).toEqual(
      expect.arrayContaining([
        'acceptors',
        'proposers',
        'learners',
        'ballots',
        'crashes',
        'learning',
        'nacks',
        'quorums',
      ]),
    );
  });

  test.each(['paxos', 'multi-paxos', 'raft'])(
    'make every coverage goal and rule of %s applicable in some correct entry',
    (name) => {
      const possible = correctEntries
        .filter(({ system }) => system === name)
        .map((entry) => buildEntry(entry).system)
        .map(({ coverageGoals = [], rules = [], idleRules = {} }) => ({
          coverageGoals: coverageGoals
            .filter(({ notApplicable }) => notApplicable === undefined)
            .map(({ name }) => name),
          rules: rules.filter((rule) => !(rule in idleRules)),
          all: [...coverageGoals.map(({ name }) => name), ...rules],
        }));
      const reachable = new Set(possible.flatMap(({ coverageGoals, rules }) => [...coverageGoals, ...rules]));
      expect(reachable).toEqual(new Set(possible.flatMap(({ all }) => all)));
    },
  );
});

describe('the controls', () => {
  const unsafeMutants = systems.flatMap((system) =>
    system.mutants.filter(({ harmless }) => harmless === undefined).map((mutant) => ({ system, mutant })),
  );
  const controlOf = (name: string) => {
    const { hears } = raftMutants.find((mutant) => mutant.name === name) ?? {};
    return controlEntries.find((entry) => hears && entry.hears === hears) as SuiteEntry;
  };

  test('run the correct system in all runs that catch a mutant', () => {
    expect(unsafeMutants.length).toBeGreaterThan(100);
    const uncovered = unsafeMutants.filter(({ system, mutant }) => {
      const bounds = system.configuration.parse(mutant.smallest);
      return ![...correctEntries, ...controlEntries].some(
        (entry) =>
          entry.system === system.name &&
          isDeepStrictEqual(system.configuration.parse(entry.configuration), bounds) &&
          (entry.hears === undefined || isDeepStrictEqual(entry.hears, mutant.hears)),
      );
    });
    expect(uncovered.map(({ mutant }) => mutant.name)).toEqual([]);
  });

  test('pass with the correct server, and fail if the bug of 2015 is in the server', async () => {
    const control = controlOf('change-before-commit');
    expect(findUnexpectedResults(control, await reportOf(control))).toEqual([]);
    const edited = await reportOf({ ...control, mutant: 'change-before-commit' });
    expect(findUnexpectedResults(control, edited)).toContain('state-machine-safety is violated');
  });

  test('fail if the search of the restricted runs is not finished', async () => {
    const control = controlOf('change-before-commit');
    expect(findUnexpectedResults(control, await reportOf(control, { maxStates: 10 }))).toEqual([
      'not finished: ended by the bound of 10 states',
    ]);
  });
});

test('the search of two leaders and five acceptors reaches a stale read if one confirmation suffices', async () => {
  const entry = largeEntries.find(({ hears }) => hears) as SuiteEntry;
  const edited = await reportOf(
    { ...entry, mutant: 'read-confirmed-by-one' },
    { reduce: true, properties: ['linearizable'] },
  );
  expect(findUnexpectedResults(entry, edited)).toEqual(['linearizable is violated']);
});

test('each statement names its bounds', () => {
  expect(statements.filter(({ bounds }) => !/\d/.test(bounds.join())).map(({ name }) => name)).toEqual([]);
});

/** A small correct entry that has every role, and a crash. */
const sound: SuiteEntry = {
  system: 'paxos',
  configuration: { acceptors: 1, proposers: 2, learners: 2, ballots: 1, crashes: 1 },
  mutant: null,
  expected: 'holds',
};
const caught = (
  mutant: string,
  configuration = mutants.find(({ name }) => name === mutant)?.smallest ?? {},
): SuiteEntry => ({
  system: 'paxos',
  configuration,
  mutant,
  expected: 'caught',
});

describe('failures()', () => {
  test('is empty for a fully explored correct system and for a caught mutant', async () => {
    const report = await reportOf(sound);
    expect(report.verdict).toBe('holds');
    expect(findUnexpectedResults(sound, report)).toEqual([]);
    const entry = caught('own-value');
    expect(findUnexpectedResults(entry, await reportOf(entry))).toEqual([]);
  });

  test('reports an applicable coverage goal that is not reached', async () => {
    const { system } = buildEntry(sound);
    const [first, ...others] = system.coverageGoals ?? [];
    const asleep: System = {
      ...system,
      coverageGoals: [{ ...first, state: undefined, step: () => false } as never, ...others],
    };
    const report = await searchSystem(asleep);
    expect(report.verdict).toBe('holds');
    expect(findUnexpectedResults(sound, report)).toEqual(['coverage goal "chosen" is not reached']);
  });

  test('ignores a coverage goal that is not applicable', async () => {
    const { system } = buildEntry(sound);
    const [first, ...others] = system.coverageGoals ?? [];
    const impossible = { ...first, state: undefined, step: () => false, notApplicable: 'needs more' };
    expect(
      findUnexpectedResults(
        sound,
        await searchSystem({ ...system, coverageGoals: [impossible as never, ...others] }),
      ),
    ).toEqual([]);
  });

  test('reports a rule that never fires, unless it is declared idle', async () => {
    const { system } = buildEntry(sound);
    const report = await searchSystem({ ...system, rules: [...(system.rules ?? []), '3a'] });
    expect(findUnexpectedResults(sound, report)).toEqual(['rule "3a" never fires']);
    const idle = { ...system.idleRules, '3a': 'there is no phase 3' };
    expect(
      findUnexpectedResults(
        sound,
        await searchSystem({ ...system, rules: [...(system.rules ?? []), '3a'], idleRules: idle }),
      ),
    ).toEqual([]);
  });

  test('reports a rule that is disabled in the actors, and the resulting missed coverage goal', async () => {
    const { system } = buildEntry(sound);
    const actors = system.actors.map((actor) => ({
      ...actor,
      transition: (state: never, event: never) => {
        const outcome = actor.transition(state, event);
        return outcome.rule === '2b' ? { rule: null, state, send: [] } : outcome;
      },
    }));
    const found = findUnexpectedResults(sound, await searchSystem({ ...system, actors }));
    expect(found).toEqual(
      expect.arrayContaining(['rule "2b" never fires', 'coverage goal "chosen" is not reached']),
    );
  });

  test('reports violated requirements and lemmas of a system that should hold', async () => {
    const broken = await reportOf(caught('own-value'), { enough: () => false });
    expect(findUnexpectedResults(sound, broken)).toEqual(
      expect.arrayContaining(['agreement is violated', 'P2c is violated']),
    );
    const lemma = await reportOf(caught('accepts-only-what-it-promised'), { maxStates: 5000 });
    expect(lemma.verdict).toBe('violated');
    expect(findUnexpectedResults(sound, lemma)).toEqual(expect.arrayContaining(['P1 is violated']));
  });

  test('reports a mutant that is not caught', async () => {
    const complaint = ['no requirement is found violated: the checker would not notice this mistake'];
    const small = caught('own-value', { acceptors: 1, proposers: 1, ballots: 1 });
    expect(findUnexpectedResults(small, await reportOf(small))).toEqual(complaint);
    expect(findUnexpectedResults(caught('own-value'), await reportOf(sound))).toEqual(complaint);
  });

  test('reports a mutant that violates only lemmas as not caught', async () => {
    const entry = caught('own-value');
    const lemma = await reportOf(entry, { properties: ['P2c'] });
    expect(lemma.verdict).toBe('violated');
    expect(findUnexpectedResults(entry, lemma)).toEqual([
      'no requirement is found violated: the checker would not notice this mistake',
    ]);
  });

  test('reports a harmless mutant that violates a requirement, but ignores its lemmas', async () => {
    const harmless = { ...caught('own-value'), expected: 'harmless' as const };
    expect(findUnexpectedResults(harmless, await reportOf(harmless))).toEqual(['agreement is violated']);
    expect(
      findUnexpectedResults(harmless, await reportOf(harmless, { properties: ['P2c', 'validity'] })),
    ).toEqual([]);
  });

  test('reports an unfinished search', async () => {
    const unfinished = await reportOf(sound, { maxStates: 10 });
    expect(unfinished.verdict).toBe('incomplete');
    const complaint = ['not finished: ended by the bound of 10 states'];
    expect(findUnexpectedResults(sound, unfinished)).toEqual(complaint);
    expect(findUnexpectedResults({ ...sound, expected: 'harmless' }, unfinished)).toEqual(complaint);
    expect(findUnexpectedResults({ ...sound, expected: 'caught' }, unfinished)).toHaveLength(1);
  });

  test('reports an unfinished search of a harmless mutant even if a lemma is violated', async () => {
    const entry: SuiteEntry = { ...caught('accepts-only-what-it-promised'), expected: 'harmless' };
    const unfinished = await reportOf(entry, { maxStates: 5000 });
    expect(unfinished).toMatchObject({ verdict: 'violated', stopped: 'the bound of 5000 states' });
    expect(findUnexpectedResults(entry, unfinished)).toEqual([
      'not finished: ended by the bound of 5000 states',
    ]);
  });
});

describe('the pool of worker threads', () => {
  const quick = mutantEntries.filter(({ mutant }) => mutant === 'own-value' || mutant === 'default-value');

  test('gives each entry the same report as a check in the main thread', async () => {
    const reports = new Map<SuiteEntry, Report>();
    await runSuiteTasks([sound, ...quick], new AbortController().signal, (entry, answer) => {
      if (answer.kind === 'report') reports.set(entry, answer.report);
      else expect(answer.kind).toBe('progress');
    });
    expect(reports.size).toBe(3);
    for (const [entry, report] of reports) {
      const { distinctStates, transitions, counterexample } = await reportOf(entry);
      expect(report).toMatchObject({
        system: entry.system,
        mutant: entry.mutant,
        distinctStates,
        transitions,
      });
      expect(report.counterexample).toEqual(counterexample);
    }
  });

  test('reports an error in an entry, and continues with the next', async () => {
    const bad: SuiteEntry = { ...sound, configuration: { acceptors: 0 } };
    const answers: string[] = [];
    await runSuiteTasks([bad, sound], new AbortController().signal, (_, answer) => {
      // The number of progress messages depends on the machine.
      if (answer.kind !== 'progress') answers.push(answer.kind === 'error' ? answer.message : answer.kind);
    });
    expect(answers.sort()).toEqual(['report', 'suite: acceptors: 0: expected at least 1 acceptor']);
  });

  test('stops at once when it is aborted', async () => {
    const endless: SuiteEntry = {
      ...sound,
      configuration: { acceptors: 5, proposers: 3, ballots: 2, crashes: 2 },
    };
    const stop = new AbortController();
    const heard: string[] = [];
    await runSuiteTasks([endless, endless], stop.signal, (_, { kind }) => {
      heard.push(kind);
      stop.abort();
    });
    expect(heard).toContain('progress');
    expect(heard).not.toContain('report');
    expect(heard).not.toContain('error');
  });
});
