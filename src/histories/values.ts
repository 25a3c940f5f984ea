/**
 * Matches the values that the operations of a history have read with the writes that produced them. The
 * command `all` executes several commands atomically, and `failures` are the operations that were reported to
 * have had no effect.
 */
import type { KeyValues } from '../../spec/multi-paxos/key-value.ts';
import type { HistoryCommand, Operation, Violation } from './format.ts';
import { isRefused, keysOf, type Operations } from './operations.ts';

export type KeyAndValue = readonly [key: string, value: string | null];

/** Returns the values that a `set` or `compare-and-set`, alone or within `all`, writes if it takes effect. */
function listWrittenValues(command: HistoryCommand): KeyAndValue[] {
  if (command.op === 'all') return command.operations.flatMap(listWrittenValues);
  return command.op === 'set' || command.op === 'compare-and-set' ? [[command.key, command.value]] : [];
}

/**
 * Returns the values that an operation has read with `get`, except values that the operation itself wrote.
 */
export function listReadValues({ command, reply }: Pick<Operation, 'command' | 'reply'>): KeyAndValue[] {
  if (reply === null) return [];
  if (command.op === 'get' && 'value' in reply) return [[command.key, reply.value]];
  if (command.op !== 'all' || !('values' in reply)) return [];
  const { operations } = command;
  return operations.flatMap(({ op, key }, index) => {
    const readsOwnWrite = operations
      .slice(0, index)
      .some((earlier) => earlier.key === key && earlier.op !== 'get');
    return op === 'get' && !readsOwnWrite ? [[key, reply.values[index] ?? null] as const] : [];
  });
}

/** Serializes a key and a value, for use as the key of a map or a set. */
const serialize = ([key, value]: KeyAndValue) => JSON.stringify([key, value]);

/**
 * Guesses which keys start with one of the `candidates`: those that an operation read or expected with such a
 * value, and none found absent, before the first write to the key had returned.
 */
export function guessInitialValues({ operations }: Operations, candidates: readonly string[]): KeyValues {
  const overwrittenAt = new Map<string, number>();
  const guesses = new Map<string, string | null>();
  for (const operation of operations) {
    const { command, invoked, returned } = operation;
    if (isRefused(operation)) continue;
    const parts: readonly HistoryCommand[] = command.op === 'all' ? command.operations : [command];
    const observed = listReadValues(operation);
    for (const part of parts)
      if (part.op === 'compare-and-set' && (part.expected !== null || returned !== null))
        observed.push([part.key, part.expected]);
    for (const [key, value] of observed) {
      if (invoked > (overwrittenAt.get(key) ?? Infinity)) continue;
      if (value === null || (!guesses.has(key) && candidates.includes(value))) guesses.set(key, value);
    }
    for (const [key] of listWrittenValues(command))
      if (returned !== null && returned < (overwrittenAt.get(key) ?? Infinity))
        overwrittenAt.set(key, returned);
  }
  return [...guesses].flatMap(([key, value]) => (value === null ? [] : [[key, value]]));
}

/**
 * Looks for a write that was reported as failed, but wrote a value that the violating operation read and that
 * no other earlier write explains. The violating operation is the one whose reply no order of the operations
 * explains. Returns the field to add to the violation, or an empty object.
 */
export function findFailedWrite(
  { command, reply, line }: Violation,
  { operations, failures }: Operations,
): Pick<Violation, 'failedWrite'> {
  const isBefore = ({ invoked }: Operation) => invoked < line;
  const written = new Set(
    operations.filter(isBefore).flatMap((operation) => listWrittenValues(operation.command).map(serialize)),
  );
  const unexplainedReads = new Set(
    listReadValues({ command, reply })
      .map(serialize)
      .filter((read) => !written.has(read)),
  );
  const failure = failures.find(
    (operation) =>
      isBefore(operation) &&
      listWrittenValues(operation.command).some((write) => unexplainedReads.has(serialize(write))),
  );
  return failure ? { failedWrite: { invoked: failure.invoked, reported: failure.returned! } } : {};
}

/** Returns whether the violating reply is the first one about some key, and has a value that nobody had written there. */
export function readsUnknownInitialValue(violation: Violation, history: Operations): boolean {
  const earlier = history.operations.filter(({ returned }) => returned !== null && returned < violation.line);
  const usedKeys = new Set(earlier.flatMap(keysOf));
  const assumed = new Map(history.initial ?? history.guessed);
  const written = new Set(
    [...history.operations, ...history.failures]
      .filter(({ invoked }) => invoked < violation.line)
      .flatMap(({ command }) => listWrittenValues(command).map(serialize)),
  );
  return listReadValues(violation).some(
    ([key, value]) =>
      value !== null &&
      !usedKeys.has(key) &&
      !written.has(serialize([key, value])) &&
      value !== assumed.get(key),
  );
}
