/**
 * The search for a *linearization*: an order of a history's operations that respects real time and explains
 * every reply. To *linearize* an operation is to append it to the order built so far.
 *
 * Following Wing and Gong (Testing and verifying concurrent objects, 1993), the search linearizes one
 * operation at a time, and backtracks when a reply does not match. It chooses among the *pending* operations:
 * the remaining operations that were invoked before the first remaining reply. Following Lowe (Testing for
 * linearizability, 2017), it memoizes *search configurations*, or just configurations in this file. Each is a
 * set of linearized operations and the resulting state, and has nothing to do with the bounds of a system.
 *
 * An operation is *complete* if it has a reply, and *indeterminate* otherwise. These reductions change no
 * verdict:
 *
 * - A read-only operation whose reply matches is linearized at once: any linearization can move it there.
 * - An indeterminate operation is linearized only if it changes the state. Indeterminate operations with
 *   equal commands are linearized in invocation order.
 * - An indeterminate operation is linearized as late as possible: it is never directly followed by an
 *   operation that commutes with it or hides its effect.
 * - Complete operations with the same command and reply are linearized in the order of their replies.
 *
 * The search knows nothing of the model. key-value-search.ts adds reductions for a key-value store.
 *
 * Why the search is exact. The candidates depend on the last operation, which is not part of the memoized
 * configuration, and yet no linearization is missed. Suppose that a linearization exists, and that the search
 * ends without finding one. Then there are *completions*: sequences of operations that lead from a visited
 * configuration to a configuration with no remaining reply. Take the least completion, comparing by:
 *
 * - the number of operations, including those already linearized;
 * - then the number of indeterminate operations before the last operation, and then the sum of their
 *   positions;
 * - then the same two measures before the last operation but one, and so on down to the completion's first
 *   operation, X;
 * - on a tie, the length of the completion.
 *
 * We may assume that X is a candidate, and has the earliest reply among the operations equal to it. Otherwise
 * a candidate can go first instead, and since that candidate is complete, the completion is no greater.
 * Consider the first visit to the configuration in which the completion starts.
 *
 * - X was tried. Then the remainder of the completion, without the reads that were linearized at once, is a
 *   lesser completion.
 * - X was skipped because it is indeterminate, and changes nothing or must follow an equal operation. Then
 *   dropping X, or replacing it by that operation, gives a lesser completion.
 * - X was skipped because the indeterminate operation Y before it could follow it or be dropped. Then the
 *   configuration before Y was visited, and from there X, Y (unless it is dropped) and the remainder form a
 *   lesser completion.
 *
 * So there is no least completion, a contradiction.
 */
import { EventList, invocationEventOf, NONE, replyEventOf, type Window } from './event-list.ts';
import type { Interval } from './operations.ts';

/** A limit on the number of configurations, shared by all searches of one check. */
export interface Budget {
  /** The number of configurations that may still be explored. */
  left: number;
  /** The number of configurations explored so far. */
  used?: number;
}

/** The last step of a partial linearization, which is a linked list from its end to its start. */
interface LinearizedStep {
  /** The previous step; null for the first step. */
  readonly before: LinearizedStep | null;
  /** The index of the operation that this step linearized. */
  readonly operation: number;
  /** The id of the state after the operation. */
  readonly state: number;
  /** Whether the step was forced, so that backtracking has no alternative to try. */
  readonly isForced: boolean;
  /** The number of steps up to and including this one. */
  readonly length: number;
}

/** The result of a search. */
export interface LinearizationResult<Operation> {
  readonly linearizable: boolean;
  /** The linearization, or the partial linearization that gets furthest if the history has none. */
  readonly order: readonly Operation[];
  /** The line of the first reply that `order` does not explain; null if `order` explains every reply. */
  readonly firstUnexplainedLine: number | null;
}

/** A turn is the work between two yields. Turns start short, and double in length up to this limit. */
const MAX_CONFIGURATIONS_PER_TURN = 2 ** 14;
const FIRST_TURN_CONFIGURATIONS = 2 ** 8;

