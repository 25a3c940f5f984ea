import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { replaceFile } from '../../../../src/support/replace-file.ts';
import { temporaryFolder } from '../../../../test/cli/run.ts';

test('replaceFile writes the whole text although each write takes only one byte', () => {
  const file = join(temporaryFolder(), 'identity.json');
  const { writeSync } = fs;
  const writeOneByte = (descriptor: number, data: string | Uint8Array, offset = 0) =>
    writeSync(descriptor, Buffer.from(data), offset, 1);
  const spy = vi.spyOn(fs, 'writeSync').mockImplementation(writeOneByte as typeof writeSync);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });

  replaceFile(file, '{"node":"n1"}');
  expect(fs.readFileSync(file, 'utf8')).toBe('{"node":"n1"}');
});

test('replaceFile keeps the old file, and leaves no other file, if the disk is full', () => {
  const folder = temporaryFolder();
  const file = join(folder, 'state.json');
  replaceFile(file, 'old');
  const spy = vi.spyOn(fs, 'fsyncSync').mockImplementation(() => {
    throw new Error('ENOSPC');
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });

  expect(() => replaceFile(file, 'new')).toThrow('ENOSPC');
  expect(fs.readdirSync(folder)).toEqual(['state.json']);
  expect(fs.readFileSync(file, 'utf8')).toBe('old');
});
