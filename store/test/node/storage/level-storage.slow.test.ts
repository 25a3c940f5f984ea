import { createHash } from 'node:crypto';
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Chance } from '../../../../src/simulation/chance.ts';
import { budget } from '../../../../test/budget.ts';
import { folderForAll } from '../../../../test/cli/run.ts';
import { needsPosix } from '../../../../test/needs.ts';
import { toStorageError } from '../../../src/node/contracts/disk-error.ts';
import type { RowChange } from '../../../src/node/contracts/interfaces.ts';
import { StorageError, StorageUnavailable } from '../../../src/node/contracts/interfaces.ts';
import type { LevelStorage } from '../../../src/node/storage/level-storage.ts';
import { openStorage } from '../../../src/node/storage/open.ts';

const base = folderForAll();
let folders = 0;
const fresh = () => join(base, `${folders++}`);
/** Files of the journal that are soon full. */
const capacity = 16 * 4096;
const place = (folder: string) => ({ folder, cluster: 'c', node: 'n1', firstStart: true, capacity });

const write = (storage: LevelStorage, changes: readonly RowChange[]) =>
  new Promise<void>((resolve, reject) =>
    storage.write(changes, (error) => (error ? reject(error) : resolve())),
  );

async function opened(folder: string): Promise<ReadonlyMap<string, string>> {
  const storage = await openStorage({ ...place(folder), firstStart: false });
  try {
    return await storage.load();
  } finally {
    await storage.close();
  }
}

/** Performs `writes` writes, and returns the expected rows. */
async function filled(folder: string, writes: number): Promise<Map<string, string>> {
  const storage = await openStorage(place(folder));
  await storage.load();
  const expected = new Map<string, string>();
  for (let at = 0; at < writes; at++) {
    const changes: RowChange[] = [
      [`a/${at % 7}`, `value ${at} ${'x'.repeat(at)}`],
      [`b/${at}`, `\u00ff${at}`],
      [`b/${at - 3}`, null],
    ];
    await write(storage, changes);
    for (const [key, value] of changes) value === null ? expected.delete(key) : expected.set(key, value);
  }
  await storage.close();
  return expected;
}

