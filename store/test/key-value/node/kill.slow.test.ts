import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Chance } from '../../../../src/simulation/chance.ts';
import { budget } from '../../../../test/budget.ts';
import { place } from './machine.ts';
import { lostWrites, Processes, Writer } from './processes.ts';

const ROUNDS = budget({ ci: 3, night: 30 });
const WRITERS = budget({ ci: 3, night: 6 });
const PAUSE_MS = budget({ ci: 10, night: 0 });
const NODES = [0, 1, 2];

test(`${ROUNDS} rounds of kill -9 under load, of the leader, a follower or all nodes, lose no acknowledged write`, async () => {
  const where = await place(3, { settings: { keptSlots: 200 } });
  const processes = new Processes(where);
  const writers: Writer[] = [];
  onTestFinished(() => {
    for (const writer of writers) writer.stop();
    processes.killAll();
    where.remove();
  });
  for (const node of NODES) processes.start(node, true);
  const addresses = Object.values(where.configs[0]?.nodes ?? {}).map(({ client }) => client);
  let leader = await processes.agreed();
  for (let index = 0; index < WRITERS; index++)
    writers.push(new Writer(`w${index}`, addresses, index, PAUSE_MS));
  const chance = new Chance(7, 1);
  let kills = 0;
  for (let round = 0; round < ROUNDS; round++) {
    await Promise.all(writers.map((writer) => writer.progress(10 + chance.nextIntBelow(20))));
    const victims = [[leader], [(leader + 1 + chance.nextIntBelow(2)) % 3], NODES][round % 3] as number[];
    for (const node of victims) processes.signal(node, 'SIGKILL');
    for (const node of victims) expect(await processes.ended(node)).toBe('SIGKILL');
    kills += victims.length;
    await sleep(chance.between(0, 300));
    for (const node of victims) processes.start(node);
    leader = await processes.agreed();
  }
  for (const writer of writers) writer.stop();
  await Promise.all(writers.map(({ done }) => done));
  const starts = await Promise.all(NODES.map((node) => processes.starts(node)));
  expect(starts.reduce((sum, count) => sum + count)).toBe(NODES.length + kills);
  for (const address of addresses) expect(await lostWrites(address, writers)).toEqual([]);
});