/** A sequential model whose states, commands and replies are ids. */
export interface Machine {
  readonly initial: number;
  apply(state: number, command: number): { readonly state: number; readonly reply: number };
}

/** A history in the ids of its machine. Each list is indexed by operation. */
export interface TabulatedHistory<Operation> {
  readonly operations: readonly Operation[];
  readonly commands: readonly number[];
  /** The recorded replies. An indeterminate operation has NONE. */
  readonly replies: readonly number[];
  /** Whether an operation leaves every state unchanged. */
  readonly readOnly: readonly boolean[];
}

/** One depth-first search. An operation is identified by its index in `operations`. */
export class Search<Operation extends Interval, M extends Machine = Machine> {
  protected readonly machine: M;
  protected readonly operations: readonly Operation[];
  protected readonly commands: readonly number[];
  protected readonly replies: readonly number[];
  private readonly readOnly: readonly boolean[];
  /**
   * The next indeterminate operation with the same command, or NONE, indexed by indeterminate operation. An
   * operation joins the event list only when the operation before it in this chain is linearized.
   */
  private readonly successor: readonly number[];
  /**
   * The previous operation, in reply order, with the same command and reply, or NONE, indexed by complete
   * operation.
   */
  private readonly predecessor: readonly number[];
  /** The invocations and replies of the operations that are not linearized yet, in history order. */
  protected readonly events: EventList;
  /** The configurations that have been entered, each encoded as a string. */
  private readonly visited = new Set<string>();
  /** The current partial linearization; null while it is empty. */
  private last: LinearizedStep | null = null;
  /** The best partial linearization so far, and the line of the first reply that it does not explain. */
  private furthest: { readonly reached: number; readonly step: LinearizedStep | null } = {
    reached: 0,
    step: null,
  };

  constructor(machine: M, { operations, commands, replies, readOnly }: TabulatedHistory<Operation>) {
    this.machine = machine;
    this.operations = operations;
    this.commands = commands;
    this.replies = replies;
    this.readOnly = readOnly;

    const indexes = [...operations.keys()];
    // The list is reversed, so that linking each operation to the previous equal one yields its successor.
    const indeterminate = indexes.filter((index) => this.replies[index] === NONE).reverse();
    this.successor = linkToPreviousEqual(indexes.length, indeterminate, (index) => this.commands[index]);
    const complete = indexes.filter((index) => this.replies[index] !== NONE);
    complete.sort((a, b) => operations[a]!.returned! - operations[b]!.returned!);
    this.predecessor = linkToPreviousEqual(
      indexes.length,
      complete,
      (index) => `${this.commands[index]} ${this.replies[index]}`,
    );

    // Every successor starts outside the list, until the operation before it in its chain is linearized.
    this.events = new EventList(operations, new Set(this.successor));
  }

  /** Runs the search. Yields periodically, and returns null if the budget runs out. */
  *run(budget: Budget): Generator<void, LinearizationResult<Operation> | null> {
    for (let explored = 0, nextYield = FIRST_TURN_CONFIGURATIONS; ; explored++) {
      if (explored === nextYield) {
        yield;
        nextYield += Math.min(explored, MAX_CONFIGURATIONS_PER_TURN);
      }

      const entered = this.enter();
      if (entered === 'finished') return this.buildResult(/* linearizable */ true);
      let next = entered === 'new' ? this.nextCandidate(/* after */ NONE) : NONE;
      while (next === NONE) {
        const undone = this.backtrack();
        if (undone === NONE) return this.buildResult(/* linearizable */ false);
        next = this.nextCandidate(undone);
      }

      if (budget.left === 0) return null;
      budget.left -= 1;
      budget.used = (budget.used ?? 0) + 1;
      this.linearize(next, /* isForced */ false);
    }
  }

