/**
 * Converts the operations that Jepsen (https://github.com/jepsen-io/jepsen) records to the lines of a history
 * (format.ts). Jepsen calls the name of an operation `f`, and a client a `process`.
 */
import { isDeepStrictEqual } from 'node:util';
import { InputError, previewValue } from '../support/input-error.ts';
import { type EdnMap, type EdnValue, ednToString } from './edn.ts';
import type { UnknownFields } from './fields.ts';
import type { HistoryCommand, HistoryLine } from './format.ts';
import {
  type CommandAndReply,
  convertSingle,
  convertSteps,
  convertVersioned,
  createValueError,
  FUNCTIONS,
  hasKey,
  isStepList,
  type JepsenFunction,
  lacksVersion,
  versionKeyOf,
} from './jepsen-values.ts';
import type { CompletedLine } from './operations.ts';

/** The type of a history line, by Jepsen's `:type`. */
const LINE_TYPES: ReadonlyMap<EdnValue | undefined, HistoryLine['type']> = new Map([
  ['invoke', 'invoke'],
  ['ok', 'return'],
  ['fail', 'fail'],
  ['info', 'unknown'],
] as const);

/** The standard keys of Jepsen's operations, and those that it adds to an operation that has not succeeded. */
const STANDARD_KEYS: readonly string[] = ['type', 'process', 'f', 'value', 'key', 'time', 'index'];
const ERROR_KEYS: readonly string[] = ['error', 'exception'];

/** An operation that has been invoked. Its completion is read in the same form. */
interface Invocation {
  readonly f: JepsenFunction;
  readonly value: EdnValue;
  /** Undefined in a test with a single register or lock. */
  readonly key: string | undefined;
  /** Whether the value is `[key argument]`. */
  readonly hasKeyInValue: boolean;
  readonly argument: EdnValue;
  readonly form: 'single' | 'versioned' | 'steps';
  readonly place: string;
}

/** Returns whether a process injects faults. Its operations are no part of the history. */
export function isNemesis(process: string, type: string, f: EdnValue | undefined): boolean {
  if (/^\d+$/.test(process) || FUNCTIONS.has(f)) return false;
  return type === 'info' || process.includes('nemesis');
}

/** Converts the operations of one history, and refuses a history whose test seems to have another model. */
export class JepsenConverter {
  /** The keys that count the writes to versioned registers. */
  readonly versionKeys = new Set<string>();
  private readonly fields: UnknownFields;
  private readonly pending = new Map<string, Invocation>();
  private firstOfRegisters: Invocation | undefined;
  private writesCollections = false;
  private firstReadCollection: { readonly value: EdnValue; readonly place: string } | undefined;
  /** Whether a write was invoked with nil, and got its value only in its completion. */
  private fillsInWrites = false;
  private placeOfUnknownNilWrite: string | undefined;

  constructor(fields: UnknownFields) {
    this.fields = fields;
  }

  /**
   * Returns the line for an operation, or null for an operation of the nemesis.
   *
   * @throws InputError if the operation is malformed or not supported
   */
  convert(data: EdnValue, place: string): CompletedLine | null {
    if (typeof data !== 'object' || data === null || Array.isArray(data))
      throw new InputError(`${place}: ${previewValue(data)}: expected a map with :type, :process and :f`);
    const operation = data as EdnMap;
    const { type: jepsenType = null, process = null, time: nanoseconds, f } = operation;
    const type = LINE_TYPES.get(jepsenType);
    if (!type)
      throw new InputError(`${place}: type: ${previewValue(jepsenType)}: expected invoke, ok, fail or info`);
    if (process === null) throw new InputError(`${place}: has no process: expected a client, or :nemesis`);
    const client = ednToString(process);
    const invocation = this.pending.get(client);
    if (!invocation && isNemesis(client, ednToString(jepsenType), f)) return null;

    const hasNoReply = type === 'fail' || type === 'unknown';
    const isKnown = (name: string) =>
      STANDARD_KEYS.includes(name) || (hasNoReply && ERROR_KEYS.includes(name));
    this.fields.note(operation, isKnown, place);

    const time = nanoseconds === undefined ? undefined : toMilliseconds(nanoseconds);
    if (type === 'invoke') return { type, client, time, command: this.invoke(client, operation, place) };
    // A completion without an invocation is refused when the lines are paired.
    if (!invocation) return type === 'return' ? { type, client, reply: { done: true } } : { type, client };

    this.pending.delete(client);
    if (f !== undefined && FUNCTIONS.get(f) !== invocation.f)
      throw new InputError(`${place}: f: ${previewValue(f)}: expected ${invocation.f}, as in the invocation`);
    if (type === 'return') return { type, client, time, ...this.complete(invocation, operation, place) };
    if (type === 'unknown') this.noteUnknownOutcome(invocation, operation['value'] ?? null);
    return { type, client };
  }

  /** @throws InputError if the history as a whole shows that some values have been misunderstood */
  end(): void {
    for (const invocation of this.pending.values()) this.noteUnknownOutcome(invocation, null);
    if (this.fillsInWrites && this.placeOfUnknownNilWrite)
      throw createValueError(
        this.placeOfUnknownNilWrite,
        null,
        'the value to write, because the write has no :ok completion that gives it',
      );
    if (this.firstReadCollection && !this.writesCollections) {
      const { value, place } = this.firstReadCollection;
      throw createValueError(
        place,
        value,
        'the value of a register: no write of this history has such a value',
      );
    }
  }

