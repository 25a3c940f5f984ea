import { spawnSync } from 'node:child_process';
import { isWindows } from './windows.ts';

/** The command that starts Python 3. */
export const PYTHON = isWindows ? 'python' : 'python3';

/** Whether a program is here that some tests need. */
export function has(program: string, says = '--version'): boolean {
  return spawnSync(program, [says]).status === 0;
}
