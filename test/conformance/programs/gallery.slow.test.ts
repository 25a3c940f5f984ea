/** The gallery of single-decree mutants, played by other programs: the same verdicts, in as many steps. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { GalleryEntry } from '../../../scripts/gallery-entry.ts';
import { mutants } from '../../../spec/mutants/index.ts';
import { budget } from '../../budget.ts';
import { externalMutant, type Kind } from './external.ts';

const gallery = new URL('../../../spec/mutants/gallery.json', import.meta.url);
const { mutants: entries } = JSON.parse(readFileSync(gallery, 'utf8')) as { mutants: GalleryEntry[] };

/** The violated requirements, each with the number of steps, where a run has steps. */
const brokenIn = (requirements: readonly { name: string; length?: number | undefined }[], most = Infinity) =>
  requirements.flatMap(({ name, length }) =>
    length === undefined || length > most ? [] : [{ name, length }],
  );

/** A harmful rule, harmful quorums, and a harmless rule. */
const sample = mutants.filter(({ name }) =>
  ['own-value', 'half-is-a-quorum', 'promises-again'].includes(name),
);

describe.each<Kind>(['stateless', 'stateful'])('as %s programs, the mutants', (kind) => {
  test.each(budget<typeof mutants>({ ci: sample, night: mutants }))('$name', async (mutant) => {
    const { smallest } = entries.find((entry) => entry.name === mutant.name) as GalleryEntry;
    const properties = ['validity', 'agreement', 'learned-is-chosen'];
    const report = await externalMutant(mutant, kind, { properties });
    const found = report.properties.filter((property) => properties.includes(property.name));
    // The run ends with the first that is broken.
    const first = Math.min(...brokenIn(found).map(({ length }) => length));
    expect(brokenIn(found)).toEqual(brokenIn(smallest.requirements, first));
    expect(report.foreign?.flatMap(({ findings }) => findings)).toEqual([]);
    if (mutant.harmless === undefined) expect(report.verdict).toBe('violated');
    else expect([report.verdict, report.distinctStates]).toEqual(['holds', smallest.distinctStates]);
  });
});
