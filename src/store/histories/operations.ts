import type { KeyValues } from '../../../spec/log/key-value.ts';
import { groupBy } from '../../collections.ts';
import { InputError } from '../../input-error.ts';
import type { HistoryCommand, HistoryLine, HistoryReply, Operation } from './format.ts';

/** The operations of a history, in the order of their invocations. */
export interface Operations {
  readonly operations: readonly Operation[];
  /** The number of failed operations. */
  readonly failed: number;
  /** The failed operations; `returned` is the line of the failure. */
  readonly failures?: readonly Operation[];
  /** The initial values of keys. */
  readonly initial?: KeyValues;
  /** Unknown fields in commands. */
  readonly ignored?: readonly string[];
}

/**
 * Pairs invocations with responses. An operation without a response has an unknown outcome.
 *
 * @throws InputError if a client's invocations and responses do not alternate; `place` names a line, counted from 1
 */
export function operationsOf(lines: readonly HistoryLine[], place?: (line: number) => string): Operations {
  const pairing = new Pairing(place);
  for (const [index, line] of lines.entries()) pairing.add(line, index + 1);
  return pairing.end();
}

/** `operationsOf` for a stream of lines. */
export class Pairing {
  private readonly place: (line: number) => string;
  private readonly operations: (Operation | null)[] = [];
  private readonly failures: Operation[] = [];
  /** The index of each client's pending operation. */
  private readonly open = new Map<string, number>();

  constructor(place = (line: number) => `line ${line}`) {
    this.place = place;
  }

  /** Adds the next line. @throws InputError */
  add(line: HistoryLine, at: number): void {
    const { client, type, time } = line;
    const pending = this.open.get(client);
    if ((type === 'invoke') !== (pending === undefined)) throw this.outOfTurn(line, at, pending);
    if (type === 'invoke') {
      const times = time === undefined ? {} : { times: [time, undefined] as const };
      const { command } = line;
      this.open.set(client, this.operations.length);
      this.operations.push({ client, command, invoked: at, returned: null, reply: null, ...times });
      return;
    }
    this.open.delete(client);
    const begun = this.operations[pending!]!;
    const times = time === undefined ? {} : { times: [begun.times?.[0], time] as const };
    if (type === 'return') {
      const reply = replyTo(begun.command, line.reply);
      this.operations[pending!] = { ...begun, returned: at, reply, ...times };
    }
    if (type !== 'fail') return;
    this.operations[pending!] = null;
    this.failures.push({ ...begun, returned: at });
  }

  end(): Operations {
    const { failures } = this;
    return { operations: this.operations.filter((each) => each !== null), failed: failures.length, failures };
  }

  private outOfTurn({ type, client }: HistoryLine, at: number, pending: number | undefined): InputError {
    const expected =
      pending === undefined
        ? 'expected that it has invoked something before'
        : `expected the end of its operation of line ${this.operations[pending]!.invoked} first`;
    return new InputError(`${this.place(at)}: "${type}" of client ${JSON.stringify(client)}: ${expected}`);
  }
}

/** The reply to an append or a lock command reveals nothing about the state, unless it is a refusal. */
function replyTo({ op }: HistoryCommand, reply: HistoryReply): HistoryReply {
  const isMute = op === 'append' || op === 'acquire' || op === 'release';
  return isMute && !('refused' in reply) ? { done: true } : reply;
}

/** The prefix of a history that ends at `line`. Operations with a later response have an unknown outcome in it. */
export function upTo(operations: readonly Operation[], line: number): Operation[] {
  return operations
    .filter(({ invoked }) => invoked <= line)
    .map((each) =>
      each.returned === null || each.returned > line ? { ...each, returned: null, reply: null } : each,
    );
}

/** The invocations and responses of some operations, in the order of their lines. */
export function endpointsOf(operations: readonly Operation[]) {
  const endpoints = operations.flatMap(({ invoked, returned, times }, operation) => [
    { operation, isResponse: false, line: invoked, time: times?.[0] },
    ...(returned === null ? [] : [{ operation, isResponse: true, line: returned, time: times?.[1] }]),
  ]);
  return endpoints.sort((a, b) => a.line - b.line);
}

/** Whether an operation was refused, so that it has changed nothing. */
export const isRefused = ({ reply }: Operation) => reply !== null && 'refused' in reply;

/** The keys of a command. */
export function keysOf({ command }: Pick<Operation, 'command'>): string[] {
  return command.op === 'all' ? command.operations.map(({ key }) => key) : [command.key];
}

/**
 * Partitions a history by key, in the order of first invocations. A history is linearizable if and only if each partition
 * is (Herlihy and Wing, 1990: linearizability is local), since each key is an independent object. A multi-key command puts
 * its keys into one partition.
 */
export function partsOf(operations: readonly Operation[]): Operation[][] {
  const over = new Map<string, string>();
  const root = (key: string): string => {
    let at = key;
    for (let next = over.get(at); next !== undefined; next = over.get(at)) at = next;
    if (at !== key) over.set(key, at);
    return at;
  };
  for (const operation of operations) {
    const [first, ...others] = keysOf(operation).map(root);
    for (const other of others)
      if (first !== undefined && root(other) !== root(first)) over.set(root(other), root(first));
  }
  const parts = groupBy(operations, (operation) => {
    const [key] = keysOf(operation);
    return key === undefined ? null : root(key);
  });
  return [...parts.values()];
}
