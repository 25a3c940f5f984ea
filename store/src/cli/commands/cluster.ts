/**
 * `synod cluster`: runs a cluster of the store on this machine, with one `synod node` process for each node.
 * The cluster's folder holds each node's configuration (n1.json), data (n1/) and diagnostic log (n1.log), so
 * the same command restarts the cluster with its data.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, openSync, readSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { numberedNames } from '../../../../spec/model/configuration.ts';
import { makeFolder } from '../../../../src/cli/files.ts';
import { parseInteger } from '../../../../src/cli/quantities.ts';
import { print, printError } from '../../../../src/report/terminal.ts';
import { InputError } from '../../../../src/support/input-error.ts';
import { shellQuote } from '../../../../src/support/shell-quote.ts';
import { formatCount } from '../../../../src/support/words.ts';
import { type NodeConfig, readConfig } from '../../key-value/node/config.ts';
import { parseHostAndPort } from '../../node/contracts/interfaces.ts';
import { fetchStatus, type StatusResult } from '../survey.ts';

interface ClusterOptions {
  readonly nodes: string;
  readonly folder: string;
  readonly port: string;
  readonly trace?: boolean;
}

/** A node of the local cluster. */
interface LocalNode {
  readonly id: string;
  /** The path of the node's configuration file. */
  readonly configFile: string;
  readonly config: NodeConfig;
  /** The address on which the node serves Redis clients. */
  readonly clientAddress: string;
  /** The address on which the node serves its status and metrics. */
  readonly httpAddress: string;
  /** Whether the node has never run, and so needs `--first-start`. */
  readonly isFirstStart: boolean;
}

/**
 * Runs `synod cluster`: starts the nodes, prints how to connect to them, and waits until all have exited.
 * Stopping this process stops the nodes.
 *
 * @returns the exit status: 0 if the cluster was stopped on request, 1 if a node failed or was killed, 2 for
 *   bad input
 */
export async function runCluster({ nodes, folder, port, trace = false }: ClusterOptions): Promise<number> {
  const size = parseInteger('--nodes', nodes, /* min */ 1, /* max */ 9);
  const firstPort = parseInteger('--port', port, /* min */ 1024, /* max */ 65_000);
  const ids = numberedNames('n', size);
  if (!existsSync(folder)) await createClusterFolder(folder, ids, firstPort);
  const localNodes = readLocalNodes(folder, ids);

  const children = localNodes.map(({ id, configFile, isFirstStart }) => {
    const traceArgs = trace ? ['--trace', join(folder, `${id}.trace.jsonl`)] : [];
    // Start the same `synod` script as this process, with the same flags of Node.js.
    const args = [...process.execArgv, process.argv[1]!, 'node', '--config', configFile, ...traceArgs];
    const logFd = openSync(join(folder, `${id}.log`), 'a', 0o600);
    return spawn(process.execPath, isFirstStart ? [...args, '--first-start'] : args, {
      stdio: ['ignore', logFd, logFd],
    });
  });

  let isStopping = false;
  const stopNodes = () => {
    isStopping = true;
    for (const child of children) child.kill('SIGTERM');
  };
  // The 'exit' handler covers exits without a signal, for example when standard output cannot be written.
  process
    .once('SIGINT', stopNodes)
    .once('SIGTERM', stopNodes)
    .once('SIGHUP', stopNodes)
    .once('exit', stopNodes);

  const exits = children.map((child, index) =>
    waitForExit(child, localNodes[index]!, folder, () => isStopping),
  );
  const { running, obstacle } = await waitUntilReady(localNodes, children);
  if (running.length > 0 && !isStopping) print(formatInstructions(running, obstacle, size, folder));

  const exitStatuses = await Promise.all(exits);
  return exitStatuses.find((status) => status !== 0) ?? 0;
}

/**
 * Creates the folder of a new cluster, with a configuration file for each node. The nodes get consecutive
 * ports: from `firstPort` for clients, from `firstPort + 100` for peers, and from `firstPort + 200` for HTTP.
 */
async function createClusterFolder(folder: string, ids: readonly string[], firstPort: number): Promise<void> {
  const localAddress = (id: string, portOffset: number) =>
    `127.0.0.1:${firstPort + portOffset + Number(id.slice(1)) - 1}`;
  const nodes = Object.fromEntries(
    ids.map((id) => [
      id,
      { client: localAddress(id, 0), peer: localAddress(id, 100), http: localAddress(id, 200) },
    ]),
  );
  for (const address of Object.values(nodes).flatMap((addresses) => Object.values(addresses)))
    await requireFreeAddress(address);

  const common = { cluster: `local-${randomBytes(4).toString('hex')}`, key: randomBytes(32).toString('hex') };
  makeFolder('--folder', folder, /* mode */ 0o700);
  for (const id of ids) {
    const text = `${JSON.stringify({ ...common, node: id, data: id, nodes }, null, 2)}\n`;
    writeFileSync(join(folder, `${id}.json`), text, { mode: 0o600 });
  }
}

/**
 * Checks that an address is free, by listening on it for a moment.
 *
 * @throws InputError if the address is in use or cannot be bound
 */
async function requireFreeAddress(address: string): Promise<void> {
  const { host, port } = parseHostAndPort(address);
  const server = createServer();
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen(port, host, () => server.close(() => resolve()));
  }).catch(({ code }: NodeJS.ErrnoException) => {
    const reason = code === 'EADDRINUSE' ? 'is already in use' : `cannot be used (${code})`;
    throw new InputError(`port ${port} ${reason}: choose other ports with --port`);
  });
}

