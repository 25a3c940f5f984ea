/**
 * A node keeps the machine's initial state in its folder. The cluster's identity holds a hash of that state as JSON, which
 * depends on the order of the keys, so the stored text lets a node start after the keys were reordered in the code.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { tryParseJson } from '../../support/json.ts';
import { toStorageError } from '../ports/disk-error.ts';
import { INITIAL_STATE_FILE } from '../storage/open.ts';
import { replaceFile } from '../storage/replace-file.ts';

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

/** Call this only once the folder is known to belong to a machine with this initial state. */
export function storeInitialState(folder: string, json: string): void {
  try {
    if (readStored(folder) !== json) replaceFile(join(folder, INITIAL_STATE_FILE), json);
  } catch (error) {
    throw toStorageError(folder, error as Error);
  }
}

/** Returns a sentence to add to an error, or '' unless the identity differs from the machine's name in the initial state. */
export function adviseOnInitialState(identity: string, name: string, folder?: string): string {
  if (identity.startsWith(name) || !identity.startsWith(name.slice(0, name.lastIndexOf(' ') + 1))) return '';
  const isStored = folder !== undefined && readStored(folder) !== undefined;
  const source = isStored ? join(folder, INITIAL_STATE_FILE) : `${INITIAL_STATE_FILE} from an original node`;
  return `. The machine needs the initial state with which the cluster began, with its keys in the same order. To get it back, copy ${source} to a file that no backup replaces, and use the JSON in that file as machine.initial.`;
}
