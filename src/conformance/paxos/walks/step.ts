/** One step of a run of Paxos or Multi-Paxos, as far as it can be seen from outside the actor. */

import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import type { Replicated } from '../../../../spec/index.ts';
import type { ClientEvent } from '../../../../spec/multi-paxos/full/states.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { truncateText } from '../../../support/brief.ts';
import type { AnyEvent, AnyMessage } from '../../programs/local-state.ts';
import { describeRoleEvent, showAddressedMessage, showAnyMessage } from '../../programs/show.ts';

/** A crash with `lost` also undoes the actor's last write. */
export type RunEvent = AnyEvent | ClientEvent | { readonly type: 'crash'; readonly lost?: true };

export interface Outcome {
  readonly send: readonly AnyMessage[];
  /** Whether one of Synod's own learners has learned a value. */
  readonly learned?: boolean;
  /** Whether a program's learner has reported the same state as before the step. */
  readonly isIgnored?: boolean;
  /** The log of a replica after the step. */
  readonly log?: Replicated | undefined;
}

export interface Step extends Outcome {
  readonly actor: string;
  readonly event: RunEvent;
}

/** Takes the steps of one actor in one run. */
export type Player = (event: RunEvent) => Outcome;

export type MessageOf<T extends AnyMessage['type']> = Extract<AnyMessage, { type: T }>;

/** The step that is to blame for a violation. Both texts continue a sentence that starts with the actor's name. */
export interface Cause {
  readonly step: Step;
  /** The slot that matters, if the messages of the other slots can be left out of the explanation. */
  readonly slot?: number;
  /** The step in which the actor took on the duty. A restart in between is then to blame instead of `step`. */
  readonly since?: Step | undefined;
  readonly did: string;
  /** Follows the word "should". */
  readonly should: string;
  /** Whether the step is a timeout at which the actor has sent no prepare request, or has repeated its last one. */
  readonly mayBeWaiting?: boolean;
}

/** Single-decree Paxos is treated as a log with one slot. */
export const slotOf = (message: object): number => ('slot' in message ? (message.slot as number) : 1);

export const inSlot = (message: object): string => ('slot' in message ? ` in slot ${message.slot}` : '');

export const listReceived = (steps: readonly Step[]): AnyMessage[] =>
  steps.flatMap(({ event }) => (event.type === 'receive' ? [event.message] : []));

/** With `flatMap`, this function would take a tenth of the check of a leader. */
export function listSent(steps: readonly Outcome[]): AnyMessage[] {
  const sent: AnyMessage[] = [];
  for (const { send } of steps) for (const message of send) sent.push(message);
  return sent;
}

export function findHighestBallot(steps: readonly Outcome[]): Ballot | null {
  const ballots = selectByType(listSent(steps), 'prepare').map(({ ballot }) => ballot);
  return ballots.sort(compareBallots).at(-1) ?? null;
}

/** Returns the promises for one ballot among some messages. */
export const selectPromises = (
  messages: readonly AnyMessage[],
  ballot: Ballot | null,
): MessageOf<'promise'>[] =>
  selectByType(messages, 'promise').filter((promise) => compareBallots(promise.ballot, ballot) === 0);

export const listSenders = (messages: readonly AnyMessage[]): string[] =>
  [...new Set(messages.map(({ from }) => from))].sort();

/** Returns the steps of one actor since its last restart. */
export function listSinceRestart(steps: readonly Step[], actor: string): Step[] {
  const own = steps.filter((step) => step.actor === actor);
  return own.slice(own.findLastIndex(({ event }) => event.type === 'crash') + 1);
}

export const startsBallot = ({ event }: Step): boolean => event.type === 'start' || event.type === 'time-out';

/** One step may send a whole log. */
const MAX_SHOWN_CHARS = 600;

/** @param hasChanges whether the acceptors can change, so that the recipients of a request matter */
export function showMessages(messages: readonly AnyMessage[], hasChanges = false): string {
  const texts = messages.map(hasChanges ? showAddressedMessage : showAnyMessage);
  return truncateText(texts.join('; '), MAX_SHOWN_CHARS) || 'nothing';
}

/** Describes an event as a phrase that follows the name of the actor. */
export function describeEvent(event: RunEvent): string {
  if (event.type === 'crash') return `crashes and restarts${event.lost ? ' without its last write' : ''}`;
  return event.type === 'invoke'
    ? 'begins a request'
    : truncateText(describeRoleEvent(event), MAX_SHOWN_CHARS);
}

/** A cause names at most this many events, since the run above it has them all. */
const MAX_EVENTS_IN_A_CAUSE = 8;

/** Returns the first sentences of a cause, one for each event. */
export function describeHistory(actor: string, events: readonly RunEvent[]): string[] {
  const opening = events.length > MAX_EVENTS_IN_A_CAUSE ? 'After earlier steps, ' : '';
  return events
    .slice(-MAX_EVENTS_IN_A_CAUSE)
    .map((event, index) => `${index === 0 ? opening : ''}${actor} ${describeEvent(event)}.`);
}
