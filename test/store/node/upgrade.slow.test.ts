/** Upgrades and rollbacks with processes of the released versions. The tests are skipped without git history. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { budget } from '../../budget.ts';
import { command, folderForAll, start, synod } from '../../cli/run.ts';
import { skipUnless } from '../../needs.ts';
import { connectTo } from './heavy-load.ts';
import { type Place, place } from './machine.ts';
import { askOnce, askUntilAnswered, lostWrites, Processes, saidBy, Writer } from './processes.ts';
import { buildRelease, hasHistory, RELEASES } from './releases.ts';
import { World } from './world.ts';

const OK = '+OK\r\n';
const LOCK_MS = 3_600_000;
const RENEW = `SET lock ann IFEQ ann PX ${LOCK_MS}`;
const current = command.slice(1);

const clientAddress = ({ configs }: Place, index: number): string =>
  configs[index]?.nodes[`n${index + 1}`]?.client as string;

const formatOf = ({ configs }: Place, index: number): number =>
  JSON.parse(readFileSync(join(configs[index]?.data as string, 'identity.json'), 'utf8')).format;

async function startCluster(size: number, program: readonly string[]) {
  const where = await place(size, { settings: { keptSlots: 8 } });
  const processes = new Processes(where, { program });
  onTestFinished(() => {
    processes.killAll();
    where.remove();
  });
  for (let index = 0; index < size; index++) processes.start(index, true);
  await processes.agreed();
  const ask = (index: number, request: string) => askUntilAnswered(clientAddress(where, index), request);
  const stop = async (index: number) => {
    processes.signal(index, 'SIGTERM');
    expect(await processes.ended(index)).toBe(0);
  };
  return { where, processes, ask, stop };
}

/** Starts three nodes with clients that keep writing, and takes a lock. */
async function startUnderLoad(program: readonly string[]) {
  const world = await World.begin(3, 1, { program, trace: false, clients: 3 });
  const writers = [0, 1].map((index) => new Writer(`w${index}`, world.recording.addresses, index, 10));
  onTestFinished(() => {
    for (const writer of writers) writer.stop();
    world.end();
  });
  const ask = (index: number, request: string) =>
    askUntilAnswered(clientAddress(world.where, index), request);
  await ask(0, `SET lock ann PX ${LOCK_MS}`);
  return { world, writers, ask };
}

