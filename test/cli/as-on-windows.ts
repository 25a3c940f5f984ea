/** Runs the command line on Windows, or on another system as if on Windows. */
import { existsSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { isWindows } from '../windows.ts';
import { command, type Ended, start } from './run.ts';

const PRELOAD = `
  Object.defineProperty(process, 'platform', { value: 'win32' });
  process.env.comspec = '/bin/sh';
`;

/** Stands in for `taskkill /PID ID /T /F`. The only descendant is the program that has written its id to `pid`. */
const TASKKILL = `#!/bin/sh
echo "$2" >> killed
test "$3" = /T && kill -9 "$(cat pid)"
kill -9 "$2"
`;

export function runAsOnWindows(args: readonly string[], cwd: string): Promise<Ended> {
  if (isWindows) return start([...command, ...args], { cwd }).ended;
  const preload = join(cwd, 'windows.cjs');
  writeFileSync(preload, PRELOAD);
  writeFileSync(join(cwd, 'taskkill'), TASKKILL, { mode: 0o755 });
  const env = { PATH: `${cwd}${delimiter}${process.env['PATH']}` };
  return start([process.execPath, '--require', preload, ...command.slice(1), ...args], { cwd, env }).ended;
}

export const hasImitatedTaskkillRun = (cwd: string): boolean => existsSync(join(cwd, 'killed'));
