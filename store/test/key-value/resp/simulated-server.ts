/** The real client server on a real socket, in front of a node of a cluster with a virtual clock. */
import { onTestFinished } from 'vitest';
import { freePorts } from '../../../../test/ports.ts';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { replyLengths } from '../../../src/key-value/machine/machine.ts';
import type { StoreState } from '../../../src/key-value/machine/state.ts';
import type { RequestResult } from '../../../src/key-value/node/request-failure.ts';
import { type ClientServerOptions, serveClients } from '../../../src/key-value/resp/server.ts';
import type { Cluster } from '../node/cluster.ts';
import { Client } from './client.ts';

export interface SimulatedServer {
  connect(): Client;
  /** What the server has logged. */
  readonly warnings: readonly string[];
}

/** Hands commands to a node, and runs the cluster until the node has answered. */
export function executeOn(
  cluster: Cluster,
  id: string,
  commands: readonly StoreCommand[],
  done: (answer: RequestResult) => void,
  replyBytes?: number,
): void {
  let isAnswered = false;
  const finish = (answer: RequestResult) => {
    isAnswered = true;
    done(answer);
  };
  cluster.node(id).execute(commands, finish, replyBytes);
  cluster.until(() => isAnswered);
}

export async function serveNode(
  cluster: Cluster,
  id: string,
  options: Partial<ClientServerOptions> = {},
): Promise<SimulatedServer> {
  const [port = 0] = await freePorts(1);
  const address = { host: '127.0.0.1', port };
  const warnings: string[] = [];
  const clients: Client[] = [];
  let isFinished = false;
  const { execute = (...args) => executeOn(cluster, id, ...args) } = options;
  const server = await serveClients({
    listen: address,
    node: id,
    version: '0',
    info: () => [{ title: 'Server', fields: {} }],
    remainingLease: (key) => cluster.node(id).leases.maxTimeLeft(key),
    replyLengths: (commands) =>
      replyLengths(cluster.node(id).states().replica.machine as StoreState, commands),
    maxMemoryBytes: 2 ** 28,
    warn: (what, details) => warnings.push(`${what}: ${JSON.stringify(details)}`),
    ...options,
    // As in a real node, the answer comes in a later turn of the event loop, where nothing catches an exception.
    execute: (...args) => void setImmediate(() => isFinished || execute(...args)),
  });
  onTestFinished(async () => {
    isFinished = true;
    for (const client of clients) client.close();
    await server.close();
  });
  const connect = () => {
    const client = new Client(address);
    clients.push(client);
    return client;
  };
  return { connect, warnings };
}
