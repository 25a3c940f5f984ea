/** Quantities and names as people type them. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  parseByteSize,
  parseCountList,
  parseCountText,
  parseDurationSeconds,
} from '../../src/cli/quantities.ts';
import { findMatchingName } from '../../src/support/names.ts';
import { report } from './run.ts';

test('parses counts with separators and suffixes', async () => {
  const written = ['1000', '1,000', '1_000', '1 000 000', '10k', '2.5M', '-1'];
  expect(written.map(parseCountText)).toEqual([1000, 1000, 1000, 1e6, 1e4, 2.5e6, -1]);
  for (const none of ['', '1,00', '1.000', '2.5', '1e3', '10x', '3,3'])
    expect(parseCountText(none)).toBe(none);
  await fc.assert(
    fc.property(fc.nat(), (n) => {
      expect([
        parseCountText(String(n)),
        parseCountText(n.toLocaleString('en-US')),
        parseCountText(`${n}k`),
      ]).toEqual([n, n, n * 1000]);
    }),
    { seed: 21 },
  );
});

test('parses comma-separated lists of counts', () => {
  expect(['2', '2,1', '2, 1', ' 2 ,1 '].map(parseCountList)).toEqual([2, [2, 1], [2, 1], [2, 1]]);
  expect(['', '2,', '2,x'].map(parseCountList)).toEqual(['', '2,', '2,x']);
});

test('parses durations into seconds', () => {
  const written = ['90', '90s', '5m', '5 min', '1h30m', '1.5H', '500ms', '2d'];
  expect(written.map(parseDurationSeconds)).toEqual([90, 90, 300, 300, 5400, 5400, 0.5, 172_800]);
  for (const none of ['', 'soon', '5x', 'm', '5m later']) expect(parseDurationSeconds(none)).toBe(none);
});

test('parses sizes with decimal and binary units', () => {
  expect(['1GB', '1GiB', '1g', '1 Gi', '1.5MB', '2KiB'].map(parseByteSize)).toEqual([
    1e9,
    2 ** 30,
    2 ** 30,
    2 ** 30,
    1.5e6,
    2048,
  ]);
  expect(['', '500', 'GB', '1XB', '-1GB'].map(parseByteSize)).toEqual([
    undefined,
    undefined,
    undefined,
    undefined,
    undefined,
  ]);
});

test('matches names regardless of case and separators', () => {
  const known = ['P2', 'P2c', 'own-value', 'ownvalues'];
  expect(['p2C', 'Own_Value', 'P2', 'own'].map((name) => findMatchingName(name, known))).toEqual([
    'P2c',
    'own-value',
    'P2',
    undefined,
  ]);
  // Names that differ only in hyphens are ambiguous.
  expect(findMatchingName('AB', ['a-b', 'ab'])).toBeUndefined();
});

test('the command line accepts these forms of quantities and names', async () => {
  const flags = [
    'Paxos',
    '--acceptors',
    '1',
    '--ballots',
    '2, 1',
    '--mutant',
    'OWN_VALUE',
    '--property',
    'AGREEMENT',
  ];
  const limits = ['--max-states', '1,000', '--time-limit', '5m', '--memory', '1GB', '--symmetry', 'ON'];
  const { system, mutant, configuration, properties } = await report(...flags, ...limits);
  expect({ system, mutant, configuration, properties: properties.map(({ name }) => name) }).toMatchObject({
    system: 'paxos',
    mutant: 'own-value',
    configuration: { ballots: [2, 1] },
    properties: ['agreement'],
  });
});
