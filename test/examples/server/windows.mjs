/** Imitates Windows, which neither truncates a file that is open for appending, nor syncs a folder. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { openSync, ftruncateSync, fsyncSync } = fs;
const flagsByFile = new Map();

fs.openSync = (path, flags, mode) => {
  const file = openSync(path, flags, mode);
  flagsByFile.set(file, String(flags));
  return file;
};
fs.ftruncateSync = (file, size) => {
  if (flagsByFile.get(file)?.startsWith('a')) throw new Error('EPERM: ftruncate');
  ftruncateSync(file, size);
};
fs.fsyncSync = (file) => {
  if (fs.fstatSync(file).isDirectory()) throw new Error('EPERM: fsync');
  fsyncSync(file);
};
syncBuiltinESMExports();
Object.defineProperty(process, 'platform', { value: 'win32' });
