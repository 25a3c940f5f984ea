/** One random walk of programs and of Synod's own roles, which is recorded and judged step by step. */

import type { Report } from '../../../../model-check/index.ts';
import { type LearnerState, paxosRoles, type Replicated } from '../../../../spec/index.ts';
import { READ } from '../../../../spec/multi-paxos/model/journal.ts';
import { logRoles } from '../../../../spec/multi-paxos/model/multi-paxos.ts';
import { isDecided } from '../../../../spec/multi-paxos/state-machine.ts';
import { fire, type Identity, type Role, restart } from '../../../../spec/role.ts';
import { Network } from '../../../../spec/verification/random/network.ts';
import type { RunningActor } from '../../../../spec/verification/random/run.ts';
import { skipToTarget } from '../../programs/fast-forward.ts';
import { isHeapNearlyFull } from '../../programs/heap.ts';
import type { AnyMessage, Finding } from '../../programs/local-state.ts';
import { type BuiltInRoleName, type Feature, type Self, withListener } from '../../programs/protocol.ts';
import { ProgramError } from '../../programs/protocol-client.ts';
import { WELL_BEHAVED_PROPERTY } from '../../programs/well-behaved.ts';
import type { Labels } from '../setup/labels.ts';
import type { Breach } from './breach.ts';
import { type Cluster, READERS } from './cluster.ts';
import { FEATURE_BY_INPUT, LEADER_TIMERS, type ProbedProgram } from './features.ts';
import { Judge } from './judge.ts';
import { Ledger } from './ledger.ts';
import { type Players, RunStopped } from './players.ts';
import { shareLog } from './shared-log.ts';
import { describeEvent, type Outcome, type Player, type RunEvent, type Step, slotOf } from './step.ts';

/** Ends a run. */
export class Violation extends Error {
  readonly breach: Breach;
  readonly finding: Finding | undefined;

  constructor(breach: Breach, finding?: Finding) {
    super(breach.facts);
    this.breach = breach;
    this.finding = finding;
  }
}

export interface RunSettings {
  readonly cluster: Cluster;
  /** The unusual labels that the cluster has. */
  readonly labels?: Labels;
  /** What a report records of the cluster. */
  readonly origin: NonNullable<Report['largeRun']>;
  /** The program of each actor that has one. */
  readonly programs: ReadonlyMap<string, ProbedProgram>;
  /** The selected properties, or undefined for all. */
  readonly properties: readonly string[] | undefined;
  readonly hasCrashes: boolean;
  readonly hasNacks: boolean;
  /** The limit for the numbers that a staged run makes up. */
  readonly maxInteger: number;
  /** The text that makes some values awkward (awkward.ts). */
  readonly awkwardText?: string | undefined;
  /** Limits the rounds of timers without progress. A stall that is found with this limit needs confirmation. */
  readonly maxIdleRounds?: number;
}

/** Programs may answer one another forever, so during the faults the messages beyond this many in a row are lost. */
const MAX_DELIVERIES = { base: 200, perSlot: 200 };

const MAX_UNREQUESTED_SLOTS = 200;

/**
 * The number of repeated decisions can grow with the log's square. In a longer log, Synod's own roles get none. A
 * program's replica gets those that begin or end a response, because a repetition may be its cue to ask for a gap.
 */
const MAX_SLOTS_WITH_REMINDERS = 100;

