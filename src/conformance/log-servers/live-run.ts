/** A run of Multi-Paxos servers without tables: each step is one call, and is judged at once. */
import {
  type Counterexample,
  type CounterexampleStep,
  type Envelope,
  isSameJson,
  type Move,
  type Send,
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
import { majorityOf, type ServerRun } from './group.ts';
import type { LiveServer } from './live-server.ts';
import { GOALS, HAS_VOTES, type SafetyProperty } from './properties.ts';
import { type ObservedServer, type ServerEvent, toProtocolEvent } from './protocol.ts';
import { describeServerStep, listEvents } from './system.ts';

type RunEvent = StepEvent<Envelope, ServerEvent>;
type ServerSend = Send<Envelope, ServerEvent>;

interface Step extends Move<Envelope, ServerEvent> {
  readonly before: ObservedServer;
  readonly after: ObservedServer;
  readonly sent: readonly AnyMessage[];
}

export interface LiveCluster {
  readonly servers: ReadonlyMap<string, LiveServer>;
  readonly properties: readonly SafetyProperty[];
  readonly crashBudget: number;
  /** Called if a server hangs. Each further run would wait for the whole timeout again. */
  readonly onHang: () => void;
}

const RESET_HINT =
  'Either "reset" leaves something of an earlier run behind, such as the disk or a global variable, or the server depends on the time, on random numbers, on the order of a map or on threads';

export class LiveRun implements ServerRun {
  readonly actors: ServerRun['actors'];
  readonly moves: Step[] = [];
  readonly sends: ServerSend[] = [];
  readonly undelivered = new Set<ServerSend>();
  readonly violated: { name: string; kind: string; statement: string; facts: string }[] = [];
  readonly reachedGoals = new Set<(typeof GOALS)[number]>();
  readonly firedRules = new Set<string>();
  private readonly cluster: LiveCluster;
  private readonly names: readonly string[];
  private readonly states = new Map<string, ObservedServer>();
  /** The sends on ordered links that can still arrive, by recipient. Undefined for the unordered network. */
  private readonly inTransit: Map<string, ServerSend[]> | undefined;
  private crashCount = 0;

  /** Resets the servers, which ends the use of the previous run. */
  constructor(cluster: LiveCluster, needsNewProcesses = false) {
    this.cluster = cluster;
    this.names = [...cluster.servers.keys()];
    this.actors = this.names.map((name) => ({ name, role: 'server' }));
    this.inTransit = [...cluster.servers.values()].some(({ hello }) => hello.orderedLinks)
      ? new Map()
      : undefined;
    for (const [name, server] of cluster.servers) {
      if (!this.isOver) this.catchFailure(name, undefined, () => server.reset(needsNewProcesses));
      this.states.set(name, server.observed);
    }
    if (!this.isOver) this.judge();
  }

  get length(): number {
    return this.moves.length;
  }

  get isOver(): boolean {
    return this.violated.length > 0;
  }

  stateOf(actor: string): ObservedServer {
    return this.states.get(actor) as ObservedServer;
  }

  listOwnEvents(actor: string): RunEvent[] {
    const { servers, crashBudget } = this.cluster;
    const events: RunEvent[] = listEvents(this.names.indexOf(actor), this.stateOf(actor));
    // A server without a disk can recover only from a majority that has kept its state.
    const intact = this.names.filter((name) => name !== actor && !this.stateOf(name).recovering);
    if (
      this.crashCount < crashBudget &&
      servers.get(actor)?.hello.restart &&
      intact.length >= majorityOf(this)
    )
      events.push({ type: 'crash', actors: [actor] });
    return events;
  }

  take(actor: string, event: RunEvent): boolean {
    if (this.isOver || !this.listOwnEvents(actor).some((own) => isSameJson(own, event))) return false;
    if (event.type === 'crash') {
      this.crashCount += 1;
      this.inTransit?.delete(actor);
    }
    this.takeStep(actor, event);
    return true;
  }

  deliver(send: ServerSend): boolean {
    const { to, message } = send;
    this.undelivered.delete(send);
    if (this.isOver) return false;
    if (this.inTransit) {
      const waiting = this.inTransit.get(to) ?? [];
      const position = waiting.indexOf(send);
      if (position === -1) return false;
      const isBehind = (other: ServerSend, index: number) =>
        index > position || other.message.from !== message.from;
      this.inTransit.set(to, waiting.filter(isBehind));
    }
    this.takeStep(to, { type: 'receive', message }, send);
    return true;
  }

  describeSteps(count: number): CounterexampleStep[] {
    return this.moves.slice(0, count).map(({ actor, event, send, before, after, sent }, index) => {
      const rule = nameRule(event, sent);
      const text = describeServerStep({
        actor,
        event,
        rule,
        before: { state: before },
        after: { state: after },
      });
      const message = send?.message ?? null;
      const step = {
        number: index + 1,
        actor,
        role: 'server',
        rule,
        event,
        message,
        sent,
        changed: [],
        text,
      };
      return step as unknown as CounterexampleStep;
    });
  }

  describeViolation(property: string): Counterexample {
    const { statement, facts } = this.violated.find(({ name }) => name === property)!;
    return { property, statement, length: this.length, steps: this.describeSteps(this.length), facts };
  }

  /** Gives the servers their inputs again, and returns the run up to a response that differs. */
  repeat(shown?: Counterexample): Counterexample | undefined {
    if (shown?.property === WELL_BEHAVED.name) return undefined;
    const again = new LiveRun(
      { ...this.cluster, properties: [] },
      /* needsNewProcesses */ shown !== undefined,
    );
    for (const step of this.moves.slice(0, shown?.length ?? MAX_REPEATED_STEPS)) {
      if (again.isOver) break;
      const { actor, event } = step;
      const repeated = again.takeStep(actor, event);
      const [actual, expected] = [repeated, step].map(({ after, sent }) => ({ state: after, send: sent }));
      if (again.isOver || isSameJson(actual, expected)) continue;
      const change = describeChangedResponse(
        actual as never,
        expected as unknown as ExternalResponse,
        'server',
      );
      again.fail(actor, event, `${change}. ${RESET_HINT}`);
    }
    const [failure] = again.violated;
    return failure && blameProgram(this.describeSteps(again.length), failure.facts);
  }

  /** Gives the servers their inputs again, with a restart after each, and returns whether all responses are the same. */
  isSameWithRestarts(): boolean {
    const again = new LiveRun(this.cluster);
    return this.moves.every(({ actor, event, after, sent }) => {
      const repeated = again.takeStep(actor, event);
      again.takeStep(actor, { type: 'crash', actors: [actor] });
      return !again.isOver && isSameJson([repeated.after, repeated.sent], [after, sent]);
    });
  }

  private takeStep(actor: string, event: RunEvent, send?: ServerSend): Step {
    if (isHeapNearlyFull()) throw createHeapError();
    const server = this.cluster.servers.get(actor) as LiveServer;
    const before = this.stateOf(actor);
    const sent = this.catchFailure(actor, event, () => server.take(event));
    const after = sent ? server.observed : before;
    const step: Step = { actor, event, send, isIdle: false, before, after, sent: sent ?? [] };
    this.moves.push(step);
    this.states.set(actor, after);
    this.firedRules.add(nameRule(event, step.sent));
    const firstSend = this.sends.length;
    for (const message of step.sent) for (const to of message.to) this.addSend(message, to, step, firstSend);
    const hasNews =
      after.decided !== before.decided || after.revised !== before.revised || after.votes !== before.votes;
    if (hasNews || after.recovering) this.judge();
    return step;
  }

  private addSend(message: Envelope, to: string, sentBy: Step, firstSend: number): void {
    const { sends } = this;
    let position = 0;
    for (let index = firstSend; index < sends.length; index++) if (sends[index]?.to === to) position += 1;
    const send = { message, to, sentBy, position };
    sends.push(send);
    this.undelivered.add(send);
    if (this.inTransit) getOrAdd(this.inTransit, to, () => []).push(send);
  }

  /** Only a decision, a vote or a recovery can violate a property or reach a goal. */
  private judge(): void {
    const states = [...this.states.values()];
    for (const goal of GOALS)
      if (!this.reachedGoals.has(goal) && states.some(goal.isReached)) this.reachedGoals.add(goal);
    const reportsVotes = this.reachedGoals.has(HAS_VOTES) || this.doAllReportVotes();
    if (reportsVotes && states.some(({ votes }) => Object.keys(votes ?? {}).length > 0))
      this.reachedGoals.add(HAS_VOTES);
    for (const { check, ...property } of this.cluster.properties) {
      if (property.kind === 'lemma' && !reportsVotes) continue;
      const facts = check(this.names, states);
      if (facts !== undefined) this.violated.push({ ...property, facts });
    }
  }

  /** A server may leave out the field `votes` until it has voted, so one server speaks for all that its program plays. */
  private doAllReportVotes(): boolean {
    const servers = [...this.cluster.servers];
    const reporting = servers.filter(([name]) => this.stateOf(name).votes);
    return servers.every(([, { options }]) =>
      reporting.some(([, other]) => other.options.command === options.command),
    );
  }

  private catchFailure<T>(actor: string, event: RunEvent | undefined, call: () => T): T | undefined {
    try {
      return call();
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      if (error.kind === 'hang') this.cluster.onHang();
      this.fail(actor, event, error.message);
      return undefined;
    }
  }

  private fail(actor: string, event: RunEvent | undefined, problem: string): void {
    const input = event && toProtocolEvent(eventToInput(event as never));
    const when = input ? `given ${showRoleInput('server', input)}` : 'when initialized';
    this.violated.push({ ...WELL_BEHAVED, facts: `${actor}, ${when}, ${problem}` });
  }
}

const nameRule = ({ type }: RunEvent, sent: readonly AnyMessage[]): string =>
  type === 'crash' ? type : (inferRule(sent, /* hasStateChanged */ true) as string);
