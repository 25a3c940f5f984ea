/**
 * A cluster in this process, on a virtual clock, network and disks: the code of the nodes in an environment that a seed determines. At
 * first there are requests and faults, as planned; then the faults are healed, and the outcome is checked.
 */
import { createHash } from 'node:crypto';
import { changesIn } from '../../../spec/log/reconfiguration.ts';
import { checkHistory } from '../histories/check.ts';
import type { HistoryLine } from '../histories/format.ts';
import { operationsOf } from '../histories/operations.ts';
import { explain } from '../histories/words.ts';
import type { NodeId } from '../node/interfaces.ts';
import type { Transition } from '../node/observe.ts';
import { Scheduler } from '../node/scheduler.ts';
import { Settings } from '../node/settings.ts';
import { Chance } from './chance.ts';
import { Clients } from './clients.ts';
import { type Count, type Effects, effectsBy } from './effects.ts';
import { Faults } from './faults.ts';
import { type Environment, Host } from './host.ts';
import { LockClients } from './locks.ts';
import type { RuntimeMutant } from './mutants.ts';
import { Network } from './network.ts';
import type { ClientRequest, Plan } from './plan.ts';

/** Short times, small windows and a short log, so that much happens in little time. */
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

/** Milliseconds in which clients must be done despite the faults, and in which the cluster must recover after them. */
const MOST_BUSY = 60_000;
const MOST_QUIET = 30_000;

/** Milliseconds for which a change of the voting nodes is requested. */
const MOST_RECONFIGURING = 1500;

/** The linearizability search gave up, because the history has too many unknown outcomes. */
export const UNDECIDED = 'undecided linearizability';

export type Wrong =
  | 'defect'
  | 'agreement'
  | 'two holders'
  | 'linearizability'
  | typeof UNDECIDED
  | 'progress'
  | 'replicas agree';

/** The outcome of a plan. */
export interface Outcome {
  /** The first problem, in sentences; null if there is none. */
  readonly wrong: { readonly what: Wrong; readonly told: readonly string[] } | null;
  readonly history: readonly HistoryLine[];
  /** The SHA-256 of all events, in their order. */
  readonly digest: string;
  readonly milliseconds: number;
  readonly count: Readonly<Record<'messages' | 'writes' | 'starts' | 'slots', number>>;
  /** The effects of the faults. */
  readonly effects: Effects;
}

/** Runs a plan. The same plan always has the same outcome. */
export async function simulatePlan(plan: Plan, mutant?: RuntimeMutant): Promise<Outcome> {
  return await new Simulation(plan, mutant).run();
}

class Simulation {
  private readonly plan: Plan;
  /** All nodes, whether or not they vote. */
  private readonly all: readonly NodeId[];
  private readonly scheduler = new Scheduler();
  private readonly network: Network;
  private readonly hosts: ReadonlyMap<NodeId, Host>;
  private readonly clients: Clients;
  private readonly locks: LockClients;
  private readonly faults: Faults;
  private readonly effects = effectsBy(() => 0);
  private readonly trace = createHash('sha256');
  private readonly discards: boolean;
  private readonly discarded = new Set<string>();
  private readonly notes = { write: 0, start: 0 };
  /** The chosen value of each slot, according to the first replica that learned it. */
  private readonly chosen = new Map<number, string>();
  private wrong: Outcome['wrong'] = null;

  constructor(plan: Plan, mutant: RuntimeMutant | undefined) {
    this.plan = plan;
    this.discards = mutant?.discards ?? false;
    const { scheduler } = this;
    this.all = [...plan.nodes, ...plan.spare];
    const note: Environment['note'] = (what, ...of) => {
      if (what in this.notes) this.notes[what as keyof typeof this.notes] += 1;
      this.trace.update(`${scheduler.now} ${what} ${of.join(' ')}\n`);
    };
    const count: Count = (effect, times = 1) => {
      this.effects[effect] += times;
    };
    const environment: Environment = {
      scheduler,
      seed: plan.seed,
      sync: plan.sync,
      syncing: mutant?.syncing ?? 'right',
      options: () => ({
        nodes: plan.nodes,
        others: this.all,
        settings: SETTINGS,
        observe: (transition) => this.observe(transition),
        ...(mutant?.roles ? { roles: mutant.roles } : {}),
      }),
      send: (from, to, messages) => this.network.send(from, to, JSON.stringify(messages)),
      note,
      count,
      died: (node) => this.died(node),
      defect: (node, error) =>
        this.fail('defect', `${node}: ${error instanceof Error ? error.stack : error}`),
    };
    this.hosts = new Map(this.all.map((id) => [id, new Host(id, environment)]));
    this.clients = new Clients(scheduler, this.hosts, (host) => this.reconfigure(host));
    const twoHolders = (sentence: string) => this.fail('two holders', sentence);
    this.locks = new LockClients(scheduler, this.hosts, new Chance(plan.seed, 5), twoHolders);
    const deliver = (from: NodeId, to: NodeId, text: string) => {
      note('receive', from, to, text);
      this.hosts.get(to)?.take(from, text);
    };
    this.network = new Network(scheduler, new Chance(plan.seed, 3), deliver, count);
    this.faults = new Faults({ plan, scheduler, network: this.network, hosts: this.hosts, note });
  }

  async run(): Promise<Outcome> {
    for (const host of this.hosts.values()) host.start();
    this.clients.start(this.plan.requests);
    if (this.plan.locks) this.locks.start();
    const areDone = () => this.clients.done && (this.locks.done || !this.plan.locks);
    await this.until('progress', MOST_BUSY, areDone, 'clients have not finished');
    this.effects.locked += this.locks.acquired;
    this.faults.heal();
    await this.readAll();
    await this.until('replicas agree', MOST_QUIET, () => this.agree(), 'the replicas differ');
    this.checkLinearizability();
    return this.outcome();
  }

