/** `npm run bench:embedding`: the CPU time that a node spends on a command outside `apply`, by the size of the state. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Machine, startNode } from '../../src/node/index.ts';

const SIZES = [1000, 10_000, 100_000];
const CLIENTS = 50;
/** Enough for the largest state to be stored several times. */
const COMMANDS_PER_CLIENT = 1000;

async function measureMicroseconds(size: number): Promise<number> {
  // This machine takes constant time, so any growth is the node's.
  const machine: Machine<{ id: number; body: string }[]> = {
    initial: Array.from({ length: size }, (_, id) => ({ id, body: 'send the invoice' })),
    apply(jobs, id) {
      jobs[Number(id)] = { id: Number(id), body: 'send the receipt' };
      return { state: jobs, reply: 'ok' };
    },
  };
  const folder = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  const node = await startNode({ machine, folder, settings: { timeout: 60_000 } });
  await node.submit('0');
  const before = process.cpuUsage();
  const runClient = async () => {
    for (let count = 0; count < COMMANDS_PER_CLIENT; count++) await node.submit(`${count % size}`);
  };
  await Promise.all(Array.from({ length: CLIENTS }, runClient));
  const { user, system } = process.cpuUsage(before);
  await node.stop();
  rmSync(folder, { recursive: true });
  return (user + system) / (CLIENTS * COMMANDS_PER_CLIENT);
}

const samples = new Map(SIZES.map((size) => [size, [] as number[]]));
for (let run = 0; run < 3; run++)
  for (const [size, times] of samples) times.push(await measureMicroseconds(size));
for (const [size, times] of samples)
  console.log(`${size} jobs: ${Number(times.sort((a, b) => a - b)[1]?.toPrecision(2))} CPU µs for a command`);
