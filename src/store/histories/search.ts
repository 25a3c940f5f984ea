/**
 * Whether some order explains a history: the search of Wing and Gong (Testing and verifying concurrent objects, 1993), which lets one
 * operation after another take effect, each before the first answer that is still to be given, and goes back where the answers do not
 * fit; with that of Lowe (Testing for linearizability, 2017): what has been found to lead nowhere, as a set of operations that have taken
 * effect and the state since, is not explored again. More things make it shorter, and change no verdict:
 *
 * - what changes nothing whatever the state, and fits, takes effect at once: any order in which it does later may have it now;
 * - of what has no answer, only what changes the state need take effect, and of equal commands the one that was invoked first;
 * - what has no answer takes effect as late as can be: not where it and what takes effect next might change places, nor where that hides it;
 * - of operations with the same command and answer, the one that is answered first takes effect first;
 * - of operations that do not matter to each other, only some are tried next (independence.ts);
 * - nothing takes effect that leaves a later read without its answer (lookahead.ts), and values that nobody reads are all the same (unread-values.ts).
 *
 * Why no order is missed, though it depends on the last operation too what is tried next, and that is not remembered. Suppose that there is an order, and that the search ends
 * without one. Then there are *ways*: operations that lead from a configuration that was reached, to where no answer is left. Of these take the least: with the fewest operations, those
 * that have taken effect before included; then with the fewest without an answer before the last one, then the least sum of the places of these; then likewise before the
 * last but one, and so on to its first, X; if all is alike, the shorter. Let X be one of those that are tried next, and the first answered of its equals: else one that is may
 * come first in its place, and as that one has an answer, the way is no greater. When its configuration was reached first, X was tried, or it was not.
 *
 * - It was: then the rest of the way, but for the reads in it that took effect at once, leads on from there. It is less.
 * - It was not, for it has no answer, and changes nothing or is to follow an equal one: then the way without it, or with that one in its place, is less.
 * - It was not, for the operation before it, which has no answer, might as well follow it or be left out: then the configuration before both was reached,
 *   and X, that operation or not, and the rest is a way from there. It is less.
 *
 * So there is no least way, and there are none.
 */
import type { KeyValues } from '../../../spec/log/key-value.ts';
import { getOrAdd } from '../../collections.ts';
import { answerOf, EventList, invocationOf, NONE, type Window } from './event-list.ts';
import type { Operation } from './format.ts';
import { Independence } from './independence.ts';
import { allows, Lookahead } from './lookahead.ts';
import { isRefused, keysOf } from './operations.ts';
import { Tabulated } from './tabulated.ts';
import { type AnyOtherReply, withoutUnreadValues } from './unread-values.ts';

/** How many more configurations may be explored. */
export interface Budget {
  left: number;
  /** How many were. */
  used?: number;
}

/** An operation that has taken effect, those before it, and the state since. */
interface Step {
  readonly before: Step | null;
  readonly operation: number;
  readonly state: number;
  /** Whether there is nothing else to be tried in its place. */
  readonly only: boolean;
  readonly length: number;
}

/** What a search has found. */
export interface Found {
  readonly linearizable: boolean;
  /** Operations in the order in which they take effect; where no order explains all, the one that comes furthest. */
  readonly order: readonly Operation[];
  /** The line of the first answer that this order does not reach; null if there is none. */
  readonly reached: number | null;
}

/** Any answer but a refusal. */
const DONE = -2;
/** The number of configurations between two yields doubles, up to this. */
const LONGEST_TURN = 2 ** 14;
const FIRST_TURN = 2 ** 8;

/** Looks for an order. Yields now and then; ends with null if the budget is used up before the answer is known. */
export function* search(
  operations: readonly Operation[],
  budget: Budget,
  initial?: KeyValues,
  free?: AnyOtherReply,
): Generator<void, Found | null> {
  return yield* new Search(operations, initial, free).run(budget);
}

/** One search, with all that it has tried. */
export class Search {
  private readonly machine: Tabulated;
  /** As they are given, and with fewer values. */
  private readonly given: readonly Operation[];
  private readonly operations: readonly Operation[];
  /** By operation: its command; what its answer has to be, DONE or NONE if there is none; whether it has no effect, given that answer. */
  private readonly commands: readonly number[];
  private readonly replies: readonly number[];
  private readonly reads: readonly boolean[];
  /** By operation without an answer: the next one of the same command, which is an event of the list once this one has taken effect. */
  private readonly successor: readonly number[];
  /** By operation with an answer: of those with the same command and answer, the one that is answered before it. */
  private readonly predecessor: readonly number[];
  /** The operation whose answer is free, and what it may not be. */
  private readonly free: number;
  private readonly than: ReadonlySet<number>;
  private readonly events: EventList;
  private readonly lookahead: Lookahead;
  private readonly independence: Independence;
  private readonly dead = new Set<string>();
  private last: Step | null = null;
  private furthest: { readonly reached: number; readonly step: Step | null } = { reached: 0, step: null };

