/** A node that comes back when all the others have is new to it: what writes through the others take meanwhile, and how long it takes. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Line, type Processes, until } from '../key-value/node/processes.ts';
import { type Client, latencies } from './load.ts';

/** What is stored while the node is away. */
export interface Stored {
  readonly keys: number;
  /** Of each value. */
  readonly bytes: number;
}

export interface Returned {
  /** How long each write took before it came back, and until it had caught up; in milliseconds. */
  readonly before: readonly number[];
  readonly meanwhile: readonly number[];
  /** How long it took to catch up. */
  readonly milliseconds: number;
  /** The most memory that each node has taken, in bytes. */
  readonly memory: readonly number[];
}

const WRITERS = 6;
/** For how long the usual is measured, in milliseconds. */
const USUAL = 5000;

/** Stores keys with values of random text, many at a time. */
async function store(address: string, { keys, bytes }: Stored): Promise<void> {
  const line = new Line(address);
  const text = Array.from({ length: 2 * bytes }, () => String.fromCharCode(97 + Math.random() * 26)).join('');
  const word = (each: string) => `$${each.length}\r\n${each}`;
  const atOnce = Math.max(1, Math.min(2000, Math.floor(2 ** 20 / bytes)));
  for (let from = 0; from < keys; from += atOnce) {
    const words = Array.from({ length: Math.min(atOnce, keys - from) }, (_, at) => [
      `key:${String(from + at).padStart(12, '0')}`,
      text.slice((from + at) % (bytes + 1)).slice(0, bytes),
    ]).flat();
    const request = ['MSET', ...words].map(word);
    const ask = () => line.ask([`*${request.length}`, ...request].join('\r\n'));
    let reply = await ask();
    // To store them once more changes nothing.
    while (reply?.startsWith('-UNKNOWN ')) reply = await ask();
    if (reply !== '+OK\r\n') throw new Error(`keys from ${from} on are not stored: ${reply}`);
  }
  line.end();
}

/** The most memory that the node behind an address has taken. */
async function mostMemory(address: string): Promise<number> {
  const line = new Line(address);
  const process = /process_id:(\d+)/.exec((await line.ask('INFO')) ?? '')?.[1];
  line.end();
  return 1024 * Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${process}/status`, 'utf8'))?.[1]);
}

/** The third of three nodes is killed, and comes back when there is much that it does not know. */
export async function returning(
  processes: Processes,
  addresses: readonly string[],
  open: (address: string) => Client,
  stored: Stored,
): Promise<Returned> {
  const away = 2;
  processes.kill(away, 'SIGKILL');
  await processes.agreed();
  await store(addresses[0] as string, stored);
  let next = 0;
  const client = () => open(addresses[next++ % away] as string);
  await latencies(WRITERS, USUAL, client);
  const before = await latencies(WRITERS, USUAL, client);
  const meanwhile: number[] = [];
  const began = performance.now();
  processes.start(away);
  let isBack = false;
  const back = until(
    async () => {
      const [other, own] = [await processes.status(0), await processes.status(away)];
      isBack = own !== undefined && other !== undefined && own.applied >= other.applied - 100;
      if (!isBack) await sleep(200);
      return isBack;
    },
    () => 'that it has caught up',
  );
  while (!isBack) meanwhile.push(...(await latencies(WRITERS, 500, client)));
  await back;
  const milliseconds = performance.now() - began;
  return { before, meanwhile, milliseconds, memory: await Promise.all(addresses.map(mostMemory)) };
}
