/**
 * Builds the texts in a trace report: what a line says, why it is refused, and what would have been allowed.
 */

import type { TraceLine, TraceMessage } from '../systems/trace-format.ts';
import { Explainer, toRoleEvent, toSpecMessage } from './explainer.ts';
import type { ParticipantState } from './explanation.ts';
import { toMessageKey } from './network.ts';
import type { AnyRoleEvent, Participant, Participants } from './participants.ts';
import type { StuckLine, TraceRun } from './run.ts';

/** The description of each timer event, by its name in a trace. */
const TIMER_DESCRIPTIONS = {
  heartbeat: 'fires its heartbeat timer',
  resent: 'repeats its requests',
  asked: 'requests missing decisions',
  truncated: 'truncates its log',
};

/** Returns a sentence that says what a line records, such as "acceptor a1 crashes". */
export function describeLine({ byName, show }: Participants, line: TraceLine): string {
  const showMessages = (messages: readonly TraceMessage[]) =>
    messages.length === 0 ? 'nothing' : messages.map((message) => show(toSpecMessage(message))).join(' and ');
  const subject = `${byName.get(line.actor)?.role ?? 'actor'} ${line.actor}`;
  const sendsClause =
    'sent' in line && line.sent !== undefined ? `, and sends ${showMessages(line.sent)}` : '';

  switch (line.event) {
    case 'received':
      return `${subject} receives ${showMessages([line.message])} from ${line.message.from}${sendsClause}`;
    case 'timed-out':
      return `${subject} starts a ballot${line.value === undefined ? '' : ` for ${line.value}`}${sendsClause}`;
    case 'requested':
      return `${subject} receives a request for ${line.value}${sendsClause}`;
    case 'sent':
      return `${subject} has sent ${showMessages(line.sent)}`;
    case 'persisted':
      return `${subject} has written ${line.persisted ? show(line.persisted) : 'its state'}`;
    case 'crashed':
      return `${subject} crashes`;
    case 'restarted':
      return `${subject} restarts${line.state ? ` with ${show(line.state)}` : ''}`;
    case 'learned':
      return `${subject} has learned ${line.value}${line.slot === undefined ? '' : ` in slot ${line.slot}`}`;
    case 'applied':
      return `${subject} has applied its log up to slot ${line.slot}${line.value === undefined ? '' : `, where ${line.value} is chosen`}`;
    default:
      return `${subject} ${TIMER_DESCRIPTIONS[line.event]}${sendsClause}`;
  }
}

/**
 * Describes a hidden step: a step that no line records, but that the checker has inferred (see bridge.ts).
 */
export function describeHiddenStep(
  participants: Participants,
  stateBefore: TraceRun,
  actor: string,
  event: AnyRoleEvent,
): string {
  const participant = participants.byName.get(actor) as Participant;
  if (event.type === 'restart') return `${participant.role} ${participant.actor} crashes and restarts`;
  if (event.type === 'write') return `${participant.role} ${participant.actor} writes its state to the disk`;
  return participants.describe(participant, (stateBefore.locals.get(actor) as ParticipantState).state, event);
}

/**
 * Describes why a line cannot be explained.
 *
 * @param root the root cause. If `stuck` waits for a message whose sender is stuck too, this is the last line
 * in that chain. Otherwise it is `stuck` itself.
 */
export function describeRefusalReason(participants: Participants, stuck: StuckLine, root: StuckLine): string {
  const { reason } = stuck;
  if (!('waitsFor' in reason)) return reason.because;

  const { message } = reason.waitsFor;
  const notSentText = `${message.from} has not sent ${participants.show(toSpecMessage(message))} to it`;
  if (root === stuck) return notSentText;
  return `${notSentText}; the root cause is at ${root.line.place}, where "${describeLine(participants, root.line.content)}" cannot be explained: ${describeRefusalReason(participants, root, root)}`;
}

/** The limit on the alternative steps that a report lists. */
const MAX_LISTED_STEPS = 5;

/** Describes the steps that an actor could have taken instead of the step that its stuck line records. */
export function describeAllowedSteps(
  participants: Participants,
  run: TraceRun,
  { reason, line }: StuckLine,
): string[] {
  const { actor } = line.content;
  const participant = participants.byName.get(actor) as Participant;
  const local = run.locals.get(actor) as ParticipantState;

  // The line contradicts the actor's role, so describe what the role does instead.
  if (!('waitsFor' in reason)) {
    if (reason.instead === undefined) return [];
    // An actor that has crashed takes no step. `toRoleEvent` also returns undefined for a line that is no
    // step of the role, such as a write.
    const event = local.isDown ? undefined : toRoleEvent(line.content);
    return [
      event ? `${participants.describe(participant, local.state, event)}: ${reason.instead}` : reason.instead,
    ];
  }

  // The line receives a message that was not sent. List the latest sent messages whose receipt would have an
  // effect. Each receipt is tried as a hidden step, which does not change the run.
  const explainer = new Explainer(participants, actor);
  const descriptions: string[] = [];
  const seenKeys = new Set<string>();
  for (const message of run.network.messagesSentTo(actor)) {
    if (descriptions.length >= MAX_LISTED_STEPS) break;
    const key = toMessageKey(message);
    const event = { type: 'receive', message };
    const explanation =
      seenKeys.has(key) || local.isDown ? undefined : explainer.explainHiddenStep(local, event);
    seenKeys.add(key);
    if (!explanation || !('nextState' in explanation)) continue;
    const hasEffect = explanation.nextState.state !== local.state || explanation.releasedMessages.length > 0;
    if (hasEffect) descriptions.push(participants.describe(participant, local.state, event));
  }
  return descriptions;
}
