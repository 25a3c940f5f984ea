/** A shell gets the words that were quoted for it. */
import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { shellQuote } from '../../src/support/shell-quote.ts';
import { needsTool } from '../needs.ts';

test('plain words stay as they are', () => {
  for (const word of ['paxos', './my-system.ts', '--ballots', '2,1', 'a=b'])
    expect(shellQuote(word)).toBe(word);
  expect(['', 'a b', "it's", '~', '=ls', 'a\nb'].map(shellQuote)).toEqual([
    "''",
    "'a b'",
    `'it'\\''s'`,
    "'~'",
    "'=ls'",
    "$'a\\012b'",
  ]);
});

test(
  'bash reads back every quoted word, and the quoted text has no control characters',
  needsTool('bash'),
  () => {
    const sign = fc.constantFrom(...`ab1 '"\\$\`!*?~=;&|<>(){}[]#%\n\r\t\u001b\u007f\u009b\u202e\u2028é漢👩`);
    const word = fc.string({
      unit: fc.oneof(sign, fc.string({ unit: 'binary', minLength: 1, maxLength: 1 })),
    });
    const words = fc.sample(
      word.filter((text) => !text.includes('\0')),
      { numRuns: 100, seed: 1 },
    );
    const line = words.map(shellQuote).join(' ');
    expect(line).not.toMatch(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u);
    const read = execFileSync('bash', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' });
    expect(read.split('\0').slice(0, -1)).toEqual(words);
  },
);
