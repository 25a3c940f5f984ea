/** Runs a node of the store on a real machine, with its servers for Redis clients and for operators. */

import { pino } from 'pino';
import { mapValues, withoutUndefined } from '../../../src/support/collections.ts';
import { usableHeapBytes } from '../../../src/support/heap-size.ts';
import { readSynodVersion } from '../../../src/version.ts';
import { type NodeId, parseHostAndPort } from '../node/contracts/interfaces.ts';
import { CertificateFiles } from '../node/net/certificates.ts';
import { isLoopback } from '../node/net/loopback.ts';
import { clock, drawNonce, formatIdentity, NodeResources } from '../node/open.ts';
import { createLogs } from '../node/runtime/logs.ts';
import { TraceRecorder, traceHeader } from '../node/runtime/recorder.ts';
import type { NodeRoles } from '../node/runtime/roles.ts';
import { listSettingsWarnings } from '../node/runtime/settings.ts';
import { serveHttp } from './http/server.ts';
import { replyLengths } from './machine/machine.ts';
import type { StoreState } from './machine/state.ts';
import { checkClearText, initialNodesOf, listenAddressesOf, type NodeConfig } from './node/config.ts';
import { decodeMessages, estimateStoreBytes } from './node/formats.ts';
import {
  computeHeapForStore,
  computeMemoryLimits,
  describeHeap,
  MIN_HEAP_MIB,
} from './node/memory-limits.ts';
import { describeRefusal } from './node/refusals.ts';
import { createNodeRoles, type Runtime, startNode } from './node/runtime.ts';
import { openTraceFile } from './node/trace-file.ts';
import { WatchSweeper } from './node/watch-sweeper.ts';
import type { InfoSection } from './resp/info.ts';
import { PROTECTED_WARNING, serveClients } from './resp/server.ts';

export interface RunningNode {
  readonly runtime: Runtime;
  /** Resolves when the node has stopped. The value is the error that stopped the node, if there was one. */
  readonly stopped: Promise<Error | undefined>;
  /** Replies to the requests in progress with an error, and stops the node. */
  stop(): Promise<void>;
}

export interface NodeStartOptions {
  /** Whether this is the node's first start. Only then may the node start without data. */
  readonly firstStart: boolean;
  readonly log?: pino.Logger;
  /** The path of a file to which the node appends a trace of its steps (docs/traces.md). */
  readonly trace?: string | undefined;
  /** The roles to run instead of the specification's roles, for testing mutants. */
  readonly roles?: NodeRoles;
}

/**
 * Starts a node. If the start fails, everything that was opened so far is closed again.
 *
 * @throws StorageError if the node's data cannot be trusted
 * @throws AddressError if an address is in use
 * @throws InputError if TLS is neither configured nor waived, a certificate file is unreadable or invalid, or the trace file cannot be used
 */
