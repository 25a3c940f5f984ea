/** Descriptions of the lines of a trace, and of the reason why one is refused. */

import type { TraceLine, TraceMessage } from '../../systems/trace-format.ts';
import { complete, eventOf, explainerOf, type Local } from './explainer.ts';
import { keyOf } from './network.ts';
import type { Event, Participant, Participants } from './participants.ts';
import type { RunState, Stuck } from './run.ts';

/** The events of timers, in words. */
const TIMERS = {
  heartbeat: 'fires its heartbeat timer',
  resent: 'repeats its requests',
  asked: 'requests missing decisions',
  truncated: 'truncates its log',
};

/** Describes a line. */
export function describeLine({ byName, show }: Participants, line: TraceLine): string {
  const messages = (list: readonly TraceMessage[]) =>
    list.length === 0 ? 'nothing' : list.map((message) => show(complete(message))).join(' and ');
  const who = `${byName.get(line.actor)?.role ?? 'actor'} ${line.actor}`;
  const sending = 'sent' in line && line.sent !== undefined ? `, and sends ${messages(line.sent)}` : '';
  switch (line.event) {
    case 'received':
      return `${who} receives ${messages([line.message])} from ${line.message.from}${sending}`;
    case 'timed-out':
      return `${who} begins a ballot${line.value === undefined ? '' : ` for ${line.value}`}${sending}`;
    case 'requested':
      return `${who} receives a request for ${line.value}${sending}`;
    case 'sent':
      return `${who} has sent ${messages(line.sent)}`;
    case 'persisted':
      return `${who} has written ${line.persisted ? show(line.persisted) : 'its state'}`;
    case 'crashed':
      return `${who} crashes`;
    case 'restarted':
      return `${who} restarts${line.state ? ` with ${show(line.state)}` : ''}`;
    case 'learned':
      return `${who} has learned ${line.value}${line.slot === undefined ? '' : ` in slot ${line.slot}`}`;
    case 'applied':
      return `${who} has applied its log up to slot ${line.slot}${line.value === undefined ? '' : `, where ${line.value} is chosen`}`;
    default:
      return `${who} ${TIMERS[line.event]}${sending}`;
  }
}

/** Describes a hidden step. */
export function describeHidden(
  participants: Participants,
  before: RunState,
  actor: string,
  event: Event,
): string {
  const participant = participants.byName.get(actor) as Participant;
  if (event.type === 'restart') return `${participant.role} ${participant.actor} crashes and restarts`;
  if (event.type === 'write') return `${participant.role} ${participant.actor} writes its state to the disk`;
  return participants.describe(participant, (before.locals.get(actor) as Local).state, event);
}

/** The reason why a line is not explained; `root` is the line that causes it, if it is another. */
export function reasonOf(participants: Participants, stuck: Stuck, root: Stuck): string {
  const { why } = stuck;
  if (!('waitsFor' in why)) return why.because;
  const { message } = why.waitsFor;
  const missing = `${message.from} has not sent ${participants.show(complete(message))} to it`;
  if (root === stuck) return missing;
  return `${missing}; at ${root.line.place} there is no explanation of ${describeLine(participants, root.line.entry)}: ${reasonOf(participants, root, root)}`;
}

/** Allowed steps listed at most. */
const MOST_NAMED = 5;

/** The steps that an actor could have taken instead of the recorded one. */
export function allowedSteps(participants: Participants, run: RunState, { why, line }: Stuck): string[] {
  const { actor } = line.entry;
  const participant = participants.byName.get(actor) as Participant;
  const local = run.locals.get(actor) as Local;
  if (!('waitsFor' in why)) {
    if (why.instead === undefined) return [];
    const event = local.down ? undefined : eventOf(line.entry);
    return [
      event ? `${participants.describe(participant, local.state, event)}: ${why.instead}` : why.instead,
    ];
  }
  const explainer = explainerOf(participants, actor);
  const found: string[] = [];
  const seen = new Set<string>();
  for (const message of run.network.receivable(actor)) {
    if (found.length >= MOST_NAMED) break;
    const key = keyOf(message);
    const event = { type: 'receive', message };
    const explanation = seen.has(key) || local.down ? undefined : explainer.hidden(local, event, run.network);
    seen.add(key);
    if (!explanation || !('local' in explanation)) continue;
    const changes = explanation.local.state !== local.state || explanation.release.length > 0;
    if (changes) found.push(participants.describe(participant, local.state, event));
  }
  return found;
}
