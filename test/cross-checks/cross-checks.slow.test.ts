/**
 * Cross-checks: independent texts of the specification, checked by Spin, must have the same number of states and transitions, the
 * same diameter and, where a rule is broken, the same shortest violation as our engine finds. CROSS_CHECKS=large also compares the
 * configurations that take a minute.
 */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  CROSS_CHECKS_FOLDER,
  configurations,
  countWithSpin,
  countWithSynod,
  describeCrossCheck,
  findMissingSpinTool,
} from '../../scripts/cross-check-runs.ts';
import { everyNth } from '../budget.ts';
import { needsTool } from '../needs.ts';

const large = process.env['CROSS_CHECKS'] === 'large';
const cases = configurations
  .filter((configuration) => large || !configuration.large)
  .map((configuration) => [describeCrossCheck(configuration), configuration] as const);

describe(
  'Spin counts what our engine counts',
  needsTool('spin with gcc', findMissingSpinTool() === undefined),
  () => {
    test.each(everyNth(cases, 3))('%s', async (_name, configuration) => {
      expect(await countWithSpin(configuration)).toEqual(await countWithSynod(configuration));
    });
  },
);

test('the comparison covers broken rules whose violation is found, and one that is not', async () => {
  const broken = configurations.filter((configuration) => 'mutant' in configuration);
  const lengths = (await Promise.all(broken.map(countWithSynod))).map(({ shortest }) => shortest);
  expect(lengths).toContain(null);
  expect(new Set(lengths).size).toBeGreaterThanOrEqual(4);
});

describe('our engine counts what TLC counted', () => {
  const { rows } = JSON.parse(readFileSync(new URL('counts.json', CROSS_CHECKS_FOLDER), 'utf8'));
  test.each(cases.filter(([, { tlc }]) => tlc !== undefined))('%s', async (name, configuration) => {
    const { tlc } = rows.find((row: { configuration: string }) => row.configuration === name);
    // TLC stops at a violation, so for a broken rule it has recorded only the length.
    expect(tlc).toHaveProperty('mutant' in configuration ? 'shortest' : 'distinctStates');
    expect(await countWithSynod(configuration)).toMatchObject(tlc);
  });
});
