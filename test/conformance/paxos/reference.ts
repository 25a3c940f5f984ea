import { join } from 'node:path';
import { built } from '../../cli/run.ts';
import { fixturePath } from '../../fixtures.ts';

/** Returns the command of a program that plays Synod's exported roles, with the changes that the arguments name. */
export const reference = (...changes: string[]) =>
  `SYNOD_SPEC='${join(built, 'dist/spec/index.js')}' node '${fixturePath('programs/reference.mjs')}' ${changes.join(' ')}`;
