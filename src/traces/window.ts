import type { ActorId } from '../../spec/index.ts';
import type { TraceBounds } from './bounds.ts';
import { Explainer } from './explainer.ts';
import type { Explanation, ParticipantState } from './explanation.ts';
import type { KeyedMessage } from './network.ts';
import type { AnyRoleEvent, Participants } from './participants.ts';
import { type HiddenStepPlan, type NumberedLine, TraceRun, toGapKey } from './run.ts';

/**
 * The most recent part of a trace, in which hidden steps may still be inserted. The steps before the window
 * are *final*, and are never revised.
 */
export interface TraceWindow {
  /** The run up to the first of these lines. */
  readonly base: TraceRun;
  /** The lines, in the order of the trace. */
  readonly lines: readonly NumberedLine[];
}

/**
 * Replays a window of lines with the hidden steps of a plan, and returns the run. The replay stops early if a
 * line is still unexplained `skew` lines later, since that is the limit on how far a message's receipt may
 * precede its sending. `remember` is the number of messages to keep in memory. The window's base state is not
 * modified.
 */
export function replayWindow(
  participants: Participants,
  { base, lines }: TraceWindow,
  plan: HiddenStepPlan,
  { skew, remember }: TraceBounds,
): TraceRun {
  const run = new TraceRun(participants, remember, base, plan);
  for (const line of lines) {
    if (run.firstUnexplainedLine && run.firstUnexplainedLine.number + skew < line.number) break;
    run.feed(line);
  }
  return run;
}

/**
 * Replays the lines and hidden steps of a single actor, on the assumption that every message it receives
 * has been sent. Returns how far the actor gets, which messages it sends, and every position on the way at
 * which a hidden step could be inserted. The window must hold only the lines of this actor.
 */
export function replayActorAlone(
  participants: Participants,
  { base, lines: actorLines }: TraceWindow,
  actor: ActorId,
  plan: HiddenStepPlan,
) {
  const explainer = new Explainer(participants, actor);
  const firstOrdinal = base.explainedLineCounts.get(actor) as number;
  let local = base.locals.get(actor) as ParticipantState;
  const sent: KeyedMessage[] = [];
  const findRecipients = (key: string) =>
    base.network.recipients(key) ?? sent.find((each) => each.key === key)?.message.to;
  // Each point is before the hidden step `stepIndex` in the gap before line `ordinal`, and has the state
  // there.
  const insertionPoints: { ordinal: number; stepIndex: number; local: ParticipantState }[] = [];
  const lines = actorLines.filter(({ ordinal }) => ordinal >= firstOrdinal);
  // The count includes the lines before the window, so it is also the ordinal of the next line.
  let explainedLineCount = firstOrdinal;

  const tryApply = (explanation: Explanation) => {
    if (!('nextState' in explanation)) return false;
    local = explanation.nextState;
    sent.push(...explanation.releasedMessages);
    return true;
  };
  const tryHiddenSteps = (steps: readonly AnyRoleEvent[]) => {
    // In the first gap, the base state already includes the steps that are final.
    for (
      let stepIndex = explainedLineCount === firstOrdinal ? (base.hiddenStepCounts.get(actor) ?? 0) : 0;
      stepIndex <= steps.length;
      stepIndex++
    ) {
      insertionPoints.push({ ordinal: explainedLineCount, stepIndex, local });
      const event = steps[stepIndex];
      if (event && !tryApply(explainer.explainHiddenStep(local, event))) return false;
    }
    return true;
  };

  while (tryHiddenSteps(plan.get(toGapKey(actor, explainedLineCount)) ?? [])) {
    const line = lines[explainedLineCount - firstOrdinal];
    if (!line || !tryApply(explainer.explainLine(local, line.content, findRecipients))) break;
    explainedLineCount += 1;
  }
  return {
    firstOrdinal,
    insertionPoints,
    explainedLineCount,
    sentKeys: new Set(sent.map(({ key }) => key)),
  };
}
