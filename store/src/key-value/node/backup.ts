/**
 * Writes and reads backups. A backup is the whole store at one slot of the replicated log, as lines of JSON:
 *
 * - The first line is a header with the cluster, the slot and the number of keys.
 * - Each key has a line `[key, value]`. A key with a lease has a third element: the milliseconds that the
 *   lease had left when the leader last recorded the time of the lease clock in the log. The lease clock is
 *   the replicated clock by which leases expire.
 * - The last line holds the SHA-256 of all earlier lines.
 *
 * store/docs/upgrades.md describes how backups are used.
 */
import { createHash, hash } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { z } from 'zod';
import type { ReplicaState } from '../../../../spec/multi-paxos/full/states.ts';
import { InputError, parseInput } from '../../../../src/support/input-error.ts';
import { parseJson } from '../../../../src/support/json.ts';
import { describeInputPath, readNonBlankLines } from '../../../../src/support/read-input.ts';
import { entriesOf, lookUp } from '../machine/map.ts';
import { countKeys, GENERATION_KEY, isReservedKey } from '../machine/reserved-keys.ts';
import { leaseClockOf, leaseOf, type StoredLease, type StoreState, valuesOf } from '../machine/state.ts';

const count = z.int().min(0);
const Header = z.strictObject({
  synodBackup: z.literal(1, { error: 'expected version 1 of a backup' }),
  cluster: z.string(),
  /** The last slot of the log that the backup includes. */
  slot: count,
  /** The number of keys in the backup. */
  keys: count,
  /** The generation of a store that was itself restored. */
  generation: count.optional(),
});
export type BackupHeader = z.infer<typeof Header>;

/** A byte string in which each character stands for one byte, as in the store. */
const bytes = z.string().regex(/^[\0-\xff]*$/, { error: 'expected bytes, each as a character up to U+00FF' });
/** The line of one key: the key, its value and, if the key has a lease, the remaining milliseconds. */
export const BackupEntry = z.union([z.tuple([bytes, bytes]), z.tuple([bytes, bytes, z.int().min(1)])]);
export type BackupEntry = z.infer<typeof BackupEntry>;
const Trailer = z.strictObject({ sha256: z.string() });

/** Describes the expected input in error messages. */
const EXPECTED_CONTENT = 'a backup of synod';
/** The approximate number of characters that are written in one turn of the event loop. */
const CHUNK_LENGTH = 64 * 1024;
/** A backup is read in *batches* of lines. One step of a restore carries the entries of one batch. */
const MAX_BATCH_LINES = 500;
/** A batch has at most this many characters, unless it has a single line. */
const MAX_BATCH_CHARS = 256 * 1024;

export interface CheckedBackup {
  readonly file: string;
  readonly header: BackupHeader;
  readonly sha256: string;
  /** The digest of each batch, by which a later reading notices that the file has changed. */
  readonly batchDigests: readonly string[];
}

/**
 * Yields the text of a backup in chunks. The store keeps running meanwhile and need not be copied, because
 * its states are immutable. `machine` is the store's state after the slot `applied`.
 */
export async function* streamBackup(
  cluster: string,
  { applied, machine }: Pick<ReplicaState, 'applied' | 'machine'>,
): AsyncGenerator<string> {
  const store = machine as StoreState;
  const values = valuesOf(store);
  const checksum = createHash('sha256');
  const header: BackupHeader = { synodBackup: 1, cluster, slot: applied, keys: countKeys(store) };
  const generation = count.safeParse(Number(lookUp(values, GENERATION_KEY))).data;
  if (generation) header.generation = generation;

  let chunk = `${JSON.stringify(header)}\n`;
  for (const entry of entriesOf(values)) {
    if (isReservedKey(entry[0])) continue;
    const lease = leaseOf(store, entry[0]);
    chunk += `${JSON.stringify(lease ? [...entry, getTimeLeftMs(lease, store)] : entry)}\n`;
    if (chunk.length < CHUNK_LENGTH) continue;
    checksum.update(chunk);
    yield chunk;
    chunk = '';
    await yieldToEventLoop();
  }
  yield `${chunk}${JSON.stringify({ sha256: checksum.update(chunk).digest('hex') })}\n`;
}

