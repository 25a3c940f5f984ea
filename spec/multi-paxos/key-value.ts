/** A key-value store as an example of a state machine that the log can replicate. */
import { z } from 'zod';
import type { StateMachine } from './state-machine.ts';

const Key = z.string();
const DECIMAL_INTEGER = /^-?(0|[1-9]\d*)$/;

/** An operation on one key. */
const KeyOperation = z.discriminatedUnion('op', [
  z.strictObject({ op: z.literal('get'), key: Key }),
  /** With `if`, the value is set only if the key is absent, or only if it is present. */
  z.strictObject({
    op: z.literal('set'),
    key: Key,
    value: z.string(),
    if: z.enum(['absent', 'present']).optional(),
  }),
  z.strictObject({ op: z.literal('delete'), key: Key }),
  /** An `expected` value of null means that the key must be absent. */
  z.strictObject({
    op: z.literal('compare-and-set'),
    key: Key,
    expected: z.string().nullable(),
    value: z.string(),
  }),
  /** The value must be a decimal integer, of any length. An absent key counts as 0. */
  z.strictObject({ op: z.literal('increment'), key: Key, by: z.int() }),
]);
type KeyOperation = z.infer<typeof KeyOperation>;

/** A command of the key-value machine: an operation on one key, or several that take effect together or not at all. */
export const KeyValueCommand = z.discriminatedUnion('op', [
  ...KeyOperation.options,
  z.strictObject({ op: z.literal('all'), operations: z.array(KeyOperation).readonly() }),
]);
export type KeyValueCommand = z.infer<typeof KeyValueCommand>;

/**
 * The reply to a command. `value` is the key's value after the operation, or null if the key is absent; for
 * `delete` it is the value before. `values` holds one such value for each operation of `all`. `refused` says
 * why nothing was done.
 */
export const KeyValueReply = z.union([
  z.strictObject({ value: z.string().nullable() }),
  z.strictObject({ values: z.array(z.string().nullable()).readonly() }),
  z.strictObject({ refused: z.enum(['exists', 'absent', 'differs', 'not a number', 'not a command']) }),
]);
export type KeyValueReply = z.infer<typeof KeyValueReply>;

/** The entries of the store, sorted by key. It is a list because a key may be any string, including "__proto__". */
export type KeyValues = [key: string, value: string][];

type Refusal = Extract<KeyValueReply, { refused: string }>;
type Success = { readonly state: KeyValues; readonly value: string | null };

/** Returns the value of a key, or null if the key is absent. */
export const valueAt = (state: KeyValues, key: string): string | null =>
  state.find(([storedKey]) => storedKey === key)?.[1] ?? null;

function withoutKey(state: KeyValues, key: string): KeyValues {
  return state.filter(([storedKey]) => storedKey !== key);
}

function storeValue(state: KeyValues, key: string, value: string): Success {
  const entries: KeyValues = [...withoutKey(state, key), [key, value]];
  return { state: entries.sort(([a], [b]) => (a < b ? -1 : 1)), value };
}

/** Performs one operation on one key. */
function perform(state: KeyValues, operation: KeyOperation): Success | Refusal {
  const { key } = operation;
  const currentValue = valueAt(state, key);
  switch (operation.op) {
    case 'get':
      return { state, value: currentValue };
    case 'delete':
      return { state: withoutKey(state, key), value: currentValue };
    case 'set':
      if (operation.if === 'absent' && currentValue !== null) return { refused: 'exists' };
      if (operation.if === 'present' && currentValue === null) return { refused: 'absent' };
      return storeValue(state, key, operation.value);
    case 'compare-and-set':
      return currentValue === operation.expected
        ? storeValue(state, key, operation.value)
        : { refused: 'differs' };
    case 'increment': {
      const digits = currentValue ?? '0';
      if (!DECIMAL_INTEGER.test(digits)) return { refused: 'not a number' };
      return storeValue(state, key, String(BigInt(digits) + BigInt(operation.by)));
    }
  }
}

/** Executes operations in sequence, atomically: if one is refused, none takes effect. */
function performAll(
  state: KeyValues,
  operations: readonly KeyOperation[],
): { state: KeyValues; reply: KeyValueReply } {
  let nextState = state;
  const values: (string | null)[] = [];
  for (const operation of operations) {
    const result = perform(nextState, operation);
    if ('refused' in result) return { state, reply: result };
    nextState = result.state;
    values.push(result.value);
  }
  return { state: nextState, reply: { values } };
}

/** Executes a command: returns the reply and the next state. */
export function execute(
  state: KeyValues,
  command: KeyValueCommand,
): { state: KeyValues; reply: KeyValueReply } {
  if (command.op === 'all') return performAll(state, command.operations);
  const result = perform(state, command);
  if ('refused' in result) return { state, reply: result };
  return { state: result.state, reply: { value: result.value } };
}

/** Encodes a key-value command as the `operation` of a client's command. */
export function encodeKeyValue(command: KeyValueCommand): string {
  return JSON.stringify(KeyValueCommand.parse(command));
}

/** Returns the command that an operation encodes, or null if the operation is malformed. */
function decodeKeyValue(operation: string): KeyValueCommand | null {
  try {
    return KeyValueCommand.safeParse(JSON.parse(operation)).data ?? null;
  } catch {
    return null;
  }
}

/** A key-value store as a state machine. Operations are encoded by `encodeKeyValue`; replies are `KeyValueReply` as JSON. */
export const keyValue: StateMachine<KeyValues> = {
  initial: [],
  apply(state, operation) {
    const command = decodeKeyValue(operation);
    if (!command) return { state, reply: JSON.stringify({ refused: 'not a command' }) };
    const result = execute(state, command);
    return { state: result.state, reply: JSON.stringify(result.reply) };
  },
  /** The query is a key, and the reply is the same as for `get`. */
  query: (state, key) => JSON.stringify({ value: valueAt(state, key) }),
};