  /**
   * Linearizes every pending read whose reply matches, and then classifies the configuration: `finished` if
   * no reply remains, and otherwise `visited` or `new`.
   */
  private enter(): 'finished' | 'visited' | 'new' {
    for (let read = this.findFittingRead(); read !== NONE; read = this.findFittingRead())
      this.linearize(read, /* isForced */ true);
    const setAside = this.setOperationsAside(this.last?.length ?? 0);
    // The *window* is the front of the event list, up to the first remaining reply.
    const { pending, first } = this.events.window();
    if (first === NONE) return 'finished';
    this.recordProgress(this.operations[first]!.returned!);

    // The pending operations, with the operation `first` that has the first remaining reply, identify the
    // linearized set. That set contains nothing invoked after the first remaining reply. It contains
    // everything else invoked before that reply, except the indeterminate operations that wait behind a
    // pending one with the same command, and those that are set aside.
    const configuration = `${this.state} ${pending.join(' ')} < ${first}${setAside}`;
    if (this.visited.has(configuration)) return 'visited';
    // The configuration can be marked before it is explored: if it leads to a linearization, the search ends.
    this.visited.add(configuration);
    return 'new';
  }

  /**
   * Returns the operation to try after the operation `after`, or the first to try if `after` is NONE. Returns
   * NONE if none is left. Complete operations come first, since they must be linearized.
   */
  private nextCandidate(after: number): number {
    const window = this.events.window();
    const candidates = this.selectCandidates(window);
    const ordered = [
      ...candidates.filter((operation) => this.replies[operation] !== NONE),
      ...candidates.filter((operation) => this.replies[operation] === NONE),
    ];
    const passesLookahead = this.createLookaheadTest(window);
    for (const operation of ordered.slice(ordered.indexOf(after) + 1))
      if (this.fits(operation) && passesLookahead(operation) && !this.mustWaitForEqual(operation, candidates))
        return operation;
    return NONE;
  }

  /** Returns the pending operations that must be tried. */
  protected selectCandidates(window: Window): readonly number[] {
    return window.pending;
  }

  /** Returns a test of whether later reads can still get their replies if an operation is linearized next. */
  protected createLookaheadTest(_window: Window): (operation: number) => boolean {
    return () => true;
  }

  /** May take operations out of the list after `depth` steps. Returns a text that identifies all those that are out. */
  protected setOperationsAside(_depth: number): string {
    return '';
  }

  /** Undoes `setOperationsAside` for the step at `depth`. */
  protected putOperationsBack(_depth: number): void {}

  /** Returns whether a reply of the machine explains the recorded reply of a complete operation. */
  protected acceptsReply(operation: number, reply: number): boolean {
    return reply === this.replies[operation];
  }

  /** Returns a pending read-only operation that can be linearized next, or NONE. */
  private findFittingRead(): number {
    return (
      this.events.window().pending.find((operation) => this.readOnly[operation] && this.fits(operation)) ??
      NONE
    );
  }

  /** Returns whether an operation may be linearized next. */
  private fits(operation: number): boolean {
    return this.matchesReply(operation) && !this.makesLastRedundant(operation);
  }

  /**
   * Returns whether an operation would get its recorded reply in the current state. An indeterminate
   * operation has no reply, and counts as matching if it would change the state.
   */
  protected matchesReply(operation: number): boolean {
    const { state, reply } = this.machine.apply(this.state, this.commands[operation]!);
    return this.replies[operation] === NONE ? state !== this.state : this.acceptsReply(operation, reply);
  }

  /** Returns whether a candidate has the same command and reply as `operation`, and an earlier reply line. */
  private mustWaitForEqual(operation: number, candidates: readonly number[]): boolean {
    const { invoked } = this.operations[operation]!;
    let equal = this.predecessor[operation]!;
    // An equal operation that returned before this one was invoked is already linearized, so the loop stops
    // there.
    while (equal !== NONE && this.operations[equal]!.returned! > invoked) {
      if (candidates.includes(equal)) return true;
      equal = this.predecessor[equal]!;
    }
    return false;
  }

