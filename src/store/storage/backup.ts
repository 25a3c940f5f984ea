/**
 * A backup: the whole store at one point of the log, as lines of JSON. The first has the cluster and that point, each of the others a key with
 * its value, and the milliseconds that its lease had left at the last checkpoint if it has one, and the last a checksum.
 */
import { createHash } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { z } from 'zod';
import type { ReplicaState } from '../../../spec/log/states.ts';
import { InputError, parseInput } from '../../input-error.ts';
import { parseJson } from '../../json.ts';
import { linesOf, nameOf } from '../../read-input.ts';
import { entriesOf, sizeOf } from '../../systems/store/map.ts';
import {
  leaseClockOf,
  leaseOf,
  type StoredLease,
  type StoreState,
  valuesOf,
} from '../../systems/store/state.ts';

const count = z.int().min(0);
const Header = z.strictObject({
  synodBackup: z.literal(1, { error: 'expected version 1 of a backup' }),
  cluster: z.string(),
  /** The last slot of the log in the backup. */
  slot: count,
  keys: count,
});
export type BackupHeader = z.infer<typeof Header>;

/** One byte for each character, as in the store. */
const bytes = z.string().regex(/^[\0-\xff]*$/, { error: 'expected bytes, each as a character up to U+00FF' });
export const BackupEntry = z.union([z.tuple([bytes, bytes]), z.tuple([bytes, bytes, z.int().min(1)])]);
export type BackupEntry = z.infer<typeof BackupEntry>;
const End = z.strictObject({ sha256: z.string() });

const EXPECTED = 'a backup of synod';
/** Approximate characters written in one turn of the event loop. */
const CHUNK = 64 * 1024;

/** The text of a backup. It needs no copy of the store, whose states are immutable. */
export async function* backupOf(
  cluster: string,
  { applied, machine }: Pick<ReplicaState, 'applied' | 'machine'>,
): AsyncGenerator<string> {
  const store = machine as StoreState;
  const values = valuesOf(store);
  const sum = createHash('sha256');
  const header: BackupHeader = { synodBackup: 1, cluster, slot: applied, keys: sizeOf(values) };
  let chunk = `${JSON.stringify(header)}\n`;
  for (const entry of entriesOf(values)) {
    const lease = leaseOf(store, entry[0]);
    chunk += `${JSON.stringify(lease ? [...entry, timeLeft(lease, store)] : entry)}\n`;
    if (chunk.length < CHUNK) continue;
    sum.update(chunk);
    yield chunk;
    chunk = '';
    await yieldToEventLoop();
  }
  yield `${chunk}${JSON.stringify({ sha256: sum.update(chunk).digest('hex') })}\n`;
}

function timeLeft({ lasts, latestStart }: StoredLease, store: StoreState): number {
  const left = lasts - Math.max(0, leaseClockOf(store).time - latestStart);
  // Protocol 3 let clients extend a lease beyond the largest duration that a backup can hold.
  return Math.min(Math.max(1, left), Number.MAX_SAFE_INTEGER);
}

/**
 * Validates a whole backup.
 *
 * @throws InputError if it is invalid or incomplete
 */
export async function checkBackup(file: string): Promise<BackupHeader> {
  const sum = createHash('sha256');
  let header: BackupHeader | undefined;
  let keys = 0;
  let end: string | undefined;
  for await (const { number, text } of linesOf(file, EXPECTED)) {
    const place = `${nameOf(file)}: line ${number}`;
    if (end !== undefined) throw new InputError(`${place}: expected nothing after the checksum`);
    const value = parseJson(text, place);
    if (!header) header = parsed(Header, value, place);
    else if (Array.isArray(value)) keys += Number(parsed(BackupEntry, value, place).length > 0);
    else end = parsed(End, value, place).sha256;
    if (end === undefined) sum.update(`${text}\n`);
  }
  if (!header) throw new InputError(`${nameOf(file)}: empty: expected ${EXPECTED}`);
  if (end === undefined)
    throw new InputError(
      `${nameOf(file)}: it ends after ${keys} keys: expected ${header.keys}, and a checksum`,
    );
  if (sum.digest('hex') !== end || keys !== header.keys)
    throw new InputError(`${nameOf(file)}: damaged: its checksum is that of another content`);
  return header;
}

/** The keys of a valid backup, each with its value. */
export async function* entriesIn(file: string): AsyncGenerator<BackupEntry> {
  for await (const { text } of linesOf(file, EXPECTED)) if (text.startsWith('[')) yield JSON.parse(text);
}

const parsed = <T>(type: z.ZodType<T>, value: unknown, place: string): T =>
  parseInput(type, value, (path) => [place, ...path.map(String)].join(': '));
