/** A shell gets the words that were quoted for it. */
import { execFileSync, execSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { quoteForPosix, shellQuote } from '../../src/support/shell-quote.ts';
import { needsPosix, needsTool } from '../needs.ts';
import { imitateWindowsPlatform } from '../windows.ts';

test('plain words stay as they are', () => {
  for (const word of ['paxos', './my-system.ts', '--ballots', '2,1', 'a=b'])
    expect(quoteForPosix(word)).toBe(word);
  expect(['', 'a b', "it's", '~', '=ls', 'a\nb'].map(quoteForPosix)).toEqual([
    "''",
    "'a b'",
    `'it'\\''s'`,
    "'~'",
    "'=ls'",
    "$'a\\012b'",
  ]);
});

test('bash reads back every quoted word, and the quoted text has no control characters', {
  ...needsTool('bash'),
  ...needsPosix,
}, async () => {
  const sign = fc.constantFrom(...`ab1 '"\\$\`!*?~=;&|<>(){}[]#%\n\r\t\u001b\u007f\u009b\u202e\u2028é漢👩`);
  const word = fc.string({
    unit: fc.oneof(sign, fc.string({ unit: 'binary', minLength: 1, maxLength: 1 })),
  });
  const words = await fc.sample(
    word.filter((text) => !text.includes('\0')),
    { numRuns: 100, seed: 1 },
  );
  const line = words.map(quoteForPosix).join(' ');
  expect(line).not.toMatch(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u);
  const read = execFileSync('bash', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' });
  expect(read.split('\0').slice(0, -1)).toEqual(words);
});

test.each([
  ['./lock.mjs', './lock.mjs'],
  ['', '""'],
  ['2,1', '"2,1"'],
  ['C:\\My Projects\\', '"C:\\My Projects\\\\"'],
  ['python "my acceptor.py"', '"python ""my acceptor.py"""'],
])('on Windows, %s is written as %s', (word, quoted) => {
  imitateWindowsPlatform();
  expect(shellQuote(word)).toBe(quoted);
});

test("this system's shell reads back every quoted word", () => {
  const words = ['', '2,1', "it's", 'a & b', 'C:\\My Projects\\', 'python "a & b.py"', 'a\\"b'];
  const line = [process.execPath, '-p', 'JSON.stringify(process.argv.slice(1))', 'first', ...words];
  const read = execSync(line.map(shellQuote).join(' '), { encoding: 'utf8' });
  expect(JSON.parse(read)).toEqual(['first', ...words]);
});
