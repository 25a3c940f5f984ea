/** Clusters of the store and of embedded nodes, whose nodes a test can stop or keep behind. Nodes are given by number. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { synod, temporaryFolder } from '../../../../test/cli/run.ts';
import { freePorts } from '../../../../test/ports.ts';
import { type NodeConfig, readConfig } from '../../../src/key-value/node/config.ts';
import { runNode } from '../../../src/key-value/server.ts';
import { type ReplicatedNode, startNode } from '../../../src/node/index.ts';
import { place } from '../../key-value/node/machine.ts';
import { askUntilAnswered, Processes } from '../../key-value/node/processes.ts';
import { key } from '../cluster.ts';
import { journal } from '../journal.ts';
import { GATED_SETTINGS, type Gate, startSlowGate } from './gate.ts';

export const SETTINGS = { timeout: 60_000, keptSlots: 5, window: 8, changesAfter: 8 };
/** After this many writes, a node that has missed them needs a snapshot. */
const WRITES = 2 * SETTINGS.keptSlots;

const nameOf = (number: number): string => `n${number}`;
const countTo = (last: number): number[] => Array.from({ length: last }, (_, index) => index + 1);

/**
 * Starts n1 to n3. Every file also lists n4.
 *
 * @param release the `dist` folder of the release that all nodes run, instead of today's code
 */
export async function startStore(release?: string) {
  const where = await place(4, { settings: SETTINGS });
  const processes = new Processes(where);
  const stops = new Map<number, () => Promise<unknown>>();
  onTestFinished(async () => {
    for (const stop of stops.values()) await stop();
    where.remove();
  });
  const { nodes } = where.configs[0]!;
  const status = (number: number) => processes.status(number - 1);
  const connected = async () => (await status(1))?.connected;

  function configure(number: number, changes: Partial<NodeConfig> = {}): string {
    const file = where.files[number - 1]!;
    writeFileSync(
      file,
      JSON.stringify({ ...where.configs[number - 1], first: ['n1', 'n2', 'n3'], ...changes }),
    );
    return file;
  }

  async function start(number: number, changes: Partial<NodeConfig> = {}): Promise<void> {
    const file = configure(number, changes);
    const firstStart = !existsSync(readConfig(file).data);
    if (release) {
      processes.start(number - 1, firstStart, [join(release, 'cli/main.js')]);
      stops.set(number, () => {
        processes.signal(number - 1, 'SIGKILL');
        return processes.ended(number - 1);
      });
    } else stops.set(number, (await runNode(readConfig(file), { firstStart })).stop);
    await expect.poll(() => status(number)).toBeDefined();
    if (number !== 1) await expect.poll(connected).toContain(nameOf(number));
  }

  async function write(): Promise<void> {
    for (const count of countTo(WRITES))
      expect(await askUntilAnswered(nodes['n1']!.client, `SET key ${count}`)).toBe('+OK\r\n');
  }

  await Promise.all([1, 2, 3].map((number) => start(number)));
  await write();
  return {
    nodes,
    status,
    configure,
    start,
    write,
    async startBehind(number: number): Promise<Gate> {
      const gate = await startSlowGate(nodes[nameOf(number)]!.peer);
      const settings = { ...where.configs[0]!.settings, ...GATED_SETTINGS };
      await start(number, { listen: { peer: gate.listen }, settings });
      return gate;
    },
    /** Stops a node, and lets the others go on without that node. */
    async stop(number: number): Promise<void> {
      await stops.get(number)!();
      stops.delete(number);
      await write();
    },
    /** Returns the exit status and the output. Only a command that cannot succeed gets a short timeout. */
    async reconfigure(words: string, timeoutSeconds = 120): Promise<string> {
      const options = ['--config', where.files[0]!, '--timeout', `${timeoutSeconds}`];
      const { status, stdout, stderr } = await synod('reconfigure', ...words.split(' '), ...options);
      return `${status} ${stdout}${stderr}`.trim();
    },
  };
}

/**
 * Starts the first nodes. A later node lists all earlier ones, which learn its address only from the log.
 *
 * @param release the `dist` folder of the release that the nodes from n3 on run, instead of today's code
 */
export async function startEmbedded(release?: string, size = 3) {
  const parent = temporaryFolder();
  const ports = await freePorts(size + 2);
  const addressOf = (number: number) => `127.0.0.1:${ports[number - 1]}`;
  const startReleased: typeof startNode = release
    ? (await import(join(release, 'src/node/index.js'))).startNode
    : startNode;
  const nodes = new Map<number, ReplicatedNode>();
  const node = (number: number) => nodes.get(number)!;

  async function start(number: number, options = {}): Promise<void> {
    const peers = countTo(Math.max(size, number)).map((peer) => [nameOf(peer), addressOf(peer)]);
    const started = await (number < 3 ? startNode : startReleased)({
      machine: journal,
      id: nameOf(number),
      folder: join(parent, nameOf(number)),
      peers: Object.fromEntries(peers),
      first: countTo(size).map(nameOf),
      key,
      firstStart: !nodes.has(number),
      settings: SETTINGS,
      onWarning() {},
      ...options,
    });
    onTestFinished(started.stop);
    nodes.set(number, started);
  }

  async function write(): Promise<void> {
    for (const count of countTo(WRITES)) await node(1).submit(`${count}`);
  }

  for (const number of countTo(size)) await start(number);
  await write();
  return {
    node,
    addressOf,
    start,
    write,
    voters: () => node(1).status().voters.join(),
    /** Waits until n1 is connected to a node, which shows that a new node has joined. */
    reaches: (number: number) => expect.poll(() => node(1).status().connected).toContain(nameOf(number)),
    async startBehind(number: number): Promise<Gate> {
      const gate = await startSlowGate(addressOf(number));
      await start(number, { listen: gate.listen, settings: { ...SETTINGS, ...GATED_SETTINGS } });
      return gate;
    },
    /** Stops a node, and lets the others go on without that node. */
    async stop(number: number): Promise<void> {
      await node(number).stop();
      await write();
    },
    /** Resolves to `done`, or to the message with which the call rejects. */
    replace: (lost: number, added: number, caller = 1): Promise<string> =>
      node(caller)
        .replace(nameOf(lost), { id: nameOf(added), address: addressOf(added) })
        .then(
          () => 'done',
          ({ message }: Error) => message,
        ),
  };
}
