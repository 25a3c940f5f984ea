/**
 * Builds a run of the specification that explains the lines of a trace.
 *
 * The lines of one node are in order, but the order between nodes is uncertain: the receipt of a message may
 * come before its sending. So each node has a queue of unexplained lines. A line that receives an unsent
 * message blocks its queue until another node sends that message. No backtracking is needed, because the set
 * of sent messages only grows.
 *
 * Lines may wait for one another within a window, the *skew*. The report names the first line after which no
 * explanation exists, given the messages that later lines within the skew may have sent.
 *
 * With `"writes": "told"`, a message is held back until a line says that the state on which it depends is on
 * disk. Learners and replicas may send before they write, because they can learn again what they lose.
 */
import type { ActorId } from '../../spec/index.ts';
import type { TraceLine } from '../systems/trace-format.ts';
import { Explainer, toRoleEvent } from './explainer.ts';
import {
  createInitialParticipantState,
  type Explained,
  type Explanation,
  type ParticipantState,
  type Refused,
  type Waiting,
} from './explanation.ts';
import { Network, toMessageKey } from './network.ts';
import type { AnyMessage, AnyRoleEvent, Participant, Participants } from './participants.ts';

/** A line of a trace, together with its position. */
export interface NumberedLine<E = TraceLine> {
  /**
   * The position of the line in the trace after merging all files. The header, if there is one, is line 1.
   */
  readonly number: number;
  /** The location of the line in its file, for error messages: `run.jsonl: line 17`. */
  readonly place: string;
  /** The index of the line among the lines of the same actor, counted from 0. */
  readonly ordinal: number;
  /** The parsed contents of the line. */
  readonly content: E;
}

/**
 * The *hidden steps* of a run: steps that the actors are assumed to have taken although no line records them
 * (see bridge.ts). The map has the events for each *gap*, the place between two consecutive lines of an
 * actor, by `toGapKey`.
 */
export type HiddenStepPlan = ReadonlyMap<string, readonly AnyRoleEvent[]>;

/** Returns the key of the gap just before the actor's line with the given ordinal. */
export const toGapKey = (actor: ActorId, ordinal: number): string => `${ordinal} ${actor}`;

/** A line that is not explained yet, or never will be, with the reason. */
export interface StuckLine {
  readonly line: NumberedLine;
  readonly reason: Waiting | Refused;
}

/** A step of a run: an explained line or a hidden step. */
export type TraceRunStep = { readonly actor: ActorId } & (
  | { readonly line: NumberedLine }
  | { readonly hidden: AnyRoleEvent }
);

/** Clients are not actors of a trace, so their messages may arrive at any time. */
const CLIENT_MESSAGE_TYPES: readonly string[] = ['request', 'read'];

/**
 * A run that grows as lines are fed to it, and that takes the hidden steps of a fixed `HiddenStepPlan` along
 * the way.
 */
export class TraceRun {
  /** The state of each actor and of its disk. */
  readonly locals: Map<ActorId, ParticipantState>;
  readonly network: Network;
  /** The number of explained lines of each actor, which is also the ordinal of the actor's next line. */
  readonly explainedLineCounts: Map<ActorId, number>;
  /** The number of hidden steps that each actor has taken since its last line. A missing entry means 0. */
  readonly hiddenStepCounts: Map<ActorId, number>;
  /** The steps taken so far, in order, or undefined if this run has no base. */
  readonly recordedSteps: TraceRunStep[] | undefined;
  /** The number of the last line that was fed, or 0 before the first line. */
  lastFedLineNumber = 0;
  private readonly participants: Participants;
  private readonly plan: HiddenStepPlan;
  /** The unexplained lines of each node, in order. */
  private readonly queuesByNode = new Map<string, NumberedLine[]>();
  /** The nodes that wait for a message, by the key of the message. */
  private readonly waitingNodesByKey = new Map<string, Set<string>>();
  /** The first line in the queue of each blocked node, with the reason why it is stuck. */
  private readonly stuckLinesByNode = new Map<string, StuckLine>();
  /** The message that a planned hidden step waits for, by the node of the step's actor. */
  private readonly hiddenStepWaitsByNode = new Map<string, Waiting>();
  /** The unexplained lines of all nodes, in the order of the trace. */
  private readonly unexplainedLines = new Set<NumberedLine>();