describe('with released versions', skipUnless(hasHistory, 'the git history is missing'), () => {
  const folder = folderForAll();
  let protocol2: string[];
  let protocol3: string[];
  beforeAll(() => {
    protocol2 = [buildRelease(RELEASES.protocol2, folder)];
    protocol3 = [buildRelease(RELEASES.protocol3, folder)];
  });

  test('a rolling upgrade under load, with a rollback halfway, loses no write and no lock', async () => {
    const { world, writers, ask } = await startUnderLoad(protocol3);
    const { processes, recording, where } = world;
    const replace = async (index: number, program: readonly string[]) => {
      await world.restart(index, 'SIGTERM', 0, program);
      await processes.agreed();
      await Promise.all(writers.map((writer) => writer.progress(20)));
      // Locks and expiry work in every mixture of versions.
      expect(await ask(index, RENEW)).toBe(OK);
      expect(await ask(index, 'SET short v PX 50')).toBe(OK);
      await expect.poll(() => ask(index, 'EXISTS short')).toBe(':0\r\n');
    };

    await replace(0, current);
    await replace(1, current);
    await expect
      .poll(() => processes.health(0))
      .toBe('ok\ncommands that need a later protocol than 3 are refused: n3 last spoke protocol 3\n');
    expect(await askOnce(clientAddress(where, 0), 'SCAN 0')).toMatch(/^-TRYAGAIN/);
    await replace(1, protocol3);
    await replace(2, current);
    expect(world.all.map((index) => formatOf(where, index))).toEqual([2, 2, 2]);
    await replace(1, current);
    await expect.poll(() => world.all.map((index) => formatOf(where, index))).toEqual([3, 3, 3]);
    await expect.poll(() => processes.health(0)).toBe('ok\n');

    for (const writer of writers) writer.stop();
    await Promise.all([recording.end(), ...writers.map(({ done }) => done)]);
    await recording.readAll();
    expect(world.judgeHistory()).toEqual({ verdict: 'holds', violation: null });
    for (const index of world.all) {
      expect(await lostWrites(clientAddress(where, index), writers)).toEqual([]);
      const left = Number(saidBy(await ask(index, 'PTTL lock')));
      expect(left).toBeGreaterThan(LOCK_MS / 2);
      expect(left).toBeLessThanOrEqual(LOCK_MS);
    }
  });

  const lastReleases = budget({
    ci: [RELEASES.embedded, RELEASES.protocol5, RELEASES.protocol6],
    night: [RELEASES.protocol4, RELEASES.embedded, RELEASES.protocol5, RELEASES.protocol6],
  });
  test.each(lastReleases)(
    'a rolling upgrade from %s under load loses nothing, and the replicas agree',
    async (commit) => {
      const program = [buildRelease(commit, folder)];
      const { world, writers, ask } = await startUnderLoad(program);
      const { processes, recording, where } = world;
      // Each release executes the watches, leases and escaped bytes that the other one has proposed.
      const ESCAPED = '\0"\xff'.repeat(100);
      const transact = async (index: number) => {
        const client = connectTo(clientAddress(where, index));
        const requests = [
          ['WATCH', 'binary'],
          ['MULTI'],
          ['SET', 'binary', ESCAPED, 'PX', `${LOCK_MS}`],
          ['GET', 'binary'],
          ['EXEC'],
        ];
        const replies = await client.pipeline(requests).finally(() => client.close());
        return replies.at(-1);
      };
      for (const index of world.all) {
        await world.restart(index, 'SIGTERM', 0, current);
        // A mixed cluster also recovers when every node has forgotten what it knew to be decided.
        if (index === 0)
          await Promise.all(
            world.all.map((each) => world.restart(each, 'SIGKILL', 0, each === 0 ? current : program)),
          );
        await processes.agreed();
        await Promise.all(writers.map((writer) => writer.progress(20)));
        for (const each of world.all) await expect.poll(() => transact(each)).toEqual(['+OK', `$${ESCAPED}`]);
        expect(await ask(index, RENEW)).toBe(OK);
      }

      for (const writer of writers) writer.stop();
      await Promise.all([recording.end(), ...writers.map(({ done }) => done)]);
      await recording.readAll();
      expect(world.judgeHistory()).toEqual({ verdict: 'holds', violation: null });
      for (const index of world.all)
        expect(await lostWrites(clientAddress(where, index), writers)).toEqual([]);
      const countSizes = async () =>
        new Set(
          await Promise.all(world.all.map(async (index) => (await processes.status(index))?.bytes ?? index)),
        ).size;
      await expect.poll(countSizes).toBe(1);
    },
  );

  test('a node that is rolled back after the first lock is refused, and the others keep all commands', async () => {
    const { where, processes, ask, stop } = await startCluster(3, current);
    await ask(0, 'DBSIZE');
    await ask(1, 'DBSIZE');
    await stop(2);
    expect(await ask(0, `SET lock ann PX ${LOCK_MS}`)).toBe(OK);
    await expect.poll(() => [0, 1, 2].map((index) => formatOf(where, index))).toEqual([3, 3, 2]);

    // n3 has missed the change, so its data does not stop an earlier version. Its peers do.
    processes.start(2, false, protocol3);
    expect(await processes.ended(2)).toBe(2);
    expect(processes.toldBy(2)).toContain('n3 speaks protocol 3, but the cluster requires protocol 4');
    processes.start(2, false, protocol2);
    await expect.poll(() => processes.toldBy(2)).toContain('n3 speaks protocol 2, but the cluster requires');
    await expect
      .poll(async () => (await synod('status', '--config', where.files[0] as string)).stdout)
      .toContain('n3 is refused: the cluster requires protocol 4');
    expect(await processes.status(2)).toMatchObject({ connected: [], keys: 0 });
    await stop(2);
    expect([await ask(0, RENEW), await ask(1, RENEW)]).toEqual([OK, OK]);

    processes.start(2);
    expect(await ask(2, 'GET lock')).toBe('$3\r\nann\r\n');
  });

  test('earlier versions open data until the first lock; after it they refuse the data, and restore a backup', async () => {
    const { where, processes, ask, stop } = await startCluster(1, current);
    await ask(0, 'DECR seats');
    await stop(0);
    processes.start(0, false, protocol3);
    expect(await ask(0, 'GET seats')).toBe('$2\r\n-1\r\n');
    await stop(0);

    processes.start(0);
    await ask(0, `SET lock ann PX ${LOCK_MS}`);
    await expect.poll(() => formatOf(where, 0)).toBe(3);
    const backup = join(where.folder, 'store.backup');
    expect(await synod('backup', backup, '--config', where.files[0] as string)).toMatchObject({ status: 0 });
    await stop(0);
    for (const program of [protocol2, protocol3]) {
      processes.start(0, false, program);
      expect(await processes.ended(0)).toBe(2);
    }
    expect(processes.toldBy(0).match(/format 3; this version of synod knows format 2/g)).toHaveLength(2);

    const earlier = await startCluster(1, protocol3);
    const restore = [...protocol3, 'restore', backup, '--config', earlier.where.files[0] as string];
    expect(await start([process.execPath, ...restore]).ended).toMatchObject({ status: 0 });
    expect(await earlier.ask(0, 'MGET seats lock')).toBe('*2\r\n$2\r\n-1\r\n$3\r\nann\r\n');
    expect(Number(saidBy(await earlier.ask(0, 'PTTL lock')))).toBeGreaterThan(LOCK_MS / 2);
  });
});
