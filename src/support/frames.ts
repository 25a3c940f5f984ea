/** Tells the frames of a stack trace that lie in Synod's code from those in the user's. */
import { dirname, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseStackFrames } from '../../model-check/internal.ts';

/** The folder with Synod's code: the root of a checkout, or `dist` in the package. */
const OWN_FOLDER = resolve(
  dirname(fileURLToPath(import.meta.url)),
  import.meta.url.endsWith('.ts') ? '../..' : '..',
);
const OWN_CODE = ['cli', 'src', 'spec', 'model-check'].map((name) => resolve(OWN_FOLDER, name) + sep);

export interface Frame {
  readonly name: string | undefined;
  readonly file: string;
  readonly line: string;
}

export const isOwn = ({ file }: Frame): boolean => OWN_CODE.some((folder) => file.startsWith(folder));

/** Returns the frames of a stack trace that lie in files, the innermost first. */
export function listFrames(error: Error): Frame[] {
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

/** Returns whether a frame lies in a library that Synod runs from its own folder, as it does in a checkout. */
export const isOfOwnLibrary = ({ file }: Frame): boolean =>
  file.startsWith(resolve(OWN_FOLDER, 'node_modules') + sep);

export const isOfLibrary = ({ file }: Frame): boolean => /[/\\]node_modules[/\\]/.test(file);

/** Returns the name of a frame's function, unless the function is anonymous or V8 has made its name up. */
export const nameFunction = (frame: Frame | undefined): string | undefined =>
  frame?.name?.match(/^\w+$/)?.[0];