export class PortRun {
  /** The steps of an earlier run that had nothing to deliver in this repetition. */
  skippedSteps = 0;
  readonly settings: RunSettings;
  readonly steps: Step[] = [];
  readonly ledger: Ledger;
  readonly network = new Network<AnyMessage>(() => {});
  readonly actors = new Map<string, RunningActor<undefined, RunEvent, AnyMessage>>();
  /** The current log of each replica that has taken a step. */
  readonly logs = new Map<string, Replicated>();
  isLost: (message: AnyMessage, recipient: string) => boolean = () => false;
  /** A directed link whose messages wait. */
  pausedLink: { readonly from: string; readonly to: string; readonly held: AnyMessage[] } | undefined;
  /** The number of steps before the faults ended, and the actors that stay connected. */
  recovery: { readonly after: number; readonly connected: readonly string[] } | undefined;
  readonly players: Players;
  private readonly judge: Judge;
  /** The decisions that are neither the first nor the last of their response. */
  private readonly innerDecisions = new Set<AnyMessage>();
  private firstCause: Breach['cause'];
  private deliveriesInARow = 0;
  private slotsBeforeEvent = 0;

  constructor(settings: RunSettings, players: Players) {
    const { cluster, programs } = settings;
    this.settings = settings;
    this.ledger = new Ledger(cluster.membership);
    this.judge = new Judge(this.ledger, this.steps, cluster.acceptors);
    this.players = players;
    players.beginRun(cluster);
    for (const self of cluster.selves) {
      const program = programs.get(self.id);
      this.network.add(
        this.addActor(
          self.id,
          program
            ? createProgramPlayer(players, program, self)
            : this.withSkip(self, createOwnPlayer(self, this)),
        ),
      );
    }
    for (const id of READERS) this.addActor(id, createReader(id, cluster));
  }

  /** Gives an actor an event, and puts the messages that it sends in transit. */
  trigger(id: string, event: RunEvent): void {
    if (!this.lacksTimer(id, event)) this.triggerIfTolerated(id, event);
  }

  /** Also fires a timer whose probe has failed, because a leader may use that timer for another purpose. */
  triggerIfTolerated(id: string, event: RunEvent): void {
    this.deliveriesInARow = 0;
    this.slotsBeforeEvent = this.ledger.talliesBySlot.size;
    this.network.trigger(this.actors.get(id)!, event);
  }

  deliver(message: AnyMessage, recipient: string): void {
    this.trigger(recipient, { type: 'receive', message } as RunEvent);
  }

  canCrash(id: string): boolean {
    return this.settings.hasCrashes && (this.settings.programs.get(id)?.hello.restart ?? true);
  }

  /** Returns whether all of the actors have a feature. */
  supports(feature: Feature, ids: readonly string[] = [...this.actors.keys()]): boolean {
    return ids.every((id) => !this.settings.programs.get(id)?.lacks.includes(feature));
  }

  lacksTimer(id: string, { type }: RunEvent): boolean {
    return LEADER_TIMERS.includes(type) && !this.supports(FEATURE_BY_INPUT[type]!, [id]);
  }

  appliedBy(replica: string): number {
    return this.logs.get(replica)?.applied ?? 0;
  }

  isSelected(property: string): boolean {
    return this.settings.properties?.includes(property) ?? true;
  }

  /** Returns whether a replica is not given a decision that it has. */
  isSpared(message: AnyMessage, replica: string): boolean {
    const log = this.hasLongLog && this.innerDecisions.has(message) && this.logs.get(replica);
    return log ? isDecided(log, slotOf(message)) : false;
  }

  /** Whether the log has grown further since the last event than any gap, backlog or window can explain. */
  get isLogRunningAway(): boolean {
    const newSlots = this.ledger.talliesBySlot.size - this.slotsBeforeEvent;
    return newSlots > MAX_UNREQUESTED_SLOTS + this.settings.cluster.window + this.ledger.requested.size;
  }

  private get hasLongLog(): boolean {
    return this.ledger.chosenUpTo > MAX_SLOTS_WITH_REMINDERS;
  }

