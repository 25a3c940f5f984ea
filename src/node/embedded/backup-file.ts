/** Writes the file of a backup, which may replace an earlier backup but nothing else. */
import { constants } from 'node:buffer';
import { existsSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, sep } from 'node:path';
import { archiveFile } from '../../support/archive-file.ts';
import { InputError } from '../../support/input-error.ts';
import { tryParseJson } from '../../support/json.ts';
import { resolveLinkTarget } from '../../support/link-target.ts';
import { replaceThroughPart } from '../../support/part-files.ts';
import { identityPath } from '../storage/identity.ts';
import { NODE_FILES } from '../storage/open.ts';

/** @throws InputError if the file is not the backup's to replace */
export async function writeBackupFile(file: string, nodeFolder: string, json: string): Promise<void> {
  const target = resolveLinkTarget(file);
  if (isNodeData(target, nodeFolder))
    throw new InputError(`backup: ${file}: expected a file outside the node's folder`);
  if (!isReplaceable(target))
    throw new InputError(`backup: ${file} exists and is not a backup: delete it, or choose another file`);
  await replaceThroughPart(target, (part) => {
    writeFileSync(part, `${json}\n`, { flag: 'r+' });
    if (predatesNode(target, nodeFolder)) archiveFile(target);
  });
}

/**
 * Returns whether a file has a backup from before the node's first start. The node may lack that state, because it has
 * lost its folder or was restored from an older backup. A backup has no slot, so only the times of the files can tell.
 */
function predatesNode(path: string, folder: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && stats.size > 0 && stats.mtimeMs < statSync(identityPath(folder)).mtimeMs;
}

/** Returns whether a path is in this node's folder, or is one of the files of another node. */
function isNodeData(path: string, folder: string): boolean {
  const parent = realpathSync(dirname(path));
  if (`${parent}${sep}`.startsWith(`${realpathSync(folder)}${sep}`)) return true;
  return NODE_FILES.includes(basename(path)) && existsSync(identityPath(parent));
}

/** A backup is one whole line of JSON without spaces between its tokens. Other JSON, such as package.json, is not one. */
function isReplaceable(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats) return true;
  if (!stats.isFile() || stats.size > constants.MAX_STRING_LENGTH) return false;
  const text = readFileSync(path, 'utf8');
  const json = text.trim();
  return json === '' || (text.endsWith('\n') && JSON.stringify(tryParseJson(json)) === json);
}
