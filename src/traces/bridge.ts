/**
 * The search behind `synod trace check --bridge`. It looks for hidden steps, which the real system took
 * without logging them, to explain a line that cannot be explained otherwise. The resulting run is replayed as
 * a whole, so the result "explained" never rests on a guess. Hidden steps are taken as early as possible,
 * because only their own actor could tell the difference.
 *
 * When the run with a `HiddenStepPlan` gets stuck, a few actors are the cause: the actor whose line is
 * refused, or the actors that have not sent an awaited message. Every larger plan that gets further has an
 * additional step of one of these actors. So the search only adds their steps, one at a time, with iterative
 * deepening on the number of added steps.
 */

import type { ActorId } from '../../spec/index.ts';
import type { TraceMessage } from '../systems/trace-format.ts';
import type { TraceBounds } from './bounds.ts';
import { Explainer } from './explainer.ts';
import type { ParticipantState } from './explanation.ts';
import { isUnchanged } from './long-logs.ts';
import { listMessagesInLine, toMessageKey } from './network.ts';
import type { AnyMessage, AnyRoleEvent, Participants } from './participants.ts';
import { type HiddenStepPlan, type NumberedLine, type TraceRun, toGapKey } from './run.ts';
import { replayActorAlone, replayWindow, type TraceWindow } from './window.ts';

/**
 * An actor that needs another hidden step for a stuck run to continue. Exactly one of the two optional fields
 * is set.
 */
interface Cause {
  readonly actor: ActorId;
  /** The key of an awaited message that the actor has to send. */
  readonly neededMessageKey?: string;
  /** The actor's own line that is refused. */
  readonly refusedLine?: NumberedLine;
}

/** A plan with one additional hidden step, rated by replaying only the actor that takes this step. */
interface Candidate {
  readonly plan: HiddenStepPlan;
  /** Whether the step removes the cause: the refused line is explained, or the awaited message is sent. */
  readonly removesCause: boolean;
  /** The number of the actor's lines that are explained with this plan. */
  readonly explainedLineCount: number;
}

/** A single search for the hidden steps that explain one line, the target. */
export class BridgeSearch {
  private readonly participants: Participants;
  private readonly window: TraceWindow;
  private readonly target: NumberedLine;
  private readonly bounds: TraceBounds;
  private readonly linesByActor: ReadonlyMap<ActorId, NumberedLine[]>;
  /** The number of candidate plans tried so far, which `bounds.attempts` limits. */
  private attempts = 0;
  /** The messages that the lines in the window record as sent or received, by message key. */
  private readonly recordedMessages = new Map<string, TraceMessage>();
  /** The values that a hidden step may propose. */
  private readonly candidateValues: string[];

  constructor(participants: Participants, window: TraceWindow, target: NumberedLine, bounds: TraceBounds) {
    this.participants = participants;
    this.window = window;
    this.target = target;
    this.bounds = bounds;
    this.linesByActor = Map.groupBy(window.lines, ({ content }) => content.actor);

    const values = new Set<string>();
    for (const { content } of window.lines) {
      for (const message of listMessagesInLine(content)) {
        this.recordedMessages.set(toMessageKey(message), message);
        if ('value' in message) values.add(message.value);
      }
      if ('value' in content && content.value !== undefined) values.add(content.value);
    }
    // The value of a hidden proposal may not have appeared in any line yet.
    this.candidateValues = [...[...values].slice(-MAX_RECENT_VALUES), UNKNOWN_VALUE];
  }

  /**
   * Finds a plan that explains the target line and all lines before it. Returns the plan with its run, or
   * undefined if there is no such plan within the bounds.
   */
  find(currentPlan: HiddenStepPlan) {
    const { base } = this.window;
    // Hidden steps that were inferred for earlier lines may have been the wrong guess, so the search also
    // starts from a minimal plan. That plan keeps only the steps taken before the window, which are final.
    // `hiddenStepCounts` has their number for the gap in which the window starts.
    const minimalPlan = new Map(
      [...base.hiddenStepCounts].map(([actor, finalStepCount]) => {
        const key = toGapKey(actor, base.explainedLineCounts.get(actor) as number);
        return [key, (currentPlan.get(key) ?? []).slice(0, finalStepCount)] as const;
      }),
    );
    const startingPlans = currentPlan.size > minimalPlan.size ? [currentPlan, minimalPlan] : [currentPlan];

    for (let depth = 1; depth <= MAX_ADDED_STEPS; depth++) {
      for (const startingPlan of startingPlans) {
        const found = this.extendPlan(startingPlan, depth);
        if (found) return found;
        if (this.attempts > this.bounds.attempts) return undefined;
      }
    }
    return undefined;
  }

