/**
 * What can be done to nodes that are processes of their own, on real disks and sockets, while clients ask them: they are killed, stopped for a while, cut off, restarted; a disk
 * is full, another damaged. Whatever was acknowledged is there, all that clients were answered is explained by one order, and all that nodes did by the specification.
 */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import { budget } from '../../../../test/budget.ts';
import { skipUnless } from '../../../../test/needs.ts';
import { askOnce, Line, until } from './processes.ts';
import { World } from './world.ts';

let world: World | undefined;
afterEach(() => {
  world?.end();
  world = undefined;
});

const CLEAN = {
  history: { verdict: 'holds', violation: null },
  trace: { verdict: 'holds', refusal: undefined, contradictions: [] },
};

/** The faults to inject, into one node or into all nodes in turn. */
const FAULTS = {
  killed: (to: World, at: number) => to.restart(at, 'SIGKILL', 300),
  async stopped(to: World, at: number) {
    to.processes.signal(at, 'SIGSTOP');
    await to.wait(100, 1500);
    expect(await to.processes.status(at)).toBeUndefined();
    to.processes.signal(at, 'SIGCONT');
  },
  'cut off': (to: World, at: number) => to.cutOff([at], 'both'),
  deaf: (to: World, at: number) => to.cutOff([at], 'in'),
  mute: (to: World, at: number) => to.cutOff([at], 'out'),
  async 'restarted, all in turn'(to: World) {
    for (const at of to.all) {
      await to.restart(at, 'SIGTERM', 0);
      await to.processes.agreed();
    }
  },
};

const KILLS = budget({ ci: 1, night: 4 });
const WORLDS = Array.from({ length: budget({ ci: 1, night: 10 }) }, (_, index) => ({
  seed: 7 + index,
  size: index % 2 === 0 ? 3 : 5,
}));

test.each(WORLDS)(
  '$size processes that are killed, stopped, cut off and restarted lose nothing: seed $seed',
  async ({ seed, size }) => {
    world = await World.begin(size, seed, { clients: budget({ ci: 3, night: 6 }) });
    const names = Object.keys(FAULTS) as (keyof typeof FAULTS)[];
    const due = names.flatMap((name) => Array(name === 'killed' ? KILLS : 1).fill(name) as typeof names);
    while (due.length > 0) {
      const [name] = due.splice(world.chance.nextIntBelow(due.length), 1) as typeof names;
      await FAULTS[name as keyof typeof FAULTS](world, await world.someone());
      await world.processes.agreed();
      await world.wait(50, 200);
    }
    const count = (type: string) => world?.recording.history.filter((line) => line.type === type).length;
    await expect.poll(() => count('return')).toBeGreaterThan(300);
    await world.settle();
    expect(count('unknown')).toBeGreaterThan(0);
    expect(await world.judge()).toEqual(CLEAN);
  },
);

function mountSmallDisk(folder: string): boolean {
  return spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=24m', 'synod-test', folder]).status === 0;
}

/** Only root can mount a disk, and in many containers not even root can. */
function canMount(): boolean {
  if (process.getuid?.() !== 0) return false;
  const folder = mkdtempSync(join(tmpdir(), 'synod-mount-'));
  const isMounted = mountSmallDisk(folder);
  if (isMounted) spawnSync('umount', [folder]);
  rmSync(folder, { recursive: true });
  return isMounted;
}

