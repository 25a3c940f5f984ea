/**
 * `npm run bench:embedding`: what the job queue of store/docs/your-own-server.md costs on a single node, by the size of its
 * state. Each size runs in a process of its own, because of the peak memory.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startNode } from '../../src/node/index.ts';

const SIZES = [1000, 20_000, 200_000];
const CLIENTS = 50;
/** Enough for the largest state to be stored several times. */
const COMMANDS = 150_000;
const ADD = 'add send the invoice';

const cpuMicroseconds = () => process.cpuUsage().user + process.cpuUsage().system;

async function measure(size: number): Promise<string> {
  const { queue } = await import(new URL('../../../docs/examples/job-queue/queue.mjs', import.meta.url).href);
  const folder = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  const machine = { ...queue, query: (state: object) => `${JSON.stringify(state).length}` };
  const node = await startNode({ machine, folder, settings: { timeout: 60_000 }, onWarning() {} });
  const submitAll = (count: number, commands: readonly string[]) => {
    const runClient = async () => {
      for (let sent = 0; sent < count / CLIENTS; sent++)
        await node.submit(commands[sent % commands.length] as string);
    };
    return Promise.all(Array.from({ length: CLIENTS }, runClient));
  };
  await submitAll(size, [ADD]);

  const startedAt = cpuMicroseconds();
  let [lastTickAt, longestPause] = [startedAt, 0];
  const timer = setInterval(() => {
    longestPause = Math.max(longestPause, cpuMicroseconds() - lastTickAt);
    lastTickAt = cpuMicroseconds();
  }, 5);
  await submitAll(COMMANDS, [ADD, 'take']);
  clearInterval(timer);
  const cost = (cpuMicroseconds() - startedAt) / COMMANDS;
  const peakMb = process.resourceUsage().maxRSS / 1000;
  const stateMb = Number(await node.read('')) / 1e6;
  await node.stop();
  rmSync(folder, { recursive: true });
  const round = (value: number) => Number(value.toPrecision(2));
  return `${size} jobs, ${round(stateMb)} MB: ${round(cost)} CPU µs for a command, longest pause ${round(longestPause / 1e6)} CPU s, peak memory ${round(peakMb)} MB`;
}

const [, script = '', size] = process.argv;
if (size) console.log(await measure(Number(size)));
else
  for (const each of SIZES)
    execFileSync(process.execPath, [...process.execArgv, script, `${each}`], { stdio: 'inherit' });
