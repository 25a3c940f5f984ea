/** Writes the file of a backup, which may replace an earlier backup but nothing else. */
import { constants } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { InputError } from '../../support/input-error.ts';
import { tryParseJson } from '../../support/json.ts';
import { resolveLinkTarget } from '../../support/link-target.ts';
import { identityPath } from '../storage/identity.ts';
import { NODE_FILES } from '../storage/open.ts';
import { replaceFile } from '../storage/replace-file.ts';

/**
 * A file with the initial state may be the one from which the cluster was restored. It may also be a routine backup,
 * for example of a queue that was empty. Such a backup ends with a blank line, which JSON ignores.
 */
const UNCHANGED_STATE_ENDING = '\n\n';

interface BackupContent {
  readonly folder: string;
  readonly initialJson: string;
  readonly stateJson: string;
}

/** @throws InputError if the file is not the backup's to replace */
export function writeBackupFile(file: string, { folder, initialJson, stateJson }: BackupContent): void {
  const target = resolveLinkTarget(file);
  if (isNodeData(target, folder))
    throw new InputError(`backup: ${file}: expected a file outside the node's folder`);

  const stats = statSync(target, { throwIfNoEntry: false });
  const oldText = stats ? readEarlierBackup(target, stats) : '';
  if (oldText === undefined)
    throw new InputError(`backup: ${file} exists and is not a backup: delete it, or choose another file`);
  if (stats && isSameState(oldText.trim(), initialJson)) {
    const isNewerThanNode = stats.mtimeMs >= statSync(identityPath(folder)).mtimeMs;
    if (!isNewerThanNode || !oldText.endsWith(UNCHANGED_STATE_ENDING)) {
      if (oldText.trim() === stateJson) return;
      throw new InputError(
        `backup: ${file} has the machine's initial state, which the node needs at every start: choose another file, or delete this file if your program does not read it`,
      );
    }
  }

  const ending = isSameState(stateJson, initialJson) ? UNCHANGED_STATE_ENDING : '\n';
  replaceFile(target, stateJson + ending, `${target}.${randomBytes(6).toString('hex')}.part`);
}

/** Returns whether a path is in this node's folder, or is one of the files of another node. */
function isNodeData(path: string, folder: string): boolean {
  const parent = realpathSync(dirname(path));
  if (`${parent}${sep}`.startsWith(`${realpathSync(folder)}${sep}`)) return true;
  return NODE_FILES.includes(basename(path)) && existsSync(identityPath(parent));
}

/**
 * Returns the text of a file that is empty or has the form of a backup: one whole line of JSON without spaces between
 * its tokens. Other JSON, such as package.json, is not a backup.
 */
function readEarlierBackup(path: string, stats: Stats): string | undefined {
  if (!stats.isFile() || stats.size > constants.MAX_STRING_LENGTH) return undefined;
  const text = readFileSync(path, 'utf8');
  const json = text.trim();
  const hasBackupForm = text.endsWith('\n') && JSON.stringify(tryParseJson(json)) === json;
  return json === '' || hasBackupForm ? text : undefined;
}

/** Compares two results of `JSON.stringify`, whose keys may have different orders. */
const isSameState = (a: string, b: string): boolean =>
  a.length === b.length && isDeepStrictEqual(JSON.parse(a), JSON.parse(b));
