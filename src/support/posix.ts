import { InputError } from './input-error.ts';

/**
 * Refuses a feature that needs a shell script, process groups or Unix sockets.
 *
 * @throws InputError on Windows
 */
export function requirePosix(feature: string): void {
  if (process.platform === 'win32')
    throw new InputError(`${feature} needs a POSIX system such as Linux or macOS: on Windows, run it in WSL`);
}