/** Reads the nodes from their configuration files, and checks that the folder has exactly these nodes. */
function readLocalNodes(folder: string, ids: readonly string[]): LocalNode[] {
  const size = ids.length;
  if (!existsSync(join(folder, 'n1.json')))
    throw new InputError(
      `${folder} exists, but does not contain a cluster: name a new folder, or one that synod cluster created`,
    );

  return ids.map((id) => {
    const configFile = join(folder, `${id}.json`);
    if (!existsSync(configFile) || existsSync(join(folder, `n${size + 1}.json`)))
      throw new InputError(
        `the size of the cluster in ${folder} is not ${size}: give its size with --nodes, or name a new folder`,
      );
    // A node writes identity.json into its data folder when it first starts.
    const isFirstStart =
      !existsSync(join(folder, id, 'identity.json')) && !hasRunBefore(join(folder, `${id}.log`));
    const config = readConfig(configFile);
    const { client, http } = config.nodes[id] ?? {};
    if (client !== undefined && http !== undefined)
      return { id, configFile, config, isFirstStart, clientAddress: client, httpAddress: http };
    throw new InputError(`${configFile}: nodes: ${id}: expected both a "client" and an "http" address`);
  });
}

/** How much of the start of a diagnostic log is searched. A node with a longer log is assumed to have run. */
const MAX_SEARCHED_LOG_BYTES = 2 ** 20;

/**
 * Returns whether a node's diagnostic log has the field `starts`, which every release logs after a successful
 * start. A node that has run but has no data has lost its votes, and must not rejoin with `--first-start`.
 */
function hasRunBefore(logFile: string): boolean {
  if (!existsSync(logFile)) return false;
  const fd = openSync(logFile, 'r');
  const head = Buffer.alloc(MAX_SEARCHED_LOG_BYTES);
  const bytesRead = readSync(fd, head);
  closeSync(fd);
  return head.includes('"starts":') || bytesRead === MAX_SEARCHED_LOG_BYTES;
}

const isRunning = ({ exitCode, signalCode }: ChildProcess) => exitCode === null && signalCode === null;

const READY_POLL_INTERVAL_MS = 50;

/**
 * Waits until every node that is still running serves clients, and returns these nodes. Without a running
 * majority, or without one of the nodes of a new cluster, it is enough that each running node reports its status.
 */
async function waitUntilReady(
  nodes: readonly LocalNode[],
  children: readonly ChildProcess[],
): Promise<{ readonly running: LocalNode[]; readonly obstacle: string | undefined }> {
  for (;;) {
    const results = await Promise.all(
      nodes.map(({ config, id, httpAddress }) => fetchStatus(config, id, httpAddress)),
    );
    const running = nodes.filter((_, index) => isRunning(children[index]!));
    const obstacle = findObstacle(
      results,
      running.map(({ id }) => id),
    );
    const isReady = (node: LocalNode) => {
      const index = nodes.indexOf(node);
      const status = results[index]?.status;
      // Compare the process ids, because an unrelated process may be listening on the node's address.
      return status?.pid === children[index]?.pid && (status?.serving || obstacle !== undefined);
    };
    if (running.every(isReady)) return { running, obstacle };
    await sleep(READY_POLL_INTERVAL_MS);
  }
}

/** Returns the reason why the running nodes cannot serve without the others. */
function findObstacle(results: readonly StatusResult[], running: readonly string[]): string | undefined {
  if (2 * running.length <= results.length) return 'no majority';
  const awaited = results
    .flatMap(({ status }) => status?.refusals ?? [])
    .flatMap((refusal) => (refusal.kind === 'forming' ? refusal.awaited : []));
  return awaited.every((id) => running.includes(id))
    ? undefined
    : 'a new cluster needs all of its nodes once';
}

/** Returns the lines that list the running nodes and show how to connect to them. */
function formatInstructions(
  running: readonly LocalNode[],
  obstacle: string | undefined,
  size: number,
  folder: string,
): string[] {
  const [firstNode] = running as [LocalNode];
  const nodeCount = `${running.length === size ? '' : `${running.length} of `}${formatCount(size, 'node')}`;
  const warning = obstacle ? `: ${obstacle}, so the store does not serve` : '';
  const [host, port] = firstNode.clientAddress.split(':');
  return [
    `${nodeCount} ${running.length === 1 ? 'is' : 'are'} running${warning}; their data and logs are in ${folder}/`,
    ...running.map(
      ({ id, clientAddress, httpAddress }) =>
        `  ${id}  clients ${clientAddress}  http://${httpAddress}/metrics`,
    ),
    '',
    'Any node takes any command:',
    `redis-cli -h ${host} -p ${port} set greeting hello`,
    `synod status --config ${shellQuote(firstNode.configFile)}`,
    'Ctrl-C stops them; the same command starts them again with their data.',
  ];
}

/**
 * The signals that ask a node to stop. They kill a node that is still starting, and has no handlers yet. A
 * terminal sends them to the nodes directly, so a node may exit before this process has seen the signal.
 */
const STOP_SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Waits until a node's process exits, and returns its exit status. A node that a signal killed has the status
 * 0 if the signal is a request to stop, and otherwise 1. Prints an error if the exit was not expected.
 */
function waitForExit(
  child: ChildProcess,
  { id, configFile }: LocalNode,
  folder: string,
  isExitExpected: () => boolean,
): Promise<number> {
  return new Promise((resolve) => {
    child.on('error', (error) => {
      printError(`${id}: ${error.message}`);
      resolve(1);
    });
    child.on('exit', (status, signal) => {
      if (!isExitExpected())
        printError(
          `${id} has ended (${signal ?? `exit status ${status}`}; see ${join(folder, `${id}.log`)}); to start it again: synod node --config ${shellQuote(configFile)}`,
        );
      resolve(signal && STOP_SIGNALS.includes(signal) ? 0 : (status ?? 1));
    });
  });
}