  /**
   * Searches depth-first for a plan that explains the target, by adding at most `stepsLeft` steps to `plan`.
   */
  private extendPlan(
    plan: HiddenStepPlan,
    stepsLeft: number,
  ): { plan: HiddenStepPlan; run: TraceRun } | undefined {
    const run = replayWindow(this.participants, this.window, plan, this.bounds);
    const { firstUnexplainedLine } = run;
    if (!firstUnexplainedLine || firstUnexplainedLine.number > this.target.number) return { plan, run };
    if (stepsLeft === 0) return undefined;

    const candidates = this.findCauses(run, firstUnexplainedLine.content.actor)
      .values()
      .flatMap((cause) => this.generateCandidates(run, plan, cause, /* mayGuessMessages */ stepsLeft > 1));
    for (const candidate of stepsLeft === 1 ? candidates : sortBestFirst(candidates)) {
      // No further step can follow the last one, so the last step must itself remove the cause.
      if (stepsLeft === 1 && !candidate.removesCause) continue;
      const found = this.extendPlan(candidate.plan, stepsLeft - 1);
      if (found || this.attempts > this.bounds.attempts) return found;
    }
    return undefined;
  }

  /**
   * Returns the actors whose additional step could unblock the node of `actor`. If the node's line is
   * refused, that is the actor of the line. If the node waits for a message, it is the sender of the message,
   * together with the causes that block the sender's node in turn.
   */
  private findCauses(run: TraceRun, actor: ActorId, visitedNodes = new Set<string>()): Cause[] {
    const node = run.nodeOf(actor);
    const stuck = run.findStuckLine(actor);
    // A node without a stuck line may still be blocked, by a planned hidden step that waits for a message.
    const reason = stuck?.reason ?? run.findHiddenStepWait(actor);
    if (!reason || visitedNodes.has(node)) return [];
    visitedNodes.add(node);

    if (!('waitsFor' in reason)) return [{ actor: stuck!.line.content.actor, refusedLine: stuck!.line }];
    const { key, message } = reason.waitsFor;
    return [
      { actor: message.from, neededMessageKey: key },
      ...this.findCauses(run, message.from, visitedNodes),
    ];
  }

  /**
   * Yields every plan that adds one useful hidden step of the cause's actor. A step is useful if it changes
   * the state or sends a new message. Later positions come first.
   */
  private *generateCandidates(
    run: TraceRun,
    plan: HiddenStepPlan,
    cause: Cause,
    mayGuessMessages: boolean,
  ): Generator<Candidate> {
    const { actor, neededMessageKey, refusedLine } = cause;
    const explainer = new Explainer(this.participants, actor);
    const before = this.replayActorAlone(actor, plan);
    // A step that sends the awaited message must not break lines of the sender that are already explained.
    const minExplainedLines = neededMessageKey === undefined ? 0 : before.explainedLineCount;
    const events = this.listPossibleEvents(actor, run, mayGuessMessages);
    const finalStepCount = this.window.base.hiddenStepCounts.get(actor) ?? 0;

    for (const { ordinal, stepIndex, local } of [...before.insertionPoints].reverse()) {
      const key = toGapKey(actor, ordinal);
      const steps = plan.get(key) ?? [];
      // Skip gaps that already have the maximum number of hidden steps (`bounds.bridge`), and positions
      // before steps that are final.
      if (
        steps.length >= this.bounds.bridge ||
        (ordinal === before.firstOrdinal && stepIndex < finalStepCount)
      )
        continue;

      for (const event of events) {
        const explanation = explainer.explainHiddenStep(local, event);
        if (!('nextState' in explanation)) continue;
        // `recipients` returns undefined for a message that has not been sent.
        const sendsNewMessage = explanation.releasedMessages.some(
          (sent) => !run.network.recipients(sent.key),
        );
        if (!sendsNewMessage && !hasStateChanged(explanation.nextState, local)) continue;

        this.attempts += 1;
        if (this.attempts > this.bounds.attempts) return;

        const extendedPlan: HiddenStepPlan = new Map([...plan, [key, steps.toSpliced(stepIndex, 0, event)]]);
        const after = this.replayActorAlone(actor, extendedPlan);
        const removesCause =
          neededMessageKey === undefined
            ? after.explainedLineCount > (refusedLine as NumberedLine).ordinal
            : after.sentKeys.has(neededMessageKey) && after.explainedLineCount >= minExplainedLines;
        yield { plan: extendedPlan, removesCause, explainedLineCount: after.explainedLineCount };
      }
    }
  }

