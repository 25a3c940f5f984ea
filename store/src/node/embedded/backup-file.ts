/** Writes the file of a backup, which may replace an earlier backup but nothing else. */
import { constants } from 'node:buffer';
import { existsSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, sep } from 'node:path';
import { archiveFile } from '../../../../src/support/archive-file.ts';
import { InputError } from '../../../../src/support/input-error.ts';
import { tryParseJson } from '../../../../src/support/json.ts';
import { resolveLinkTarget } from '../../../../src/support/link-target.ts';
import { identityPath } from '../storage/identity.ts';
import { NODE_FILES } from '../storage/open.ts';
import { replaceThroughPart } from '../storage/part-files.ts';

/** @throws InputError if the file is not the backup's to replace */
export async function writeBackupFile(file: string, nodeFolder: string, json: string): Promise<void> {
  const target = resolveLinkTarget(file);
  if (isNodeData(target, nodeFolder))
    throw new InputError(`backup: ${file}: expected a file outside the node's folder`);
  const earlierJson = readEarlierBackup(target);
  if (earlierJson === undefined)
    throw new InputError(`backup: ${file} exists and is not a backup: delete it, or choose another file`);
  const hasOtherState = earlierJson !== '' && earlierJson !== json;
  await replaceThroughPart(target, (part) => {
    writeFileSync(part, `${json}\n`, { flag: 'r+' });
    if (hasOtherState && predatesNode(target, nodeFolder)) archiveFile(target);
  });
}

/**
 * Returns whether a file may be from before the node's first start. The node may lack the file's state, because it has
 * lost its folder or was restored from an older backup. A backup has no slot, so only the times of the files can tell.
 */
function predatesNode(path: string, folder: string): boolean {
  const writtenAt = (file: string): number => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
  // The files of a running node may have been deleted, and its backup must then still succeed.
  return writtenAt(path) < writtenAt(identityPath(folder));
}

/** Returns whether a path is in this node's folder, or is one of the files of another node. */
function isNodeData(path: string, folder: string): boolean {
  const parent = realpathSync(dirname(path));
  if (existsSync(folder) && `${parent}${sep}`.startsWith(`${realpathSync(folder)}${sep}`)) return true;
  return NODE_FILES.includes(basename(path)) && existsSync(identityPath(parent));
}

/**
 * Returns the JSON of a backup, '' for a missing or empty file, and undefined for any other file. A backup is one whole line
 * of JSON without spaces between its tokens, so other JSON, such as package.json, is not one.
 */
function readEarlierBackup(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats) return '';
  if (!stats.isFile() || stats.size > constants.MAX_STRING_LENGTH) return undefined;
  const text = readFileSync(path, 'utf8');
  const json = text.trim();
  const isBackup = text.endsWith('\n') && JSON.stringify(tryParseJson(json)) === json;
  return json === '' || isBackup ? json : undefined;
}