  /**
   * Gives Synod's leader the rule `skip`, on which a program's replica may rely if that leader is among its `peers`.
   * A replica that was written without that rule in mind may also ask for a later gap, so only applied slots count.
   */
  private withSkip({ role }: Self, player: Player): Player {
    const { hasServers, membership } = this.settings.cluster;
    if (role !== 'leader' || !hasServers || membership.changesAfter) return player;
    return (event) => {
      if (event.type !== 'receive' || event.message.type !== 'ask') return player(event);
      const { from, to, after } = event.message;
      // The leader ignores an `ask` of Synod's replica, because proposing the slots again tests an acceptor better.
      if (!this.settings.programs.has(from)) return player(event);
      const last = Math.min(after, this.appliedBy(from));
      return player({ type: 'receive', message: { type: 'truncated', from, to, last } });
    };
  }

  private addActor(id: string, player: Player): RunningActor<undefined, RunEvent, AnyMessage> {
    /** The first decision of each slot that the actor has received since its last restart or ballot. */
    const decisions = new Map<number, AnyMessage>();
    const take = (event: RunEvent) => {
      if (event.type === 'crash' || event.type === 'time-out') decisions.clear();
      return this.canTake(id, event) ? this.takeStep(id, player, event) : [];
    };
    // Each late vote causes a reminder. Those that tell nothing new are lost, or they would use up most of the calls.
    const isNeedless = (message: AnyMessage) => {
      if (message.type !== 'decision') return false;
      const isSparedAll = !this.recovery || (this.hasLongLog && !this.settings.programs.has(id));
      return isSparedAll
        ? decisions.getOrInsertComputed(slotOf(message), () => message) !== message
        : this.isSpared(message, id);
    };
    const isFlooded = (message: AnyMessage) => {
      if (this.recovery) return false;
      const limit = MAX_DELIVERIES.base + MAX_DELIVERIES.perSlot * this.ledger.talliesBySlot.size;
      if (++this.deliveriesInARow <= limit && !this.isLogRunningAway) return false;
      // A decision that is lost has told the actor nothing.
      if (decisions.get(slotOf(message)) === message) decisions.delete(slotOf(message));
      return true;
    };
    const isHeld = (message: AnyMessage) =>
      this.pausedLink?.from === message.from &&
      this.pausedLink.to === id &&
      this.pausedLink.held.push(message);
    const actor = {
      id,
      state: undefined,
      take,
      receive: (message: AnyMessage) =>
        this.isLost(message, id) || isHeld(message) || isNeedless(message) || isFlooded(message)
          ? []
          : take({ type: 'receive', message } as RunEvent),
      crash: () =>
        void take({
          type: 'crash',
          ...(this.settings.programs.get(id)?.hello.writeBehind && { lost: true }),
        }),
    };
    this.actors.set(id, actor);
    return actor;
  }

  private canTake(id: string, event: RunEvent): boolean {
    if (event.type === 'crash') return this.canCrash(id);
    if (event.type === 'receive' && this.players.withholds?.(event.message, id)) return false;
    const { cluster, programs, hasNacks } = this.settings;
    const type = event.type === 'receive' ? event.message.type : event.type;
    if (cluster.hasServers && !this.happensOnServers(id, type)) return false;
    const feature = FEATURE_BY_INPUT[type];
    if (!feature) return true;
    const isTolerated = !programs.get(id)?.failsOn.includes(feature);
    // A proposer that seems to ignore nacks may mistake them for promises.
    if (feature === 'nacks') return hasNacks && isTolerated;
    // A timer that starts a new ballot would hide a stall, and one that deposes the leader would cause a stall.
    if (LEADER_TIMERS.includes(type))
      return isTolerated && !programs.get(id)?.endsBallotOn?.includes(feature);
    // A replica without snapshots could not catch up with a peer that has truncated its log.
    if (type === 'truncate') return this.supports(feature, cluster.learners);
    // A replica may catch up in a way that the probe does not recognize.
    return feature === 'catch-up' ? isTolerated : this.supports(feature, [id]);
  }

