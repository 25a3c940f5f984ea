import { Chance } from '../../../src/simulation/chance.ts';
import { SimulatedProcess } from '../../../src/simulation/process.ts';
import type { Scheduler } from '../../../src/simulation/scheduler.ts';
import type { NodeOptions, Runtime } from '../key-value/node/runtime.ts';
import {
  type NodeEnvironment,
  type NodeId,
  type PeerMessage,
  StorageError,
} from '../node/contracts/interfaces.ts';
import type { MarkExchange } from '../node/contracts/marks.ts';
import { OlderCopyError } from '../node/runtime/older-copy.ts';
import { DamagedRecordError, Disk } from './disk.ts';
import type { CountEffect } from './effects.ts';

/**
 * How the simulated storage treats a write. With `right`, it syncs the write and then confirms it. The other
 * two modes are for mutants: `late` confirms the write before the sync, and `never` confirms it without a
 * sync.
 */
export type SyncMode = 'right' | 'late' | 'never';

const NONCE_STREAMS = 1_000_000;

/** The settings and services that a simulation provides to its hosts, the simulated machines of the nodes. */
export interface HostEnvironment {
  readonly scheduler: Scheduler;
  readonly seed: number;
  readonly syncMode: SyncMode;
  /** The duration of a sync, in milliseconds, on a disk that is not slow. */
  readonly syncMs: number;
  /** The size of a snapshot's pieces. By default, a snapshot is sent in many pieces of a few rows each. */
  readonly pieceBytes?: number;
  /** Returns the options with which a node starts. Called again for each restart. */
  getNodeOptions(node: NodeId): Omit<NodeOptions, 'id' | 'failed'>;
  send(from: NodeId, to: NodeId, messages: readonly PeerMessage[]): void;
  /** Called when a node has started, and waits for the marks of its peers. Without this method, nodes exchange none. */
  connect?(node: NodeId): void;
  /** See `Transport.countTraffic`. Only a network of limited bandwidth needs to count. */
  countTraffic?(node: NodeId, peer: NodeId): number;
  /**
   * Adds an event to the simulation's digest, the hash of all events that shows whether two runs are equal.
   */
  recordEvent(kind: string, ...details: readonly (string | number)[]): void;
  /** Counts the effects of faults. */
  readonly countEffect: CountEffect;
  /** Called when a node has crashed, or has stopped because of a storage error. */
  onNodeDied(node: NodeId): void;
  /** Called when the code of a node has thrown an unexpected error. */
  onDefect(node: NodeId, error: unknown): void;
}

/**
 * A simulated machine with a disk, on which one node runs, dies and restarts. The host runs the real code of
 * the node, and gives it a simulated clock, transport, storage and source of randomness (see `createWorld`).
 */
export class Host<Node = Runtime> extends SimulatedProcess {
  readonly id: NodeId;
  readonly disk = new Disk();
  private readonly startNode: (options: NodeOptions, environment: NodeEnvironment) => Promise<Node>;
  private readonly environment: HostEnvironment;
  /** The running node, or null while the node is down or still reading its disk. */
  runtime: Node | null = null;
  /** The side of the running node in the exchange of marks. */
  exchange: MarkExchange | null = null;
  /** Whether the disk has been replaced by an older copy. */
  hasOlderDisk = false;
  /** Whether the node has found its disk damaged or outdated, and therefore refuses to start again. */
  isDiskRefused = false;
  /** A crash that happens once the node has attempted `io` more I/O operations. */
  private pendingCrash: { io: number; readonly crash: () => void } | null = null;
  private onReceive: ((from: NodeId, messages: readonly PeerMessage[]) => void) | null = null;
  private onPeerLost: ((peer: NodeId) => void) | null = null;
  private onPartial: ((peer: NodeId) => void) | null = null;

  constructor(id: NodeId, environment: HostEnvironment, startNode: Host<Node>['startNode']) {
    super(environment.scheduler);
    this.startNode = startNode;
    this.id = id;
    this.environment = environment;
    this.disk.latency = environment.syncMs;
  }

  /**
   * Starts the node, unless it is already up or its disk was refused. The node reads its disk asynchronously.
   */
  start(): void {
    if (this.isUp || this.isDiskRefused) return;
    this.isUp = true;
    this.incarnation += 1;
    const { incarnation } = this;
    this.environment.recordEvent('start', this.id);
    // The node calls `failed` when an error has stopped it.
    const failed = (error: Error) => this.handleFailure(incarnation, error);
    this.startNode(
      { ...this.environment.getNodeOptions(this.id), id: this.id, failed },
      this.createWorld(incarnation),
    ).then(
      (runtime) => {
        if (this.isAlive(incarnation)) this.runtime = runtime;
      },
      (error: unknown) => this.handleFailure(incarnation, error),
    );
  }

  /** Whether the node has been started and is still reading its disk. */
  get isStarting(): boolean {
    return this.isUp && this.runtime === null;
  }

  /**
   * Arranges for `crash` to be called in place of the `io`th I/O operation from now. Sending messages,
   * starting a write and completing a write each count as one operation. Does nothing if the node is down.
   */
  crashAtIo(io: number, crash: () => void): void {
    if (this.isUp) this.pendingCrash = { io, crash };
  }

  /** Kills the node. The given fraction of its unsynced writes remains on disk (see `Disk.crash`). */
  crash(keptFraction: number): void {
    if (!this.isUp) return;
    this.die('crash');
    const { lost, torn } = this.disk.crash(keptFraction);
    this.environment.countEffect('crashes');
    this.environment.countEffect('unsynced', lost);
    this.environment.countEffect('torn', torn);
  }

  /** Ends all faults of this host, but neither repairs a damaged disk nor starts the node. */
  heal(): void {
    this.pausedUntil = 0;
    this.pendingCrash = null;
    this.rate = 1;
    this.disk.full = null;
    this.disk.latency = this.environment.syncMs;
  }

