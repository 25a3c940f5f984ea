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
import { createHeapError, isHeapNearlyFull } from '../programs/heap.ts';
import { inferRule } from '../programs/infer-rule.ts';
import { type AnyMessage, type ExternalResponse, eventToInput } from '../programs/local-state.ts';
import { ProgramError } from '../programs/protocol-client.ts';
import { blameProgram, MAX_REPEATED_STEPS } from '../programs/repeat-run.ts';
import { describeChangedResponse, showRoleInput } from '../programs/show.ts';
import { WELL_BEHAVED } from '../programs/well-behaved.ts';
import {
  type AnyServerEvent,
  type LiveServer,
  NO_OUTPUT,
  type Output,
  toProtocolEvent,
} from './live-server.ts';
import { ANSWERS_READ, createRead, FRESH_READS } from './reads.ts';
import { findSuspicion, type Suspicion } from './witnesses.ts';

export interface LiveStep<S, M, E> extends Move<M, E>, Output {
  readonly before: S;
  readonly after: S;
}

export interface LiveCluster<Server> {
  readonly servers: ReadonlyMap<string, Server>;
  readonly crashBudget: number;
  /** Whether the run checks `fresh-reads`. */
  readonly checksReads: boolean;
  /** Called if a server hangs. Each further run would wait for the whole timeout again. */
  readonly onHang?: () => void;
}

/** Says what is wrong if a step answers a read at the given slot or index. The text follows "s1 answers the read s1r1". */
export type AnswerCheck<S, M, E> = (step: LiveStep<S, M, E>, last: number | null) => string | undefined;

interface Read<S, M, E> {
  /** The position of the move that has requested the read. */
  readonly moveIndex: number;
  readonly check: AnswerCheck<S, M, E> | undefined;
  isAnswered: boolean;
}

/** What a run knows about one of its servers. */
interface Member<S, M, E> {
  readonly server: LiveServer<S>;
  readonly crash: { readonly type: 'crash'; readonly actors: readonly string[] };
  state: S;
  readCount: number;
  /** The events that the server can start in its current state, apart from crashes, once they have been listed. */
  events: StepEvent<M, E>[] | undefined;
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
const STEPS_PER_HEAP_CHECK = 32;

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
  /** The first answer to a read that has too few witnesses. */
  suspicion: Suspicion<M, E> | undefined;
  protected readonly names: readonly string[];
  private readonly live: LiveCluster<LiveServer<S>>;
  private readonly members = new Map<string, Member<S, M, E>>();
  private readonly reads = new Map<string, Read<S, M, E>>();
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

  /** Returns the events that a server can start by itself, apart from reads and crashes. */
  protected abstract listEvents(actor: string): E[];

  /** Adds to `violated` and `reachedGoals` after a step, or without a step, after the start. */
  protected abstract judge(step?: LiveStep<S, M, E>): void;

  /** Notes what the answer to a read must include. It is called before `judge` sees the request. */
  protected abstract expectAnswer(request: LiveStep<S, M, E>): AnswerCheck<S, M, E>;

  protected abstract describe(step: LiveStep<S, M, E>): Pick<CounterexampleStep, 'text' | 'changed'>;

  /** Returns a run of the same servers that has not begun, and checks no property. */
  protected abstract createUnjudged(): LiveRun<S, M, E>;