  /** Continues until a condition holds, or fails after some time. */
  private async until(what: Wrong, most: number, holds: () => boolean, otherwise: string): Promise<void> {
    const end = this.scheduler.now + most;
    const hosts = [...this.hosts.values()];
    await new Promise(setImmediate);
    while (this.wrong === null && !holds()) {
      if (this.scheduler.now >= end || !this.scheduler.step()) {
        this.fail(what, `${otherwise} after another ${most} ms`);
        return;
      }
      // A node that has read its disk continues in a later turn of the event loop.
      if (hosts.some((host) => host.starting)) await new Promise(setImmediate);
    }
  }

  /** Requests the planned change of the voting nodes, just before another request: so slots are in progress when it is in force. */
  private reconfigure(host: Host): void {
    const { now } = this.scheduler;
    const due = this.plan.moves.findLast(({ at }) => at <= now && now < at + MOST_RECONFIGURING);
    const { voters: present, since } = host.runtime?.status().members ?? {};
    if (!due || this.faults.healed || since === undefined || present?.join() === due.voters.join()) return;
    const nodes = Object.fromEntries(due.voters.map((id) => [id, { peer: `${id}:1`, client: `${id}:2` }]));
    host.enter(() => host.runtime?.reconfigure({ voters: [...due.voters], nodes, after: since }));
    if (this.discards) for (const id of present ?? []) if (!due.voters.includes(id)) this.discard(id, due.at);
  }

  /** Replaces the disk of a node by an empty one. */
  private discard(id: NodeId, at: number): void {
    const what = `${id} ${at}`;
    if (this.discarded.has(what)) return;
    this.discarded.add(what);
    const host = this.hosts.get(id)!;
    host.crash(0);
    host.disk.replace();
    host.start();
  }

  /** The current voting nodes. */
  private voting(): Host[] {
    const known = [...this.hosts.values()].flatMap(({ runtime }) => runtime?.status().members ?? []);
    const [last] = known.sort((a, b) => b.since - a.since);
    return (last?.voters ?? []).map((id) => this.hosts.get(id)!);
  }

  /** Ends the connections to a dead node. */
  private died(node: NodeId): void {
    this.clients.lose(node);
    for (const host of this.hosts.values()) if (host.id !== node) host.loseSoon(node);
  }

  /** Reads all keys again, through every node: acknowledged writes must be there. */
  private async readAll(): Promise<void> {
    const keys = [...new Set(this.plan.requests.flatMap(({ command }) => keysOf(command)))];
    if (keys.length === 0) return;
    const end = this.scheduler.now + MOST_QUIET;
    for (const host of this.voting()) {
      const first = this.all.indexOf(host.id);
      for (let answered = false; !answered && this.wrong === null; ) {
        if (host.refused) break;
        const before = this.clients.history.length;
        this.clients.start([
          { client: `reader at ${host.id}`, pause: 10, first, command: { op: 'mget', keys } },
        ]);
        await this.until('progress', MOST_QUIET, () => this.clients.done, 'a read does not return');
        answered = this.clients.history.slice(before).some(({ type }) => type === 'return');
        if (!answered && this.scheduler.now > end)
          this.fail(
            'progress',
            `${MOST_QUIET} ms after the last fault nothing can be read through ${host.id}`,
          );
      }
    }
  }

  /** Whether all replicas have applied the same slots and have the same state. */
  private agree(): boolean {
    const states = this.voting()
      .filter(({ refused }) => !refused)
      .map(({ runtime }) => runtime?.states().replica);
    const replicas = states.map(
      (state) => state && JSON.stringify([state.applied, state.machine, state.sessions]),
    );
    return replicas.every((each) => each !== undefined && each === replicas[0]);
  }

  /** Checks agreement: no two replicas learn different values for a slot. */
  private observe({ actor, rule, event }: Transition): void {
    if (rule !== 'learn' && rule !== 'learn-decision') return;
    const { message } = event as unknown as { message: { slot: number; value: string } };
    const { slot, value } = message;
    const known = this.chosen.get(slot);
    if (known === undefined) {
      this.chosen.set(slot, value);
      this.effects.moved += changesIn([{ slot, value }]).length;
    } else if (known !== value)
      this.fail(
        'agreement',
        `in slot ${slot} ${actor} takes ${value} for chosen, where another took ${known}`,
      );
  }

  private checkLinearizability(): void {
    if (this.wrong) return;
    const { violation, verdict } = checkHistory(operationsOf(this.clients.history));
    if (violation) this.fail('linearizability', ...explain(violation));
    else if (verdict === 'incomplete') this.fail(UNDECIDED, 'the search was given up');
  }

  private fail(what: Wrong, ...told: readonly string[]): void {
    this.wrong ??= { what, told };
  }

  private outcome(): Outcome {
    const { wrong, network, notes, chosen, effects } = this;
    const { history } = this.clients;
    for (const line of history) this.trace.update(`${JSON.stringify(line)}\n`);
    this.trace.update(JSON.stringify(wrong));
    return {
      wrong,
      history,
      digest: this.trace.digest('hex'),
      milliseconds: Math.round(this.scheduler.now),
      count: {
        messages: network.sent,
        writes: notes.write,
        starts: notes.start,
        slots: chosen.size,
      },
      effects,
    };
  }
}

function keysOf(command: ClientRequest['command']): readonly string[] {
  if ('key' in command) return [command.key];
  if ('keys' in command) return command.keys;
  return 'pairs' in command ? command.pairs.map(([key]) => key) : [];
}
