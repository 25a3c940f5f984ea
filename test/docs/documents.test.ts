/** How the commands that documents show are read: `commands.slow.test.ts` runs them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root, temporaryFolder } from '../cli/run.ts';
import { needsPosix } from '../needs.ts';
import { lookAlike, runInShell } from './console.ts';
import { matches, normalised, shownIn } from './documents.ts';

describe('the documentation checker', () => {
  test('extracts commands and their output from console blocks', () => {
    const text = [
      'Some words.',
      '```sh',
      '$ npm ci',
      '```',
      '```console',
      '$ one --two \\',
      '    --three',
      'a line',
      '',
      '...',
      '$ four',
      '```',
      '$ five',
    ].join('\n');
    expect(shownIn(text)).toEqual([
      { line: 6, command: 'one --two     --three', output: ['a line', '', '...'] },
      { line: 11, command: 'four', output: [] },
    ]);
    expect(() => shownIn('```console\nno command\n```')).toThrow(/line 2/);
  });

  test('ignores timings and memory use but compares all other numbers', () => {
    const shown = [
      '45,634 distinct states, 242,836 transitions, diameter 21',
      '0.3 s, 172,432 states/s, 94 MiB peak memory, 347 transition-function calls',
      'paxos  3a 2p, ballots 2     4,990,041     15,189,882      26.0  ✓ holds: 14 properties',
      '9,688,396 states in 33 s; 47 of 47 as expected',
      '{"distinctStates":3,"seconds":0.01,"statesPerSecond":3000,"peakMemoryBytes":123}',
      '0.7 s, 197,302 steps/s, 227 MiB peak memory',
      '{"stepsTaken":3,"stepsPerSecond":3000}',
    ];
    const faster = [
      shown[0],
      '12 s, 1,000,000 states/s, 1,024 MiB peak memory, 347 transition-function calls',
      'paxos  3a 2p, ballots 2     4,990,041     15,189,882       3.4  ✓ holds: 14 properties',
      '9,688,396 states in 7 s; 47 of 47 as expected',
      '{"distinctStates":3,"seconds":1e-7,"statesPerSecond":1.5,"peakMemoryBytes":9}',
      '1.7 s, 7,302 steps/s, 22 MiB peak memory',
      '{"stepsTaken":3,"stepsPerSecond":7}',
    ] as string[];
    expect(normalised(faster)).toEqual(normalised(shown));
    for (const [at, from, to] of [
      [0, '45,634', '45,635'],
      [0, '21', '22'],
      [1, '347', '348'],
      [2, '15,189,882', '15,189,883'],
      [2, '✓', '✗'],
      [3, '9,688,396', '9,688,397'],
      [3, '47 of', '46 of'],
      [4, '3,', '4,'],
      [6, '3,', '4,'],
    ] as const) {
      const wrong = shown.map((line, index) => (index === at ? line.replace(from, to) : line));
      expect(normalised(wrong)).not.toEqual(normalised(shown));
    }
  });

  test('matches a line of three dots against any number of lines', () => {
    const printed = ['a', 'b', 'c', 'b', 'd'];
    for (const expected of [
      printed,
      ['...'],
      ['a', '...'],
      ['...', 'd'],
      ['a', '...', 'b', 'd'],
      ['a', 'b', '...', 'c', '...', 'd'],
      ['...', 'a', 'b', 'c', 'b', 'd', '...'],
    ]) {
      expect({ expected, matches: matches(expected, printed) }).toEqual({ expected, matches: true });
    }
    for (const expected of [
      [],
      ['a'],
      ['...', 'c'],
      ['b', '...'],
      ['a', '...', 'a', '...'],
      ['a', 'c', '...'],
      ['... ', 'd'],
    ]) {
      expect({ expected, matches: matches(expected, printed) }).toEqual({ expected, matches: false });
    }
  });

  test('runs a command outside the checkout, and returns both of its outputs', needsPosix, async () => {
    const folder = lookAlike(temporaryFolder());
    const command = 'synod check consensus --values 3 --nonsense; echo "$?" > status; cat status';
    expect((await runInShell(command, folder)).lines).toEqual(["synod: unknown option '--nonsense'", '2']);
    expect(() => readFileSync(join(root, 'status'))).toThrow(/ENOENT/);
  });
});
