/**
 * Reads and writes lock files (`--lock`). A lock file records the responses of external programs and the
 * verdict, so that a later check can skip the search while the responses are unchanged.
 *
 * The file has two lines of JSON. The first is a header, with the format and the SHA-256 of the second line.
 * The second is the content.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { z } from 'zod';
import type { Lock, LockStore } from '../conformance/index.ts';
import { InputError } from '../support/input-error.ts';
import { tryParseJson } from '../support/json.ts';
import { readText } from '../support/read-input.ts';
import { computeCodeDigest, readSynodVersion } from '../version.ts';
import { writeOutputOrExplain } from './files.ts';

const FORMAT = 'synod-lock/1';
const LockHeader = z.strictObject({ format: z.literal(FORMAT), sha256: z.string() });

export function openLockFile(path: string): LockStore {
  return {
    checker: `${readSynodVersion()} ${computeCodeDigest()}`,
    ...readLocks(path),
    write: (locks) => writeOutputOrExplain(path, locks && serializeLocks(locks), 'verdict that holds'),
  };
}

/** @throws InputError if the file is not a lock file, so that it will not be overwritten */
function readLocks(path: string): Pick<LockStore, 'locks' | 'damage'> {
  if (!existsSync(path)) return { locks: [] };
  const [headerLine = '', contentLine = ''] = readText(path, 'a lock file').split('\n');
  if (headerLine === '') return { locks: [] };
  const header = LockHeader.safeParse(tryParseJson(headerLine));
  if (!header.success)
    throw new InputError(`${path} is not a lock file: name a file written by --lock, or a new file`);
  const text = contentLine.trimEnd();
  return header.data.sha256 === sha256Hex(text)
    ? { locks: [JSON.parse(text) as Lock | Lock[]].flat() }
    : { locks: [], damage: 'it was edited or truncated' };
}

function serializeLocks(locks: readonly Lock[]): string {
  const text = JSON.stringify(locks.length === 1 ? locks[0] : locks);
  return `${JSON.stringify({ format: FORMAT, sha256: sha256Hex(text) })}\n${text}\n`;
}

const sha256Hex = (text: string) => createHash('sha256').update(text).digest('hex');
