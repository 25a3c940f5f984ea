import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { budget } from '../../../test/budget.ts';
import { temporaryFolder } from '../../../test/cli/run.ts';
import type { RowChange } from '../../src/node/contracts/interfaces.ts';
import { openStorage } from '../../src/node/storage/open.ts';
import { start } from './cluster.ts';

function openFolder(folder: string) {
  const { cluster, node } = JSON.parse(readFileSync(join(folder, 'identity.json'), 'utf8'));
  return openStorage({ folder, cluster, node, firstStart: false });
}

/** Appends applied no-ops to the stored log. A running node would take hours to fill so many slots. */
async function fillLog(folder: string, last: number) {
  const storage = await openFolder(folder);
  const rows = await storage.load();
  const ballot = JSON.parse(rows.get('leader/ballot')!);
  const changes: RowChange[] = [['replica/applied', `${last}`]];
  for (let slot = Number(rows.get('replica/applied')) + 1; slot <= last; slot++) {
    const key = `${slot}`.padStart(16, '0');
    changes.push([`acceptor/accepted/${key}`, JSON.stringify({ slot, ballot, value: 'no-op' })]);
    changes.push([`replica/decided/${key}`, JSON.stringify({ slot, value: 'no-op' })]);
  }
  await promisify(storage.write.bind(storage))(changes);
  await storage.close();
}

test('a node truncates more slots than one call can take as arguments, and keeps its data', async () => {
  const keptSlots = budget({ ci: 140_000, night: 1_000_000 });
  const options = { folder: temporaryFolder(), settings: { keptSlots, timeout: 120_000 } };
  const first = await start(options);
  await first.submit('first');
  await first.submit('second');
  await first.stop();
  await fillLog(options.folder, keptSlots);

  const second = await start(options);
  await second.submit('third');
  expect(await second.read('')).toBe('first,second,third');
  await second.stop();

  const storage = await openFolder(options.folder);
  const rows = await storage.load();
  await storage.close();
  expect(Number(rows.get('acceptor/truncated'))).toBeGreaterThanOrEqual(keptSlots);
  expect(rows.size).toBeLessThan(100);
});
