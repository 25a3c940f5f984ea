/** Embedded nodes on the simulated hosts and network of `synod simulate`. */

import { Chance } from '../../../src/simulation/chance.ts';
import { Scheduler } from '../../../src/simulation/scheduler.ts';
import type { Any } from '../../../test/model-check/untyped.ts';
import { MachineHost } from '../../src/node/embedded/machine-host.ts';
import { type MachineRuntime, startMachineRuntime } from '../../src/node/embedded/runtime.ts';
import { Warnings } from '../../src/node/embedded/warnings.ts';
import type { Machine } from '../../src/node/index.ts';
import { Settings } from '../../src/node/runtime/settings.ts';
import { Host, type HostEnvironment } from '../../src/simulation/host.ts';
import { Network } from '../../src/simulation/network.ts';
import { journal } from './journal.ts';

export const LARGE = 'x'.repeat(200_000);

interface ClusterOptions {
  readonly size?: number;
  readonly seed?: number;
  readonly settings?: Partial<Settings>;
  readonly machine?: Machine<Any>;
  /** Replaces `machine` if the nodes run different code. */
  readonly machineOf?: (id: string) => Machine<Any>;
  readonly onWarning?: (text: string, id: string) => void;
}

function refuseWarning(text: string): never {
  throw new Error(`unexpected warning: ${text}`);
}

/** Starts the nodes, and waits until one of them leads. */
export async function startCluster(options: ClusterOptions = {}) {
  const {
    size = 3,
    seed = 1,
    settings = {},
    machine = journal,
    machineOf = () => machine,
    onWarning = refuseWarning,
  } = options;
  const nodes = Array.from({ length: size }, (_, index) => `n${index + 1}`);
  const scheduler = new Scheduler();
  const network: Network = new Network(scheduler, new Chance(seed, 1), (from, to, text) =>
    hosts[nodes.indexOf(to)]?.deliver(from, text),
  );
  let sentChars = 0;
  let pieceCount = 0;
  const environment: HostEnvironment = {
    scheduler,
    seed,
    syncMode: 'right',
    syncMs: 3,
    pieceBytes: 256 * 1024,
    getNodeOptions: () => ({ nodes, settings: Settings.parse(settings) }),
    send(from, to, messages) {
      const text = JSON.stringify(messages);
      pieceCount += messages.filter(({ type }) => type === 'snapshot-piece').length;
      sentChars += text.length;
      network.send(from, to, text);
    },
    countTraffic: (node, peer) => network.countTraffic(node, peer),
    recordEvent() {},
    countEffect() {},
    onNodeDied(id) {
      for (const host of hosts) host.notifyPeerLostSoon(id);
    },
    onDefect(_, error) {
      throw error;
    },
  };
  const createMachine = (id: string) =>
    new MachineHost(machineOf(id), new Warnings((text) => onWarning(text, id)));
  const hosts = nodes.map(
    (id) =>
      new Host(id, environment, (nodeOptions, ports) =>
        startMachineRuntime(createMachine(id), nodeOptions, ports),
      ),
  );
  type Node = Host<MachineRuntime>;
  const advance = (milliseconds: number) => scheduler.runUntil(scheduler.now + milliseconds);
  const start = async (host: Node) => {
    for (host.start(); host.isStarting; advance(1)) await new Promise(setImmediate);
  };
  const send = (host: Node, text: string, kind: 'command' | 'query' = 'command') =>
    new Promise<string>((resolve) =>
      host.runtime?.execute([{ kind, text }], (result) =>
        resolve(Object(result).refused?.kind ?? Object(result).unknown?.kind ?? 'ok'),
      ),
    );
  /** Advances the time until the requests have their outcomes. */
  const settle = async <Outcome>(...requests: Promise<Outcome>[]) => {
    let outcomes: Outcome[] | undefined;
    void Promise.all(requests).then((all) => (outcomes = all));
    for (; !outcomes; advance(100)) await new Promise(setImmediate);
    return outcomes;
  };

  for (const host of hosts) await start(host);
  advance(2000);
  const statuses = () => hosts.map(({ runtime }) => runtime?.status());
  const leader = hosts.find(({ runtime }) => runtime?.status().leads) as Node;
  const followers = hosts.filter((host) => host !== leader) as [Node, Node];
  const countBallots = () => statuses().reduce((sum, status) => sum + (status?.ballots ?? 0), 0);
  const countCopies = () => sentChars / LARGE.length;
  return {
    scheduler,
    network,
    hosts,
    leader,
    followers,
    advance,
    start,
    send,
    settle,
    statuses,
    countBallots,
    countCopies,
    countPieces: () => pieceCount,
  };
}
