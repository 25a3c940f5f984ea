/** Takes the steps of a run on the user's servers, and records them with the clients' history. A driver chooses the steps. */
import { setImmediate } from 'node:timers/promises';
import { canonical, noteSystemCall } from '../../model-check/internal.ts';
import { Chance } from '../simulation/chance.ts';
import { Scheduler } from '../simulation/scheduler.ts';
import { describeThrownValue, InputError, previewValue } from '../support/input-error.ts';
import { throwIfAbandoned } from '../support/loop-watchdog.ts';
import { Machine, type Surroundings, type Timer } from './machine.ts';
import type { Subject } from './options.ts';
import type { Event, EventOf, Setup, Step } from './steps.ts';
import type { ServiceProperty } from './types.ts';

/** The random streams of a seed. Each step has a stream of its own, so that removing a step changes no other step. */
export const STREAMS = { plan: 0, clocks: 1, network: 2, events: 3, shrinking: 4, firstStep: 16 } as const;

const HASTY_RANGE = 1 / 32;

const USED_OUTSIDE_STEPS =
  "a host is used outside its server's steps; expected servers and their restarts to share no variable, and to wait only for their hosts";

export interface Violation {
  readonly property: ServiceProperty;
  readonly message: string;
  readonly cause?: unknown;
}

/**
 * An operation begins when a server first gets the request, and ends when a server replies. The client could have been
 * that fast, and short operations leave the fewest orders to a wrong service.
 */
export interface Operation {
  readonly client: string;
  readonly seq: number;
  readonly input: string;
  /** The places of the request and the reply in the history. */
  readonly invoked: number;
  returned: number | null;
  /** The step in which a server has refused the request. */
  refusal?: Step;
  readonly firstStep: Step;
  reply?: { readonly output: string; readonly step: Step };
}

/** Decides when messages arrive, timers fire and syncs complete. */
export interface Driver extends Pick<Surroundings, 'send' | 'onTimer' | 'onSync'> {
  /** Returns whether the reply to an operation, or its refusal, reaches the client. */
  passesReply(operation: number, step: Step, isRefusal: boolean): boolean;
}

export class Cluster {
  readonly subject: Subject;
  readonly setup: Setup;
  readonly scheduler = new Scheduler();
  readonly machines: ReadonlyMap<string, Machine>;
  readonly steps: Step[] = [];
  readonly operations = new Map<number, Operation>();
  readonly labels = new Set<string>();
  /** The operator's latest change of members, which replaces all earlier ones. */
  change: { readonly id: number; readonly members: readonly string[]; isDone: boolean };
  completedChanges = 0;
  violation: Violation | undefined;
  /** Whether the run has been ended because of its size. */
  isTooLong = false;
  driver!: Driver;
  /** What each step has done, if the run is repeated for its report. */
  readonly effects: Map<Step, string[]> | undefined;
  private readonly surroundings: Surroundings;
  private readonly latestOperations = new Map<string, Operation>();
  private confirmedMembers: readonly string[];
  private historyLength = 0;
  private nextStepId = 0;
  private running: { readonly machine: Machine; readonly step: Step; chance?: Chance } | undefined;

  constructor(subject: Subject, setup: Setup, isExplained = false) {
    this.subject = subject;
    this.setup = setup;
    const ids = Array.from({ length: setup.members + setup.spares }, (_, index) => `s${index + 1}`);
    this.machines = new Map(ids.map((id) => [id, new Machine(id, this.scheduler)]));
    const chance = new Chance(setup.seed, STREAMS.clocks);
    // A lease is at most risk if its holder's clock is slow and all other clocks are fast.
    const slowest = chance.oneOf(ids);
    const isExtreme = chance.happens(0.7);
    for (const machine of this.machines.values())
      machine.rate = 1 + subject.maxDrift * (isExtreme ? +(machine.id !== slowest) : chance.fraction());
    this.change = { id: 0, members: ids.slice(0, setup.members), isDone: true };
    this.confirmedMembers = this.change.members;
    this.effects = isExplained ? new Map() : undefined;
    this.surroundings = {
      members: this.change.members,
      findCause: (machine, incarnation) => this.findRunningStep(machine, incarnation).id,
      send: (to, event) => {
        if (!this.machines.has(to)) throw new TypeError(`send: ${previewValue(to)}: expected a server's id`);
        this.driver.send(to, event);
      },
      onTimer: (machine, timer) => this.driver.onTimer(machine, timer),
      onSync: (machine) => this.driver.onSync(machine),
      random: () => this.drawFraction(),
      reached: (label) => {
        this.labels.add(label);
        this.noteEffect(`reaches "${label}"`);
      },
      noteEffect: isExplained ? (text) => this.noteEffect(text) : undefined,
    };
  }

  get hasEnded(): boolean {
    return this.violation !== undefined || this.isTooLong;
  }

  /** Lets `drive` take steps, and blames the service for the rejections that it has not handled by then. */
  async watch(drive: () => Promise<void>): Promise<void> {
    const blame = (error: unknown) => this.blame(error);
    process.on('unhandledRejection', blame);
    try {
      await drive();
    } finally {
      await setImmediate();
      process.off('unhandledRejection', blame);
      this.running = undefined;
    }
    const cause = this.violation?.cause;
    if (cause instanceof InputError) throw cause;
  }

