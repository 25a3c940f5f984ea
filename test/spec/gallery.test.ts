/** The galleries list every mutant. `npm run gallery -- --check` verifies all of their numbers. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import type { GalleryEntry, GalleryResult } from '../../scripts/gallery-entry.ts';
import { fillGalleryPage } from '../../scripts/gallery-page.ts';
import { findFaultySteps, TELLING_REQUIREMENTS } from '../../scripts/gallery-story.ts';
import { listReducedSizes, listSmallerSizes } from '../../spec/mutants/index.ts';
import { type NamedMutant, type NamedSystem, systems } from '../../src/systems/registry.ts';
import { everyNth } from '../budget.ts';

const galleries = [
  ['paxos', '../../spec/mutants/'],
  ['multi-paxos', '../../spec/multi-paxos/mutants/'],
  ['raft', '../../spec/raft/mutants/'],
] as const;

describe.each(galleries)('the gallery of %s', (name, folder) => {
  const read = (file: string) => readFileSync(new URL(`${folder}${file}`, import.meta.url), 'utf8');
  const system = systems.find((each) => each.name === name) as NamedSystem;
  const { mutants: entries } = JSON.parse(read('gallery.json')) as {
    mutants: [GalleryEntry, ...GalleryEntry[]];
  };
  const mutantOf = (entry: GalleryEntry) =>
    system.mutants.find((each) => each.name === entry.name) as NamedMutant;
  const runsOf = ({ smallest, also, large }: GalleryEntry): GalleryResult[] => [smallest, ...also, ...large];
  const brokenIn = ({ requirements, lemmas }: GalleryResult) => [
    ...requirements,
    ...(lemmas === 'not checked' ? [] : lemmas),
  ];

  test('has every mutant, in the configurations that it names', () => {
    expect(
      entries.map((entry) => ({
        name: entry.name,
        harmless: entry.harmless,
        hears: entry.hears,
        configurations: runsOf(entry).map(({ configuration }) => configuration),
      })),
    ).toEqual(
      system.mutants.map((mutant) => ({
        name: mutant.name,
        harmless: mutant.harmless !== undefined,
        hears: mutant.hears,
        configurations: [mutant.smallest, ...(mutant.also ?? []), ...(mutant.large ?? [])],
      })),
    );
  });

  test('links to a file that defines each mutant', () => {
    const linked = [...read('README.md').matchAll(/\]\(([\w-]+\.ts)\)/g)]
      .map(([, file = '']) => read(file))
      .join();
    expect(
      system.mutants.filter(({ name }) => !linked.includes(`'${name}'`)).map(({ name }) => name),
    ).toEqual([]);
  });

  test('has a page on the site with the description and the story of each mutant', () => {
    const page = fillGalleryPage(read('README.md'), system, entries);
    for (const { who, breaks } of system.mutants) {
      expect(page).toContain(who);
      expect(page).toContain(breaks);
    }
    for (const { smallest } of entries)
      for (const text of smallest.story?.steps ?? [])
        expect(page.replaceAll('**', '')).toContain(`. ${text}\n`);
  });

  test('refuses an unknown table in its page', () => {
    expect(() => fillGalleryPage('<!-- table stray -->\n<!-- end -->', system, [])).toThrow(
      'a table "stray"',
    );
  });

  test('records a violated requirement for exactly the harmful mutants', () => {
    for (const entry of entries) {
      const { name: mutant, smallest, harmless } = entry;
      expect(smallest.requirements.length > 0, mutant).toBe(!harmless);
      const violated = smallest.requirements.map((requirement) => requirement.name);
      if (!harmless && smallest.story)
        expect(smallest.story.property).toBe(
          TELLING_REQUIREMENTS.find((each) => violated.includes(each)) ?? violated[0],
        );
      if (harmless)
        for (const { ended, requirements } of runsOf(entry))
          expect([ended, requirements], mutant).toEqual(['all explored', []]);
    }
  });

  test('records a violation of every property in the smallest configuration of some mutant', () => {
    const broken = new Set(entries.flatMap(({ smallest }) => brokenIn(smallest).map((each) => each.name)));
    expect(system.build({}).properties.filter((property) => !broken.has(property.name))).toEqual([]);
  });

  test('records the search of smaller configurations for each harmful mutant', () => {
    for (const { name: mutant, harmless, smallest, smaller, reduced } of entries) {
      expect(smaller === undefined && reduced === undefined, mutant).toBe(harmless);
      if (!smaller) continue;
      const all = smaller.which === 'all that are smaller';
      const others = (all ? listSmallerSizes : listReducedSizes)(smallest.configuration);
      expect(smaller.safe + smaller.undecided.length).toBe(others.length);
      if (all) expect(smaller.undecided).toEqual([]);
    }
  });

  test('lists reduced bounds that hide its first mutant, except for single-decree Paxos', async () => {
    const [entry] = entries;
    const { safe = [], configuration: written = {} } = entry.reduced ?? {};
    const configuration = system.configuration.parse(written);
    expect(safe.length > 0).toBe(name !== 'paxos');
    for (const spared of safe) {
      const less = { ...configuration, [spared]: (configuration[spared] as number) - 1 };
      const { properties } = await check(mutantOf(entry).build(less));
      expect(
        properties.filter(({ kind, verdict }) => kind === 'requirement' && verdict === 'violated'),
      ).toEqual([]);
    }
  });

  const small = entries.flatMap((entry) =>
    runsOf(entry)
      .filter(({ distinctStates }) => distinctStates <= 500)
      .map((run) => ({ mutant: mutantOf(entry), name: entry.name, run, bounds: run.configuration })),
  );
  test.each(everyNth(small, 5))(
    'records the current state count and counterexample lengths of $name, $bounds',
    async ({ mutant, run }) => {
      const searched = run.runs === 'all' ? mutant.build(run.configuration) : mutant.buildDemonstration();
      const report = await check(searched, { enough: () => false });
      const found = report.properties.flatMap((each) =>
        each.length === undefined ? [] : [[each.name, each.length]],
      );
      expect(report.distinctStates).toBe(run.distinctStates);
      expect(Object.fromEntries(found)).toEqual(
        Object.fromEntries(brokenIn(run).map((each) => [each.name, each.length])),
      );
    },
  );
});

test('only the steps in which a mutant differs from the correct role are marked as faulty', async () => {
  const log = systems.find(({ name }) => name === 'multi-paxos') as NamedSystem;
  const mutant = log.mutants.find(({ name }) => name === 'log-promise-not-durable') as NamedMutant;
  const system = mutant.buildDemonstration();
  const steps = (await check(system, { properties: ['agreement'] })).counterexample?.steps ?? [];
  const crash = steps.find(({ rule }) => rule === 'crash');
  expect(findFaultySteps({ mutant: system, correct: log.build(mutant.smallest) }, steps)).toEqual([
    crash?.number,
  ]);
  expect(findFaultySteps({ mutant: system, correct: system }, steps)).toEqual([]);
});
