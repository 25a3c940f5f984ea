/** `synod/node`: replicates your own state machine. See store/docs/your-own-server.md. */
import type { StateMachine } from '../../../spec/multi-paxos/state-machine.ts';
import { mapValues } from '../../../src/support/collections.ts';
import { describeThrownValue, describeValueType, InputError } from '../../../src/support/input-error.ts';
import {
  type Log,
  type OtherClusterExplainer,
  parseHostAndPort,
  type Transport,
} from './contracts/interfaces.ts';
import {
  type BackupOptions,
  type BackupResult,
  backUpRunningNode,
  backUpStoppedNode,
} from './embedded/backup.ts';
import { Digests } from './embedded/digests.ts';
import {
  checkInitialState,
  explainOtherInitialState,
  serializeInitialState,
  storeInitialState,
} from './embedded/initial-state.ts';
import { MachineHost } from './embedded/machine-host.ts';
import { describeMachine, type NodeOptions, parseOptions } from './embedded/options.ts';
import { type AcceptedCall, type PeerLists, replaceNode } from './embedded/replace.ts';
import { sendText } from './embedded/requests.ts';
import { startMachineRuntime } from './embedded/runtime.ts';
import { Warnings } from './embedded/warnings.ts';
import { CertificateFiles } from './net/certificates.ts';
import { createMessageDecoder } from './net/messages.ts';
import { clock, drawNonce, formatIdentity, NodeResources, parseInitialNodes } from './open.ts';
import { listSettingsWarnings } from './runtime/settings.ts';
import { isMarkedOutvoted, markOutvoted } from './storage/outvoted-marker.ts';

export { StorageError } from './contracts/interfaces.ts';
export type { BackupOptions, BackupResult } from './embedded/backup.ts';
export type { Machine, NodeOptions } from './embedded/options.ts';
export { RequestError, type RequestFailureReason } from './embedded/requests.ts';
export type { Settings } from './runtime/settings.ts';
export type { StateMachine };

/** A running node. */
export interface ReplicatedNode {
  /** Applies a command at most once, and resolves to its reply once a majority has stored it. Rejects with a `RequestError`. */
  submit(command: string): Promise<string>;
  /** Resolves to the reply of the machine's `query`, which sees every command that was acknowledged before this call. */
  read(query: string): Promise<string>;
  status(): NodeStatus;
  /**
   * Replaces a lost node by a new node that is already running. Resolves when the new node has the state and votes, and
   * the lost node is no longer needed. Rejects if the change would stop the cluster, if a needed node is unreachable for
   * a minute, or if one step takes ten minutes. A repeated call continues the replacement.
   */
  replace(lostId: string, replacement: { readonly id: string; readonly address: string }): Promise<void>;
  /** Rejects the requests in progress, and closes the node's files and sockets. */
  stop(): Promise<void>;
  /** Resolves when the node has stopped, with the error that stopped the node, if there was one. */
  readonly stopped: Promise<Error | undefined>;
}

/** One node's view of its cluster, which may be out of date. */
export interface NodeStatus {
  readonly id: string;
  /** Null if no leader is known, or if this node has led but no longer hears from a majority. */
  readonly leader: string | null;
  /** The nodes that count towards a majority. */
  readonly voters: readonly string[];
  /** The peers to which this node is connected, and whose messages arrive, in both directions. */
  readonly connected: readonly string[];
  /** The last slot of the log that this node has applied. A slot may hold several commands. */
  readonly applied: number;
  /** The problems of the machine, of the settings, of the certificates and with the peers. */
  readonly warnings: readonly string[];
}

const ADVICE_ON_FIRST =
  'Once the names in peers have changed, every node needs the option first, which lists the original nodes. A new node that has never joined because first was wrong also needs an empty folder. To add nodes to a single node, back it up and start a new cluster from the backup.';

/** The key under which a running node offers `backup` a function that saves its state. */
const BACK_UP = Symbol('back up');
type BackUp = (request: BackupOptions & { readonly file: string }) => Promise<BackupResult>;

const NO_NETWORK: Transport & PeerLists & { listRefusals(): string[] } = {
  start() {},
  send() {},
  setNodes() {},
  pieceBytes: 0,
  countTraffic: () => 0,
  connectedPeers: () => [],
  runningPeers: () => [],
  listRefusals: () => [],
};

