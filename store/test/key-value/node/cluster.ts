/** A cluster in this process, on a virtual clock, with disks and a network in memory. */

import { expect, onTestFinished } from 'vitest';
import { Chance } from '../../../../src/simulation/chance.ts';
import { Scheduler } from '../../../../src/simulation/scheduler.ts';
import type { TraceLine } from '../../../../src/systems/trace-format.ts';
import { checked } from '../../../../test/traces/checked.ts';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import type { StoreReply } from '../../../src/key-value/machine/reply.ts';
import { computeMemoryLimits } from '../../../src/key-value/node/memory-limits.ts';
import type { RequestResult } from '../../../src/key-value/node/request-failure.ts';
import type { Runtime } from '../../../src/key-value/node/runtime.ts';
import { startNode } from '../../../src/key-value/node/runtime.ts';
import type { NodeId, PeerMessage } from '../../../src/node/contracts/interfaces.ts';
import type { Transition } from '../../../src/node/runtime/observe.ts';
import { TraceRecorder, traceHeader } from '../../../src/node/runtime/recorder.ts';
import type { NodeRoles } from '../../../src/node/runtime/roles.ts';
import { Settings } from '../../../src/node/runtime/settings.ts';
import { Host, type HostEnvironment } from '../../../src/simulation/host.ts';
import { Network } from '../../../src/simulation/network.ts';

/** How long a write takes, in milliseconds. */
const SYNC = 1;

export class Cluster {
  readonly scheduler = new Scheduler();
  readonly nodes: readonly NodeId[];
  /** With these it begins; the others are spare. */
  readonly first: readonly NodeId[];
  readonly hosts: readonly Host[];
  readonly transitions: Transition[] = [];
  /** What nodes have sent one another. */
  readonly sent: PeerMessage[] = [];
  /** The steps of all nodes, as lines of one trace. */
  readonly lines: TraceLine[] = [];
  /** The heap from which the other limits on memory are derived. */
  heapBytes = Number.POSITIVE_INFINITY;
  /** How many bytes the store may take. */
  room = Number.POSITIVE_INFINITY;
  private readonly network: Network;
  private readonly restorers = new Map<NodeId, () => void>();
  private readonly settings: Settings;

  constructor(size: number, given: Partial<Settings> = {}, seed = 1, roles?: NodeRoles, spare = 0) {
    const { scheduler } = this;
    const settings = Settings.parse(given);
    this.settings = settings;
    this.nodes = Array.from({ length: size + spare }, (_, at) => `n${at + 1}`);
    this.first = this.nodes.slice(0, size);
    const options = (id: NodeId) => ({
      nodes: this.first,
      settings,
      limits: { ...computeMemoryLimits(this.heapBytes), storeBytes: this.room },
      ...(roles ? { roles } : {}),
      observe: (transition: Transition) => void this.transitions.push(transition),
      recorder: new TraceRecorder(id, (line) => void this.lines.push(line)),
    });
    this.network = new Network(scheduler, new Chance(seed, 1), (from, to, text) =>
      this.host(to).deliver(from, text),
    );
    const environment: HostEnvironment = {
      scheduler,
      seed,
      syncMode: 'right',
      syncMs: SYNC,
      getNodeOptions: options,
      send: (from: NodeId, to: NodeId, messages: readonly PeerMessage[]) => {
        this.sent.push(...messages);
        this.network.send(from, to, JSON.stringify(messages));
      },
      recordEvent() {},
      countEffect() {},
      onNodeDied() {},
      onDefect(_: NodeId, error: unknown) {
        throw error;
      },
    };
    this.hosts = this.nodes.map((id) => new Host(id, environment, startNode));
    if (!roles) onTestFinished(() => this.explained());
  }

  /** Checks the steps of the nodes against the specification, after each test. */
  explained(): void {
    const { refusal, verdict } = checked(traceHeader(this.nodes, this.settings, this.first), this.lines);
    expect({ refusal, verdict }).toEqual({ verdict: 'holds' });
  }

  /** Starts a node on its disk, where a write takes the given number of milliseconds. */
  async start(id: NodeId, latency = SYNC): Promise<void> {
    const host = this.host(id);
    host.heal();
    host.disk.latency = latency;
    host.start();
    // What a node does when it has read its disk it does as soon as nothing else is to be done at that moment.
    for (; host.isStarting; await new Promise(setImmediate)) this.scheduler.runNext();
  }

  async startAll(): Promise<void> {
    for (const id of this.first) await this.start(id);
  }

  /** Kills a node: what it has not written is lost, and so is what it would still send. */
  crash(id: NodeId): void {
    this.host(id).crash(0);
  }

  /** Nothing comes from a node, or to it, until it is joined again. */
  separate(id: NodeId): void {
    const pairs = this.nodes.flatMap((other) => [[id, other] as const, [other, id] as const]);
    this.restorers.set(id, this.network.cut(pairs));
  }

  join(id: NodeId): void {
    this.restorers.get(id)?.();
  }

  /** The connections to a node end, whether or not it lives. */
  disconnect(id: NodeId): void {
    const others = this.hosts.filter((host) => host.id !== id);
    this.scheduler.scheduleAt(this.scheduler.now + 1, () => {
      for (const host of others) host.notifyPeerLost(id);
    });
  }

  host(id: NodeId): Host {
    return this.hosts[this.nodes.indexOf(id)] as Host;
  }

  node(id: NodeId): Runtime {
    const { runtime } = this.host(id);
    if (!runtime) throw new Error(`${id} is not running`);
    return runtime;
  }

  leader(): Runtime | undefined {
    return this.hosts.find(({ runtime }) => runtime?.status().leads)?.runtime ?? undefined;
  }

  /** Advances time until something holds; at most `limit` milliseconds. */
  until(holds: () => boolean, limit = 10_000): void {
    const end = this.scheduler.now + limit;
    while (!holds()) {
      if (this.scheduler.now >= end) throw new Error(`still not so after ${limit} ms`);
      this.advance(1);
    }
  }

  /** Advances time by the given milliseconds. */
  advance(milliseconds: number): void {
    this.scheduler.runUntil(this.scheduler.now + milliseconds);
  }

  /** Has a node carry out commands, and waits for the answer. */
  ask(id: NodeId, ...commands: StoreCommand[]): readonly StoreReply[] {
    let answer: RequestResult | undefined;
    this.node(id).execute(commands, (given) => {
      answer = given;
    });
    this.until(() => answer !== undefined);
    if (answer && 'replies' in answer) return answer.replies;
    throw new Error(JSON.stringify(answer));
  }
}

export const set = (key: string, value: string): StoreCommand => ({ op: 'set', key, value });
export const get = (key: string): StoreCommand => ({ op: 'get', key });