  constructor(given: readonly Operation[], initial?: KeyValues, free?: AnyOtherReply) {
    const machine = new Tabulated(initial);
    this.machine = machine;
    // A read without an answer says nothing.
    this.given = given.filter((each) => each.returned !== null || !onlyReads(each));
    const operations = withoutUnreadValues(this.given, free);
    this.operations = operations;
    this.commands = operations.map(({ command }) => machine.command(command));
    this.replies = operations.map(({ reply }) =>
      reply === null ? NONE : 'done' in reply ? DONE : machine.reply(reply),
    );
    this.free = operations.findIndex(({ invoked }) => invoked === free?.operation.invoked);
    this.than = new Set(free?.than.map((reply) => machine.reply(reply)));
    this.reads = operations.map((each, at) => onlyReads(each) || (at !== this.free && isRefused(each)));
    const indexes = [...operations.keys()];
    const unanswered = indexes.filter((at) => this.replies[at] === NONE).reverse();
    this.successor = previousEqual(indexes.length, unanswered, (at) => this.commands[at]);
    const answered = indexes.filter((at) => at !== this.free && this.replies[at] !== NONE);
    answered.sort((a, b) => operations[a]!.returned! - operations[b]!.returned!);
    this.predecessor = previousEqual(
      indexes.length,
      answered,
      (at) => `${this.commands[at]} ${this.replies[at]}`,
    );
    const events = new EventList(operations, new Set(this.successor));
    this.events = events;
    const places = operations.map((_, at) => ({
      invoked: events.placeOf(invocationOf(at)),
      returned: events.placeOf(answerOf(at)),
    }));
    this.lookahead = new Lookahead(operations, this.free, places);
    this.independence = new Independence(operations, this.free, places);
  }

  *run(budget: Budget): Generator<void, Found | null> {
    for (let taken = 0, turn = FIRST_TURN; ; taken++) {
      if (taken === turn) {
        yield;
        turn += Math.min(taken, LONGEST_TURN);
      }
      const entered = this.enter();
      if (entered === 'through') return this.found(true);
      let next = entered === 'new' ? this.candidate(NONE) : NONE;
      while (next === NONE) {
        const undone = this.back();
        if (undone === NONE) return this.found(false);
        next = this.candidate(undone);
      }
      if (budget.left === 0) return null;
      budget.left -= 1;
      budget.used = (budget.used ?? 0) + 1;
      this.take(next, false);
    }
  }

  /** Enters a configuration: whether no answer is left, and if one is, whether the search has been there before. */
  private enter(): 'through' | 'known' | 'new' {
    for (let read = this.fittingRead(); read !== NONE; read = this.fittingRead()) this.take(read, true);
    const { pending, first } = this.events.window();
    if (first === NONE) return 'through';
    this.note(this.operations[first]!.returned!);
    // What is pending says what has taken effect: nothing later has, and everything else before the first answer,
    // but for later operations without an answer of the same command.
    const configuration = `${this.state} ${pending.join(' ')} < ${first}`;
    if (this.dead.has(configuration)) return 'known';
    // If it does not lead to an order, it need not be visited again; and if it does, it will not be.
    this.dead.add(configuration);
    return 'new';
  }

  /** The operation to be tried next, after another; NONE if there is none. Those with an answer come first, since they have to take effect. */
  private candidate(after: number): number {
    const window = this.events.window();
    const among = this.among(window);
    const candidates = among ? window.pending.filter((each) => among.has(each)) : window.pending;
    const isLate = after !== NONE && this.replies[after] === NONE;
    const isPromising = this.promising(window);
    const next = this.fitting(candidates, after, isLate, isPromising);
    return next === NONE && !isLate ? this.fitting(candidates, NONE, true, isPromising) : next;
  }

  /** Says whether an operation that takes effect next leaves later reads their answers. */
  private promising(window: Window): (operation: number) => boolean {
    const { machine, lookahead, state } = this;
    const known = new Map<string, ReturnType<Lookahead['at']>>();
    return (operation) => {
      const after = machine.apply(state, this.commands[operation]!).state;
      return keysOf(this.operations[operation]!).every((key) => {
        const pending = getOrAdd(known, key, () => lookahead.at(key, window));
        return (
          !pending || allows(pending, operation, machine.valueAt(state, key), machine.valueAt(after, key))
        );
      });
    };
  }

  /** The operations of which one is to be tried, if these are not all. */
  private among(window: Window): ReadonlySet<number> | null {
    const among = this.independence.among(window, this.machine.stateOf(this.state));
    // What has no answer is to take effect as late as can be.
    const isLate = [...among].some((each) => this.replies[each] === NONE && this.isAnswered(each));
    return isLate ? null : among;
  }