  /**
   * Runs an action that calls into the node. The action waits while the node is paused, and is dropped if the
   * node is down.
   */
  callNode(action: () => void): void {
    this.runInNode(this.incarnation, action);
  }

  /** Delivers messages from a peer, given as JSON. Null stands for a part of a message. */
  deliver(from: NodeId, text: string | null): void {
    this.callNode(() => (text === null ? this.onPartial?.(from) : this.onReceive?.(from, JSON.parse(text))));
  }

  /** Notifies the node that its connections to a peer have closed. */
  notifyPeerLost(peer: NodeId): void {
    this.callNode(() => this.onPeerLost?.(peer));
  }

  /** Calls `notifyPeerLost` a millisecond from now. */
  notifyPeerLostSoon(peer: NodeId): void {
    this.environment.scheduler.scheduleAfter(1, () => this.notifyPeerLost(peer));
  }

  /**
   * Runs an action if the incarnation is still alive, after any pause. An exception is reported as a defect,
   * a bug in the node's code.
   */
  private runInNode(incarnation: number, action: () => void): void {
    const countWait = () => {
      this.environment.countEffect('waited');
      return 0;
    };
    const run = () => {
      try {
        action();
      } catch (error) {
        this.environment.onDefect(this.id, error);
      }
    };
    this.runWhenAwake(incarnation, run, countWait);
  }

  /** Counts an I/O operation towards the pending crash. Returns whether the node is alive to perform it. */
  private survivesIo(incarnation: number): boolean {
    if (!this.isAlive(incarnation)) return false;
    if (!this.pendingCrash) return true;
    this.pendingCrash.io -= 1;
    if (this.pendingCrash.io > 0) return true;
    this.pendingCrash.crash();
    return this.isAlive(incarnation);
  }

  private die(cause: string): void {
    this.environment.recordEvent(cause, this.id);
    this.isUp = false;
    this.pendingCrash = null;
    this.runtime = null;
    this.exchange = null;
    this.onReceive = null;
    this.onPeerLost = null;
    this.onPartial = null;
    this.environment.onNodeDied(this.id);
  }

  /**
   * Stops the node after a storage error, and restarts it 100 ms later unless its disk is damaged. Any other
   * error is reported as a defect, a bug in the node's code.
   */
  private handleFailure(incarnation: number, error: unknown): void {
    if (!this.isAlive(incarnation)) return;
    const isOlderCopy = error instanceof OlderCopyError;
    if (!(error instanceof StorageError) || (isOlderCopy && !this.hasOlderDisk)) {
      this.environment.onDefect(this.id, error);
      return;
    }
    this.die('stop');
    this.isDiskRefused = isOlderCopy || error instanceof DamagedRecordError;
    if (this.isDiskRefused) this.environment.countEffect(isOlderCopy ? 'outdated' : 'refused');
    else this.environment.scheduler.scheduleAfter(100, () => this.start());
  }

  /** Builds the simulated clock, transport, storage and randomness for one incarnation of the node. */
  private createWorld(incarnation: number): NodeEnvironment {
    const { scheduler, seed, syncMs, syncMode, countEffect } = this.environment;
    // Each incarnation of each node has its own random stream. Node ids are `n1`, `n2` and so on.
    const stream = 1000 * Number(this.id.slice(1)) + this.incarnation;
    const random = new Chance(seed, stream);
    const { disk } = this;
    const runAfter = (milliseconds: number, action: () => void) =>
      scheduler.scheduleAfter(milliseconds, () => this.runInNode(incarnation, action));

    const now = this.createClock(/* origin */ random.between(0, 1e6));

    return {
      random: () => random.fraction(),
      nonce: new Chance(seed, NONCE_STREAMS + stream).fraction(),
      clock: {
        now,
        after: (milliseconds, action) => {
          let cancelled = false;
          if (this.rate !== 1) countEffect('drifted');
          runAfter(milliseconds / this.rate, () => cancelled || action());
          return () => {
            cancelled = true;
          };
        },
      },
      transport: {
        start: (receive, lost, partial) => {
          this.onPartial = partial;
          this.onReceive = receive;
          this.onPeerLost = lost;
        },
        ...(this.environment.connect && {
          exchangeMarks: (exchange) => {
            this.exchange = exchange;
            this.environment.connect?.(this.id);
          },
        }),
        // The simulated network needs no addresses.
        setNodes: () => {},
        pieceBytes: this.environment.pieceBytes ?? 300,
        countTraffic: (peer) => this.environment.countTraffic?.(this.id, peer) ?? 0,
        send: (to, messages) => {
          // Pulses are so frequent that most crashes would hit them instead of a write.
          const isAlive =
            messages[0]?.type === 'pulse' ? this.isAlive(incarnation) : this.survivesIo(incarnation);
          if (isAlive) this.environment.send(this.id, to, messages);
        },
      },
      storage: {
        load: async () => disk.load(),
        close: async () => {},
        write: (changes, done) => {
          if (!this.survivesIo(incarnation)) return;
          // Null if the disk is full.
          const recordCount = disk.append(changes);
          this.environment.recordEvent('write', this.id, JSON.stringify(changes));
          if (disk.latency > syncMs) countEffect('slow');
          if (recordCount === null) {
            countEffect('full');
            runAfter(disk.latency, () => done(new StorageError('no space left')));
            return;
          }
          if (syncMode === 'late') runAfter(0, done);
          runAfter(disk.latency, () => {
            if (!this.survivesIo(incarnation)) return;
            if (syncMode !== 'never') disk.markSynced(recordCount);
            if (syncMode !== 'late') done();
          });
        },
      },
    };
  }
}
