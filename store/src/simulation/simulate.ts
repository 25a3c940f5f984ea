/**
 * Runs a whole cluster in this process: the real code of the nodes on a simulated clock, network and disks,
 * all determined by a seed. First the planned requests and faults run. Then the faults are healed, all keys
 * are read back, and the result is checked. See docs/verified.md.
 *
 * - The node's runtime has no hooks for faults. Mutants replace the disk or the roles instead.
 * - The simulated disk may tear a record that is not synced. If every write were atomic, a node that does not
 *   wait for the sync would go unnoticed.
 * - The clients, the faults, the network and each incarnation of a node have separate random streams, so
 *   removing one fault changes none of the others.
 * - A fault may target whichever node leads when the fault starts. Each client has habits: how often it reads,
 *   and whether it prefers one node. Both are needed because uniformly drawn faults rarely find stale reads.
 */

import { createHash } from 'node:crypto';
import { changesIn } from '../../../spec/multi-paxos/reconfiguration.ts';
import { checkHistory } from '../../../src/histories/check.ts';
import { explainViolation } from '../../../src/histories/describe.ts';
import type { HistoryLine } from '../../../src/histories/format.ts';
import { pairOperations } from '../../../src/histories/operations.ts';
import { Chance } from '../../../src/simulation/chance.ts';
import { Scheduler } from '../../../src/simulation/scheduler.ts';
import { startNode } from '../key-value/node/runtime.ts';
import type { NodeId } from '../node/contracts/interfaces.ts';
import { nodeOf } from '../node/runtime/actors.ts';
import type { Transition } from '../node/runtime/observe.ts';
import { Settings } from '../node/runtime/settings.ts';
import { SimulatedClients } from './clients.ts';
import { type CountEffect, createEffectCounts, type EffectCounts } from './effects.ts';
import { FaultInjector } from './faults.ts';
import { Host, type HostEnvironment } from './host.ts';
import { LockClients } from './locks.ts';
import type { RuntimeMutant } from './mutants.ts';
import { Network } from './network.ts';
import { OlderDisks } from './older-disks.ts';
import type { ClientRequest, SimulationPlan } from './plan.ts';

/**
 * Short timeouts, few slots in progress at a time, and a short replicated log, so that elections, gaps and
 * snapshots are frequent.
 */
const SETTINGS = Settings.parse({
  heartbeat: 30,
  election: 100,
  resend: 80,
  timeout: 1500,
  retry: 150,
  window: 4,
  changesAfter: 4,
  sessions: 2,
  keptSlots: 6,
});

/** The simulated time within which the clients must finish, despite the faults. */
const WORKLOAD_TIMEOUT_MS = 60_000;
/** The simulated time within which the cluster must recover after the faults. */
const RECOVERY_TIMEOUT_MS = 30_000;

/** How long a membership change is requested before it is given up. */
const RECONFIGURATION_TIMEOUT_MS = 1500;

/** The linearizability search gave up, because the history has too many unknown outcomes. */
export const UNDECIDED = 'undecided linearizability';

/**
 * The kinds of failure, as they appear in reports. `defect` is an unexpected exception in a node, `agreement`
 * means two values in one slot, `two holders` means that two clients held the lock at once, `progress` is a
 * timeout, and `replicas agree` means that the replicas did not converge.
 */
export type SimulationFailureKind =
  | 'defect'
  | 'agreement'
  | 'two holders'
  | 'linearizability'
  | typeof UNDECIDED
  | 'progress'
  | 'replicas agree';

/** The result of simulating one plan. */
export interface SimulationResult {
  /**
   * The first failure, or null if there is none: its kind (`what`) and the lines that explain it (`told`).
   */
  readonly failure: { readonly what: SimulationFailureKind; readonly told: readonly string[] } | null;
  readonly history: readonly HistoryLine[];
  /** The SHA-256 of all events, in their order. */
  readonly digest: string;
  /** The simulated time that the run took. */
  readonly milliseconds: number;
  readonly counts: Readonly<Record<'messages' | 'writes' | 'starts' | 'slots', number>>;
  /** How often the faults hit something, such as a message or a write (effects.ts). */
  readonly effects: EffectCounts;
}

/** Simulates a plan. The same plan always gives the same result. */
export async function simulatePlan(plan: SimulationPlan, mutant?: RuntimeMutant): Promise<SimulationResult> {
  return await new Simulation(plan, mutant).run();
}

