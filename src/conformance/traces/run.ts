/** A run of the specification that explains the lines of a trace so far. */
import type { ActorId } from '../../../spec/index.ts';
import { getOrAdd } from '../../collections.ts';
import type { TraceLine } from '../../systems/trace-format.ts';
import {
  type Explained,
  type Explanation,
  explainerOf,
  initialLocal,
  type Local,
  type Refused,
  type Waiting,
} from './explainer.ts';
import type { Network } from './network.ts';
import type { Event, Participant, Participants } from './participants.ts';

/** A line with its place. */
export interface Line<E = TraceLine> {
  /** In the order of the files; the header is the first. */
  readonly number: number;
  /** In the files: `run.jsonl: line 17`. */
  readonly place: string;
  /** The number of lines of its actor before it. */
  readonly ordinal: number;
  readonly entry: E;
}

/** Hidden steps, by actor and the ordinal of the line after them. */
export type Plan = ReadonlyMap<string, readonly Event[]>;
export const gap = (actor: ActorId, ordinal: number) => `${ordinal} ${actor}`;

/** A line that is not explained, with the reason. */
export interface Stuck {
  readonly line: Line;
  readonly why: Waiting | Refused;
}

/** The state of a run. */
export interface RunState {
  readonly locals: ReadonlyMap<ActorId, Local>;
  readonly network: Network;
  /** The number of explained lines by actor. */
  readonly done: ReadonlyMap<ActorId, number>;
  /** The number of hidden steps taken before the next line, by actor; none if absent. */
  readonly taken: ReadonlyMap<ActorId, number>;
}

/** A step of a run: an explained line or a hidden step. */
export type RunStep = { readonly actor: ActorId } & ({ readonly line: Line } | { readonly hidden: Event });

export function initialRun(participants: Participants, network: Network): RunState {
  const each = <T>(make: (participant: Participant) => T) =>
    new Map([...participants.byName.values()].map((it) => [it.actor, make(it)]));
  return { locals: each(initialLocal), network, done: each(() => 0), taken: new Map() };
}

export class Run implements RunState {
  readonly locals: Map<ActorId, Local>;
  readonly network: Network;
  readonly done: Map<ActorId, number>;
  readonly taken: Map<ActorId, number>;
  /** The steps of this run, if they are kept. */
  readonly trail: RunStep[] | undefined;
  /** The number of the last line that was fed; 0 if none. */
  fed = 0;
  private readonly participants: Participants;
  private readonly plan: Plan;
  /** The lines that are not explained yet, by node. */
  private readonly queues = new Map<string, Line[]>();
  /** The nodes that wait for a message, by its key. */
  private readonly waiting = new Map<string, Set<string>>();
  private readonly causes = new Map<string, Stuck>();
  /** The messages that hidden steps wait for, by node. */
  private readonly hiddenWaits = new Map<string, Waiting>();
  /** The lines that are not explained yet, in the order of the files. */
  private readonly open = new Set<Line>();

  constructor(participants: Participants, from: RunState, plan: Plan = new Map(), keepsTrail = false) {
    this.participants = participants;
    this.locals = new Map(from.locals);
    this.network = from.network;
    this.done = new Map(from.done);
    this.taken = new Map(from.taken);
    this.plan = plan;
    this.trail = keepsTrail ? [] : undefined;
  }

  /** Adds the next line, and explains all lines that can now be explained. */
  feed(line: Line): void {
    const node = this.nodeOf(line.entry.actor);
    this.fed = line.number;
    this.open.add(line);
    const queue = getOrAdd(this.queues, node, () => []);
    queue.push(line);
    if (queue.length === 1) this.advance([node]);
  }

  /** Takes the hidden steps before the first line. */
  begin(): void {
    this.advance([...new Set([...this.participants.byName.values()].map(({ node }) => node))]);
  }

  /** Takes a step that another run from the same state has taken. */
  repeat(taken: RunStep): void {
    const explanation = this.explain(taken);
    if (!('local' in explanation)) throw new Error('a run cannot be repeated');
    this.record(taken, explanation, new Set());
  }

  /** The first line that is not explained. */
  get front(): Line | undefined {
    return this.open.values().next().value;
  }

  /** The first line of an actor's node that cannot be explained yet, if there is one. */
  stuckAt(actor: ActorId): Stuck | undefined {
    return this.causes.get(this.nodeOf(actor));
  }

  /** The message that a hidden step of an actor's node waits for, if one does. */
  hiddenWaitsAt(actor: ActorId): Waiting | undefined {
    return this.hiddenWaits.get(this.nodeOf(actor));
  }

  nodeOf(actor: ActorId): string {
    return this.participants.byName.get(actor)?.node ?? actor;
  }

  private explain(step: RunStep): Explanation {
    const explainer = explainerOf(this.participants, step.actor);
    const local = this.locals.get(step.actor) as Local;
    return 'line' in step
      ? explainer.line(local, step.line.entry, this.network)
      : explainer.hidden(local, step.hidden, this.network);
  }

  /** Explains the lines of some nodes, and then of those that waited for their messages. */
  private advance(due: string[]): void {
    for (let node = due.pop(); node !== undefined; node = due.pop()) {
      const woken = new Set<string>();
      while (this.next(node, woken));
      due.push(...woken);
    }
  }

  /** Explains the next line of a node, if possible. */
  private next(node: string, woken: Set<string>): boolean {
    this.causes.delete(node);
    this.hiddenWaits.delete(node);
    if (this.plan.size > 0)
      for (const participant of this.participants.byName.values())
        if (participant.node === node) this.takeHidden(participant, woken);
    const line = this.queues.get(node)?.[0];
    if (!line) return false;
    const { actor } = line.entry;
    const hidden = this.nextHidden(actor);
    const explanation = this.explain(hidden ? { actor, hidden } : { actor, line });
    if (!('local' in explanation)) {
      this.causes.set(node, { line, why: explanation });
      if ('waitsFor' in explanation) this.waitFor(explanation.waitsFor.key, node);
      return false;
    }
    this.queues.get(node)?.shift();
    this.open.delete(line);
    this.record({ actor, line }, explanation, woken);
    return true;
  }

  /** Takes hidden steps as early as possible: no other actor could notice a difference. */
  private takeHidden({ actor, node }: Participant, woken: Set<string>): void {
    for (let event = this.nextHidden(actor); event; event = this.nextHidden(actor)) {
      const explanation = this.explain({ actor, hidden: event });
      if ('waitsFor' in explanation) {
        this.waitFor(explanation.waitsFor.key, node);
        this.hiddenWaits.set(node, explanation);
      }
      if (!('local' in explanation)) return;
      this.record({ actor, hidden: event }, explanation, woken);
    }
  }

  private nextHidden(actor: ActorId): Event | undefined {
    if (this.plan.size === 0) return undefined;
    return this.plan.get(gap(actor, this.done.get(actor) as number))?.[this.taken.get(actor) ?? 0];
  }

  private record(taken: RunStep, { local, release }: Explained, woken: Set<string>): void {
    const { actor } = taken;
    if ('line' in taken) {
      this.taken.delete(actor);
      this.done.set(actor, taken.line.ordinal + 1);
    } else this.taken.set(actor, (this.taken.get(actor) ?? 0) + 1);
    this.locals.set(actor, local);
    this.trail?.push(taken);
    for (const sent of release) {
      if (!this.network.add(sent)) continue;
      for (const node of this.waiting.get(sent.key) ?? []) woken.add(node);
      this.waiting.delete(sent.key);
    }
  }

  private waitFor(key: string, node: string): void {
    getOrAdd(this.waiting, key, () => new Set<string>()).add(node);
  }
}
