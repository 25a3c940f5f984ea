/** Upgrades and rollbacks with processes of the released versions. The tests are skipped without git history. */

import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { command, synod } from '../../../../test/cli/run.ts';
import { skipUnless } from '../../../../test/needs.ts';
import { connectTo } from './heavy-load.ts';
import { type Place, place } from './machine.ts';
import { askUntilAnswered, lostWrites, Processes, saidBy, Writer } from './processes.ts';
import { buildRelease, hasHistory, RELEASES } from './releases.ts';
import { World } from './world.ts';

const OK = '+OK\r\n';
const LOCK_MS = 3_600_000;
const RENEW = `SET lock ann IFEQ ann PX ${LOCK_MS}`;
const current = command.slice(1);

const clientAddress = ({ configs }: Place, index: number): string =>
  configs[index]?.nodes[`n${index + 1}`]?.client as string;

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
  let previous: string[];
  beforeAll(() => {
    previous = [buildRelease(RELEASES.previous)];
  });

  test('a rolling upgrade under load, with a rollback halfway, loses no write and no lock', async () => {
    const { world, writers, ask } = await startUnderLoad(previous);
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
    await replace(1, previous);
    await replace(2, current);
    await replace(1, current);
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

  test('a rolling upgrade under load with kills loses nothing, and the replicas agree', async () => {
    const { world, writers, ask } = await startUnderLoad(previous);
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
          world.all.map((each) => world.restart(each, 'SIGKILL', 0, each === 0 ? current : previous)),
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
    for (const index of world.all) expect(await lostWrites(clientAddress(where, index), writers)).toEqual([]);
    const countSizes = async () =>
      new Set(
        await Promise.all(world.all.map(async (index) => (await processes.status(index))?.bytes ?? index)),
      ).size;
    await expect.poll(countSizes).toBe(1);
  });

  test('an outdated peer is refused with the step to take, and that step keeps the data', async () => {
    const { where, processes, ask, stop } = await startCluster(3, [buildRelease(RELEASES.outdated)]);
    const STEP = 'stop all nodes, and upgrade them together';
    expect(await ask(0, `SET lock ann PX ${LOCK_MS}`)).toBe(OK);
    await stop(2);
    processes.start(2, false, current);
    await expect.poll(() => processes.toldBy(2)).toContain(STEP);
    const { status, stdout } = await synod('status', '--config', where.files[0] as string);
    expect([status, stdout]).toEqual([1, expect.stringContaining(STEP)]);
    expect(await ask(0, 'SET late 1')).toBe(OK);

    for (const index of [0, 1, 2]) await stop(index);
    for (const index of [0, 1, 2]) processes.start(index, false, current);
    expect(await ask(2, 'MGET lock late')).toBe('*2\r\n$3\r\nann\r\n$1\r\n1\r\n');
  });
});