/** One run of a plan. Connects the hosts, network, clients and faults, and checks what they do. */
class Simulation {
  private readonly plan: SimulationPlan;
  /** All nodes, whether or not they vote. */
  private readonly allNodes: readonly NodeId[];
  private readonly scheduler = new Scheduler();
  private readonly network: Network;
  private readonly hosts: ReadonlyMap<NodeId, Host>;
  private readonly clients: SimulatedClients;
  private readonly locks: LockClients;
  private readonly olderDisks: OlderDisks;
  private readonly faults: FaultInjector;
  private readonly effects = createEffectCounts(() => 0);
  /** A running hash of all events, which becomes the result's `digest`. */
  private readonly eventHash = createHash('sha256');
  /** The mistake of one mutant: a node's disk is wiped as soon as the node's removal is requested. */
  private readonly wipesLeavingNodes: boolean;
  /** The wipes done so far, as "node time", so that a membership change wipes each disk only once. */
  private readonly wipedDisks = new Set<string>();
  private readonly eventCounts = { write: 0, start: 0 };
  /** The chosen value of each slot, according to the first replica that learned it. */
  private readonly chosenValues = new Map<number, string>();
  private firstFailure: SimulationResult['failure'] = null;

  constructor(plan: SimulationPlan, mutant: RuntimeMutant | undefined) {
    this.plan = plan;
    this.wipesLeavingNodes = mutant?.wipesLeavingNodes ?? false;
    const { scheduler } = this;
    this.allNodes = [...plan.nodes, ...plan.spareNodes];

    const hashEvent: HostEnvironment['recordEvent'] = (kind, ...details) => {
      if (kind in this.eventCounts) this.eventCounts[kind as keyof typeof this.eventCounts] += 1;
      this.eventHash.update(`${scheduler.now} ${kind} ${details.join(' ')}\n`);
    };
    const count: CountEffect = (effect, times = 1) => {
      this.effects[effect] += times;
    };

    const environment: HostEnvironment = {
      scheduler,
      seed: plan.seed,
      syncMs: plan.syncMs,
      // With 'right', a write is synced before it is confirmed.
      syncMode: mutant?.syncMode ?? 'right',
      getNodeOptions: () => ({
        nodes: plan.nodes,
        // The nodes that may join later. Listing the initial nodes again does no harm.
        others: this.allNodes,
        settings: SETTINGS,
        observe: (transition) => {
          this.checkAgreement(transition);
          this.checkOlderDisk(transition);
        },
        ...(mutant?.roles ? { roles: mutant.roles } : {}),
      }),
      send: (from, to, messages) => this.network.send(from, to, JSON.stringify(messages)),
      // The marks would stop a mutant that loses votes before its mistake has any consequence.
      ...(!mutant && { connect: (node) => this.olderDisks.connect(node) }),
      countTraffic: (node, peer) => this.network.countTraffic(node, peer),
      recordEvent: hashEvent,
      countEffect: count,
      onNodeDied: (node) => this.handleNodeDeath(node),
      onDefect: (node, error) =>
        this.fail('defect', `${node}: ${error instanceof Error ? error.stack : error}`),
    };

    this.hosts = new Map(this.allNodes.map((id) => [id, new Host(id, environment, startNode)]));
    this.clients = new SimulatedClients(scheduler, this.hosts, (host) =>
      this.requestDueReconfiguration(host),
    );
    const reportTwoHolders = (message: string) => this.fail('two holders', message);
    this.locks = new LockClients(
      scheduler,
      this.hosts,
      new Chance(plan.seed, /* stream */ 5),
      reportTwoHolders,
    );
    const deliver = (from: NodeId, to: NodeId, text: string | null) => {
      hashEvent('receive', from, to, text ?? '');
      this.hosts.get(to)?.deliver(from, text);
    };
    this.network = new Network(scheduler, new Chance(plan.seed, /* stream */ 3), deliver, count);
    const { network, hosts } = this;
    this.olderDisks = new OlderDisks({
      scheduler,
      network,
      hosts,
      chance: new Chance(plan.seed, /* stream */ 8),
    });
    this.faults = new FaultInjector({
      plan: mutant ? { ...plan, faults: plan.faults.filter(({ type }) => type !== 'older-disk') } : plan,
      olderDisks: this.olderDisks,
      scheduler,
      network: this.network,
      hosts: this.hosts,
      recordEvent: hashEvent,
    });
  }