  /**
   * Starts a run, and takes the planned hidden steps that come before the first line of each actor.
   *
   * @param remember the number of messages to keep in memory
   * @param base the run to continue, which stays unchanged. Without it, every actor is in its initial state.
   */
  constructor(
    participants: Participants,
    remember: number,
    base?: TraceRun,
    plan: HiddenStepPlan = new Map(),
  ) {
    const all = [...participants.byName.values()];
    this.participants = participants;
    this.locals = new Map(
      base?.locals ?? all.map((each) => [each.actor, createInitialParticipantState(each)]),
    );
    this.network = new Network(remember, base?.network);
    this.explainedLineCounts = new Map(base?.explainedLineCounts ?? all.map(({ actor }) => [actor, 0]));
    this.hiddenStepCounts = new Map(base?.hiddenStepCounts);
    this.plan = plan;
    this.recordedSteps = base && [];
    this.advanceNodes([...new Set(all.map(({ node }) => node))]);
  }

  /** Adds the next line of the trace, and explains all lines that can be explained as a result. */
  feed(line: NumberedLine): void {
    const node = this.nodeOf(line.content.actor);
    this.lastFedLineNumber = line.number;
    this.unexplainedLines.add(line);
    const queue = this.queuesByNode.getOrInsertComputed(node, () => []);
    queue.push(line);
    // If the queue already had a line, the node is blocked, and the new line cannot change that.
    if (queue.length === 1) this.advanceNodes([node]);
  }

  /** Takes a step that another run has already taken from the same state, so the step must be possible. */
  replayStep(step: TraceRunStep): void {
    const explanation = this.explainStep(step);
    if (!('nextState' in explanation)) throw new Error('a step that was explained before cannot be replayed');
    this.applyStep(step, explanation, /* wokenNodes */ new Set());
  }

  /** The first line in the trace that is not explained, or undefined if all lines so far are explained. */
  get firstUnexplainedLine(): NumberedLine | undefined {
    return this.unexplainedLines.values().next().value;
  }

  /**
   * Returns the line at which the actor's node is blocked, if any. The line may be of another actor on that
   * node.
   */
  findStuckLine(actor: ActorId): StuckLine | undefined {
    return this.stuckLinesByNode.get(this.nodeOf(actor));
  }

  /** Returns the message that a planned hidden step on the actor's node waits for, if any. */
  findHiddenStepWait(actor: ActorId): Waiting | undefined {
    return this.hiddenStepWaitsByNode.get(this.nodeOf(actor));
  }

  nodeOf(actor: ActorId): string {
    return this.participants.byName.get(actor)?.node ?? actor;
  }

  /** Tries a step in the current state, without changing the run. */
  private explainStep(step: TraceRunStep): Explanation | Waiting {
    const { actor } = step;
    const local = this.locals.get(actor)!;
    const event = 'line' in step ? toRoleEvent(step.line.content) : step.hidden;
    if (event?.type === 'receive' && !local.isDown) {
      const obstacle = this.checkMessageWasSent(event['message'] as AnyMessage, actor);
      if (obstacle) return obstacle;
    }
    const explainer = new Explainer(this.participants, actor);
    return 'line' in step
      ? explainer.explainLine(local, step.line.content, (key) => this.network.recipients(key))
      : explainer.explainHiddenStep(local, step.hidden);
  }

  /** Returns why an actor cannot receive a message, or not yet. Returns undefined if it can. */
  private checkMessageWasSent(message: AnyMessage, actor: ActorId): Waiting | Refused | undefined {
    const key = toMessageKey(message);
    if (this.network.recipients(key)?.includes(actor)) return undefined;
    if (this.participants.byName.has(message.from)) return { waitsFor: { key, message } };
    if (CLIENT_MESSAGE_TYPES.includes(message.type)) return undefined;
    return {
      because: `${message.from} is not an actor of this trace`,
      instead: 'a message from an actor that the header names',
    };
  }

