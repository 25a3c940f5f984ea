/** Windows cannot replace a file that is open, so a check must close its checkpoint however the check ends. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { writeCheckpoint } from '../../src/cli/checkpoint.ts';
import { refusal, synod, temporaryFolder } from './run.ts';

/** Returns a list that has an element for each time that the file is opened from now on. */
function watchOpenings(file: string): { isClosed: boolean }[] {
  const { openSync, closeSync } = fs;
  const openings: { descriptor: number; isClosed: boolean }[] = [];
  const spies = [
    vi.spyOn(fs, 'openSync').mockImplementation((path, flags, mode) => {
      const descriptor = openSync(path, flags, mode);
      if (path === file) openings.push({ descriptor, isClosed: false });
      return descriptor;
    }),
    vi.spyOn(fs, 'closeSync').mockImplementation((descriptor) => {
      for (const opening of openings) opening.isClosed ||= opening.descriptor === descriptor;
      closeSync(descriptor);
    }),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
  return openings;
}

test.each([
  ['was saved with --engine spark', ['--engine', 'built-in']],
  ['cannot be combined with', ['--memory', '1GB']],
  ['no-such-system', []],
])('a resume that is refused with "%s" closes the checkpoint', async (reason, options) => {
  const file = join(temporaryFolder(), 'run.checkpoint');
  const recipe = { system: 'no-such-system', configuration: {}, mutant: null };
  writeCheckpoint(file, recipe, { engine: 'spark', position: {}, words: 0, pieces: () => [] });
  const openings = watchOpenings(file);
  expect(refusal(await synod('check', '--resume', file, ...options))).toContain(reason);
  expect(openings).toMatchObject([{ isClosed: true }]);
});