  /** Resets the servers, which ends the use of the previous run. */
  async begin(needsNewProcesses = false): Promise<this> {
    for (const [name, server] of this.live.servers) {
      if (!this.isOver)
        await server.reset(needsNewProcesses).catch((error) => this.noteFailure(name, undefined, error));
      const crash = { type: 'crash' as const, actors: [name] };
      this.members.set(name, { server, crash, state: server.observed, readCount: 0, events: undefined });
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
    return this.members.get(actor)!.state;
  }

  isAnswered(readId: string): boolean {
    return this.reads.get(readId)?.isAnswered ?? false;
  }

  listOwnEvents(actor: string): StepEvent<M, E>[] {
    const member = this.members.get(actor)!;
    const { server, crash } = member;
    if (!member.events) {
      member.events = this.listEvents(actor);
      if (server.hello.reads) member.events.push(createRead(actor, member.readCount) as unknown as E);
    }
    if (!this.mayCrash(actor)) return member.events;
    return server.mayLoseWrite
      ? [...member.events, crash, { ...crash, lost: true }]
      : [...member.events, crash];
  }

  take(actor: string, event: StepEvent<M, E>): boolean | Promise<true> {
    if (this.isOver || !this.isEnabled(actor, event)) return false;
    if (event.type === 'crash') {
      this.crashCount += 1;
      this.inTransit?.delete(actor);
    }
    return this.takeStep(actor, event);
  }

  deliver(send: Send<M, E>): boolean | Promise<true> {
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
      const step = {
        number: index + 1,
        actor,
        role: 'server',
        rule: nameRule(event, sent),
        event,
        message: send?.message ?? null,
        sent: sent.filter(({ to }) => to.length > 0),
        ...this.describe(move),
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
      if (again.isOver || isSameResponse(actual!, expected!)) continue;
      const difference = describeChangedResponse(actual!, expected!, 'server');
      again.noteFailure(actor, event, new ProgramError('differs', `${difference}. ${RESET_HINT}`));
    }
    const [failure] = again.violated;
    return failure && !isFailure ? blameProgram(this.describeSteps(again.length), failure.facts) : undefined;
  }

  /** Gives the servers their inputs again, with a restart after each, and returns whether all responses are the same. */
  async isSameWithRestarts(): Promise<boolean> {
    const again = await this.createUnjudged().begin();
    for (const step of this.moves) {
      await again.takeStep(step.actor, step.event);
      if (!isSameResponse(toResponse(again.moves.at(-1)!), toResponse(step))) return false;
      await again.takeStep(step.actor, { type: 'crash', actors: [step.actor] });
      if (again.isOver) return false;
    }
    return true;
  }

  protected mayCrash(actor: string): boolean {
    return this.crashCount < this.live.crashBudget && this.members.get(actor)!.server.hello.restart;
  }

  private isEnabled(actor: string, event: StepEvent<M, E>): boolean {
    if (this.members.get(actor)!.events?.includes(event)) return true;
    return this.listOwnEvents(actor).some((own) => own.type === event.type && isSameJson(own, event));
  }

  /** Makes no promise for a server that responds at once, because promises would take much of the time of a step. */
  private takeStep(actor: string, event: StepEvent<M, E>, send?: Send<M, E>): true | Promise<true> {
    if (this.length % STEPS_PER_HEAP_CHECK === 0 && isHeapNearlyFull()) throw createHeapError();
    const member = this.members.get(actor)!;
    let output: Output | Promise<Output> | undefined;
    try {
      output = member.server.take(event);
    } catch (error) {
      this.noteFailure(actor, event, error);
    }
    if (!(output instanceof Promise)) return this.addStep(actor, event, send, output);
    return output.then(
      (arrived) => this.addStep(actor, event, send, arrived),
      (error) => {
        this.noteFailure(actor, event, error);
        return this.addStep(actor, event, send, undefined);
      },
    );
  }

  /** @param output undefined if the server has failed */
  private addStep(
    actor: string,
    event: StepEvent<M, E>,
    send: Send<M, E> | undefined,
    output: Output | undefined,
  ): true {
    const member = this.members.get(actor)!;
    const before = member.state;
    if (output) member.state = member.server.observed;
    if (member.state !== before || !send) member.events = undefined;
    const { sent, answers } = output ?? NO_OUTPUT;
    const step = { actor, event, send, isIdle: false, before, after: member.state, sent, answers };
    this.moves.push(step);
    this.firedRules.add(nameRule(event, sent));
    const firstSend = this.sends.length;
    for (const message of sent)
      for (const to of message.to) this.addSend(message as unknown as M, to, step, firstSend);
    if (!output) return true;
    if (event.type === 'read') this.noteRequest(member, step);
    this.judge(step);
    for (const [id, last] of answers) this.judgeAnswer(step, id, last);
    return true;
  }

  private noteRequest(member: Member<S, M, E>, step: LiveStep<S, M, E>): void {
    member.readCount += 1;
    const check = this.live.checksReads ? this.expectAnswer(step) : undefined;
    this.reads.set(Object(step.event).id, { moveIndex: this.length - 1, check, isAnswered: false });
  }

  private judgeAnswer(step: LiveStep<S, M, E>, id: string, last: number | null): void {
    const read = this.reads.get(id);
    if (!read) {
      const text = `answers the read ${JSON.stringify(id)}, which nobody has requested`;
      this.noteFailure(step.actor, step.event, new ProgramError('malformed', text));
      return;
    }
    read.isAnswered = true;
    if (!read.check) return;
    this.reachedGoals.add(ANSWERS_READ);
    const problem = read.check(step, last);
    if (problem)
      this.violated.push({ ...FRESH_READS, facts: `${step.actor} answers the read ${id} ${problem}` });
    else this.suspicion ??= findSuspicion(this.names, this.moves, read.moveIndex);
  }

  private addSend(message: M, to: string, sentBy: Move<M, E>, firstSend: number): void {
    const { sends } = this;
    let position = 0;
    for (let index = firstSend; index < sends.length; index++) if (sends[index]?.to === to) position += 1;
    const send = { message, to, sentBy, position };
    sends.push(send);
    this.undelivered.add(send);
    if (this.inTransit) this.inTransit.getOrInsertComputed(to, () => []).push(send);
  }

  private noteFailure(actor: string, event: StepEvent<M, E> | undefined, error: unknown): void {
    if (!(error instanceof ProgramError)) throw error;
    this.hasHung ||= error.kind === 'hang';
    if (this.hasHung) this.live.onHang?.();
    const input = event && eventToInput(toProtocolEvent(event) as never);
    const when = input ? `given ${showRoleInput('server', input)}` : 'when initialized';
    const facts = `${actor}, ${when}, ${error.message}`;
    this.live.servers.get(actor)!.findings.push(error.toFinding(actor, facts));
    this.violated.push({ ...WELL_BEHAVED, facts });
  }
}

const toResponse = ({ after, sent, answers }: LiveStep<unknown, unknown, unknown>) =>
  ({ state: { ...(after as object), answers }, send: sent }) as unknown as ExternalResponse;

/** Objects whose keys are slots would make V8 slow down `isSameJson` for all its callers, so their texts are compared first. */
const isSameResponse = (first: ExternalResponse, second: ExternalResponse): boolean =>
  JSON.stringify(first) === JSON.stringify(second) || isSameJson(first, second);

const nameRule = ({ type }: AnyServerEvent, sent: readonly AnyMessage[]): string =>
  type === 'crash' ? type : (inferRule(sent, /* hasStateChanged */ true) as string);