  private replayActorAlone(actor: ActorId, plan: HiddenStepPlan) {
    const actorWindow = { base: this.window.base, lines: this.linesByActor.get(actor) ?? [] };
    return replayActorAlone(this.participants, actorWindow, actor, plan);
  }

  /**
   * Returns the events that are worth trying as a hidden step of an actor: receiving a message, or an
   * internal event.
   *
   * @param mayGuessMessages whether to include messages that only another hidden step could have sent
   */
  private listPossibleEvents(actor: ActorId, run: TraceRun, mayGuessMessages: boolean): AnyRoleEvent[] {
    const messagesByKey = new Map<string, TraceMessage>();
    for (const message of run.network.messagesSentTo(actor)) {
      if (messagesByKey.size >= MAX_RECENT_MESSAGES) break;
      messagesByKey.set(toMessageKey(message), message);
    }
    for (const [key, message] of this.recordedMessages)
      if (this.canReceive(actor, message)) messagesByKey.set(key, message);
    if (mayGuessMessages)
      for (const message of this.guessMessages(run))
        if (this.canReceive(actor, message)) messagesByKey.set(toMessageKey(message), message);

    const receiveEvents = [...messagesByKey.values()].map((message) => ({
      type: 'receive',
      message: { ...message, to: message.to ?? [actor] } as AnyMessage,
    }));
    return [...receiveEvents, ...this.listInternalEvents(actor)];
  }

  /** Returns whether a message comes from another actor of the trace, and may be addressed to `actor`. */
  private canReceive(actor: ActorId, { from, to }: TraceMessage): boolean {
    return from !== actor && this.participants.byName.has(from) && (to === undefined || to.includes(actor));
  }

  /** Returns the events of an actor that need no message: timers, proposals, restarts and disk writes. */
  private listInternalEvents(actor: ActorId): AnyRoleEvent[] {
    const { header } = this.participants;
    const withEachValue = (type: string) => this.candidateValues.map((value) => ({ type, value }));
    const eventsByRole: Readonly<Record<string, readonly AnyRoleEvent[]>> = {
      proposer: withEachValue('start'),
      leader: [{ type: 'time-out' }, { type: 'resend' }, { type: 'beat' }, ...withEachValue('request')],
      replica: [{ type: 'truncate' }, { type: 'catch-up' }],
    };
    const roleEvents = eventsByRole[this.participants.byName.get(actor)?.role ?? ''] ?? [];
    // A write is a step of its own only if the trace logs writes, which its header declares by
    // `"writes": "told"`.
    return [...roleEvents, { type: 'restart' }, ...(header.writes === 'told' ? [{ type: 'write' }] : [])];
  }

  /**
   * Returns the messages that any actor could have sent in one hidden step, from any of its states in the
   * window.
   */
  private guessMessages(run: TraceRun): AnyMessage[] {
    const messagesByKey = new Map<string, AnyMessage>();
    for (const actor of this.participants.byName.keys()) {
      const explainer = new Explainer(this.participants, actor);
      const events = this.listPossibleEvents(actor, run, /* mayGuessMessages */ false);
      const { insertionPoints } = this.replayActorAlone(actor, /* plan */ new Map());
      for (const { local } of insertionPoints) {
        for (const event of events) {
          const explanation = explainer.explainHiddenStep(local, event);
          for (const { key, message } of 'nextState' in explanation ? explanation.releasedMessages : [])
            messagesByKey.set(key, message);
        }
      }
    }
    return [...messagesByKey.values()];
  }
}

/** Puts the candidates that remove their cause first, and breaks ties by the number of explained lines. */
function sortBestFirst(candidates: Iterable<Candidate>): Candidate[] {
  return [...candidates].sort(
    (a, b) => Number(b.removesCause) - Number(a.removesCause) || b.explainedLineCount - a.explainedLineCount,
  );
}

function hasStateChanged(after: ParticipantState, before: ParticipantState): boolean {
  if (after.isDown !== before.isDown || after.unwrittenSteps.length !== before.unwrittenSteps.length)
    return true;
  return (
    (after.state !== before.state && !isUnchanged(before.state, after.state)) ||
    (after.disk !== before.disk && !isUnchanged(before.disk, after.disk))
  );
}

/** The number of recent values in the trace that a hidden step may propose. */
const MAX_RECENT_VALUES = 8;
/** The number of recent messages in the network that a hidden step may receive. */
const MAX_RECENT_MESSAGES = 200;
/** The placeholder for a proposed value that has not appeared in any line. */
const UNKNOWN_VALUE = '(unknown)';
/** The limit on the hidden steps, of all actors together, that are added to explain one line. */
const MAX_ADDED_STEPS = 8;