  /** The first of some operations, after another, that is to be tried next, with an answer or without one. */
  private fitting(
    candidates: readonly number[],
    after: number,
    isLate: boolean,
    isPromising: (operation: number) => boolean,
  ): number {
    for (let at = candidates.indexOf(after) + 1; at < candidates.length; at++) {
      const operation = candidates[at]!;
      if ((this.replies[operation] === NONE) !== isLate || !this.fits(operation)) continue;
      if (isPromising(operation) && !this.followsEqual(operation, candidates)) return operation;
    }
    return NONE;
  }

  private fittingRead(): number {
    return this.events.window().pending.find((each) => this.reads[each] && this.fits(each)) ?? NONE;
  }

  /** Whether an operation may take effect next. */
  private fits(operation: number): boolean {
    return this.isAnswered(operation) && !this.makesIdle(operation);
  }

  /** Whether an operation would be answered as it was; without an answer, whether it would change anything. */
  private isAnswered(operation: number): boolean {
    const { state, reply } = this.machine.apply(this.state, this.commands[operation]!);
    if (operation === this.free) return !this.than.has(reply);
    const expected = this.replies[operation]!;
    if (expected === DONE) return !('refused' in this.machine.replyOf(reply));
    return expected === NONE ? state !== this.state : reply === expected;
  }

  /** Whether one of these, which is equal and answered earlier, may take effect in place of this operation. */
  private followsEqual(operation: number, candidates: readonly number[]): boolean {
    const { invoked } = this.operations[operation]!;
    let equal = this.predecessor[operation]!;
    while (equal !== NONE && this.operations[equal]!.returned! > invoked) {
      if (candidates.includes(equal)) return true;
      equal = this.predecessor[equal]!;
    }
    return false;
  }

  /** The last operation to take effect, if it is without an answer; else NONE. */
  private get late(): number {
    return this.last && this.replies[this.last.operation] === NONE ? this.last.operation : NONE;
  }

  /** Whether the last operation, which is without an answer, might as well take effect after this one, or not at all. */
  private makesIdle(operation: number): boolean {
    const { late, machine } = this;
    if (late === NONE) return false;
    const [one, other] = [this.commands[operation]!, this.commands[late]!];
    const after = machine.apply(this.state, one);
    const alone = machine.apply(this.stateBefore, one);
    const answered = this.replies[operation] !== NONE;
    if (answered && alone.reply !== after.reply) return false;
    if (alone.state === after.state) return true;
    return (answered || operation < late) && machine.apply(alone.state, other).state === after.state;
  }

  private get state(): number {
    return this.last?.state ?? this.machine.initial;
  }

  /** The state in which the last operation has taken effect. */
  private get stateBefore(): number {
    return this.last?.before?.state ?? this.machine.initial;
  }

  private take(operation: number, only: boolean): void {
    const { events } = this;
    const { state } = this.machine.apply(this.state, this.commands[operation]!);
    this.last = { before: this.last, operation, state, only, length: (this.last?.length ?? 0) + 1 };
    const invocation = invocationOf(operation);
    events.unlink(invocation);
    if (this.operations[operation]!.returned !== null) events.unlink(answerOf(operation));
    const successor = this.successor[operation]!;
    if (successor !== NONE) events.insertAfter(invocationOf(successor), invocation);
  }

  /** Takes back the last operation in whose place another may be tried; NONE if there is none. */
  private back(): number {
    const { events } = this;
    for (let step = this.last; step !== null; step = step.before) {
      const { operation } = step;
      const successor = this.successor[operation]!;
      if (successor !== NONE) events.unlink(invocationOf(successor));
      if (this.operations[operation]!.returned !== null) events.link(answerOf(operation));
      events.link(invocationOf(operation));
      this.last = step.before;
      if (!step.only) return operation;
    }
    return NONE;
  }

  /** Keeps the longest partial linearization: to the latest answer, and of these orders the longest. */
  private note(reached: number): void {
    const { reached: most, step } = this.furthest;
    if (reached > most || (reached === most && (this.last?.length ?? 0) > (step?.length ?? 0)))
      this.furthest = { reached, step: this.last };
  }

  private found(linearizable: boolean): Found {
    const { reached, step } = linearizable ? { reached: null, step: this.last } : this.furthest;
    const order: Operation[] = [];
    for (let at = step; at !== null; at = at.before) order.push(this.given[at.operation]!);
    return { linearizable, order: order.reverse(), reached };
  }
}

/** Whether a command changes nothing, whatever the state. */
function onlyReads({ command }: Operation): boolean {
  return command.op === 'get' || (command.op === 'all' && command.operations.every(({ op }) => op === 'get'));
}

/** For each of `count` operations, the nearest one before it in `order` with the same key; NONE if there is none. */
function previousEqual(count: number, order: readonly number[], keyOf: (operation: number) => unknown) {
  const last = new Map<unknown, number>();
  const previous = new Array<number>(count).fill(NONE);
  for (const operation of order) {
    const key = keyOf(operation);
    previous[operation] = last.get(key) ?? NONE;
    last.set(key, operation);
  }
  return previous;
}
