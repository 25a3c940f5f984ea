import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { temporaryFile } from '../cli/run.ts';
import { matches } from './documents.ts';
import { expectTranscript, reviseOutput } from './transcripts.ts';

test('an outdated transcript fails, and an update rewrites only the line that has changed', () => {
  const output = ['...', '12 states', 'done in 0.1 s'];
  const text = `$ run\n${output.join('\n')}\nprose\n`;
  const transcript = { page: temporaryFile('page.md', text), after: '$ run', output };
  const printed = ['hello', '13 states $&', 'done in 0.7 s', ''];

  expect(() => expectTranscript(transcript, printed, false)).toThrow('--update');
  expect(readFileSync(transcript.page, 'utf8')).toBe(text);
  expectTranscript(transcript, printed, true);
  expect(readFileSync(transcript.page, 'utf8')).toBe('$ run\n...\n13 states $&\ndone in 0.1 s\nprose\n');
});

test('a revised transcript matches the output', async () => {
  const linesOf = (...lines: string[]) => fc.array(fc.constantFrom(...lines));
  await fc.assert(
    fc.property(linesOf('a', 'ab', 'c', '...'), linesOf('a', 'ab', 'd'), (shown, printed) =>
      matches(reviseOutput(shown, printed), printed),
    ),
  );
});
