import type { AnyMessage } from './local-state.ts';

/**
 * A program does not say which rule fired, so the rule is inferred from the type of message that it sends.
 */
const RULE_BY_MESSAGE_TYPE: Readonly<Partial<Record<AnyMessage['type'], string>>> = {
  prepare: '1a',
  promise: '1b',
  accept: '2a',
  accepted: '2b',
  nack: 'nack',
  decision: 'learn',
  confirmed: 'confirm',
};
/** The rule name for a step that changes the state and sends nothing. */
const SILENT_CHANGE_RULE = 'silent change';

/** Names a program's step after the first message that it sends. Returns null if the step does nothing. */
export function inferRule([firstMessage]: readonly AnyMessage[], hasStateChanged: boolean): string | null {
  if (!firstMessage) return hasStateChanged ? SILENT_CHANGE_RULE : null;
  return typeof firstMessage.type === 'string'
    ? (RULE_BY_MESSAGE_TYPE[firstMessage.type] ?? firstMessage.type)
    : 'message';
}