  /**
   * Explains as many lines of the given nodes as possible, and continues with the nodes that their messages
   * wake.
   */
  private advanceNodes(pendingNodes: string[]): void {
    for (let node = pendingNodes.pop(); node !== undefined; node = pendingNodes.pop()) {
      const wokenNodes = new Set<string>();
      while (this.explainNextLine(node, wokenNodes));
      pendingNodes.push(...wokenNodes);
    }
  }

  /**
   * Takes the hidden steps that are planned next on a node, and then explains the node's next line. Returns
   * false if the node has no next line, or if that line is stuck.
   */
  private explainNextLine(node: string, wokenNodes: Set<string>): boolean {
    this.stuckLinesByNode.delete(node);
    this.hiddenStepWaitsByNode.delete(node);
    if (this.plan.size > 0)
      for (const participant of this.participants.byName.values())
        if (participant.node === node) this.takeHiddenSteps(participant, wokenNodes);

    const line = this.queuesByNode.get(node)?.[0];
    if (!line) return false;

    const { actor } = line.content;
    // A hidden step that is still pending has just failed above. It is tried again in place of the line, so
    // that its failure becomes the reason why the line is stuck.
    const hidden = this.peekHiddenStep(actor);
    const explanation = this.explainStep(hidden ? { actor, hidden } : { actor, line });
    if (!('nextState' in explanation)) {
      const stuck: StuckLine = { line, reason: explanation };
      this.stuckLinesByNode.set(node, stuck);
      if ('waitsFor' in explanation) this.waitForMessage(explanation.waitsFor.key, node);
      return false;
    }

    this.queuesByNode.get(node)?.shift();
    this.unexplainedLines.delete(line);
    this.applyStep({ actor, line }, explanation, wokenNodes);
    return true;
  }

  /**
   * Takes the hidden steps that are planned before an actor's next line, until one of them is not possible.
   * Hidden steps are taken as early as possible. That loses no explanation, because a message that is sent
   * early can still be received late.
   */
  private takeHiddenSteps({ actor, node }: Participant, wokenNodes: Set<string>): void {
    for (let event = this.peekHiddenStep(actor); event; event = this.peekHiddenStep(actor)) {
      const explanation = this.explainStep({ actor, hidden: event });
      if ('waitsFor' in explanation) {
        this.waitForMessage(explanation.waitsFor.key, node);
        this.hiddenStepWaitsByNode.set(node, explanation);
      }
      if (!('nextState' in explanation)) return;
      this.applyStep({ actor, hidden: event }, explanation, wokenNodes);
    }
  }

  /**
   * Returns the event of the next hidden step that is planned before the actor's next line, if there is one.
   */
  private peekHiddenStep(actor: ActorId): AnyRoleEvent | undefined {
    if (this.plan.size === 0) return undefined;
    return this.plan.get(toGapKey(actor, this.explainedLineCounts.get(actor) as number))?.[
      this.hiddenStepCounts.get(actor) ?? 0
    ];
  }

  /**
   * Adds an explained step to the run, and adds the nodes that were waiting for its messages to `wokenNodes`.
   */
  private applyStep(
    step: TraceRunStep,
    { nextState, releasedMessages }: Explained,
    wokenNodes: Set<string>,
  ): void {
    const { actor } = step;
    if ('line' in step) {
      this.hiddenStepCounts.delete(actor);
      this.explainedLineCounts.set(actor, step.line.ordinal + 1);
    } else this.hiddenStepCounts.set(actor, (this.hiddenStepCounts.get(actor) ?? 0) + 1);
    this.locals.set(actor, nextState);
    this.recordedSteps?.push(step);

    for (const sent of releasedMessages) {
      if (!this.network.add(sent)) continue;
      for (const node of this.waitingNodesByKey.get(sent.key) ?? []) wokenNodes.add(node);
      this.waitingNodesByKey.delete(sent.key);
    }
  }

  private waitForMessage(key: string, node: string): void {
    this.waitingNodesByKey.getOrInsertComputed(key, () => new Set<string>()).add(node);
  }
}
