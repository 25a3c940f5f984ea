/**
 * The search for a linearization. Following Wing and Gong (Testing and verifying concurrent objects, 1993), it linearizes
 * one operation at a time, each invoked before the first remaining response, and backtracks when a response does not
 * match. Following Lowe (Testing for linearizability, 2017), it memoizes configurations: a set of linearized operations
 * and the resulting state.
 *
 * An operation is *complete* if it has a response, and *indeterminate* otherwise. These reductions change no verdict:
 *
 * - a read-only operation whose response matches is linearized at once: any linearization can move it there;
 * - an indeterminate operation is linearized only if it changes the state, and equal ones in invocation order;
 * - an indeterminate operation is linearized as late as possible: not if it commutes with the next operation, or that
 *   hides its effect;
 * - complete operations with the same command and response are linearized in response order;
 * - among independent operations, only a stubborn set is tried (independence.ts);
 * - an operation is not linearized if a later read would lose its response (lookahead.ts), and values that are never read
 *   are merged (unread-values.ts).
 *
 * The candidates depend on the last operation, which is not part of the memoized configuration. Still no linearization is
 * missed. Suppose that there is one, and that the search ends without it. Then there are *completions*: sequences of
 * operations that lead from a visited configuration to one with no remaining response. Take the least in this order: the
 * fewest operations, including those already linearized; then the fewest indeterminate operations before the last one,
 * then the least sum of their positions; then likewise before the last but one, and so on down to its first operation, X;
 * on a tie, the shorter completion. We may assume that X is a candidate, and has the earliest response among its equals:
 * otherwise a candidate can go first instead, and since that one is complete, the completion is no greater. Consider the
 * first visit to its configuration.
 *
 * - X was tried. Then the remainder of the completion, without the reads that were linearized at once, is a lesser
 *   completion.
 * - X was skipped because it is indeterminate, and changes nothing or must follow an equal operation. Then dropping X, or
 *   replacing it by that operation, gives a lesser completion.
 * - X was skipped because the indeterminate operation before it could follow it or be dropped. Then the configuration
 *   before both was visited, and from there X, that operation (unless it is dropped) and the remainder form a lesser
 *   completion.
 *
 * So there is no least completion, a contradiction.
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

/** The number of configurations that may still be explored. */
export interface Budget {
  left: number;
  /** The number explored so far. */
  used?: number;
}

/** A linearized operation, the steps before it, and the state after it. */
interface Step {
  readonly before: Step | null;
  readonly operation: number;
  readonly state: number;
  /** Whether the step was forced, so that backtracking has no alternative to try. */
  readonly only: boolean;
  readonly length: number;
}

/** The result of a search. */
export interface Found {
  readonly linearizable: boolean;
  /** The linearization; if there is none, the longest partial one. */
  readonly order: readonly Operation[];
  /** The line of the first response that `order` does not cover; null if it covers all. */
  readonly reached: number | null;
}

/** Matches any response except a refusal. */
const DONE = -2;
/** The number of configurations between two yields doubles up to this limit. */
const LONGEST_TURN = 2 ** 14;
const FIRST_TURN = 2 ** 8;

/** Searches for a linearization. Yields periodically; returns null if the budget runs out. */
export function* search(
  operations: readonly Operation[],
  budget: Budget,
  initial?: KeyValues,
  free?: AnyOtherReply,
): Generator<void, Found | null> {
  return yield* new Search(operations, initial, free).run(budget);
}

/** The state of one search. */
export class Search {
  private readonly machine: Tabulated;
  /** The operations as given, and with unread values merged. */
  private readonly given: readonly Operation[];
  private readonly operations: readonly Operation[];
  /** For each operation: its command; its expected response, DONE, or NONE if it is indeterminate; and whether it is read-only. */
  private readonly commands: readonly number[];
  private readonly replies: readonly number[];
  private readonly reads: readonly boolean[];
  /** For each indeterminate operation, the next one with the same command. That joins the event list when this one is linearized. */
  private readonly successor: readonly number[];
  /** For each complete operation, the previous one, in response order, with the same command and response. */
  private readonly predecessor: readonly number[];
  /** The operation whose response is unconstrained, and the responses that are excluded for it. */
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
    // An indeterminate read constrains nothing.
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

  /** Enters a configuration: `through` if no response remains, otherwise whether it has been visited. */
  private enter(): 'through' | 'known' | 'new' {
    for (let read = this.fittingRead(); read !== NONE; read = this.fittingRead()) this.take(read, true);
    const { pending, first } = this.events.window();
    if (first === NONE) return 'through';
    this.note(this.operations[first]!.returned!);
    // The pending operations identify the linearized set: it contains nothing later, and everything else before the first
    // response, except later indeterminate operations with the same command.
    const configuration = `${this.state} ${pending.join(' ')} < ${first}`;
    if (this.dead.has(configuration)) return 'known';
    // Marking it now is safe: if it leads to a linearization, the search ends.
    this.dead.add(configuration);
    return 'new';
  }

  /** The next operation to try after `after`; NONE if there is none. Complete operations come first, since they must be linearized. */
  private candidate(after: number): number {
    const window = this.events.window();
    const among = this.among(window);
    const candidates = among ? window.pending.filter((each) => among.has(each)) : window.pending;
    const isLate = after !== NONE && this.replies[after] === NONE;
    const isPromising = this.promising(window);
    const next = this.fitting(candidates, after, isLate, isPromising);
    return next === NONE && !isLate ? this.fitting(candidates, NONE, true, isPromising) : next;
  }

  /** Returns a test of whether later reads can still get their responses if an operation is linearized next. */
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

  /** The stubborn set; null if all pending operations must be tried. */
  private among(window: Window): ReadonlySet<number> | null {
    const among = this.independence.among(window, this.machine.stateOf(this.state));
    // A stubborn set could linearize an indeterminate operation too early.
    const isLate = [...among].some((each) => this.replies[each] === NONE && this.isAnswered(each));
    return isLate ? null : among;
  }

  /** The first candidate after `after` that can be linearized next, among the indeterminate ones if `isLate`, else the complete ones. */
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

  /** Whether an operation may be linearized next. */
  private fits(operation: number): boolean {
    return this.isAnswered(operation) && !this.makesIdle(operation);
  }

  /** Whether an operation would get its recorded response; for an indeterminate one, whether it would change the state. */
  private isAnswered(operation: number): boolean {
    const { state, reply } = this.machine.apply(this.state, this.commands[operation]!);
    if (operation === this.free) return !this.than.has(reply);
    const expected = this.replies[operation]!;
    if (expected === DONE) return !('refused' in this.machine.replyOf(reply));
    return expected === NONE ? state !== this.state : reply === expected;
  }

  /** Whether an equal operation with an earlier response is among the candidates. */
  private followsEqual(operation: number, candidates: readonly number[]): boolean {
    const { invoked } = this.operations[operation]!;
    let equal = this.predecessor[operation]!;
    while (equal !== NONE && this.operations[equal]!.returned! > invoked) {
      if (candidates.includes(equal)) return true;
      equal = this.predecessor[equal]!;
    }
    return false;
  }

  /** The last linearized operation if it is indeterminate, else NONE. */
  private get late(): number {
    return this.last && this.replies[this.last.operation] === NONE ? this.last.operation : NONE;
  }

  /** Whether the last operation is indeterminate, and could be moved after this one or dropped. */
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

  /** The state before the last operation. */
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

  /** Backtracks to the last step that was not forced, and returns its operation; NONE if there is none. */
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

  /** Keeps the best partial linearization: the one that covers the latest response, and among those the longest. */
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

/** Whether a command is read-only in every state. */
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
