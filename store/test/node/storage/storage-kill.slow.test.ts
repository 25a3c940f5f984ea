/**
 * Kills a writing process at random times: during a write, a switch of journal files or a flush to the
 * database.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { Chance } from '../../../../src/simulation/chance.ts';
import { budget } from '../../../../test/budget.ts';
import { openStorage } from '../../../src/node/storage/open.ts';

const folder = mkdtempSync(join(tmpdir(), 'synod-killed-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const ROUNDS = budget({ ci: 3, night: 12 });
const CAPACITY = 32 * 4096;
const SEED = 3;

/** Kills a writer `later` ms after `writes` writes, and returns the number of its last acknowledged write. */
function killed(writes: number, later: number): Promise<number> {
  const root = fileURLToPath(new URL('../../../../', import.meta.url));
  const args = [
    '--import',
    pathToFileURL(`${root}register.mjs`).href,
    `${root}store/test/fixtures/writer.ts`,
    folder,
    `${CAPACITY}`,
  ];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let [text, lines] = ['', 0];
  child.stdout.setEncoding('latin1').on('data', (chunk: string) => {
    text += chunk;
    const before = lines;
    lines += chunk.split('\n').length - 1;
    if (before <= writes && lines > writes) setTimeout(() => child.kill('SIGKILL'), later);
  });
  return new Promise((resolve) => child.on('close', () => resolve(Number(text.split('\n').at(-2)))));
}

test(`${ROUNDS} rounds of kill -9 during writes lose no acknowledged write and leave no partial write`, async () => {
  const chance = new Chance(SEED, 1);
  let before = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const told = await killed(Math.floor(chance.fraction() * 300), chance.fraction() * 5);
    const storage = await openStorage({
      folder,
      cluster: 'c',
      node: 'n1',
      firstStart: false,
      capacity: CAPACITY,
    });
    const rows = await storage.load();
    await storage.close();
    const last = Number(rows.get('last'));
    // The last write may be there although it was not acknowledged.
    expect(last, `round ${round}, seed ${SEED}`).toBeGreaterThanOrEqual(told);
    expect(last).toBeLessThanOrEqual(told + 1);
    expect(told).toBeGreaterThanOrEqual(before);
    before = told;
    const expected = new Map<string, string>([['last', `${last}`]]);
    for (let at = 0; at < 5; at++) expected.set(`part ${at}`, `${last} ${'y'.repeat(last % 9000)}`);
    for (let number = Math.max(1, last - 100); number <= last; number++) {
      expected.set(`k${number % 50}`, `${number} ${'x'.repeat(number % 6000)}`);
      expected.delete(`k${(number + 25) % 50}`);
    }
    expect(new Map([...rows].sort()), `round ${round}, seed ${SEED}`).toEqual(new Map([...expected].sort()));
  }
  expect(before).toBeGreaterThan(ROUNDS * 30);
});