  async run(): Promise<SimulationResult> {
    for (const host of this.hosts.values()) host.start();
    this.clients.start(this.plan.requests);
    if (this.plan.hasLockClients) this.locks.start();
    const areClientsDone = () => this.clients.areDone && (this.locks.areDone || !this.plan.hasLockClients);
    await this.runUntil('progress', WORKLOAD_TIMEOUT_MS, areClientsDone, 'clients have not finished');
    this.effects.locked += this.locks.acquisitionCount;

    this.faults.heal();
    await this.readAllKeys();
    await this.runUntil(
      'replicas agree',
      RECOVERY_TIMEOUT_MS,
      () => this.doReplicasAgree(),
      'the replicas differ',
    );
    this.checkLinearizability();
    return this.buildResult();
  }

  /**
   * Advances the simulation until `isDone` holds or a failure is found. A timeout is a failure of kind
   * `what`.
   */
  private async runUntil(
    what: SimulationFailureKind,
    timeoutMs: number,
    isDone: () => boolean,
    timeoutMessage: string,
  ): Promise<void> {
    const deadline = this.scheduler.now + timeoutMs;
    const hosts = [...this.hosts.values()];
    await new Promise(setImmediate);
    while (this.firstFailure === null && !isDone()) {
      // `runNext` returns false if nothing is scheduled.
      if (this.scheduler.now >= deadline || !this.scheduler.runNext()) {
        this.fail(what, `${timeoutMessage} after another ${timeoutMs} ms`);
        return;
      }
      // A node that has read its disk continues in a later turn of the event loop.
      if (hosts.some((host) => host.isStarting)) await new Promise(setImmediate);
    }
  }

  /**
   * Requests the membership change that is due, if any. This is called just before a client's request, so
   * that other slots are in progress when the change takes effect.
   */
  private requestDueReconfiguration(host: Host): void {
    const { now } = this.scheduler;
    const dueChange = this.plan.reconfigurations.findLast(
      ({ at }) => at <= now && now < at + RECONFIGURATION_TIMEOUT_MS,
    );
    // `since` is the slot of the last membership change, or 0 if there was none. It is undefined while the
    // node is not running.
    const { voters: currentVoters, since } = host.runtime?.status().members ?? {};
    if (
      !dueChange ||
      this.faults.isHealed ||
      since === undefined ||
      currentVoters?.join() === dueChange.voters.join()
    )
      return;
    // A membership change must give addresses, which the simulation never uses.
    const nodes = Object.fromEntries(
      dueChange.voters.map((id) => [id, { peer: `${id}:1`, client: `${id}:2` }]),
    );
    host.callNode(() => host.runtime?.reconfigure({ voters: [...dueChange.voters], nodes, after: since }));
    if (this.wipesLeavingNodes)
      for (const id of currentVoters ?? [])
        if (!dueChange.voters.includes(id)) this.wipeDisk(id, dueChange.at);
  }

  /**
   * Crashes a node and restarts it with an empty disk, once for the membership change planned at
   * `changeTime`.
   */
  private wipeDisk(id: NodeId, changeTime: number): void {
    const wipeKey = `${id} ${changeTime}`;
    if (this.wipedDisks.has(wipeKey)) return;
    this.wipedDisks.add(wipeKey);
    const host = this.hosts.get(id)!;
    host.crash(/* keptFraction */ 0);
    host.disk.wipe();
    host.start();
  }

  /** Returns the hosts of the voters in the newest membership that any running node knows. */
  private getVotingHosts(): Host[] {
    const memberships = [...this.hosts.values()].flatMap(({ runtime }) => runtime?.status().members ?? []);
    const [newest] = memberships.sort((a, b) => b.since - a.since);
    return (newest?.voters ?? []).map((id) => this.hosts.get(id)!);
  }

  /** Closes the connections of the clients and the other nodes to a node that has died. */
  private handleNodeDeath(node: NodeId): void {
    this.clients.abandonRequestsTo(node);
    for (const host of this.hosts.values()) if (host.id !== node) host.notifyPeerLostSoon(node);
  }

