/**
 * Options that skip a test or a suite and record why, as in `test(name, needsTool('python3'), body)`. In CI, a skip
 * fails unless `.ci/count-tests.mjs` lists its reason.
 */
import type { TestOptions } from 'vitest';
import { has } from './programs.ts';
import { hasShared } from './shared.ts';
import { isWindows } from './windows.ts';

declare module 'vitest' {
  interface TaskMeta {
    skipReason?: string;
  }
}

export type Need = Pick<TestOptions, 'skip' | 'meta'>;

export function skipUnless(isMet: boolean, skipReason: string): Need {
  return isMet ? {} : { skip: true, meta: { skipReason } };
}

export function needsTool(tool: string, isInstalled = has(tool)): Need {
  return skipUnless(isInstalled, `a tool is missing (${tool})`);
}

export const needsShared: Need = skipUnless(hasShared, 'SYNOD_SHARED does not name the public data');
export const needsLinux: Need = skipUnless(process.platform === 'linux', 'this system is not Linux');
export const needsPosix: Need = skipUnless(!isWindows, 'this system is Windows');