export async function runNode(
  config: NodeConfig,
  { firstStart, log = pino({ level: 'silent' }), trace, roles }: NodeStartOptions,
): Promise<RunningNode> {
  checkClearText(config);
  const { cluster, node: self, key, nodes, settings, password } = config;
  const heapBytes = usableHeapBytes();
  const limits = computeMemoryLimits(heapBytes);
  const addresses = listenAddressesOf(config);
  const peerTls = config.tls.peers ? new CertificateFiles(config.tls.peers) : undefined;
  const clientTls = config.tls.clients ? new CertificateFiles(config.tls.clients) : undefined;
  const isProtected = password === undefined;
  const refusesClients = isProtected && !isLoopback(parseHostAndPort(addresses.client).host);
  const listWarnings = () => [
    ...(refusesClients ? [PROTECTED_WARNING] : []),
    ...listSettingsWarnings(settings),
    ...new Set([peerTls, clientTls].flatMap((files) => files?.listWarnings() ?? [])),
  ];
  const logs = createLogs(log);
  const heapMib = Math.floor(heapBytes / 2 ** 20);
  if (heapMib < MIN_HEAP_MIB)
    logs.warn(`a heavy load can exhaust the heap: give the node ${describeHeap(MIN_HEAP_MIB)}`, { heapMib });

  const resources = new NodeResources({ ...logs, fatal: (message, details) => log.fatal(details, message) });
  try {
    const initialNodes = initialNodesOf(config);
    const allNodes = Object.keys(nodes).sort();
    const identity = formatIdentity(cluster, initialNodes, settings);
    const storage = await resources.openStorage({
      folder: config.data,
      cluster: identity,
      node: self,
      firstStart,
      firstStartOption: '--first-start',
    });

    // Loading such a store may exhaust the heap, and V8 would then end the process without naming the cause.
    const storedBytes = await storage.measure(estimateStoreBytes);
    if (storedBytes > 2 * limits.storeBytes)
      logs.warn(
        `the store may be too large to load: it needs ${describeHeap(computeHeapForStore(storedBytes))}`,
        { heapMib },
      );

    const { transport, records } = await resources.openTransport(config.data, storage, {
      self,
      cluster: identity,
      key,
      listen: parseHostAndPort(addresses.peer),
      peers: mapValues(nodes, ({ peer }) => parseHostAndPort(peer)),
      decodeMessages,
      tls: config.tls.peers && peerTls?.credentials,
    });

    const environment = { storage, transport, clock, random: Math.random, nonce: drawNonce() };
    const traceFile =
      trace === undefined
        ? undefined
        : openTraceFile(trace, traceHeader(allNodes, settings, initialNodes), logs.warn);
    if (traceFile) resources.addCleanup(() => traceFile.close());
    const recorder = traceFile && new TraceRecorder(self, traceFile.write);
    const options = {
      id: self,
      nodes: initialNodes,
      others: allNodes,
      settings,
      failed: resources.fail,
      limits,
      // A trace is checked against the state machine without limits, whose replies it must therefore have.
      roles: roles ?? createNodeRoles(recorder ? Number.POSITIVE_INFINITY : limits.operationBytes),
      onLeaderChange(leader: NodeId | null) {
        if (leader === null) logs.warn('no leader is known', { leader });
        else logs.log('the leader has changed', { leader });
      },
    };
    const runtime: Runtime = await startNode(
      { ...options, ...logs, ...withoutUndefined({ recorder }) },
      environment,
    );
    // Data from a release that kept no records of peers does not show which members have voted, so all are
    // assumed to have voted, and none may return with an empty data folder. The exception is a node that has
    // applied no slot yet, because the other members may then never have started.
    records.initializeLegacyPeers(runtime.status().applied > 0 ? otherMembers(runtime) : []);
    resources.addCleanup(() => runtime.stop());
    for (const refusal of runtime.refusals())
      if (refusal.kind === 'full') logs.warn(describeRefusal(refusal), { heapMib });

    const state = () => runtime.states().replica.machine as StoreState;
    const execute: Runtime['execute'] = (...args) => runtime.execute(...args);
    const clients = await serveClients({
      node: self,
      listen: parseHostAndPort(addresses.client),
      password: password || undefined,
      isProtected,
      version: readSynodVersion(),
      info: () => collectInfo(runtime, config),
      remainingLease: (key) => runtime.leases.maxTimeLeft(key),
      execute: (...args) => runtime.executeForClient(...args),
      replyLengths: (commands) => replyLengths(state(), commands),
      maxMemoryBytes: Math.min(settings.clientBytes, limits.clientBytes),
      warn: logs.warn,
      ...(clientTls ? { tls: clientTls.credentials } : {}),
    });
    resources.addCleanup(() => clients.close());
    const sweeper = new WatchSweeper({
      id: self,
      clock,
      state,
      execute,
      isLeader: () => runtime.states().leader.phase === 'lead',
      connectedPeers: () => transport.connectedPeers(),
      listWatchers: () => clients.listWatchers(),
    });
    resources.addCleanup(() => sweeper.stop());
    if (addresses.http) {
      const parts = { runtime, transport, clients, config, listWarnings };
      const http = await serveHttp(parseHostAndPort(addresses.http), parts, peerTls?.credentials, logs.warn);
      resources.addCleanup(() => http.close());
    }

    resources.run(runtime, listWarnings);
    // `synod cluster` looks for the field `starts` to tell whether the node has run before.
    if (!resources.failure)
      log.info({ cluster, ...addresses, starts: runtime.status().starts }, 'the node takes part');
    return { runtime, stopped: resources.stopped, stop: resources.stop };
  } catch (error) {
    await resources.stop();
    throw error;
  }
}

/** Returns the members of the cluster other than this node. */
function otherMembers({ id, members }: Runtime): NodeId[] {
  return [...members.nodes.keys()].filter((node) => node !== id);
}

/** Collects the sections of the reply to the Redis command INFO. */
function collectInfo(runtime: Runtime, { cluster }: NodeConfig): InfoSection[] {
  const { id, leader, leads, applied, truncated, keys, starts, part } = runtime.status();
  return [
    {
      title: 'Server',
      fields: {
        synod_version: readSynodVersion(),
        process_id: process.pid,
        uptime_in_seconds: Math.floor(process.uptime()),
      },
    },
    {
      title: 'Cluster',
      fields: {
        cluster,
        node: id,
        leader: leader ?? '',
        leads: leads ? 1 : 0,
        part,
        applied_slots: applied,
        truncated_slots: truncated,
        starts,
      },
    },
    // Redis clients look for a master, which accepts writes. Every node accepts writes.
    { title: 'Replication', fields: { role: 'master', connected_slaves: 0 } },
    { title: 'Keyspace', fields: { db0: `keys=${keys}` } },
  ];
}
