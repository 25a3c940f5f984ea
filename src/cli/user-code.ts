/**
 * A user's module runs in the process of `synod`, so its code can end the process, keep it alive, or throw where no
 * caller catches. None of that may look like a verdict, or like a bug in Synod.
 */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseStackFrames } from '../../model-check/internal.ts';
import { describeThrownValue, InputError, previewValue } from '../support/input-error.ts';

/** The folder with Synod's code: the root of a checkout, or `dist` in the package. */
const OWN_FOLDER = resolve(
  dirname(fileURLToPath(import.meta.url)),
  import.meta.url.endsWith('.ts') ? '../..' : '..',
);
const OWN_CODE = ['cli', 'src', 'spec', 'model-check', 'node_modules'].map(
  (name) => resolve(OWN_FOLDER, name) + sep,
);

/** The module that this process has begun to load, as the user has named it, and its real file. */
let loaded: { readonly path: string; readonly file: string } | undefined;

export function noteUserModule(path: string): void {
  loaded = { path, file: existsSync(path) ? realpathSync(path) : resolve(path) };
}

export const findUserModule = (): string | undefined => loaded?.path;

interface Frame {
  readonly name: string | undefined;
  readonly file: string;
  readonly line: string;
}

const isOwn = ({ file }: Frame) => OWN_CODE.some((folder) => file.startsWith(folder));

/** Returns the frames of a stack trace that lie in files, the innermost first. */
function listFrames(error: Error): Frame[] {
  return parseStackFrames(error.stack).flatMap(({ name, place, line }) => {
    if (place.startsWith('node:')) return [];
    return {
      name: name
        ?.replace(/ \[as .*/, '')
        .split('.')
        .at(-1),
      file: place.startsWith('file:') ? fileURLToPath(place) : place,
      line,
    };
  });
}

/** Names the outermost function of the module in a stack trace, which is the handler if Synod has called one. */
function locate(error: unknown): string {
  const frames = error instanceof Error ? listFrames(error) : [];
  const frame = frames.findLast(({ file }) => file === loaded?.file);
  const subject = frame?.name?.match(/^\w+$/)?.[0] ?? 'the module';
  return `${loaded?.path}: ${frame ? `line ${frame.line}: ` : ''}${subject}`;
}

/** Returns an InputError if an exception that nothing has caught comes from the user's code, and else the exception. */
export function blameUserCode(error: unknown, isRejection: boolean): unknown {
  if (!loaded) return error;
  const frames = error instanceof Error ? listFrames(error) : [];
  if (frames.length > 0 && frames.every(isOwn)) return error;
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

/** Names the user's function on the current stack, or returns undefined if only Synod's code is running. */
export function locateRunningUserCode(): string | undefined {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = Infinity;
  const here = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return listFrames(here).some((frame) => isAbsolute(frame.file) && !isOwn(frame)) ? locate(here) : undefined;
}
