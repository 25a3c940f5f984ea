/** The events of the actors that `protocol` creates, and their descriptions in counterexamples. */
import { canonical } from '../../json/canonical.ts';
import { actionEventOf, describeStepByDefault, isFault } from '../../report/describe-step.ts';
import type { Break, LocalStep, Outcome } from '../../system/system.ts';
import type { Choice } from './choices.ts';
import type { AnyMessage, Typed } from './types.ts';

/** The event of a `receive` handler (`message`), of a `gather` handler (`messages`), or else of a step. */
export interface HandlerEvent extends Typed {
  /** The name of the step or the gathered type. Present only if that name cannot be the event's `type`. */
  readonly name?: string;
  readonly message?: AnyMessage;
  readonly messages?: readonly AnyMessage[];
  /** Present if gathering everything that one group has sent has the same result as gathering `messages`. */
  readonly isComplete?: true;
  /** The results of the handler's calls of `choose`. Absent if it makes none. */
  readonly choice?: Choice;
}

/** The event types that the checker itself generates. */
const RESERVED_TYPES = ['receive', 'crash', 'action', 'break'];

export const createEvent = (name: string): HandlerEvent =>
  RESERVED_TYPES.includes(name) ? { type: 'step', name } : { type: name };

/** Returns the name of the step, or the type of the messages that the event delivers. */
export const handlerNameOf = ({ type, name, message }: HandlerEvent): string => message?.type ?? name ?? type;

const describeContent = ({ type: _type, from: _from, to: _to, ...content }: AnyMessage) =>
  Object.keys(content).length > 0 ? `: ${canonical(content)}` : '';

export const describeMessage = (message: AnyMessage): string =>
  `${message.type} to ${message.to.join(', ') || 'nobody'}${describeContent(message)}`;

export const describeChoice = (choice: Choice = []): string =>
  choice.length > 0 ? `, choosing ${choice.map(({ value }) => canonical(value)).join(', ')}` : '';

export function describeProtocolStep(step: LocalStep<unknown, AnyMessage, Typed>): string {
  const { actor } = step;
  const action = actionEventOf(step);
  if (action) return `${action.actors[0]}: ${action.name}`;
  const event = step.event as HandlerEvent;
  const { message, messages, choice } = event;
  const chosen = describeChoice(choice);
  if (event.type === 'crash') return `${actor} crashes${chosen}`;
  if (isFault(step)) {
    const { to, dropped } = step.event as Break;
    if (dropped === undefined) return describeStepByDefault(step);
    const lost = dropped as AnyMessage;
    return `the network loses ${lost.type} from ${actor} to ${to}${describeContent(lost)}`;
  }

  if (message)
    return `${actor} receives ${message.type} from ${message.from}${describeContent(message)}${chosen}`;
  if (!messages) return `${actor}: ${handlerNameOf(event)}${chosen}`;
  const senders = [...new Set(messages.map(({ from }) => from))];
  const contents = messages.map(describeContent);
  const details = contents.some(Boolean)
    ? `: ${contents.map((content) => content.slice(2) || '{}').join(', ')}`
    : '';
  return `${actor} has received ${handlerNameOf(event)} from ${senders.join(', ')}${details}${chosen}`;
}

/** One way to handle an event. `outcome` is the handler's exception if it throws. */
export interface Alternative<S> {
  readonly choice: Choice;
  readonly outcome: Outcome<S, AnyMessage> | Error;
}
