/**
 * `npm run bench:cluster`: commits a second and their latency, of three of our nodes and of three of etcd's (where it is installed), in one run on one machine; and for how long no write
 * succeeds when the leader is killed. `-- --docs` writes the results into docs/benchmark.md; `-- --failover` measures the latter only; `-- --seconds N`, `-- --rounds N` and `-- --kills N` say how long,
 * and `-- --keys N` how much is stored before anybody is killed. `-- --return --keys N --bytes N` measures nothing but what a node costs the others that comes back to so many keys with values of so many bytes.
 */
import {
  closeSync,
  fdatasyncSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { availableParallelism, cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { regenerateTables } from '../../../scripts/markdown.ts';
import { place } from '../key-value/node/machine.ts';
import { FROM_SOURCES, Line, Processes, Writer } from '../key-value/node/processes.ts';
import { Etcd } from './etcd.ts';
import { type Client, latencies, quantile, VALUE } from './load.ts';
import { returning } from './returning.ts';

const { values: options } = parseArgs({
  options: {
    docs: { type: 'boolean', default: false },
    failover: { type: 'boolean', default: false },
    seconds: { type: 'string', default: '3' },
    rounds: { type: 'string', default: '3' },
    kills: { type: 'string', default: '50' },
    keys: { type: 'string', default: '0' },
    return: { type: 'boolean', default: false },
    bytes: { type: 'string', default: '10' },
  },
});
const [SECONDS, ROUNDS, KILLS, KEYS] = [options.seconds, options.rounds, options.kills, options.keys].map(
  Number,
) as [number, number, number, number];
const CLIENTS = [1, 16, 128];

interface Measured {
  readonly system: string;
  readonly clients: number;
  /** Of each acknowledged write, in milliseconds. */
  readonly taken: number[];
}

/** Three nodes of ours. */
async function withSynod<T>(
  use: (processes: Processes, addresses: readonly string[]) => Promise<T>,
): Promise<T> {
  const where = await place(3);
  const processes = new Processes(where, FROM_SOURCES);
  try {
    for (const at of [0, 1, 2]) processes.start(at, true);
    await processes.agreed();
    return await use(
      processes,
      Object.values(where.configs[0]?.nodes ?? {}).map(({ client }) => client),
    );
  } finally {
    processes.killAll();
    where.remove();
  }
}

/** A client of ours, which talks to the leader. */
function lineTo(address: string): Client {
  const line = new Line(address);
  return {
    put: async (key) => (await line.ask(`SET ${key} ${VALUE}`)) === '+OK\r\n',
    end: () => line.end(),
  };
}

/** All systems run at once, and are measured in turn, so that what else the machine does meets all alike. */
async function throughput(): Promise<Measured[]> {
  const etcd = await Etcd.start();
  try {
    return await withSynod(async (processes, addresses) => {
      const systems: Record<string, () => Client> = etcd ? { etcd: () => etcd.open() } : {};
      const leader = addresses[await processes.agreed()] as string;
      systems['synod'] = () => lineTo(leader);
      // What is compiled when it is used often, is.
      for (const open of Object.values(systems)) await latencies(16, 1000 * SECONDS, open);
      const measured: Measured[] = [];
      for (const clients of CLIENTS) {
        const rows = Object.keys(systems).map((system) => ({ system, clients, taken: [] as number[] }));
        for (let round = 0; round < ROUNDS; round++)
          for (const { system, taken } of rows)
            taken.push(...(await latencies(clients, 1000 * SECONDS, systems[system] as () => Client)));
        measured.push(...rows);
      }
      return measured;
    });
  } finally {
    await etcd?.stop();
  }
}

/** Stores so many keys as are asked for. */
async function store(addresses: readonly string[]): Promise<void> {
  const lines = Array.from({ length: 64 }, (_, at) => lineTo(addresses[at % addresses.length] as string));
  let next = 0;
  const fill = async (line: Client) => {
    while (next < KEYS) if (!(await line.put(`stored${next++}`))) throw new Error('a key was not stored');
    line.end();
  };
  await Promise.all(lines.map(fill));
}

/** How long, in milliseconds, no write succeeded, for each time that the leader was killed. */
async function failovers(processes: Processes, addresses: readonly string[]): Promise<number[]> {
  await store(addresses);
  const writers = Array.from({ length: 6 }, (_, at) => new Writer(`f${at}`, addresses, at));
  const gaps: number[] = [];
  for (let kill = 0; kill < KILLS; kill++) {
    const leader = await processes.agreed();
    await sleep(300);
    const killed = performance.now();
    processes.kill(leader, 'SIGKILL');
    // Writes that were answered, and not yet read, when it was killed.
    const settled = killed + 20;
    for (;;) {
      const first = Math.min(
        ...writers.map(({ acknowledged }) => acknowledged.find(({ at }) => at > settled)?.at ?? Infinity),
      );
      if (first < Infinity) {
        gaps.push(first - killed);
        break;
      }
      await sleep(5);
    }
    processes.start(leader);
  }
  for (const writer of writers) writer.stop();
  await Promise.all(writers.map(({ done }) => done));
  return gaps;
}

/** How long a small synced write takes, in milliseconds: in the median, into blocks that are there. */
function syncTime(): number {
  const folder = mkdtempSync(join(tmpdir(), 'synod-sync-'));
  const file = openSync(join(folder, 'file'), 'w');
  writeSync(file, Buffer.alloc(4096 * 200));
  fdatasyncSync(file);
  const times = Array.from({ length: 200 }, (_, at) => {
    const began = performance.now();
    writeSync(file, 'x'.repeat(200), 4096 * at);
    fdatasyncSync(file);
    return performance.now() - began;
  });
  closeSync(file);
  rmSync(folder, { recursive: true });
  return quantile(times, 0.5);
}

const whole = (number: number) => Math.round(number).toLocaleString('en');

function rowsOf(measured: readonly Measured[]): string[] {
  const rate = ({ taken }: Measured) => taken.length / SECONDS / ROUNDS;
  const table = measured.map(
    (row) =>
      `| ${row.clients} | ${row.system} | ${whole(rate(row))} | ${[0.5, 0.99].map((share) => quantile(row.taken, share).toFixed(1)).join(' | ')} |`,
  );
  return [
    '| clients | system | puts a second | median, ms | 99th percentile, ms |',
    '| ---: | --- | ---: | ---: | ---: |',
    ...table,
  ];
}

function told(gaps: readonly number[]): string {
  const [median, most] = [0.5, 1].map((share) => whole(quantile(gaps, share)));
  const stored = KEYS > 0 ? `${whole(KEYS)} keys were stored. ` : '';
  return `${stored}The leader was killed (\`kill -9\`) ${gaps.length} times while six clients wrote. No write succeeded for ${median} ms in the median, and for ${most} ms at most.`;
}

/** What a node that comes back costs the others. */
async function printReturn(): Promise<void> {
  const stored = { keys: KEYS, bytes: Number(options.bytes) };
  const found = await withSynod((processes, addresses) => returning(processes, addresses, lineTo, stored));
  const of = (taken: readonly number[]) =>
    `${quantile(taken, 0.5).toFixed(1)} ms in the median, ${quantile(taken, 0.99).toFixed(1)} ms at the 99th percentile, ${whole(quantile(taken, 1))} ms at most`;
  const lines = [
    `${whole(stored.keys)} keys with values of ${whole(stored.bytes)} bytes were stored while one of three nodes was away; six clients write through the others (load ${loadavg()[0]?.toFixed(1)}).`,
    `Before it came back a write took ${of(found.before)}.`,
    `Until it had caught up, which took ${(found.milliseconds / 1000).toFixed(1)} s, a write took ${of(found.meanwhile)}.`,
    `The most memory that the nodes took: ${found.memory.map((bytes) => `${whole(bytes / 1e6)} MB`).join(', ')}.`,
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}

if (options.return) {
  await printReturn();
  process.exit();
}
const sync = syncTime();
const measured = options.failover ? [] : await throughput();
const gaps = KILLS === 0 ? [] : await withSynod(failovers);
const machine = `${cpus()[0]?.model ?? 'unknown'}, ${availableParallelism()} threads, Node ${process.version}`;
const today = new Date().toISOString().slice(0, 10);
const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));
const throughputSection = [
  '### Throughput',
  `The run of ${today} measured Synod ${version} and etcd ${Etcd.findVersion() ?? '(not installed)'} alternately. Each store had three nodes, all on one machine (${machine}), on which a synced write took ${sync.toFixed(2)} ms in the median.`,
  `Each client writes values of 100 bytes to the leader, one after the other, in ${ROUNDS} rounds of ${SECONDS} s. All writes are synced. The clients are written in JavaScript, and use the Redis protocol for Synod and the JSON gateway for etcd. The last two columns give the latency of a write.`,
  rowsOf(measured).join('\n'),
];
const text = [
  ...(measured.length > 0 ? throughputSection : [`Machine: ${machine}.`]),
  ...(gaps.length > 0 ? ['### Failover', told(gaps)] : []),
].join('\n\n');
if (options.docs) {
  const page = new URL('../../../docs/benchmark.md', import.meta.url);
  writeFileSync(page, regenerateTables(readFileSync(page, 'utf8'), { results: () => text }));
}
process.stdout.write(`${text}\n`);
