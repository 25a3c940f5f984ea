/** Traces the values that were read back to their writes. */
import type { KeyValues } from '../../../spec/log/key-value.ts';
import type { HistoryCommand, Operation, Violation } from './format.ts';
import type { Operations } from './operations.ts';

export type KeyAndValue = readonly [key: string, value: string | null];

/** The values that a command writes if it takes effect, except those computed from the old value. */
function writesOf(command: HistoryCommand): KeyAndValue[] {
  if (command.op === 'all') return command.operations.flatMap(writesOf);
  return command.op === 'set' || command.op === 'compare-and-set' ? [[command.key, command.value]] : [];
}

/** The values that an operation has read, except those that it wrote itself. */
export function readsOf({ command, reply }: Pick<Operation, 'command' | 'reply'>): KeyAndValue[] {
  if (reply === null) return [];
  if (command.op === 'get' && 'value' in reply) return [[command.key, reply.value]];
  if (command.op !== 'all' || !('values' in reply)) return [];
  const { operations } = command;
  return operations.flatMap(({ op, key }, at) => {
    const isOwn = operations.slice(0, at).some((before) => before.key === key && before.op !== 'get');
    return op === 'get' && !isOwn ? [[key, reply.values[at] ?? null] as const] : [];
  });
}

const textOf = ([key, value]: KeyAndValue) => JSON.stringify([key, value]);

/** Guesses initial values: those that were read before any write of them was invoked, unless the key was also read as absent. */
export function initialValues({ operations, failures = [] }: Operations): KeyValues {
  const begun = new Map<string, number>();
  for (const { command, invoked } of [...operations, ...failures])
    for (const write of writesOf(command))
      begun.set(textOf(write), Math.min(invoked, begun.get(textOf(write)) ?? Infinity));
  const initial = new Map<string, string | null>();
  for (const operation of operations) {
    for (const read of readsOf(operation)) {
      const [key, value] = read;
      if (value === null) initial.set(key, null);
      else if (!initial.has(key) && operation.returned! < (begun.get(textOf(read)) ?? Infinity))
        initial.set(key, value);
    }
  }
  return [...initial].flatMap(([key, value]) => (value === null ? [] : [[key, value]]));
}

/** The write that was reported as failed, if it is the only possible source of a value that was read. */
export function failedWriteOf(
  { command, reply, line }: Violation,
  { operations, failures = [] }: Operations,
): Pick<Violation, 'failedWrite'> {
  const isBefore = ({ invoked }: Operation) => invoked < line;
  const written = new Set(operations.filter(isBefore).flatMap((each) => writesOf(each.command).map(textOf)));
  const strange = new Set(
    readsOf({ command, reply })
      .map(textOf)
      .filter((read) => !written.has(read)),
  );
  const failure = failures.find(
    (each) => isBefore(each) && writesOf(each.command).some((write) => strange.has(textOf(write))),
  );
  return failure ? { failedWrite: { invoked: failure.invoked, reported: failure.returned! } } : {};
}