/**
 * Returns the remaining time of a lease, at least 1 ms. `lasts` is its full duration, and `latestStart` is
 * the latest time on the lease clock at which it can have started.
 */
function getTimeLeftMs({ lasts, latestStart }: StoredLease, store: StoreState): number {
  const timeLeftMs = lasts - Math.max(0, leaseClockOf(store).time - latestStart);
  // Version 3 of the protocol between nodes let clients extend a lease beyond the largest duration that a
  // backup can hold.
  return Math.min(Math.max(1, timeLeftMs), Number.MAX_SAFE_INTEGER);
}

/**
 * Reads and validates a whole backup.
 *
 * @throws InputError if the backup is invalid or incomplete
 */
export async function checkBackup(file: string): Promise<CheckedBackup> {
  const checksum = createHash('sha256');
  let header: BackupHeader | undefined;
  let keyCount = 0;
  let storedChecksum: string | undefined;
  const batchDigests: string[] = [];
  for await (const { lines, digest } of readLineBatches(file)) {
    batchDigests.push(digest);
    for (const { lineNumber, text } of lines) {
      const location = `${describeInputPath(file)}: line ${lineNumber}`;
      if (storedChecksum !== undefined)
        throw new InputError(`${location}: expected nothing after the checksum`);
      const value = parseJson(text, location);
      // `parseLine` throws if a line is invalid. A valid line of a key is never empty, so it counts as 1.
      if (!header) header = parseLine(Header, value, location);
      else if (Array.isArray(value)) keyCount += Number(parseLine(BackupEntry, value, location).length > 0);
      else storedChecksum = parseLine(Trailer, value, location).sha256;
      if (storedChecksum === undefined) checksum.update(`${text}\n`);
    }
  }

  if (!header) throw new InputError(`${describeInputPath(file)}: empty: expected ${EXPECTED_CONTENT}`);
  if (storedChecksum === undefined)
    throw new InputError(
      `${describeInputPath(file)}: the backup is incomplete: it has ${keyCount} of ${header.keys} keys and no checksum`,
    );
  if (checksum.digest('hex') !== storedChecksum || keyCount !== header.keys)
    throw new InputError(
      `${describeInputPath(file)}: damaged: its content does not match its checksum or key count`,
    );
  return { file, header, sha256: storedChecksum, batchDigests };
}

/**
 * Yields the entries of a backup in batches, each only if it is still what `checkBackup` has validated.
 *
 * @throws InputError if the file has changed
 */
export async function* readEntryBatches({
  file,
  batchDigests,
}: CheckedBackup): AsyncGenerator<BackupEntry[]> {
  let index = 0;
  for await (const { lines, digest } of readLineBatches(file)) {
    if (digest !== batchDigests[index]) break;
    const entries = lines.flatMap(({ text }): BackupEntry[] =>
      text.trimStart().startsWith('[') ? [JSON.parse(text)] : [],
    );
    // The backups of 0.11.0 have the reserved keys too.
    if (entries.length > 0) yield entries.filter(([key]) => !isReservedKey(key));
    if (++index === batchDigests.length) return;
  }
  throw new InputError(
    `${file} has changed during the restore, and nothing of its new content was loaded: run the command again with the earlier file, or restore into a new cluster`,
  );
}

async function* readLineBatches(file: string) {
  let lines: { readonly lineNumber: number; readonly text: string }[] = [];
  let batchText = '';
  for await (const line of readNonBlankLines(file, EXPECTED_CONTENT)) {
    const wouldBeTooLong = lines.length > 0 && batchText.length + line.text.length > MAX_BATCH_CHARS;
    if (lines.length === MAX_BATCH_LINES || wouldBeTooLong) {
      yield { lines, digest: hash('sha256', batchText) };
      lines = [];
      batchText = '';
    }
    lines.push(line);
    batchText += `${line.text}\n`;
  }
  yield { lines, digest: hash('sha256', batchText) };
}

const parseLine = <T>(schema: z.ZodType<T>, value: unknown, location: string): T =>
  parseInput(schema, value, (path) => [location, ...path.map(String)].join(': '));
