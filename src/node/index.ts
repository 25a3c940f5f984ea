/** `synod/node`: replicates your own state machine. See docs/your-own-server.md. */
import type { StateMachine } from '../../spec/log/state-machine.ts';
import { mapValues } from '../collections.ts';
import { PROTOCOL } from '../node-protocol.ts';
import { MachineHost } from './embedded/machine-host.ts';
import { describeMachine, type NodeOptions, parseOptions } from './embedded/options.ts';
import { replaceNode } from './embedded/replace.ts';
import { sendRequest, startMachineRuntime } from './embedded/requests.ts';
import { CertificateFiles } from './net/certificates.ts';
import { clock, formatIdentity, NodeResources, parseInitialNodes } from './open.ts';
import {
  type Log,
  type OtherClusterExplainer,
  parseHostAndPort,
  type Transport,
} from './ports/interfaces.ts';

export type { Machine, NodeOptions } from './embedded/options.ts';
export { RequestError, type RequestFailureReason } from './embedded/requests.ts';
export type { StateMachine };

/** A running node. */
export interface ReplicatedNode {
  /** Applies a command at most once, and resolves to its reply once a majority has stored it. Rejects with a `RequestError`. */
  submit(command: string): Promise<string>;
  /** Resolves to the reply of the machine's `query`, which sees every command that was acknowledged before this call. */
  read(query: string): Promise<string>;
  status(): NodeStatus;
  /** Replaces a lost node by a new node that is already running. Call this method again if it rejects. */
  replace(lostId: string, replacement: { readonly id: string; readonly address: string }): Promise<void>;
  /** Rejects the requests in progress, and closes the node's files and sockets. */
  stop(): Promise<void>;
  /** Resolves when the node has stopped, with the error that stopped the node, if there was one. */
  readonly stopped: Promise<Error | undefined>;
}

/** One node's view of its cluster, which may be out of date. */
export interface NodeStatus {
  readonly id: string;
  readonly leader: string | null;
  /** The nodes that count towards a majority. */
  readonly voters: readonly string[];
  readonly connected: readonly string[];
  /** The last slot of the log that this node has applied. A slot may hold several commands. */
  readonly applied: number;
  /** The problems of the machine and of the certificates. */
  readonly warnings: readonly string[];
}

const ADVICE_ON_FIRST =
  'Once the names in peers have changed, every node needs the option first, which lists the original nodes. A new node that has never joined because first was wrong also needs an empty folder.';

const NO_NETWORK: Transport & { connectedPeers(): string[] } = {
  start() {},
  send() {},
  setNodes() {},
  pieceSize: () => null,
  connectedPeers: () => [],
};

/** Starts a node, without waiting for its peers. Rejects if an option is invalid, or the folder or the address cannot be used. */
export async function startNode<State>(given: NodeOptions<State>): Promise<ReplicatedNode> {
  const { id, folder, peers, first, key, firstStart, tls, settings } = parseOptions(given);
  const warn: Log =
    given.onWarning ??
    ((message, details) => console.warn(`synod ${id}: ${message}`, JSON.stringify(details)));
  const certificates = tls && new CertificateFiles(tls);
  const machine = new MachineHost(given.machine, (warning) => warn(warning, {}));
  const name = describeMachine(given.machine);
  const cluster = formatIdentity(name, first, settings);
  const explainOtherCluster: OtherClusterExplainer = (identity, holder) => {
    const nodes = parseInitialNodes(identity, name, settings);
    return (
      nodes &&
      `${holder} says that the cluster began with ${nodes.join(', ')}, but the options of ${id} say ${first.join(', ')}. ${ADVICE_ON_FIRST}`
    );
  };
  const resources = new NodeResources({ log: () => {}, warn, fatal: warn });
  try {
    const storage = await resources.openStorage({
      folder,
      cluster,
      explainOtherCluster,
      node: id,
      firstStart,
      firstStartOption: 'the option firstStart',
    });
    const network =
      peers &&
      (await resources.openTransport(folder, storage, {
        self: id,
        cluster,
        explainOtherCluster,
        key,
        listen: parseHostAndPort(given.listen ?? (peers[id] as string)),
        peers: mapValues(peers, parseHostAndPort),
        minProtocol: () => PROTOCOL,
        ...(certificates && { tls: certificates.credentials }),
      }));
    const transport = network?.transport ?? NO_NETWORK;
    const runtime = await startMachineRuntime(
      machine,
      { id, nodes: first, others: Object.keys(peers ?? {}), settings, failed: resources.fail },
      { storage, transport, clock, random: Math.random },
    );
    const listCertificateWarnings = () => certificates?.listWarnings() ?? [];
    resources.run(runtime, listCertificateWarnings);
    return {
      submit: (text) => sendRequest(runtime, { kind: 'command', text }),
      read: (text) => sendRequest(runtime, { kind: 'query', text }),
      status() {
        const { leader, members, applied } = runtime.status();
        const warnings = [...machine.warnings.values(), ...listCertificateWarnings()];
        return {
          id,
          leader,
          voters: [...members.voters],
          connected: transport.connectedPeers(),
          applied,
          warnings,
        };
      },
      replace: (lostId, replacement) =>
        replaceNode(
          { runtime, peers, listConnected: () => transport.connectedPeers(), stopped: resources.stopped },
          lostId,
          replacement,
        ),
      stop: resources.stop,
      stopped: resources.stopped,
    };
  } catch (error) {
    await resources.stop();
    throw error;
  }
}
