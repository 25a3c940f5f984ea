import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, openSync, readSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { names } from '../../../spec/configuration.ts';
import { InputError } from '../../input-error.ts';
import { shellQuote } from '../../shell-quote.ts';
import { readConfig } from '../../store/node/config.ts';
import { addressOf } from '../../store/node/interfaces.ts';
import { countOf } from '../../words.ts';
import { makeFolder } from '../files.ts';
import { parseInteger } from '../quantities.ts';
import { print, printError } from '../report/terminal.ts';
import { fetchStatus } from '../survey.ts';

interface ClusterOptions {
  readonly nodes: string;
  readonly folder: string;
  readonly port: string;
  readonly trace?: boolean;
}

/** A node of a local cluster, with its addresses. */
interface Local {
  readonly id: string;
  readonly config: string;
  readonly client: string;
  readonly http: string;
  readonly firstStart: boolean;
}

/**
 * `synod cluster`: starts the nodes of a local cluster, each a process of its own, prints how to connect, and stops them when it is stopped.
 *
 * @returns the exit status: 0 stopped as asked, 1 a node failed, 2 bad input
 */
export async function runCluster({ nodes, folder, port, trace = false }: ClusterOptions): Promise<number> {
  const size = parseInteger('--nodes', nodes, 1, 9);
  const first = parseInteger('--port', port, 1024, 65_000);
  const ids = names('n', size);
  if (!existsSync(folder)) await create(folder, ids, first);
  const locals = localsIn(folder, ids);
  const children = locals.map(({ id, config, firstStart }) => {
    const recorded = trace ? ['--trace', join(folder, `${id}.trace.jsonl`)] : [];
    const args = [...process.execArgv, process.argv[1] as string, 'node', '--config', config, ...recorded];
    const log = openSync(join(folder, `${id}.log`), 'a', 0o600);
    return spawn(process.execPath, firstStart ? [...args, '--first-start'] : args, {
      stdio: ['ignore', log, log],
    });
  });
  let stopping = false;
  const stop = () => {
    stopping = true;
    for (const child of children) child.kill('SIGTERM');
  };
  // It also ends when it cannot print.
  process.once('SIGINT', stop).once('SIGTERM', stop).once('SIGHUP', stop).once('exit', stop);
  const ends = children.map((child, at) => ended(child, locals[at] as Local, folder, () => stopping));
  const running = await ready(locals, children);
  if (running.length > 0 && !stopping) print(howTo(running, size, folder));
  const statuses = await Promise.all(ends);
  return statuses.find((status) => status !== 0) ?? 0;
}

/** Writes the configurations of a new cluster: three ports for each node. */
async function create(folder: string, ids: readonly string[], first: number): Promise<void> {
  const at = (id: string, by: number) => `127.0.0.1:${first + by + Number(id.slice(1)) - 1}`;
  const nodes = Object.fromEntries(
    ids.map((id) => [id, { client: at(id, 0), peer: at(id, 100), http: at(id, 200) }]),
  );
  for (const address of Object.values(nodes).flatMap((each) => Object.values(each)))
    await refuseUsed(address);
  const common = { cluster: `local-${randomBytes(4).toString('hex')}`, key: randomBytes(32).toString('hex') };
  makeFolder('--folder', folder, 0o700);
  for (const id of ids) {
    const text = `${JSON.stringify({ ...common, node: id, data: id, nodes }, null, 2)}\n`;
    writeFileSync(join(folder, `${id}.json`), text, { mode: 0o600 });
  }
}

/** @throws InputError if another process listens on an address */
async function refuseUsed(address: string): Promise<void> {
  const { host, port } = addressOf(address);
  const server = createServer();
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen(port, host, () => server.close(() => resolve()));
  }).catch(({ code }: NodeJS.ErrnoException) => {
    const reason = code === 'EADDRINUSE' ? 'is already in use' : `cannot be used (${code})`;
    throw new InputError(`--port: port ${port} ${reason}: expected free ports`);
  });
}

