/** Writes the file of a backup, which may take the name of an earlier backup but of nothing else. */
import { constants } from 'node:buffer';
import { existsSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, sep } from 'node:path';
import { InputError } from '../../../../src/support/input-error.ts';
import { tryParseJson } from '../../../../src/support/json.ts';
import { resolveLinkTarget } from '../../../../src/support/link-target.ts';
import { identityPath } from '../storage/identity.ts';
import { NODE_FILES } from '../storage/open.ts';
import { saveThroughPart } from '../storage/part-files.ts';

/**
 * Returns the path at which the earlier backup was kept, if it was.
 *
 * @throws InputError if the file exists and is no backup
 */
export async function writeBackupFile(
  target: { readonly file: string; readonly replace: boolean },
  nodeFolder: string,
  json: string,
): Promise<string | undefined> {
  const { file } = target;
  const path = resolveLinkTarget(file);
  if (isNodeData(path, nodeFolder))
    throw new InputError(`backup: ${file}: expected a file outside the node's folder`);
  if (!isFreeOrBackup(path))
    throw new InputError(`backup: ${file} exists and is not a backup: delete it, or choose another file`);
  const write = (part: string) => writeFileSync(part, `${json}\n`, { flag: 'r+' });
  return (await saveThroughPart(path, target, write)).keptAs;
}

/** Returns whether a path is in this node's folder, or is one of the files of another node. */
function isNodeData(path: string, folder: string): boolean {
  const parent = realpathSync(dirname(path));
  if (existsSync(folder) && `${parent}${sep}`.startsWith(`${realpathSync(folder)}${sep}`)) return true;
  return NODE_FILES.includes(basename(path)) && existsSync(identityPath(parent));
}

/** A backup is one whole line of JSON without spaces between its tokens, so other JSON, such as package.json, is not one. */
function isFreeOrBackup(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats) return true;
  if (!stats.isFile() || stats.size > constants.MAX_STRING_LENGTH) return false;
  const text = readFileSync(path, 'utf8');
  const json = text.trim();
  return json === '' || (text.endsWith('\n') && JSON.stringify(tryParseJson(json)) === json);
}