  /**
   * Reads all keys through every voter whose disk is intact, so that a lost acknowledged write shows up in
   * the history.
   */
  private async readAllKeys(): Promise<void> {
    const keys = [...new Set(this.plan.requests.flatMap(({ command }) => getCommandKeys(command)))];
    if (keys.length === 0) return;
    const deadline = this.scheduler.now + RECOVERY_TIMEOUT_MS;
    for (const host of this.getVotingHosts()) {
      const hostIndex = this.allNodes.indexOf(host.id);
      for (let hasReply = false; !hasReply && this.firstFailure === null;) {
        if (host.isDiskRefused) break;
        const historyLength = this.clients.history.length;
        this.clients.start([
          {
            client: `reader at ${host.id}`,
            pauseMs: 10,
            preferredNodeIndex: hostIndex,
            command: { op: 'mget', keys },
          },
        ]);
        await this.runUntil(
          'progress',
          RECOVERY_TIMEOUT_MS,
          () => this.clients.areDone,
          'a read has not returned',
        );
        hasReply = this.clients.history.slice(historyLength).some(({ type }) => type === 'return');
        if (!hasReply && this.scheduler.now > deadline)
          this.fail(
            'progress',
            `no read through ${host.id} has succeeded within ${RECOVERY_TIMEOUT_MS} ms after the last fault`,
          );
      }
    }
  }

  /**
   * Returns whether the voters' replicas have applied the same slots and have the same state. Nodes with a
   * damaged disk are left out.
   */
  private doReplicasAgree(): boolean {
    const states = this.getVotingHosts()
      .filter(({ isDiskRefused }) => !isDiskRefused)
      .map(({ runtime }) => runtime?.states().replica);
    const serializedStates = states.map(
      (state) => state && JSON.stringify([state.applied, state.machine, state.sessions]),
    );
    return serializedStates.every(
      (serialized) => serialized !== undefined && serialized === serializedStates[0],
    );
  }

  /** Checks agreement: no two replicas learn different values for a slot. */
  private checkAgreement({ actor, rule, event }: Transition): void {
    // A replica learns a value by these two rules: from the votes of a quorum, or from a decision.
    if (rule !== 'learn' && rule !== 'learn-decision') return;
    const { message } = event as unknown as { message: { slot: number; value: string } };
    const { slot, value } = message;
    const earlierValue = this.chosenValues.get(slot);
    if (earlierValue === undefined) {
      this.chosenValues.set(slot, value);
      // Counts the value if it is a membership change.
      this.effects.moved += changesIn([{ slot, value }]).length;
    } else if (earlierValue !== value)
      this.fail(
        'agreement',
        `${actor} learned ${value} in slot ${slot}, but another replica learned ${earlierValue}`,
      );
  }

  /** Checks that a node on an older disk neither promises nor votes. */
  private checkOlderDisk(transition: Transition): void {
    this.olderDisks.observe(transition);
    const { actor, send } = transition;
    const takesPart = send.some(
      ({ type }) => type === 'prepare' || type === 'promise' || type === 'accepted',
    );
    if (takesPart && this.hosts.get(nodeOf(actor)!)?.hasOlderDisk)
      this.fail('defect', `${actor} takes part although its disk is an older copy`);
  }

  private checkLinearizability(): void {
    if (this.firstFailure) return;
    const { violation, verdict } = checkHistory(pairOperations(this.clients.history));
    if (violation) this.fail('linearizability', ...explainViolation(violation));
    else if (verdict === 'incomplete') this.fail(UNDECIDED, 'the linearizability search gave up');
  }

  /** Records a failure, unless an earlier failure has been recorded. */
  private fail(what: SimulationFailureKind, ...told: readonly string[]): void {
    this.firstFailure ??= { what, told };
  }

  private buildResult(): SimulationResult {
    const { firstFailure, network, eventCounts, chosenValues, effects } = this;
    const { history } = this.clients;
    for (const line of history) this.eventHash.update(`${JSON.stringify(line)}\n`);
    this.eventHash.update(JSON.stringify(firstFailure));
    return {
      failure: firstFailure,
      history,
      digest: this.eventHash.digest('hex'),
      milliseconds: Math.round(this.scheduler.now),
      counts: {
        messages: network.sentCount,
        writes: eventCounts.write,
        starts: eventCounts.start,
        slots: chosenValues.size,
      },
      effects,
    };
  }
}

function getCommandKeys(command: ClientRequest['command']): readonly string[] {
  if ('key' in command) return [command.key];
  if ('keys' in command) return command.keys;
  return 'pairs' in command ? command.pairs.map(([key]) => key) : [];
}
