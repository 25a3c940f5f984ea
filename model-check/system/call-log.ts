import { canonical, copyOf, isOwn, partsOf } from './canonical.ts';
import { SystemError } from './system-error.ts';

/** A function of the system, wrapped. */
export interface Callee {
  /** Describes the call, for errors. */
  place(args: readonly unknown[]): string;
  /** Returns the validated result. */
  call(args: readonly unknown[]): unknown;
  /** Whether two results mean the same to the engine though they differ. */
  isAlike?(answer: never, other: never): boolean;
  /** Whether only a sample of its calls is recorded. */
  readonly often: boolean;
  /** Whether its only argument is an actor's state, which many local states share. */
  readonly ofState?: boolean;
}

export interface RecordedCall {
  /** The number of the function, in the order of the declaration. */
  readonly callee: number;
  readonly args: readonly unknown[];
  readonly answer: unknown;
}

/** Recorded calls of each such function; of further ones, one in `ONE_IN`. */
const MOST = 64;
const ONE_IN = 128;
/** A small system's calls are repeated up to this number, and for at most `TIME_LIMIT` milliseconds. */
const LEAST = 500;
const TIME_LIMIT = 20;
/**
 * The part of a larger system's calls that is repeated with the keys of objects in reverse order: V8 runs functions more
 * slowly that have seen both orders, also in later checks of the same process.
 */
const REVERSED = 1 / 8;
/** Calls between two yields. They may be slow: another program may answer them. */
const SLICE = 1 << 3;

/** Copies by their originals. */
class Copies extends Map<object, object> {
  readonly reversed: boolean;

  constructor(reversed: boolean) {
    super();
    this.reversed = reversed;
  }
}

/**
 * Records the calls of a system's functions. The engine memoizes them, which is sound only for pure functions. So all
 * calls are repeated at the end, in another order, with copies of the arguments. These are not frozen: sloppy-mode code that
 * writes to a frozen object has neither effect nor error. And some have their keys in another order, as equal values may.
 */
export class CallLog {
  /** Function, arguments and result of each call. */
  private calls: unknown[] = [];
  private closed = false;
  private readonly callees: Callee[] = [];

  get bytes(): number {
    return 32 * this.calls.length;
  }

  /** Records the calls of a function. */
  recorder(callee: Callee): (args: readonly unknown[], answer: unknown) => void {
    let count = 0;
    this.callees.push(callee);
    return (args, answer) => {
      count += 1;
      if (this.closed || (callee.often && count > MOST && count % ONE_IN !== 0)) return;
      this.calls.push(callee, args, answer);
    };
  }

  /**
   * Repeats all calls, and stops recording. Yields now and then.
   *
   * @throws SystemError naming a function that returns something else, or changes its arguments
   */
  *repeat(): Generator<void, void> {
    this.closed = true;
    const started = performance.now();
    const count = this.calls.length / 3;
    const [copies, reversed] = [new Copies(false), new Copies(true)];
    for (let pass = 0, repeated = 0; repeated < count || (pass > 0 && repeated < LEAST); pass++) {
      for (let at = 0; at < count; at++) {
        const call = pass % 2 === 0 ? count - 1 - at : at;
        const isReversed = count <= LEAST || call % (1 / REVERSED) === 0;
        if (!this.isRepeated(call, isReversed ? reversed : copies)) this.blame(call);
        repeated += 1;
        if (repeated % SLICE === 0) yield;
      }
      if (count === 0 || performance.now() - started > TIME_LIMIT) break;
    }
    if (isChanged(copies) || isChanged(reversed)) this.blame(0);
    this.calls = [];
  }

  /** Up to `most` recorded calls, evenly distributed, of those that JSON can express. The last come first. */
  sample(most: number): RecordedCall[] {
    const count = this.calls.length / 3;
    const each = Math.max(1, Math.ceil(count / most));
    const sampled: RecordedCall[] = [];
    for (let call = count - 1; call >= 0; call -= each) {
      const [callee, args, answer] = this.callAt(call);
      if (isJson(args)) sampled.push({ callee: this.callees.indexOf(callee), args, answer });
    }
    return sampled;
  }

  placeOf({ callee, args }: RecordedCall): string {
    return (this.callees[callee] as Callee).place(args);
  }

  /** The first of some calls that is answered otherwise. */
  firstDiffering(calls: readonly RecordedCall[]): RecordedCall | undefined {
    return calls.find(({ callee, args, answer }) => {
      const known = this.callees[callee];
      return known && !answers(known, answer, () => args);
    });
  }

  private isRepeated(call: number, copies: Copies): boolean {
    const [callee, args, answer] = this.callAt(call);
    return answers(callee, answer, () => args.map((arg) => copyOf(arg, copies)));
  }

  /** Finds the culprit: another call may have changed the copies that they share. */
  private blame(suspect: number): never {
    const expected = 'expected a pure function, whose result depends only on its arguments';
    for (let call = 0; call < this.calls.length / 3; call++) {
      const copies = new Copies(true);
      this.isRepeated(call, copies);
      const [callee, args] = this.callAt(call);
      if (isChanged(copies))
        throw new SystemError(`${callee.place(args)}: it changes what it is given: ${expected}`);
    }
    const [callee, args, answer] = this.callAt(suspect);
    const place = callee.place(args);
    // Several times, since a random answer may be this one.
    if (Array.from({ length: 16 }).every(() => answers(callee, answer, () => args)))
      throw new SystemError(
        `${place}: it depends on the order of the keys of an object: expected the same answer for equal values`,
      );
    throw new SystemError(`${place}: a repeated call has another result: ${expected}`);
  }

  private callAt(call: number): [callee: Callee, args: readonly unknown[], answer: unknown] {
    return this.calls.slice(3 * call, 3 * call + 3) as [Callee, readonly unknown[], unknown];
  }
}

function isJson(value: unknown): boolean {
  try {
    canonical(value);
    return true;
  } catch {
    return false;
  }
}

/** Whether a function gives such an answer again. */
function answers(callee: Callee, answer: unknown, args: () => readonly unknown[]): boolean {
  try {
    const other = callee.call(args());
    return isSame(answer, other) || callee.isAlike?.(answer as never, other as never) === true;
  } catch {
    return false;
  }
}

/** Whether a copy differs from its original. */
function isChanged(copies: Copies): boolean {
  const isCopy = (part: unknown, copy: unknown) => Object.is(copyOf(part, copies), copy);
  for (const [value, copy] of copies) if (!isSame(value, copy, isCopy)) return true;
  return false;
}

type Same = (one: unknown, other: unknown) => boolean;

/** Unlike `isSameJson`, also of maps, sets and dates. `each` compares the parts. */
function isSame(one: unknown, other: unknown, each: Same = isSame): boolean {
  if (Object.is(one, other)) return true;
  if (!one || !other || typeof one !== 'object' || typeof other !== 'object') return false;
  if (Array.isArray(one) && Array.isArray(other)) {
    for (let at = 0; at < one.length; at++) if (!each(one[at], other[at])) return false;
    return one.length === other.length;
  }
  const parts = partsOf(one);
  const others = partsOf(other);
  let unmatched = 0;
  for (const key in others) if (isOwn.call(others, key)) unmatched += 1;
  for (const key in parts) {
    if (!isOwn.call(parts, key)) continue;
    if (!each(parts[key], others[key])) return false;
    unmatched -= 1;
  }
  return unmatched === 0;
}
