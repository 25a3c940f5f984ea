/**
 * A user's module runs in the process of `synod`, so its code can end the process, keep it alive, or throw where no
 * caller catches. None of that may look like a verdict, or like a bug in Synod.
 */
import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { isOfOwnLibrary, isOwn, listFrames, nameFunction } from '../support/frames.ts';
import { describeThrownValue, InputError, previewValue } from '../support/input-error.ts';
import { withLoopWatchdog } from '../support/loop-watchdog.ts';
import type { RunOptions } from './run-options.ts';

/** The module that this process has begun to load, as the user has named it, and its real file. */
let loaded: { readonly path: string; readonly file: string } | undefined;

export function noteUserModule(path: string): void {
  loaded = { path, file: existsSync(path) ? realpathSync(path) : resolve(path) };
}

export const findUserModule = (): string | undefined => loaded?.path;

/** Runs a check, which ends with a `LimitError` if a call of the user's module exceeds `--handler-timeout`. */
export const watchUserCode = <T>({ handlerTimeout }: RunOptions, check: () => Promise<T>): Promise<T> =>
  loaded ? withLoopWatchdog({ seconds: handlerTimeout, option: '--handler-timeout' }, check) : check();

/** Names the outermost function of the module in a stack trace, which is the handler if Synod has called one. */
function locate(error: unknown): string {
  const frames = error instanceof Error ? listFrames(error) : [];
  const frame = frames.findLast(({ file }) => file === loaded?.file);
  const subject = nameFunction(frame) ?? 'the module';
  return `${loaded?.path}: ${frame ? `line ${frame.line}: ` : ''}${subject}`;
}

/** Returns an InputError if an exception that nothing has caught comes from the user's code, and else the exception. */
export function blameUserCode(error: unknown, isRejection: boolean): unknown {
  if (!loaded) return error;
  const frames = error instanceof Error ? listFrames(error) : [];
  if (frames.length > 0 && frames.every((frame) => isOwn(frame) || isOfOwnLibrary(frame))) return error;
  const deed = isRejection
    ? 'leaves work to a promise, which is rejected with'
    : 'leaves work for later, which throws';
  return new InputError(
    `${locate(error)} ${deed} ${previewValue(describeThrownValue(error))}: expected functions that finish their work before they return`,
  );
}

/** Explains why the process ends without a verdict. Call it from a listener of `exit`, whose stack has the caller. */
export function explainEarlyExit(): string {
  const here = new Error();
  return here.stack?.includes('process.exit')
    ? `${locate(here)} ends the process before the check has a verdict: expected no call of process.exit`
    : `${loaded?.path}: the module waits for a promise that nothing can settle, so the check has no verdict`;
}
