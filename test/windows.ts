/** Lets a test imitate Windows on any system. Each imitation ends with the test. */
import { syncBuiltinESMExports } from 'node:module';
import path from 'node:path';
// register.mjs loads rolldown on demand, which under an imitated platform would look for the binary of Windows.
import 'rolldown/utils';
import { onTestFinished, vi } from 'vitest';

export const isWindows = process.platform === 'win32';

export function imitateWindowsPlatform(): void {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => platform.mockRestore());
}

/** Makes the backslash the separator of paths, and of the results of `relative`. */
export function imitateBackslashes(): void {
  const { sep, relative } = path;
  const replace = (members: object) => {
    Object.assign(path, members);
    syncBuiltinESMExports();
  };
  replace({ sep: '\\', relative: (from: string, to: string) => relative(from, to).replaceAll('/', '\\') });
  onTestFinished(() => replace({ sep, relative }));
}
