/** A run of whole servers without tables: each step is one call, and is judged at once. */
import {
  type Counterexample,
  type CounterexampleStep,
  type Envelope,
  isSameJson,
  type Move,
  type Send,
  type SteeredRun,
  type StepEvent,
} from '../../../model-check/internal.ts';
import { getOrAdd } from '../../support/collections.ts';
import { createHeapError, isHeapNearlyFull } from '../programs/heap.ts';
import { inferRule } from '../programs/infer-rule.ts';
import { type AnyMessage, type ExternalResponse, eventToInput } from '../programs/local-state.ts';
import { ProgramError } from '../programs/protocol-client.ts';
import { blameProgram, MAX_REPEATED_STEPS } from '../programs/repeat-run.ts';
import { describeChangedResponse, showRoleInput } from '../programs/show.ts';
import { WELL_BEHAVED } from '../programs/well-behaved.ts';
import type { AnyServerEvent, LiveServer } from './live-server.ts';

export interface LiveStep<S, M, E> extends Move<M, E> {
  readonly before: S;
  readonly after: S;
  readonly sent: readonly AnyMessage[];
}

export interface LiveCluster<Server> {
  readonly servers: ReadonlyMap<string, Server>;
  readonly crashBudget: number;
  /** Called if a server hangs. Each further run would wait for the whole timeout again. */
  readonly onHang: () => void;
}

export interface Violation {
  readonly name: string;
  readonly kind: string;
  readonly statement: string;
  readonly facts: string;
}

const RESET_HINT =
  'Either "reset" leaves something of an earlier run behind, such as the disk or a global variable, or the server depends on the time, on random numbers, on the order of a map or on threads';

/** Measuring the heap takes longer than a step of a function. */
const STEPS_PER_HEAP_CHECK = 8;