  private invoke(client: string, operation: EdnMap, place: string): HistoryCommand {
    const invocation = parseInvocation(operation, place);
    const { command } = convertInForm(invocation, invocation.argument, place);
    this.checkSameForm(invocation);
    this.noteValues(invocation, invocation.argument, place);
    if (invocation.form === 'versioned')
      this.versionKeys.add(versionKeyOf(invocation.key ?? SINGLE_REGISTER));
    this.pending.set(client, invocation);
    return command;
  }

  /** As in Knossos, the value of an `:ok` completion replaces the value of its invocation. */
  private complete(invocation: Invocation, operation: EdnMap, place: string): CommandAndReply {
    const { f } = invocation;
    const { value = null, key } = operation;
    if (key !== undefined && invocation.key !== ednToString(key))
      throw new InputError(`${place}: key: ${previewValue(key)}: expected the key of the invocation`);

    let argument = value;
    if (invocation.hasKeyInValue && hasKey(f, value)) {
      if (ednToString(value[0]) !== invocation.key)
        throw createValueError(place, value, 'the key of the invocation');
      argument = value[1];
    }
    // Some clients leave out the value when they complete an operation that returns nothing.
    if (argument === null && f !== 'read' && f !== 'txn') argument = invocation.argument;

    // The invocation of a read may already have the result. Any other value is an argument of some other model.
    const isPlainRead = f === 'read' && invocation.form === 'single';
    if (isPlainRead && invocation.argument !== null && !isDeepStrictEqual(invocation.argument, argument))
      throw createValueError(
        invocation.place,
        invocation.value,
        'nil or [key nil] in the invocation of a read',
      );

    const completed = convertInForm(invocation, argument, place);
    if (invocation.form === 'steps') {
      const invoked = convertInForm(invocation, invocation.argument, place);
      if (!isDeepStrictEqual(listAccesses(invoked), listAccesses(completed)))
        throw createValueError(place, value, 'the same reads and writes as in the invocation');
    }
    this.fillsInWrites ||= isNilWrite(invocation) && argument !== null;
    this.noteValues(invocation, argument, place);
    return completed;
  }

  private noteUnknownOutcome(invocation: Invocation, completedValue: EdnValue): void {
    if (!isNilWrite(invocation)) return;
    this.placeOfUnknownNilWrite ??= invocation.place;
    this.fillsInWrites ||= completedValue !== null && !isDeepStrictEqual(completedValue, invocation.value);
  }

  /** A pair may be a key with its argument, or the value of one register. Only a uniform history tells which. */
  private checkSameForm(invocation: Invocation): void {
    if (invocation.form === 'steps' || isLock(invocation)) return;
    this.firstOfRegisters ??= invocation;
    const { key, form, value } = this.firstOfRegisters;
    if (form !== invocation.form || (key === undefined) !== (invocation.key === undefined))
      throw createValueError(
        invocation.place,
        invocation.value,
        `the same form as the first value, ${previewValue(value)}: either all operations name a key or a version, or none`,
      );
  }

  /** Tests of sets and lists also call their operations `read` and `write`, but read more than one write wrote. */
  private noteValues({ f, form }: Invocation, argument: EdnValue, place: string): void {
    if (typeof argument !== 'object' || argument === null || form === 'versioned') return;
    const accesses = (form === 'steps' ? argument : [[f, null, argument]]) as EdnValue[][];
    for (const [name, , accessed = null] of accesses) {
      const value = name === 'cas' ? (accessed as EdnValue[])[1]! : accessed;
      if (typeof value !== 'object' || value === null) continue;
      if (FUNCTIONS.get(name) === 'read') this.firstReadCollection ??= { value, place };
      else if (name === 'append') throw createValueError(place, value, 'the text to append');
      else this.writesCollections = true;
    }
  }
}

const SINGLE_REGISTER = 'register';

const listAccesses = ({ command }: CommandAndReply) =>
  command.op === 'all' ? command.operations.map(({ op, key }) => [op, key]) : [];

const isLock = ({ f }: Invocation) => f === 'acquire' || f === 'release';

const isNilWrite = ({ f, argument }: Invocation) => f === 'write' && argument === null;

/** A time that is not a whole number is left unchanged. */
const toMilliseconds = (time: EdnValue) => (/^\d+$/.test(ednToString(time)) ? Number(time) / 1e6 : time);

function parseInvocation({ f: name = null, value = null, key: keyField }: EdnMap, place: string): Invocation {
  const f = FUNCTIONS.get(name);
  if (!f)
    throw new InputError(
      `${place}: f: ${previewValue(name)}: expected read, write, cas, append, acquire, release or txn`,
    );
  const hasKeyInValue = keyField === undefined && hasKey(f, value);
  const [key, argument] = hasKeyInValue ? value : [keyField, value];
  const hasSteps = f === 'txn' || ((f === 'read' || f === 'write') && isStepList(argument));
  const formWithoutSteps = lacksVersion(f, argument) ? 'versioned' : 'single';
  const form = hasSteps ? 'steps' : formWithoutSteps;
  return { f, value, key: key === undefined ? key : ednToString(key), hasKeyInValue, argument, form, place };
}

function convertInForm(invocation: Invocation, argument: EdnValue, place: string): CommandAndReply {
  const { f, key, form } = invocation;
  if (form === 'steps') return convertSteps(argument, key, place);
  const convert = form === 'versioned' ? convertVersioned : convertSingle;
  return convert(f, key ?? (isLock(invocation) ? 'lock' : SINGLE_REGISTER), argument, place);
}
