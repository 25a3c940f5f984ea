import { sep } from 'node:path';

/** Returns a path in the form that links, patterns and digests need, which is the same on every system. */
export const withForwardSlashes = (path: string): string => path.replaceAll(sep, '/');

/** The environment variable that moves the folder of `os.tmpdir`. On Windows, Node never reads TMPDIR. */
export const TMPDIR_VARIABLE = process.platform === 'win32' ? 'TEMP' : 'TMPDIR';
