/**
 * A node keeps the machine's initial state in its folder. The cluster's identity holds a hash of that state as JSON, which
 * depends on the order of the keys, so the stored text lets a node start after the keys were reordered in the code.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { InputError } from '../../../../src/support/input-error.ts';
import { tryParseJson } from '../../../../src/support/json.ts';
import { replaceFile } from '../../../../src/support/replace-file.ts';
import { toStorageError } from '../contracts/disk-error.ts';
import { readIdentity } from '../storage/identity.ts';
import { INITIAL_STATE_FILE } from '../storage/open.ts';
import { findJsonProblems } from './state-guards.ts';
import type { Warnings } from './warnings.ts';

function readStored(folder: string): string | undefined {
  try {
    return readFileSync(join(folder, INITIAL_STATE_FILE), 'utf8');
  } catch {
    // The folder is new, is from an earlier release, or cannot be opened, which `openStorage` then reports.
    return undefined;
  }
}

/** Returns the initial state as JSON, with its keys in the order with which the node began. */
export function serializeInitialState(folder: string, initial: unknown): string {
  const json = JSON.stringify(initial);
  const stored = readStored(folder) ?? json;
  return stored !== json && isDeepStrictEqual(tryParseJson(stored), JSON.parse(json)) ? stored : json;
}

/**
 * Refuses an initial state that JSON changes. An existing folder only gets a warning, because its commands have been
 * applied to the changed state, and must keep their effect.
 */
export function checkInitialState(folder: string, initial: unknown, warnings: Warnings): void {
  const { changed } = findJsonProblems(initial, 'machine.initial');
  if (!changed) return;
  if (!readIdentity(folder))
    throw new InputError(
      `startNode: ${changed}: expected a state that JSON does not change; a cluster that has begun with this state needs JSON.parse(JSON.stringify(initial))`,
    );
  warnings.add(
    'changed-initial',
    `the machine may behave differently than in its own tests, because this folder has begun with the initial state as JSON: ${changed}`,
  );
}

/** Call this only once the folder is known to belong to a machine with this initial state. */
export function storeInitialState(folder: string, json: string): void {
  try {
    if (readStored(folder) !== json) replaceFile(join(folder, INITIAL_STATE_FILE), json);
  } catch (error) {
    throw toStorageError(folder, error as Error);
  }
}

/** Returns an error's text if a cluster's identity differs from a machine's name only in the initial state. */
export function explainOtherInitialState(holder: string, identity: string, name: string): string | undefined {
  if (identity.startsWith(name) || !identity.startsWith(name.slice(0, name.lastIndexOf(' ') + 1))) return;
  return `${holder}: data of cluster ${identity}; expected ${name}. The machine needs the initial state with which the cluster began, with its keys in the same order. To get it back, copy ${INITIAL_STATE_FILE} from the folder of a node that has joined the cluster, and use the JSON in the copy as machine.initial. A node that has never joined, because its first start had another initial state, also needs an empty folder and firstStart.`;
}