  /** The last linearized operation if it is indeterminate, and otherwise NONE. */
  private get lastIndeterminate(): number {
    return this.last && this.replies[this.last.operation] === NONE ? this.last.operation : NONE;
  }

  /**
   * Returns whether the last linearized operation is indeterminate, and could as well be moved after
   * `operation` or dropped. The search reaches those orders on another branch.
   */
  private makesLastRedundant(operation: number): boolean {
    const { lastIndeterminate, machine } = this;
    if (lastIndeterminate === NONE) return false;

    const command = this.commands[operation]!;
    const lastCommand = this.commands[lastIndeterminate]!;
    const withLast = machine.apply(this.state, command);
    const withoutLast = machine.apply(this.stateBefore, command);
    const isComplete = this.replies[operation] !== NONE;
    if (isComplete && withoutLast.reply !== withLast.reply) return false;
    // If `operation` hides the effect of the last operation, the last operation can be dropped.
    if (withoutLast.state === withLast.state) return true;
    // Otherwise the two must commute. Two indeterminate operations that commute are kept in invocation order.
    return (
      (isComplete || operation < lastIndeterminate) &&
      machine.apply(withoutLast.state, lastCommand).state === withLast.state
    );
  }

  protected get state(): number {
    return this.last?.state ?? this.machine.initial;
  }

  /** The state before the last operation. */
  private get stateBefore(): number {
    return this.last?.before?.state ?? this.machine.initial;
  }

  /** Appends an operation to the partial linearization, and removes its events from the event list. */
  private linearize(operation: number, isForced: boolean): void {
    const { events } = this;
    const { state } = this.machine.apply(this.state, this.commands[operation]!);
    this.last = { before: this.last, operation, state, isForced, length: (this.last?.length ?? 0) + 1 };
    events.unlink(invocationEventOf(operation));
    if (this.operations[operation]!.returned !== null) events.unlink(replyEventOf(operation));
    const successor = this.successor[operation]!;
    if (successor !== NONE) events.insert(invocationEventOf(successor));
  }

  /** Undoes steps up to and including the last unforced step. Returns that step's operation, or NONE. */
  private backtrack(): number {
    const { events } = this;
    for (let step = this.last; step !== null; step = step.before) {
      const { operation } = step;
      this.putOperationsBack(step.length);
      const successor = this.successor[operation]!;
      if (successor !== NONE) events.unlink(invocationEventOf(successor));
      if (this.operations[operation]!.returned !== null) events.link(replyEventOf(operation));
      events.link(invocationEventOf(operation));
      this.last = step.before;
      if (!step.isForced) return operation;
    }
    return NONE;
  }

  /**
   * Keeps the best partial linearization: the one that gets furthest in the history, and on a tie the
   * longest. `reached` is the line of the first reply that the current one does not explain.
   */
  private recordProgress(reached: number): void {
    const { reached: bestReached, step } = this.furthest;
    if (reached > bestReached || (reached === bestReached && (this.last?.length ?? 0) > (step?.length ?? 0)))
      this.furthest = { reached, step: this.last };
  }

  private buildResult(linearizable: boolean): LinearizationResult<Operation> {
    const { reached, step } = linearizable ? { reached: null, step: this.last } : this.furthest;
    const order: Operation[] = [];
    for (let current = step; current !== null; current = current.before)
      order.push(this.operations[current.operation]!);
    return { linearizable, order: order.reverse(), firstUnexplainedLine: reached };
  }
}

/**
 * Returns, for each of `count` operations, the nearest operation before it in `order` for which `keyOf` gives
 * the same result, or NONE.
 */
function linkToPreviousEqual(count: number, order: readonly number[], keyOf: (operation: number) => unknown) {
  const last = new Map<unknown, number>();
  const previous = new Array<number>(count).fill(NONE);
  for (const operation of order) {
    const key = keyOf(operation);
    previous[operation] = last.get(key) ?? NONE;
    last.set(key, operation);
  }
  return previous;
}
