/** A run of Raft servers without tables. Its events and properties are those of the system that a search explores. */
import { canonical, describeStep } from '../../../model-check/internal.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { type AnswerCheck, type LiveCluster, LiveRun, type LiveStep } from '../servers/live-run.ts';
import { SystemJudge } from '../servers/system-judge.ts';
import type { Cluster, ExternalServerEvent, ServerMessage } from './cluster.ts';
import type { RaftServer } from './raft-server.ts';
import { type Applied, checkAnswer, findNewlyApplied } from './reads.ts';
import type { ServerSystem } from './system.ts';

export type RaftStep = LiveStep<RaftServerState, ServerMessage, ExternalServerEvent>;

export interface RaftCluster extends LiveCluster<RaftServer> {
  readonly description: Cluster;
  readonly system: ServerSystem;
  /** How many events of a type may change the state of each server, for the types that have such a bound. */
  readonly budgets: ReadonlyMap<string, number>;
}

export class RaftRun extends LiveRun<RaftServerState, ServerMessage, ExternalServerEvent> {
  private readonly cluster: RaftCluster;
  private systemJudge: SystemJudge<RaftServerState, ServerMessage, ExternalServerEvent> | undefined;
  /** The applied command with the highest index. */
  private latestApplied: Applied | undefined;

  constructor(cluster: RaftCluster) {
    super(cluster);
    this.cluster = cluster;
  }

  protected listEvents(actor: string): ExternalServerEvent[] {
    const { system, budgets } = this.cluster;
    const events = system.actors[this.names.indexOf(actor)]!.internal!(this.stateOf(actor));
    if (budgets.size === 0) return [...events];
    return events.filter(
      ({ type }) => !budgets.has(type) || this.countChanges(actor, type) < budgets.get(type)!,
    );
  }

  protected judge(step?: RaftStep): void {
    // Many steps only drop a late message.
    if (step && step.after === step.before && step.sent.length === 0) return;
    const { system, description, checksReads } = this.cluster;
    this.systemJudge ??= new SystemJudge(
      system,
      this.names.map((name) => [name, this.stateOf(name)] as const),
    );
    const judged =
      step &&
      this.systemJudge.advance(step.actor, step.event, step.after, step.sent as readonly ServerMessage[]);
    this.systemJudge.check(judged, this.violated, this.reachedGoals);
    const applied = step && checksReads && findNewlyApplied(description, step);
    if (applied && applied.index > (this.latestApplied?.index ?? 0)) this.latestApplied = applied;
  }

  protected expectAnswer(): AnswerCheck<RaftServerState, ServerMessage, ExternalServerEvent> {
    const required = this.latestApplied;
    return (step, index) => checkAnswer(this.cluster.description, step, toIndex(index), required);
  }

  protected describe({ actor, event, before, after, answers }: RaftStep) {
    const locals = { before: { state: before, sent: [] }, after: { state: after, sent: [] } };
    const steps = [{ actor, role: 'server', event, rule: event.type, ...locals }];
    const { text, changed } = describeStep(this.cluster.system, { steps }, /* stepNumber */ 0);
    const answered = answers.map(
      ([id, index]) => `answers the read ${canonical(id)} at index ${toIndex(index)}`,
    );
    return { changed, text: [text, ...answered].join(', and ') };
  }

  protected createUnjudged(): RaftRun {
    const system = { ...this.cluster.system, observers: [], properties: [], coverageGoals: [] };
    return new RaftRun({ ...this.cluster, system, checksReads: false });
  }

  private countChanges(server: string, type: string): number {
    const isChange = ({ actor, event, before, after }: RaftStep) =>
      actor === server && event.type === type && before !== after;
    return this.moves.filter(isChange).length;
  }
}

/** A server that has applied nothing may answer with null or -1. */
const toIndex = (answer: number | null): number => Math.max(answer ?? 0, 0);