  /** Whether a client may send this request, which it may not while it waits for the reply to another. */
  canRequest({ operation: id, client }: EventOf<'request'>): boolean {
    if (this.operations.has(id)) return this.subject.sessions;
    return this.latestOperations.get(client)?.returned !== null;
  }

  /**
   * Takes a step. Await `settle` before the next one.
   *
   * @param id the id that the step had when it was recorded
   */
  take(machine: Machine, event: Event, id: number = this.nextStepId): Step {
    throwIfAbandoned();
    noteSystemCall();
    const step: Step = { id, time: this.scheduler.now, server: machine.id, event };
    this.nextStepId = id + 1;
    this.steps.push(step);
    this.running = { machine, step };
    try {
      const result = this.handle(machine, event);
      if (result instanceof Promise) result.catch((error) => this.blame(error, machine.id));
    } catch (error) {
      this.blame(error, machine.id);
    }
    return step;
  }

  /** Records an exception of the user's code. It replaces a stall, which it may have caused. */
  private blame(cause: unknown, server = 'a server'): void {
    if (this.violation?.property === 'well-behaved') return;
    this.violation = {
      property: 'well-behaved',
      message: `${server} throws: ${describeThrownValue(cause)}`,
      cause,
    };
  }

  private handle(machine: Machine, event: Event): unknown {
    switch (event.type) {
      case 'start':
        return machine.start(this.subject, this.surroundings);
      case 'crash': {
        const { lost, torn } = machine.crash(event.keeps);
        if (lost > 0)
          this.noteEffect(`loses ${lost} of its writes${torn ? ', but keeps a part of the first' : ''}`);
        return;
      }
      case 'receive':
        return machine.server?.receive(event.from, JSON.parse(event.message));
      case 'timer':
        return machine.fire(event as Timer);
      case 'sync':
        return machine.completeSyncs(event.cause);
      case 'request':
        return this.request(machine, event);
      case 'members':
        return this.changeMembers(machine, event);
    }
  }

  private request(machine: Machine, { operation: id, client, input }: EventOf<'request'>): unknown {
    const operation = this.operations.getOrInsertComputed(id, () => {
      const seq = (this.latestOperations.get(client)?.seq ?? 0) + 1;
      const [invoked, firstStep] = [++this.historyLength, this.running!.step];
      const added: Operation = { client, seq, input, invoked, returned: null, firstStep };
      this.latestOperations.set(client, added);
      return added;
    });
    const { incarnation } = machine;
    /** @param output undefined for a refusal */
    const end = (output: string | undefined) => {
      const step = this.findRunningStep(machine, incarnation);
      if (operation.returned !== null || step.lostReplies?.includes(id)) return;
      const isHeard = this.driver.passesReply(id, step, output === undefined);
      if (this.effects) {
        const name = `${client}#${operation.seq}`;
        const effect = output === undefined ? `refuses ${name}` : `replies ${output} to ${name}`;
        this.noteEffect(isHeard ? effect : `${effect}, which the client does not hear`);
      }
      if (!isHeard) {
        step.lostReplies = [...(step.lostReplies ?? []), id];
        return;
      }
      operation.returned = ++this.historyLength;
      if (output === undefined) operation.refusal = step;
      else operation.reply = { output, step };
    };
    return machine.server?.request(
      { client, seq: operation.seq, input: JSON.parse(input) },
      (output) => end(canonical(output ?? null)),
      // A client with a session tries again in any case.
      () => this.subject.sessions || end(undefined),
    );
  }

  private changeMembers(machine: Machine, { change: id, members }: EventOf<'members'>): unknown {
    if (id !== this.change.id) this.change = { id, members, isDone: false };
    const { change } = this;
    const done = () => {
      if (change.isDone) return;
      change.isDone = true;
      if (members.join() !== this.confirmedMembers.join()) this.completedChanges += 1;
      this.confirmedMembers = members;
      this.noteEffect(`says that the members are ${members.join(', ')}`);
    };
    return machine.server?.changeMembers?.([...members], done, id);
  }

  /** A host that is used in another server's step shows that the servers share state, which a real cluster could not. */
  private findRunningStep(machine: Machine, incarnation: number): Step {
    if (this.running?.machine === machine && machine.isAlive(incarnation)) return this.running.step;
    throw new InputError(USED_OUTSIDE_STEPS);
  }

  private drawFraction(): number {
    const { running } = this;
    if (!running) throw new InputError(USED_OUTSIDE_STEPS);
    running.chance ??= new Chance(this.setup.seed, STREAMS.firstStep + running.step.id);
    const isSmall = this.setup.isHasty && running.chance.happens(0.5);
    return running.chance.fraction() * (isSmall ? HASTY_RANGE : 1);
  }

  private noteEffect(text: string): void {
    this.effects?.getOrInsert(this.running!.step, []).push(text);
  }
}
