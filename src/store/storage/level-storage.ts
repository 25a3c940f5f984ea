/**
 * The rows of a node on disk: a write goes into a journal (journal.ts), and from there, together with many others, into LevelDB. LevelDB has
 * checksums, but may silently skip data with a wrong one, since that is also how an incomplete write looks after a crash. A node that has
 * lost a vote in this way could vote again. So each row has a checksum of its own; a head row has the sum over all rows and the number of
 * their last write; all later writes have to be in the journal; and a small separate file (marker.ts) has the number of the last durable
 * write.
 */
import { hash, randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { ClassicLevel } from 'classic-level';
import { z } from 'zod';
import { syncFolder } from '../../sync-folder.ts';
import { diskError } from '../node/disk-error.ts';
import { type Change, type NodeId, type Storage, StorageError } from '../node/interfaces.ts';
import { claimFolder, releaseClaim } from './claim.ts';
import {
  checkIdentity,
  Identity,
  INITIAL_FORMAT,
  LATEST_FORMAT,
  readIdentity,
  writeIdentity,
} from './identity.ts';
import { Journal, type JournalRecord } from './journal.ts';
import { Marker } from './marker.ts';
import { makePrivate } from './private.ts';
import { recordsProtocol } from './rows.ts';

const HEAD = 'head';
const ROW = 'row/';
/** Sums have 48 bits, for which numbers are exact. */
const SUMS = 2 ** 48;
const CHECK = 12;
/** The files in the folder of a node. */
const OWN = ['db', 'identity.json', 'journal-0', 'journal-1', 'last-write', 'peers.json'];
/** The beginning of salts since nodes remember the data folders of others. */
const SALT = '1-';
const CAPACITY = 8 * 1024 * 1024;
/** Rows written to the database in one turn of the event loop. */
const ROWS_AT_ONCE = 200;
/** The share of the journal's capacity above which a write is split into parts: a received snapshot may be as large as memory. */
const PART = 1 / 8;

const Head = z.strictObject({
  ...Identity.shape,
  write: z.int().min(0),
  rows: z.int().min(0),
  sum: z.int().min(0),
  /** The salt of the journal. */
  salt: z.string(),
});
type Head = z.infer<typeof Head>;

export interface StoragePlace {
  /** A folder for this node only. */
  readonly folder: string;
  readonly cluster: string;
  readonly node: NodeId;
  /** Whether this may be the first start of the node, without data. */
  readonly firstStart: boolean;
  /** The size of a file of the journal in bytes. */
  readonly capacity?: number;
}

/**
 * Opens the storage of a node.
 *
 * @throws StorageError if it belongs to another node, has a newer format, is open already, damaged, missing, or may not be used
 */
export async function openStorage(place: StoragePlace): Promise<LevelStorage> {
  try {
    return await open(place);
  } catch (error) {
    if (error instanceof StorageError || !(error instanceof Error && 'code' in error)) throw error;
    throw diskError(`${place.folder}: the data cannot be opened`, error);
  }
}

async function open(place: StoragePlace): Promise<LevelStorage> {
  const { folder } = place;
  const known = readIdentity(folder, place);
  if (!known && !place.firstStart)
    throw new StorageError(
      `${folder} has no data of a node; a node that has lost its data has lost its votes and must not come back under its name (--first-start, if it has never been started)`,
    );
  const made = await mkdir(folder, { recursive: true, mode: 0o700 });
  if (!known) claimFolder(folder, [...OWN, 'identity.json.new', 'peers.json.new']);
  const db = new ClassicLevel<string, string>(join(folder, 'db'), { createIfMissing: !known });
  await db.open().catch((error: Error & { cause?: Error }) => {
    throw diskError(folder, error.cause ?? error);
  });
  let marker: Marker | undefined;
  let journal: Journal | undefined;
  try {
    const head = await headOf(db, place, known !== null);
    journal = new Journal(folder, place.capacity ?? CAPACITY, head.salt, known !== null);
    if (!known) {
      writeIdentity(folder, head);
      releaseClaim(folder);
    }
    marker = new Marker(join(folder, 'last-write'));
    if (!known) syncFolders(folder, made);
    const later = laterThan(head, journal, place);
    const last = later.at(-1)?.write ?? head.write;
    if (last < marker.last)
      throw new StorageError(
        `${folder}: the last write found is number ${last}, but number ${marker.last} was on disk: what came after it is damaged or missing`,
      );
    makePrivate(folder, OWN);
    return new LevelStorage(db, journal, marker, head, later);
  } catch (error) {
    await journal?.close();
    marker?.close();
    await db.close();
    throw error;
  }
}

/** The records of the journal that are newer than the database, in order. */
function laterThan({ write }: Head, journal: Journal, { folder }: StoragePlace): JournalRecord[] {
  const later: JournalRecord[] = [];
  for (const record of journal.records()) if (record.write > write) later.push(record);
  later.sort((a, b) => a.write - b.write);
  const gap = later.findIndex((record, at) => record.write !== write + 1 + at);
  if (gap >= 0)
    throw new StorageError(
      `${folder}: write ${later[gap]?.write} is found, and number ${write + 1 + gap} is not: it is damaged or missing`,
    );
  return later;
}

type Level = ClassicLevel<string, string>;

const identityFor = ({ cluster, node }: StoragePlace) => ({ format: INITIAL_FORMAT, cluster, node });

/** The stored head; at the first start, a new one, already on disk. */
async function headOf(db: Level, place: StoragePlace, expected: boolean): Promise<Head> {
  const text = await db.get(HEAD);
  if (text === undefined) {
    if (expected || (await db.keys({ limit: 1 }).all()).length > 0)
      throw new StorageError(`${place.folder}: its data is missing or damaged: there is no row "${HEAD}"`);
    const head: Head = {
      ...identityFor(place),
      write: 0,
      rows: 0,
      sum: 0,
      salt: `${SALT}${randomBytes(16).toString('hex')}`,
    };
    await db.put(HEAD, checked(HEAD, JSON.stringify(head)), { sync: true });
    return head;
  }
  const head = Head.parse(JSON.parse(unchecked(db.location, HEAD, text)));
  checkIdentity(head, place, db.location);
  return head;
}

export class LevelStorage implements Storage {
  private readonly db: Level;
  private readonly journal: Journal;
  private readonly marker: Marker;
  private readonly where: string;
  /** The head row of the database. */
  private head: Head;
  /** The checksums of the rows in the database, by key. */
  private readonly sums = new Map<string, number>();
  private last: number;
  /** The rows in the current file of the journal, which the database may not have. */
  private rows = new Map<string, string | null>();
  private moving: Promise<void> | null = null;
  private failure: StorageError | null = null;
  /** The approximate length of a part. */
  private readonly part: number;
  /** The next part of a write. */
  private next: NodeJS.Immediate | undefined;

  /** @internal Use `openStorage`. */
  constructor(db: Level, journal: Journal, marker: Marker, head: Head, later: readonly JournalRecord[]) {
    this.db = db;
    this.journal = journal;
    this.marker = marker;
    this.part = PART * journal.capacity;
    this.head = head;
    this.where = db.location;
    this.last = later.at(-1)?.write ?? head.write;
    // The last write may have ended between two of its parts: then it is ignored.
    const whole = later.findLastIndex(({ more }) => !more) + 1;
    for (const { changes } of later.slice(0, whole)) this.note(changes);
  }

  /** The identity of the data (peers.ts), random and permanent. */
  get id(): string {
    const { salt } = this.head;
    return (salt.startsWith(SALT) ? '1' : '0') + hash('sha256', `folder ${salt}`, 'hex').slice(0, 31);
  }

  /** Whether nothing was ever written: the node has not taken part. */
  get isNew(): boolean {
    return this.last === 0;
  }

  async load(): Promise<ReadonlyMap<string, string>> {
    const rows = new Map<string, string>();
    let sum = 0;
    for await (const [key, text] of this.db.iterator()) {
      if (key === HEAD) continue;
      if (!key.startsWith(ROW))
        throw new StorageError(`${this.where}: an unknown row ${JSON.stringify(key)}`);
      rows.set(key.slice(ROW.length), unchecked(this.where, key, text));
      const own = Number.parseInt(text.slice(0, CHECK), 16);
      this.sums.set(key, own);
      sum = (sum + own) % SUMS;
    }
    if (rows.size !== this.head.rows || sum !== this.head.sum)
      throw new StorageError(
        `${this.where}: ${rows.size} rows with the sum ${sum} are found; write ${this.head.write} has left ${this.head.rows} with the sum ${this.head.sum}: some are damaged or missing`,
      );
    for (const [key, value] of this.rows) value === null ? rows.delete(key) : rows.set(key, value);
    await this.move();
    return rows;
  }

  write(changes: readonly Change[], done: (error?: Error) => void): void {
    try {
      // This happens once, and before the row is on disk, so no earlier version ever opens a folder with the row.
      if (changes.some(recordsProtocol))
        writeIdentity(dirname(this.where), { ...this.head, format: LATEST_FORMAT });
    } catch (error) {
      this.failure ??= diskError(this.where, error as Error);
      this.next = setImmediate(done, this.failure);
      return;
    }
    this.note(changes);
    this.append(changes, 0, done);
  }

  async close(): Promise<void> {
    await this.journal.close();
    clearImmediate(this.next);
    await this.moving;
    await this.db.close();
    this.marker.close();
  }

  /** Appends changes to the journal from an index on, part by part, with turns of the event loop between them. */
  private append(changes: readonly Change[], from: number, done: (error?: Error) => void): void {
    const to = this.endOfPart(changes, from);
    const isLast = to === changes.length;
    const part = { write: ++this.last, changes: changes.slice(from, to) };
    this.journal.append(isLast ? part : { ...part, more: true }, (error) => {
      if (error) this.failure ??= diskError(this.where, error);
      if (this.failure) done(this.failure);
      else if (isLast) this.written(done);
      else this.next = setImmediate(() => this.append(changes, to, done));
    });
  }

  /** The end of the part that begins at an index. */
  private endOfPart(changes: readonly Change[], from: number): number {
    let to = from;
    for (let length = 0; to < changes.length && length < this.part; to++) {
      const [key, value] = changes[to] as Change;
      length += key.length + (value?.length ?? 0);
    }
    return to;
  }

  private written(done: () => void): void {
    this.marker.note(this.last);
    if (this.journal.full) this.moving ??= this.turn();
    done();
  }

  private note(changes: readonly Change[]): void {
    for (const [key, value] of changes) this.rows.set(key, value);
  }

  /** Switches to the other file of the journal, and moves the records of this one to the database. */
  private async turn(): Promise<void> {
    this.journal.turn();
    await this.move().catch((error: StorageError) => {
      this.failure = error;
    });
    this.moving = null;
  }

  /**
   * Moves all writes so far to the database. Until that is complete, its head has the number of the earlier write, so that after a crash
   * the journal is applied again from there.
   */
  private async move(): Promise<void> {
    const [moved, write] = [this.rows, this.last];
    if (write === this.head.write) return;
    this.rows = new Map();
    let { rows, sum } = this.head;
    let [taken, length] = [0, 0];
    let batch = this.db.batch();
    for (const [name, value] of moved) {
      const key = ROW + name;
      const old = this.sums.get(key);
      if (old !== undefined) sum = (sum - old + SUMS) % SUMS;
      rows += (value === null ? 0 : 1) - (old === undefined ? 0 : 1);
      if (value === null) {
        this.sums.delete(key);
        batch.del(key);
      } else {
        const text = checked(key, value);
        const own = Number.parseInt(text.slice(0, CHECK), 16);
        this.sums.set(key, own);
        sum = (sum + own) % SUMS;
        batch.put(key, text);
      }
      length += key.length + (value?.length ?? 0);
      if (length > this.part) {
        await this.put(batch, { ...this.head, rows, sum });
        batch = this.db.batch();
        length = 0;
      }
      taken++;
      if (taken % ROWS_AT_ONCE === 0) await yieldToEventLoop();
    }
    await this.put(batch, { ...this.head, write, rows, sum });
  }

  /** Writes rows to the database together with their head. */
  private async put(batch: ReturnType<Level['batch']>, head: Head): Promise<void> {
    await batch
      .put(HEAD, checked(HEAD, JSON.stringify(head)))
      .write({ sync: true })
      .catch((error: Error) => {
        throw diskError(this.where, error);
      });
    this.head = head;
  }
}

/** A value after its checksum, which covers the key, too. */
function checked(key: string, value: string): string {
  return hash('sha256', `${key}\0${value}`, 'hex').slice(0, CHECK) + value;
}

function unchecked(where: string, key: string, text: string): string {
  const value = text.slice(CHECK);
  if (checked(key, value) !== text)
    throw new StorageError(`${where}: the row ${JSON.stringify(key)} is damaged: its checksum is wrong`);
  return value;
}

/** Syncs a folder with new files, and its new parents, of which `made` is the topmost, if there are any. */
function syncFolders(folder: string, made: string | undefined): void {
  const last = made === undefined ? resolve(folder) : dirname(resolve(made));
  for (let at = resolve(folder); at !== last; at = dirname(at)) syncFolder(at);
  syncFolder(last);
}