/** The nodes that the configurations in a folder describe. */
function localsIn(folder: string, ids: readonly string[]): Local[] {
  const size = ids.length;
  if (!existsSync(join(folder, 'n1.json')))
    throw new InputError(
      `${folder}: exists, but has no cluster: expected a new folder, or one of synod cluster`,
    );
  return ids.map((id) => {
    const config = join(folder, `${id}.json`);
    if (!existsSync(config) || existsSync(join(folder, `n${size + 1}.json`)))
      throw new InputError(`${folder}: has a cluster of another size than ${size}`);
    const firstStart = !existsSync(join(folder, id, 'identity.json')) && !hasRun(join(folder, `${id}.log`));
    const { client, http } = readConfig(config).nodes[id] ?? {};
    if (client !== undefined && http !== undefined) return { id, config, firstStart, client, http };
    throw new InputError(`${config}: nodes: ${id}: expected the addresses client and http`);
  });
}

/** Bytes of a log that are searched; a longer log means that the node has run. */
const BEGINNING = 2 ** 20;

/** Whether the log of a node shows that it has run. If so and its data is gone, it has lost its votes. */
function hasRun(log: string): boolean {
  if (!existsSync(log)) return false;
  const file = openSync(log, 'r');
  const begins = Buffer.alloc(BEGINNING);
  const length = readSync(file, begins);
  closeSync(file);
  return begins.includes('"the node takes part"') || length === BEGINNING;
}

const isRunning = ({ exitCode, signalCode }: ChildProcess) => exitCode === null && signalCode === null;

/** Waits until each node has ended, or serves; without a majority, until it answers. Returns those that run. */
async function ready(locals: readonly Local[], children: readonly ChildProcess[]): Promise<Local[]> {
  for (;;) {
    const statuses = await Promise.all(locals.map(({ id, http }) => fetchStatus(id, http)));
    const running = locals.filter((_, at) => isRunning(children[at] as ChildProcess));
    const hasMajority = 2 * running.length > locals.length;
    const isReady = (local: Local) => {
      const at = locals.indexOf(local);
      const status = statuses[at]?.status;
      // Another process may have the address.
      return status?.pid === children[at]?.pid && (status?.serving || !hasMajority);
    };
    if (running.every(isReady)) return running;
    await sleep(50);
  }
}

function howTo(running: readonly Local[], size: number, folder: string): string[] {
  const [one] = running as [Local];
  const all = `${running.length === size ? '' : `${running.length} of `}${countOf(size, 'node')}`;
  const majority = 2 * running.length > size ? '' : ': no majority, so the store does not serve';
  const [host, port] = one.client.split(':');
  return [
    `${all} ${running.length === 1 ? 'is' : 'are'} running${majority}; their data and logs are in ${folder}/`,
    ...running.map(({ id, client, http }) => `  ${id}  clients ${client}  http://${http}/metrics`),
    '',
    `redis-cli -h ${host} -p ${port} set greeting hello     any node takes any command`,
    `synod status --config ${shellQuote(one.config)}`,
    'Ctrl-C stops them; the same command starts them again with their data.',
  ];
}

/** The exit status of a node that has ended; an unexpected exit is reported. */
function ended(
  child: ChildProcess,
  { id, config }: Local,
  folder: string,
  expected: () => boolean,
): Promise<number> {
  return new Promise((resolve) => {
    child.on('error', (error) => {
      printError(`${id}: ${error.message}`);
      resolve(1);
    });
    child.on('exit', (status, signal) => {
      if (!expected())
        printError(
          `${id} has ended (${signal ?? `exit status ${status}`}; see ${join(folder, `${id}.log`)}); to start it again: synod node --config ${shellQuote(config)}`,
        );
      resolve(signal ? 0 : (status ?? 1));
    });
  });
}