export abstract class LiveRun<S, M extends Envelope, E extends AnyServerEvent>
  implements SteeredRun<S, M, E>
{
  readonly actors: SteeredRun<S, M, E>['actors'];
  readonly moves: LiveStep<S, M, E>[] = [];
  readonly sends: Send<M, E>[] = [];
  readonly undelivered = new Set<Send<M, E>>();
  readonly violated: Violation[] = [];
  readonly reachedGoals = new Set<{ readonly name: string }>();
  readonly firedRules = new Set<string>();
  protected readonly names: readonly string[];
  private readonly live: LiveCluster<LiveServer<S>>;
  private readonly states = new Map<string, S>();
  /** The sends on ordered links that can still arrive, by recipient. Undefined for the unordered network. */
  private readonly inTransit: Map<string, Send<M, E>[]> | undefined;
  private crashCount = 0;
  private hasHung = false;

  constructor(cluster: LiveCluster<LiveServer<S>>) {
    this.live = cluster;
    this.names = [...cluster.servers.keys()];
    this.actors = this.names.map((name) => ({ name, role: 'server' }));
    this.inTransit = [...cluster.servers.values()].some(({ hello }) => hello.orderedLinks)
      ? new Map()
      : undefined;
  }

  /** Returns the events that a server can start by itself, apart from a crash. */
  protected abstract listEvents(actor: string): E[];

  /** Adds to `violated` and `reachedGoals` after a step, or without a step, after the start. */
  protected abstract judge(step?: LiveStep<S, M, E>): void;

  protected abstract describe(step: LiveStep<S, M, E>, rule: string): string;

  /** Returns a run of the same servers that has not begun, and checks no property. */
  protected abstract createUnjudged(): LiveRun<S, M, E>;

  /** Resets the servers, which ends the use of the previous run. */
  async begin(needsNewProcesses = false): Promise<this> {
    for (const [name, server] of this.live.servers) {
      if (!this.isOver)
        await server.reset(needsNewProcesses).catch((error) => this.noteFailure(name, undefined, error));
      this.states.set(name, server.observed);
    }
    if (!this.isOver) this.judge();
    return this;
  }

  get length(): number {
    return this.moves.length;
  }

  get hasOrderedLinks(): boolean {
    return this.inTransit !== undefined;
  }

  get isInProcess(): boolean {
    return [...this.live.servers.values()].some(({ options }) => options.createServer);
  }

  get isOver(): boolean {
    return this.violated.length > 0;
  }

  stateOf(actor: string): S {
    return this.states.get(actor) as S;
  }

  listOwnEvents(actor: string): StepEvent<M, E>[] {
    const events: StepEvent<M, E>[] = this.listEvents(actor);
    if (this.mayCrash(actor)) events.push({ type: 'crash', actors: [actor] });
    return events;
  }

  take(actor: string, event: StepEvent<M, E>): false | Promise<true> {
    if (this.isOver || !this.listOwnEvents(actor).some((own) => isSameJson(own, event))) return false;
    if (event.type === 'crash') {
      this.crashCount += 1;
      this.inTransit?.delete(actor);
    }
    return this.takeStep(actor, event);
  }

  deliver(send: Send<M, E>): false | Promise<true> {
    const { to, message } = send;
    this.undelivered.delete(send);
    if (this.isOver) return false;
    if (this.inTransit) {
      const waiting = this.inTransit.get(to) ?? [];
      const position = waiting.indexOf(send);
      if (position === -1) return false;
      const isBehind = (other: Send<M, E>, index: number) =>
        index > position || other.message.from !== message.from;
      this.inTransit.set(to, waiting.filter(isBehind));
    }
    return this.takeStep(to, { type: 'receive', message }, send);
  }

  describeSteps(count: number): CounterexampleStep[] {
    return this.moves.slice(0, count).map((move, index) => {
      const { actor, event, send, sent } = move;
      const rule = nameRule(event, sent);
      const step = {
        number: index + 1,
        actor,
        role: 'server',
        rule,
        event,
        message: send?.message ?? null,
        sent: sent.filter(({ to }) => to.length > 0),
        changed: [],
        text: this.describe(move, rule),
      };
      return step as unknown as CounterexampleStep;
    });
  }

  describeViolation(property: string): Counterexample {
    const { statement, facts } = this.violated.find(({ name }) => name === property)!;
    return { property, statement, length: this.length, steps: this.describeSteps(this.length), facts };
  }

  /** Gives the servers their inputs again, and returns the run up to a response that differs. */
  async repeat(shown?: Counterexample): Promise<Counterexample | undefined> {
    const isFailure = shown?.property === WELL_BEHAVED.name;
    // A function fails once more, so that its latest exception is that of the shown run.
    if (isFailure && (!this.isInProcess || this.hasHung)) return undefined;
    const again = await this.createUnjudged().begin(/* needsNewProcesses */ shown !== undefined);
    for (const step of this.moves.slice(0, shown?.length ?? MAX_REPEATED_STEPS)) {
      if (again.isOver) break;
      const { actor, event } = step;
      await again.takeStep(actor, event);
      const [actual, expected] = [again.moves.at(-1)!, step].map(toResponse);
      if (again.isOver || isSameJson(actual, expected)) continue;
      again.fail(actor, event, `${describeChangedResponse(actual!, expected!, 'server')}. ${RESET_HINT}`);
    }
    const [failure] = again.violated;
    return failure && !isFailure ? blameProgram(this.describeSteps(again.length), failure.facts) : undefined;
  }

  /** Gives the servers their inputs again, with a restart after each, and returns whether all responses are the same. */
  async isSameWithRestarts(): Promise<boolean> {
    const again = await this.createUnjudged().begin();
    for (const step of this.moves) {
      await again.takeStep(step.actor, step.event);
      if (!isSameJson(toResponse(again.moves.at(-1)!), toResponse(step))) return false;
      await again.takeStep(step.actor, { type: 'crash', actors: [step.actor] });
      if (again.isOver) return false;
    }
    return true;
  }

  protected mayCrash(actor: string): boolean {
    return this.crashCount < this.live.crashBudget && this.live.servers.get(actor)!.hello.restart;
  }

  protected fail(actor: string, event: StepEvent<M, E> | undefined, problem: string): void {
    const { adaptedProtocol } = this.live.servers.get(actor)!.options;
    const input = event && eventToInput(event as never);
    const when = input
      ? `given ${showRoleInput('server', adaptedProtocol?.translateInput(input) ?? input)}`
      : 'when initialized';
    this.violated.push({ ...WELL_BEHAVED, facts: `${actor}, ${when}, ${problem}` });
  }

  private async takeStep(actor: string, event: StepEvent<M, E>, send?: Send<M, E>): Promise<true> {
    if (this.length % STEPS_PER_HEAP_CHECK === 0 && isHeapNearlyFull()) throw createHeapError();
    const server = this.live.servers.get(actor)!;
    const before = this.stateOf(actor);
    let sent: readonly AnyMessage[] | undefined;
    try {
      sent = await server.take(event);
    } catch (error) {
      this.noteFailure(actor, event, error);
    }
    const after = sent ? server.observed : before;
    const step = { actor, event, send, isIdle: false, before, after, sent: sent ?? [] };
    this.moves.push(step);
    this.states.set(actor, after);
    this.firedRules.add(nameRule(event, step.sent));
    const firstSend = this.sends.length;
    for (const message of step.sent)
      for (const to of message.to) this.addSend(message as unknown as M, to, step, firstSend);
    if (sent) this.judge(step);
    return true;
  }

  private addSend(message: M, to: string, sentBy: Move<M, E>, firstSend: number): void {
    const { sends } = this;
    let position = 0;
    for (let index = firstSend; index < sends.length; index++) if (sends[index]?.to === to) position += 1;
    const send = { message, to, sentBy, position };
    sends.push(send);
    this.undelivered.add(send);
    if (this.inTransit) getOrAdd(this.inTransit, to, () => []).push(send);
  }

  private noteFailure(actor: string, event: StepEvent<M, E> | undefined, error: unknown): void {
    if (!(error instanceof ProgramError)) throw error;
    this.hasHung ||= error.kind === 'hang';
    if (this.hasHung) this.live.onHang();
    this.fail(actor, event, error.message);
  }
}

const toResponse = ({ after, sent }: LiveStep<unknown, unknown, unknown>) =>
  ({ state: after, send: sent }) as ExternalResponse;

const nameRule = ({ type }: AnyServerEvent, sent: readonly AnyMessage[]): string =>
  type === 'crash' ? type : (inferRule(sent, /* hasStateChanged */ true) as string);
