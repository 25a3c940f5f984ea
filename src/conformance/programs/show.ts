import type { LogMessage, Message } from '../../../spec/index.ts';
import { showLogMessage } from '../../../spec/log/show.ts';
import { showValue } from '../../../spec/proposal.ts';
import { showMessage } from '../../../spec/show.ts';
import { preview } from '../../input-error.ts';
import type { AnyMessage, ExternalAnswer, Input } from './local-state.ts';
import { type ExternalRoleName, hasOurMessages } from './protocol.ts';

/** The messages of other roles than ours have no known meaning, and are shown as JSON. */
export function showInputOf(role: ExternalRoleName, input: Input): string {
  if (hasOurMessages(role) || input === 'restart') return showInput(input);
  return preview(input.type === 'receive' ? input.message : input);
}

/** The inputs that led to a state, each in words. */
export const showPath = (inputs: readonly string[]) =>
  inputs.length === 0 ? 'at first' : `after ${inputs.join('; ')}`;

/** An input in few words: `prepare 1.p1`, `start v1`, `time-out`, `restart`. */
export function showInput(input: Input): string {
  if (input === 'restart') return input;
  if (input.type === 'receive') return showAnyMessage(input.message);
  return 'value' in input ? `${input.type} ${showValue(input.value)}` : input.type;
}

/** A message in few words. */
export function showAnyMessage(message: AnyMessage): string {
  const { type } = message;
  const alone = type === 'prepare' || type === 'promise' || type === 'accept' || type === 'accepted';
  const ofOne =
    type === 'nack' || ((alone || type === 'decision') && !('slot' in message || 'first' in message));
  return ofOne ? showMessage(message as Message) : showLogMessage(message as LogMessage);
}

/** An answer in few words. */
export function showAnswer({ state, send }: ExternalAnswer, role: ExternalRoleName): string {
  const { applied, decided, truncated, machine, sessions } = state;
  const after = 'state' in state ? `state ${preview(state.state)} and ` : '';
  const log = decided ? `log ${preview({ applied, decided, truncated, machine, sessions })} and ` : '';
  const messages = send.map(hasOurMessages(role) ? showAnyMessage : preview);
  return `${after}${log}${messages.join(', ') || 'nothing sent'}`;
}