describe('the storage on disk', () => {
  test('reads back the rows that were written', async () => {
    const folder = fresh();
    const expected = await filled(folder, 20);
    expect(new Map([...(await opened(folder))].sort())).toEqual(new Map([...expected].sort()));
  });

  test('restricts access to the owner, also for existing data', needsPosix, async () => {
    const modes = (folder: string, ...names: string[]) =>
      ['', ...names].map((name) => (statSync(join(folder, name)).mode & 0o777).toString(8));
    const folder = fresh();
    await filled(folder, 1);
    const names = ['db', 'journal-0', 'last-write'];
    expect(modes(folder, ...names)).toEqual(['700', '700', '600', '600']);
    for (const name of ['', ...names]) chmodSync(join(folder, name), 0o755);
    await opened(folder);
    expect(modes(folder, 'db')).toEqual(['700', '700']);
    writeFileSync(join(folder, 'of-somebody-else'), '', { mode: 0o644 });
    for (const name of ['', ...names]) chmodSync(join(folder, name), 0o755);
    await opened(folder);
    expect(modes(folder, 'db', 'of-somebody-else')).toEqual(['755', '700', '644']);
  });

  test('refuses data of another node, another cluster or a newer format, and missing data after the first start', async () => {
    const folder = fresh();
    await filled(folder, 1);
    const other = { ...place(folder), node: 'n2' };
    await expect(openStorage(other)).rejects.toThrow(/data of node n1; expected n2/);
    await expect(openStorage({ ...place(folder), cluster: 'd' })).rejects.toThrow(
      /data of cluster c; expected d/,
    );
    await expect(openStorage({ ...place(fresh()), firstStart: false })).rejects.toThrow(/has lost its votes/);
    const identity = join(folder, 'identity.json');
    writeFileSync(identity, readFileSync(identity, 'utf8').replace('"format":3', '"format":4'));
    await expect(openStorage(place(folder))).rejects.toThrow(
      /format 4; this version of synod knows formats 2 and 3/,
    );
  });

  test('refuses a folder that is already open', async () => {
    const folder = fresh();
    const storage = await openStorage(place(folder));
    await expect(openStorage(place(folder))).rejects.toThrow(
      new StorageUnavailable(
        `${folder}: this process already has it open; wait until the other node has stopped, or give each node its own data folder`,
      ),
    );
    await storage.close();
  });

  test('reports a full disk as temporary, and corruption as permanent', () => {
    const errorOf = (message: string) => toStorageError('/n1', new Error(message));
    const full = errorOf('IO error: /n1/db/000008.ldb: No space left on device');
    expect(full).toBeInstanceOf(StorageUnavailable);
    expect(errorOf('ENOSPC: no space left on device, write')).toBeInstanceOf(StorageUnavailable);
    const damaged = errorOf('Corruption: checksum mismatch');
    expect(damaged).toEqual(new StorageError('/n1: Corruption: checksum mismatch'));
    expect(damaged).not.toBeInstanceOf(StorageUnavailable);
  });

  test('reports a folder that cannot be created in a one-line error', async () => {
    const file = join(base, 'file');
    writeFileSync(file, '');
    const folder = join(file, 'n1');
    const refused = new StorageError(
      `${folder}: the data cannot be opened: ENOTDIR: not a directory, stat '${join(folder, 'identity.json')}'`,
    );
    await expect(openStorage(place(folder))).rejects.toThrow(refused);
  });

  test('refuses a folder that lacks the database or a journal file', async () => {
    for (const part of ['db', 'journal-0', 'journal-1']) {
      const folder = fresh();
      await filled(folder, 3);
      rmSync(join(folder, part), { recursive: true });
      await expect(opened(folder)).rejects.toThrow(StorageError);
    }
  });

  test('refuses a damaged last write, unless that write may not have been synced', async () => {
    const folder = fresh();
    await filled(folder, 10);
    damage(folder, 'journal-0', 9 * 4096 + 50);
    await expect(opened(folder)).rejects.toThrow(
      /write 10 was synced to disk, but the last write found is 9$/,
    );
    const torn = fresh();
    const expected = await filled(torn, 9);
    cpSync(join(torn, 'last-write'), join(folder, 'last-write'));
    expect(new Map([...(await opened(folder))].sort())).toEqual(new Map([...expected].sort()));
  });

  test('rolls back a last write that was torn between two parts, and accepts further writes', async () => {
    const folder = fresh();
    const expected = await filled(folder, 5);
    const before = fresh();
    cpSync(folder, before, { recursive: true });
    const storage = await openStorage(place(folder));
    await storage.load();
    await write(
      storage,
      Array.from({ length: 5 }, (_, at) => [`part ${at}`, 'x'.repeat(capacity / 8)]),
    );
    await storage.close();
    damage(folder, 'journal-0', 4 * 3 * 4096 + 50);
    await expect(opened(folder)).rejects.toThrow(
      /write 10 was synced to disk, but the last write found is 9$/,
    );
    cpSync(join(before, 'last-write'), join(folder, 'last-write'));
    for (const key of ['a', 'b']) {
      expect(new Map([...(await opened(folder))].sort())).toEqual(new Map([...expected].sort()));
      const again = await openStorage(place(folder));
      await again.load();
      await write(again, [[key, 'later']]);
      await again.close();
      expected.set(key, 'later');
    }
  });

  test('refuses a damaged write before the last, even without the last-write file', async () => {
    const folder = fresh();
    await filled(folder, 10);
    damage(folder, 'journal-0', 4 * 4096 + 50);
    rmSync(join(folder, 'last-write'));
    await expect(opened(folder)).rejects.toThrow(
      /write 5 is damaged or missing: the journal continues with write 6/,
    );
  });

  test("refuses a damaged table with the folder's name, although the database opens", async () => {
    const folder = fresh();
    const storage = await openStorage(place(folder));
    await storage.load();
    await write(
      storage,
      Array.from({ length: 2000 }, (_, at) => [`k${at}`, `text number ${at}`]),
    );
    await storage.close();
    // The rows move from the journal to LevelDB's log, and from there to a table.
    for (const _ of [1, 2]) await opened(folder);
    const db = join(folder, 'db');
    const tables = readdirSync(db)
      .filter((name) => name.endsWith('.ldb'))
      .map((name) => join(db, name));
    const table = tables.find((file) => statSync(file).size > 16_384)!;
    writeFileSync(table, readFileSync(table).fill(0, 4096, 8192));

    const damaged = await openStorage(place(folder));
    onTestFinished(() => damaged.close());
    const errors = [
      await damaged.measure(() => 1).catch((error) => error),
      await damaged.load().catch((error) => error),
    ];
    for (const error of errors) {
      expect(error).toBeInstanceOf(StorageError);
      expect(error).not.toBeInstanceOf(StorageUnavailable);
      expect(error.message).toContain(`${db}: `);
    }
  });

  test("after a random bit flip, either loads the same rows or fails with the folder's name", async () => {
    const folder = fresh();
    const expected = new Map([...(await filled(folder, 40))].sort());
    const chance = new Chance(5, 1);
    const rounds = budget({ ci: 21, night: 60 });
    let refused = 0;
    for (let round = 0; round < rounds; round++) {
      const copy = fresh();
      cpSync(folder, copy, { recursive: true });
      const files = [
        ...['journal-0', 'journal-1'],
        ...readdirSync(join(copy, 'db'))
          .filter((name) => /\.(log|ldb)$|^(MANIFEST|CURRENT)/.test(name))
          .map((name) => join('db', name)),
      ];
      const file = files[chance.nextIntBelow(files.length)] as string;
      // Most of a block of the journal is empty.
      const at = file.startsWith('journal')
        ? 4096 * chance.nextIntBelow(16) + chance.nextIntBelow(100)
        : chance.nextIntBelow(statSync(join(copy, file)).size);
      damage(copy, file, at, 1 << chance.nextIntBelow(8));
      const outcome = await opened(copy).catch((error) => error);
      if (outcome instanceof Map) expect(new Map([...outcome].sort()), `round ${round}`).toEqual(expected);
      else {
        expect(outcome, `round ${round}`).toBeInstanceOf(StorageError);
        expect(outcome.message).toContain(copy);
        refused++;
      }
      rmSync(copy, { recursive: true });
    }
    expect(refused).toBeGreaterThan(rounds / 3);
  });

  test.each([
    [9, 'as they were'],
    [20, 'as they were'],
    [200, 'refused'],
  ])('if the database is reset to before %i writes, the rows are %s', async (writes, outcome) => {
    const folder = fresh();
    let storage = await openStorage(place(folder));
    await storage.load();
    const before = fresh();
    cpSync(folder, before, { recursive: true });
    const expected = Array.from({ length: 5 }, (_, at) => [`k${at}`, '']);
    for (let at = 0; at < writes; at++) {
      // Reopening moves all rows into the database and restarts the journal, however slow the disk is.
      if (at % 50 === 49) {
        await storage.close();
        storage = await openStorage({ ...place(folder), firstStart: false });
        await storage.load();
      }
      await write(storage, [[`k${at % 5}`, `${at}`]]);
      expected[at % 5] = [`k${at % 5}`, `${at}`];
    }
    await storage.close();
    rmSync(join(folder, 'db'), { recursive: true });
    cpSync(join(before, 'db'), join(folder, 'db'), { recursive: true });
    if (outcome === 'refused')
      await expect(opened(folder)).rejects.toThrow(
        /write 1 is damaged or missing: the journal continues with write/,
      );
    else expect([...(await opened(folder))].sort()).toEqual(expected);
  });

  test('loads the latest rows after the journal switches files', async () => {
    const folder = fresh();
    const storage = await openStorage(place(folder));
    await storage.load();
    for (let at = 0; at < 100; at++) await write(storage, [[`k${at % 7}`, `${at}`]]);
    await storage.close();
    const rows = await opened(folder);
    expect([...rows].sort()).toEqual(
      Array.from({ length: 7 }, (_, at) => [`k${at}`, `${at < 2 ? 98 + at : 91 + at}`]),
    );
  });

  test('uses bounded space when rows are overwritten repeatedly', async () => {
    const folder = fresh();
    const storage = await openStorage(place(folder));
    await storage.load();
    for (let at = 0; at < 250; at++)
      await write(
        storage,
        Array.from({ length: 5 }, (_, row) => [`k${row}`, createNoise(`${at} ${row}`, 80_000)]),
      );
    await storage.close();
    const size = readdirSync(join(folder, 'db')).reduce(
      (sum, name) => sum + statSync(join(folder, 'db', name)).size,
      0,
    );
    // 100 MB were written, of which 400 kB are left. If its compaction is slow, LevelDB keeps up to 12 new tables,
    // a few older tables and two logs, of about 4 MB each.
    expect(size).toBeLessThan(75_000_000);
  });
});

/** Returns a text that LevelDB cannot compress. */
function createNoise(seed: string, length: number): string {
  return createHash('shake256', { outputLength: 0.75 * length })
    .update(seed)
    .digest('base64');
}

/** Changes bits of one byte of a file. */
function damage(folder: string, name: string, at: number, bits = 1): void {
  const file = join(folder, name);
  const bytes = readFileSync(file);
  bytes[at] = (bytes[at] as number) ^ bits;
  writeFileSync(file, bytes);
}
