/**
 * Turns the lines of a history into operations, each an invocation with its reply, and provides the prefixes
 * and partitions of a history that the checker searches.
 *
 * An operation has *failed* if a `fail` line says that it had no effect. That differs from a *refused*
 * operation, which was executed and got a refusal as its reply. The fields `invoked` and `returned` of an
 * operation are the line numbers of its invocation and its reply.
 */
import type { KeyValues } from '../../spec/multi-paxos/key-value.ts';
import { InputError } from '../support/input-error.ts';
import type { HistoryCommand, HistoryLine, Operation } from './format.ts';

/** The places of an operation's invocation and reply in a history. */
export type Interval = Pick<Operation, 'invoked' | 'returned' | 'times'>;

/** The operations of a history. */
export interface Operations {
  /** The operations that did not fail, in the order of their invocations. */
  readonly operations: readonly Operation[];
  /** The failed operations. Their `returned` is the line that reports the failure. */
  readonly failures: readonly Operation[];
  /** The initial values of keys. */
  readonly initial?: KeyValues;
  /** Initial values that the history suggests, if the user has given none. */
  readonly guessed?: KeyValues;
}

/** A line of a history. The `command` of a `return` replaces the command that was invoked. */
export type CompletedLine = HistoryLine & { readonly command?: HistoryCommand };

/**
 * Pairs each invocation with its reply. An operation without a reply has an unknown outcome.
 *
 * @throws InputError if a client's invocations and replies do not alternate
 */
export function pairOperations(lines: readonly HistoryLine[]): Operations {
  const pairing = new OperationPairer();
  for (const [index, line] of lines.entries()) pairing.add(line, index + 1);
  return pairing.end();
}

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] };

/** Pairs invocations with replies one line at a time, so that a history can be read as a stream. */
export class OperationPairer {
  private readonly describeLine: (line: number) => string;
  /** The operations so far, in invocation order. A failed operation is replaced by null. */
  private readonly operations: (Mutable<Operation> | null)[] = [];
  private readonly failures: Operation[] = [];
  /** The index in `operations` of each client's pending operation. */
  private readonly pendingIndexes = new Map<string, number>();

  /** @param describeLine names a line, counted from 1, in error messages */
  constructor(describeLine = (line: number) => `line ${line}`) {
    this.describeLine = describeLine;
  }

  /**
   * Adds the next line of the history.
   *
   * @throws InputError if the client's invocations and replies do not alternate
   */
  add(line: CompletedLine, lineNumber: number): void {
    const { client, type, time } = line;
    const pendingIndex = this.pendingIndexes.get(client);
    // An invocation needs a client without a pending operation, and every other line needs a client with one.
    if ((type === 'invoke') !== (pendingIndex === undefined))
      throw this.createOutOfTurnError(line, lineNumber, pendingIndex);

    if (type === 'invoke') {
      this.pendingIndexes.set(client, this.operations.length);
      const operation: Mutable<Operation> = {
        client,
        command: line.command,
        invoked: lineNumber,
        returned: null,
        reply: null,
      };
      if (time !== undefined) operation.times = [time, undefined];
      this.operations.push(operation);
      return;
    }

    this.pendingIndexes.delete(client);
    const invocation = this.operations[pendingIndex!]!;
    if (type === 'return') {
      invocation.command = line.command ?? invocation.command;
      invocation.returned = lineNumber;
      invocation.reply = line.reply;
      if (time !== undefined) invocation.times = [invocation.times?.[0], time];
    }
    if (type !== 'fail') return;
    this.operations[pendingIndex!] = null;
    this.failures.push({ ...invocation, returned: lineNumber });
  }

  /** Returns the operations of all lines added. An operation that is still pending has an unknown outcome. */
  end(): Operations {
    return { operations: this.operations.filter((operation) => operation !== null), failures: this.failures };
  }

  private createOutOfTurnError(
    { type, client }: HistoryLine,
    lineNumber: number,
    pendingIndex: number | undefined,
  ): InputError {
    const expected =
      pendingIndex === undefined
        ? 'expected an "invoke" of this client first'
        : `expected the client's operation on line ${this.operations[pendingIndex]!.invoked} to end first`;
    return new InputError(
      `${this.describeLine(lineNumber)}: "${type}" of client ${JSON.stringify(client)}: ${expected}`,
    );
  }
}

/**
 * Returns the prefix of a history that ends at `line`. An operation with a later reply has an unknown outcome
 * in the prefix.
 */
export function truncateHistory(operations: readonly Operation[], line: number): Operation[] {
  return operations
    .filter(({ invoked }) => invoked <= line)
    .map((operation) =>
      operation.returned === null || operation.returned > line
        ? { ...operation, returned: null, reply: null }
        : operation,
    );
}

/**
 * Returns the invocations and replies of the operations, in line order. These are the *endpoints* of the
 * operations. The field `operation` is an index into `operations`.
 */
export function listEndpoints(operations: readonly Interval[]) {
  const endpoints = operations.flatMap(({ invoked, returned, times }, operation) => [
    { operation, isReply: false, line: invoked, time: times?.[0] },
    ...(returned === null ? [] : [{ operation, isReply: true, line: returned, time: times?.[1] }]),
  ]);
  return endpoints.sort((a, b) => a.line - b.line);
}

/** Returns the counts that a report gives of a history. */
export function countOperations({ operations, failures }: Operations) {
  return {
    operations: operations.length,
    unknown: operations.filter(({ returned }) => returned === null).length,
    failed: failures.length,
    clients: new Set(operations.map(({ client }) => client)).size,
  };
}

/** Returns whether an operation was refused, in which case it changed nothing. */
export const isRefused = ({ reply }: Operation) => reply !== null && 'refused' in reply;

/** Returns the keys that an operation's command reads or writes. `all` combines several commands. */
export function keysOf({ command }: Pick<Operation, 'command'>): string[] {
  return command.op === 'all' ? command.operations.map(({ key }) => key) : [command.key];
}

/**
 * Partitions a history by key, in the order of first invocations. A history is linearizable if and only if
 * each partition is (Herlihy and Wing, 1990: linearizability is local), since each key is an independent
 * object. A multi-key command puts all its keys into one partition.
 */
export function partitionByKey(operations: readonly Operation[]): Operation[][] {
  // Union-find over the keys: the keys of a partition share one root.
  const parents = new Map<string, string>();
  const findRoot = (key: string): string => {
    let current = key;
    for (let next = parents.get(current); next !== undefined; next = parents.get(current)) current = next;
    if (current !== key) parents.set(key, current);
    return current;
  };

  for (const operation of operations) {
    const [firstRoot, ...otherRoots] = keysOf(operation).map(findRoot);
    for (const otherRoot of otherRoots)
      if (firstRoot !== undefined && findRoot(otherRoot) !== findRoot(firstRoot))
        parents.set(findRoot(otherRoot), findRoot(firstRoot));
  }

  const partitions = Map.groupBy(operations, (operation) => {
    // An `all` command with an empty list of commands has no key.
    const [key] = keysOf(operation);
    return key === undefined ? null : findRoot(key);
  });
  return [...partitions.values()];
}
