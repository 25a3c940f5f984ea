/** Connects a runtime to a real disk, clock and network, and closes them again. */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { InputError } from '../../../src/support/input-error.ts';
import { type Clock, type Log, NodeId, StorageError } from './contracts/interfaces.ts';
import { PeerRecords } from './net/peers.ts';
import { openTransport, type TcpTransport, type TransportOptions } from './net/transport.ts';
import { type Logs, withoutRepeatedLines } from './runtime/logs.ts';
import { DEFAULT_CHANGES_AFTER, type Settings } from './runtime/settings.ts';
import type { LevelStorage } from './storage/level-storage.ts';
import { openStorage, type StorageOptions } from './storage/open.ts';

/** The machine's monotonic clock and timers. */
export const clock: Clock = {
  now: () => performance.now(),
  after(milliseconds: number, callback: () => void) {
    if (milliseconds === 0) {
      const immediate = setImmediate(callback);
      return () => clearImmediate(immediate);
    }
    const timer = setTimeout(callback, milliseconds);
    return () => clearTimeout(timer);
  },
};

/** Returns a `NodeEnvironment.nonce`. A user's program may have replaced `Math.random` by a seeded generator. */
export const drawNonce = (): number => randomInt(2 ** 32) / 2 ** 32;

const WARNING_INTERVAL_MS = 60_000;

/**
 * Nodes that disagree on the initial members or on `changesAfter` must not communicate, because their majorities need
 * not intersect. So both are part of the cluster's identity, on disk and in handshakes.
 */
export function formatIdentity(
  name: string,
  initialNodes: readonly NodeId[],
  { changesAfter }: Settings,
): string {
  const suffix = changesAfter === DEFAULT_CHANGES_AFTER ? '' : `, changes after ${changesAfter}`;
  return `${name} of ${initialNodes.join(', ')}${suffix}`;
}

/** Returns the initial nodes in an identity, or undefined if the identity has another name or other settings. */
export function parseInitialNodes(identity: string, name: string, settings: Settings): NodeId[] | undefined {
  const nodes = identity
    .slice(`${name} of `.length)
    .split(', ')
    .filter((part) => NodeId.safeParse(part).success);
  return formatIdentity(name, nodes, settings) === identity ? nodes : undefined;
}

/** Owns what a node has opened, and stops the node at its first fatal error. */
export class NodeResources {
  private readonly ending = Promise.withResolvers<Error | undefined>();
  /** Resolves when the node has stopped, with the error that stopped the node, if there was one. */
  readonly stopped = this.ending.promise;
  failure: Error | undefined;
  private readonly logs: Logs & { readonly fatal: Log };
  private readonly cleanups: (() => Promise<void> | void)[] = [];
  private runtime: { stop(): void } | undefined;
  private stopping: Promise<void> | undefined;

  constructor(logs: Logs & { readonly fatal: Log }) {
    this.logs = logs;
  }

  /** The cleanups run in the reverse order of their addition. */
  addCleanup(cleanup: () => Promise<void> | void): void {
    this.cleanups.push(cleanup);
  }

  /** @param options `firstStart` may be undefined for a node without peers, which can contradict nobody */
  async openStorage(
    options: Omit<StorageOptions, 'firstStart'> & {
      readonly firstStart: boolean | undefined;
      readonly firstStartOption: string;
    },
  ): Promise<LevelStorage> {
    const { folder, node, firstStart, firstStartOption } = options;
    const storage = await openStorage({ ...options, firstStart: firstStart ?? true });
    this.addCleanup(() => storage.close());
    if (firstStart && !storage.isNew)
      throw new StorageError(
        `${folder} already has data of ${node}: start the node without ${firstStartOption}`,
      );
    return storage;
  }

  async openTransport(
    folder: string,
    storage: LevelStorage,
    options: Omit<TransportOptions, 'records'>,
  ): Promise<{ readonly transport: TcpTransport; readonly records: PeerRecords }> {
    const records = new PeerRecords(storage.id, join(folder, 'peers.json'), storage.isNew);
    const transport = await openTransport({
      ...options,
      records,
      onRefused: (peer, reason) => this.fail(new InputError(`${peer} refuses this node: ${reason}`)),
      ...withoutRepeatedLines(this.logs),
    });
    this.addCleanup(() => transport.close());
    return { transport, records };
  }

  /** Ends the start. A failure during the start stops the node now. Warnings are logged for as long as they last. */
  run(runtime: { stop(): void }, listWarnings: () => string[]): void {
    this.runtime = runtime;
    const logWarnings = () => {
      for (const warning of listWarnings()) this.logs.warn(warning, {});
    };
    const timer = setInterval(logWarnings, WARNING_INTERVAL_MS);
    this.addCleanup(() => clearInterval(timer));
    if (this.failure) void this.stop();
    else logWarnings();
  }

  readonly fail = (error: Error): void => {
    if (this.failure) return;
    this.failure = error;
    this.logs.fatal('the node stops because of an error', { error: error.message });
    if (this.runtime) void this.stop();
  };

  readonly stop = (): Promise<void> => {
    // The runtime stops first, so that requests in progress get a reply before their connections close.
    this.runtime?.stop();
    this.stopping ??= this.closeAll(this.failure);
    return this.stopping;
  };

  private async closeAll(failure: Error | undefined): Promise<void> {
    for (const cleanup of this.cleanups.toReversed()) await cleanup();
    this.ending.resolve(failure);
  }
}