/** Starts a node, without waiting for its peers. Rejects if an option is invalid, or the folder or the address cannot be used. */
export async function startNode<State>(given: NodeOptions<State>): Promise<ReplicatedNode> {
  const { id, folder, peers, first, key, firstStart, tls, settings } = parseOptions(given);
  const warn = createWarningLog(id, given.onWarning);
  const certificates = tls ? new CertificateFiles(tls) : undefined;
  const initialJson = serializeInitialState(folder, given.machine.initial);
  const warnings = new Warnings((warning) => warn(warning, {}));
  checkInitialState(folder, given.machine.initial, warnings);
  const machine = new MachineHost(given.machine, warnings, initialJson, given.allowChangedReplies);
  const name = describeMachine(given.machine, initialJson);
  const cluster = formatIdentity(name, first, settings);
  const explainOtherCluster: OtherClusterExplainer = (identity, holder) => {
    const nodes = parseInitialNodes(identity, name, settings);
    if (!nodes) return explainOtherInitialState(holder, identity, name);
    return `${holder} says that the cluster began with ${nodes.join(', ')}, but the options of ${id} say ${first.join(', ')}. ${ADVICE_ON_FIRST}`;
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
    storeInitialState(folder, initialJson);
    const network =
      peers &&
      (await resources.openTransport(folder, storage, {
        self: id,
        cluster,
        explainOtherCluster,
        key,
        listen: parseHostAndPort(given.listen ?? peers[id]!),
        peers: mapValues(peers, parseHostAndPort),
        decodeMessages: createMessageDecoder([Digests]),
        tls: tls && certificates?.credentials,
      }));
    const transport = network?.transport ?? NO_NETWORK;
    const runtime = await startMachineRuntime(
      machine,
      {
        id,
        nodes: first,
        others: Object.keys(peers ?? {}),
        settings,
        failed: resources.fail,
        warn,
        wasOutvoted: isMarkedOutvoted(folder),
        saveOutvoted: (isOutvoted) => markOutvoted(folder, isOutvoted),
      },
      { storage, transport, clock, random: Math.random, nonce: drawNonce() },
    );
    const listOptionWarnings = () => [
      ...listSettingsWarnings(settings),
      ...(certificates?.listWarnings() ?? []),
    ];
    resources.run(runtime, listOptionWarnings);
    const backUp: BackUp = (request) =>
      backUpRunningNode(runtime, machine as MachineHost<unknown>, { ...request, folder });
    const peerLists: PeerLists = {
      connectedPeers: () => runtime.selectEchoing(transport.connectedPeers()),
      runningPeers: () => transport.runningPeers(),
    };
    const latestCalls = new Map<string, AcceptedCall>();
    return {
      ...{ [BACK_UP]: backUp },
      submit: (text) => sendText(runtime, 'command', text),
      read: (text) => sendText(runtime, 'query', text),
      status() {
        const { leader, members, applied } = runtime.status();
        const peerWarnings = [runtime.describeWait() ?? [], transport.listRefusals()].flat();
        return {
          id,
          leader,
          voters: [...members.voters],
          connected: peerLists.connectedPeers(),
          applied,
          warnings: [...warnings.list(), ...listOptionWarnings(), ...peerWarnings],
        };
      },
      replace: (lostId, replacement) =>
        replaceNode(
          { runtime, peers, transport: peerLists, stopped: resources.stopped, latestCalls },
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

/**
 * Saves the state as JSON, from a running node or from the folder of a stopped node. The file can be the `initial` state
 * of a new cluster. An earlier backup with another state is kept under the next free number.
 */
export async function backup<State>(
  from:
    | ReplicatedNode
    | (Pick<NodeOptions<State>, 'machine' | 'folder' | 'allowChangedReplies'> & BackupOptions),
  file: string,
  options: BackupOptions = {},
): Promise<BackupResult> {
  if (typeof file !== 'string' || file === '')
    throw new InputError(`backup: file: ${describeValueType(file)}: expected a path`);
  const { machine, folder, allowChangedReplies, [BACK_UP]: backUp, ...fromOptions } = Object(from);
  if (backUp) return await (backUp as BackUp)({ ...options, file });
  const request = {
    ...options,
    ...fromOptions,
    file,
    folder: parseOptions({ machine, folder }, 'backup').folder,
  };
  return await backUpStoppedNode(machine, allowChangedReplies === true, request);
}

/** A listener that fails must not end the node. */
function createWarningLog(id: string, onWarning: Log | undefined): Log {
  const print: Log = (message, details) => console.warn(`synod ${id}: ${message}`, JSON.stringify(details));
  return async (message, details) => {
    try {
      await (onWarning ?? print)(message, details);
    } catch (error) {
      print(message, { ...details, onWarningFailed: describeThrownValue(error) });
    }
  };
}