  private happensOnServers(id: string, input: string): boolean {
    const { learners } = this.settings.cluster;
    // A leader is among the peers only for the sake of `ask`.
    if (input === 'snapshot') return learners.includes(id);
    if (input !== 'truncate') return true;
    // Slots that only a minority has applied would be lost with that minority.
    return 2 * learners.filter((peer) => this.appliedBy(peer) >= this.appliedBy(id)).length > learners.length;
  }

  private takeStep(actor: string, player: Player, event: RunEvent): readonly AnyMessage[] {
    if (isHeapNearlyFull()) throw new RunStopped({ kind: 'heap-limit' });
    const { log, ...outcome } = this.callPlayer(actor, player, event);
    const step = { actor, event, ...outcome, log: log && shareLog(log, this.logs.get(actor)) };
    this.steps.push(step);
    if (step.log) this.logs.set(actor, step.log);
    for (const breach of this.judge.observe(step)) {
      this.firstCause ??= breach.cause;
      if (this.isSelected(breach.property)) throw new Violation({ ...breach, cause: this.firstCause });
    }
    return this.recovery ? this.sortDecisions(step.send) : step.send;
  }

  /** A response is sorted as text. In that order, nearly every decision would show its recipient a gap in the log. */
  private sortDecisions(messages: readonly AnyMessage[]): AnyMessage[] {
    const lastFirst = messages
      .filter(({ type }) => type === 'decision')
      .sort((a, b) => slotOf(b) - slotOf(a));
    for (const batch of Map.groupBy(lastFirst, ({ to }) => to.join()).values()) {
      for (const decision of batch.slice(1, -1)) this.innerDecisions.add(decision);
    }
    return messages.map((message) =>
      message.type === 'decision' ? (lastFirst.pop() as AnyMessage) : message,
    );
  }

  private callPlayer(actor: string, player: Player, event: RunEvent): Outcome {
    try {
      return player(event);
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      this.steps.push({ actor, event, send: [] });
      const text = `when ${actor} ${describeEvent(event)}, its program ${error.message}`;
      throw new Violation({ property: WELL_BEHAVED_PROPERTY, facts: text }, error.toFinding(actor, text));
    }
  }
}

export function createProgramPlayer(players: Players, program: ProbedProgram, self: Self): Player {
  return players.createPlayer(program.command, program.learnsSilently ? withListener(self) : self);
}

const OWN_ROLES = { ...logRoles, ...paxosRoles, 'log-acceptor': logRoles.acceptor };

function createOwnPlayer(self: Self, { settings: { labels }, logs }: PortRun): Player {
  const role = OWN_ROLES[self.role as BuiltInRoleName] as unknown as Role<
    Identity,
    object,
    RunEvent,
    AnyMessage
  >;
  const election = self.role === 'leader' ? { peers: self.peers ?? [], backOff: 0 } : undefined;
  const context = { ...self, nacks: true, election };
  // With reconfiguration, only a replica can tell a leader about the slots that another replica has truncated.
  const announcesPrefix = () =>
    self.role === 'replica' && self.changesAfter && [...logs.values()].some(({ truncated }) => truncated > 0);
  const announcingContext = { ...context, snapshots: true };
  const transition = skipToTarget(labels?.targetBallots ?? [], (before: object, event: RunEvent) =>
    fire(role, announcesPrefix() ? announcingContext : context, before, event),
  );
  let state = role.initial;
  return (event) => {
    const outcome =
      event.type === 'crash' ? { state: restart(role, state), send: [] } : transition(state, event);
    state = outcome.state;
    const { send } = outcome;
    if (self.role === 'learner') return { send, learned: (state as LearnerState).learned !== null };
    return { send, log: self.role === 'replica' ? (state as Replicated) : undefined };
  };
}

/** Returns a client that only reads, and gives up a pending read when it begins the next. */
function createReader(id: string, { proposers }: Cluster): Player {
  let number = 0;
  return () => ({ send: [{ type: 'read', from: id, to: proposers, number: ++number, query: READ }] });
}
