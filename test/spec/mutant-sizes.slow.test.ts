import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { searchSystem } from '../../model-check/internal.ts';
import type { GalleryEntry } from '../../scripts/gallery-entry.ts';
import { PaxosConfiguration } from '../../spec/index.ts';
import { listSmallerSizes, mutants, mutated, sizeOf, totalSize } from '../../spec/mutants/index.ts';
import { budget } from '../budget.ts';

const file = new URL('../../spec/mutants/gallery.json', import.meta.url);
const entries = (JSON.parse(readFileSync(file, 'utf8')) as { mutants: GalleryEntry[] }).mutants;
const requirements = ['validity', 'agreement', 'learned-is-chosen'];

describe('the smallest configuration', () => {
  const searched = mutants.filter(({ name }) =>
    entries.some((entry) => entry.name === name && entry.smaller?.which === 'all that are smaller'),
  );

  test('is searched for exhaustively for every harmful mutant with unrestricted runs', () => {
    const unsafe = mutants.filter(({ harmless }) => harmless === undefined);
    expect(searched).toEqual(unsafe.filter(({ hears }) => hears === undefined));
  });

  // Where there is more to search, `npm run gallery -- --all` does it.
  const quickly = searched.filter(({ name }) =>
    entries.some(
      (entry) =>
        entry.name === name && (entry.smaller?.distinctStates ?? 0) < budget({ ci: 1_000, night: 600_000 }),
    ),
  );

  test.each(quickly)('of $name is minimal: every smaller configuration holds', async (mutant) => {
    let distinctStates = 0;
    for (const size of listSmallerSizes(mutant.smallest)) {
      const configuration = PaxosConfiguration.parse({ ...size, ballots: [...size.ballots] });
      const report = await searchSystem(mutated(configuration, mutant), { properties: requirements });
      expect(report.verdict, JSON.stringify(size)).toBe('holds');
      distinctStates += report.distinctStates;
    }
    expect(totalSize(sizeOf(mutant.smallest))).toBeLessThanOrEqual(8);
    expect(distinctStates).toBe(entries.find(({ name }) => name === mutant.name)?.smaller?.distinctStates);
  });
});

describe('further configurations', () => {
  // `npm run gallery -- --all` checks the rest. The largest, with five acceptors, takes more memory than a test should.
  const list = budget<'also' | 'large'>({ ci: 'also', night: 'large' });
  const rows = mutants
    .filter(({ harmless }) => harmless !== undefined)
    .flatMap((mutant) =>
      (mutant[list] ?? []).map((bounds, at) => ({ mutant, name: mutant.name, bounds, at })),
    );
  const some = rows.filter(({ bounds }) => bounds.acceptors === 3).slice(0, 1);
  test.each(some)('$name holds with the recorded state count in $bounds', async ({ mutant, bounds, at }) => {
    const report = await searchSystem(mutated(PaxosConfiguration.parse(bounds), mutant), {
      properties: requirements,
      symmetry: true,
    });
    const recorded = entries.find(({ name }) => name === mutant.name)?.[list][at];
    expect(report.verdict).toBe('holds');
    expect(report.symmetry?.represented).toBe(recorded?.distinctStates);
  });
});