test(
  'a node exits when its disk is full, and recovers once there is free space',
  skipUnless(canMount(), 'this user cannot mount a file system'),
  async () => {
    const full = 1;
    world = await World.begin(3, 1, {
      // A trace would repeat the long values in each of its lines.
      trace: false,
      clients: 2,
      prepare: ({ configs }) => {
        const { data } = configs[full] as (typeof configs)[0];
        mkdirSync(data);
        expect(mountSmallDisk(data)).toBe(true);
        return () => spawnSync('umount', ['-l', data]);
      },
    });
    const { processes, where, recording } = world;
    const { data } = where.configs[full] as (typeof where.configs)[0];
    const filler = join(data, 'filler');
    spawnSync('dd', ['if=/dev/zero', `of=${filler}`, 'bs=4k']);
    // The journal is preallocated. The database hits the full disk once the journal has filled up.
    let isFull = false;
    const writing = [0, 2].map(async (at) => {
      while (!isFull) await askOnce(recording.addresses[at] as string, `SET filler ${'x'.repeat(15_000)}`);
    });
    expect(await processes.ended(full)).toBe(1);
    isFull = true;
    await Promise.all(writing);
    // LevelDB or Node.js may meet the full disk first, and only LevelDB capitalizes the message.
    expect(processes.toldBy(full)).toMatch(/"error":"[^"]*n2[^"]*no space left on device/i);
    await goesOn(world);
    processes.start(full);
    // Status 1, not 2: a service manager should keep restarting the node, since the disk may get room again.
    expect(await processes.ended(full)).toBe(1);
    expect(processes.toldBy(full)).toMatch(
      /"error":"[^"]*n2[^"]*no space left on device[^\n]*the node cannot start/i,
    );
    rmSync(filler);
    processes.start(full);
    await world.settle();
    expect(world.judgeHistory()).toEqual(CLEAN.history);
  },
);

test('a node with a damaged journal refuses to start and names its folder, while the others keep serving', async () => {
  world = await World.begin(3, 2, { clients: 2 });
  const { processes, where } = world;
  const at = await world.someone();
  await goesOn(world);
  processes.signal(at, 'SIGKILL');
  await processes.ended(at);
  const { data } = where.configs[at] as (typeof where.configs)[0];
  cpSync(data, `${data}.copy`, { recursive: true });
  for (const name of ['journal-0', 'journal-1']) {
    const bytes = readFileSync(join(data, name));
    for (let byte = 20; byte < bytes.length; byte += 4096)
      if (bytes[byte] !== 0) bytes[byte] = (bytes[byte] as number) ^ 1;
    writeFileSync(join(data, name), bytes);
  }
  // Start twice: the first attempt to open the files must not hide the damage.
  for (const _ of ['at first', 'again']) {
    processes.start(at);
    expect(await processes.ended(at)).toBe(2);
  }
  const told = processes
    .toldBy(at)
    .split('\n')
    .filter((line) => line.includes(`"error":"${data}`));
  expect(told).toHaveLength(2);
  await goesOn(world);
  rmSync(data, { recursive: true });
  cpSync(`${data}.copy`, data, { recursive: true });
  processes.start(at);
  await world.settle();
  expect(await world.judge()).toEqual(CLEAN);
});

/** Waits until the remaining nodes have given 50 more replies. */
async function goesOn(those: World): Promise<void> {
  const answers = () => those.recording.history.filter(({ type }) => type === 'return').length;
  await those.processes.agreed();
  const before = answers();
  await until(
    async () => answers() >= before + 50,
    () => 'that clients get answers',
  );
}

test('both the history and the trace expose nodes that serve reads without a quorum', async () => {
  world = await World.begin(3, 3, {
    program: ['store/test/key-value/node/mutated.ts', 'reads-without-a-quorum'],
    clients: 0,
  });
  const { processes, ways, recording } = world;
  const leader = await processes.agreed();
  const [here, there] = [leader, (leader + 1) % 3].map(
    (at) => new Line(recording.addresses[at] as string),
  ) as [Line, Line];
  ways.cut([leader], 'both');
  const write = { op: 'set', key: 'x', value: '1' } as const;
  while ((await recording.ask('c1', there, write)) !== 'return') await sleep(50);
  expect(await recording.ask('c2', here, { op: 'get', key: 'x' })).toBe('return');
  for (const line of [here, there]) line.end();
  processes.killAll();
  const { history, trace } = await world.judge();
  expect(history).toMatchObject({
    verdict: 'violated',
    violation: { client: 'c2', reply: { value: null } },
  });
  expect(trace).toMatchObject({ verdict: 'violated', refusal: { told: expect.stringMatching(/read/) } });
});
