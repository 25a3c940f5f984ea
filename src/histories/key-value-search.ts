/**
 * The search for a linearization (search.ts) of a key-value store's history. These further reductions change no verdict:
 *
 * - Only a *stubborn set* is tried: the operation with the first remaining reply, and the pending operations
 *   that conflict with it, directly or through other members (independence.ts).
 * - An operation is not linearized if a later read could then no longer get its reply (lookahead.ts).
 * - Written values that are never read are replaced by one value for each key (unread-values.ts).
 * - Expiries that can no longer take effect, and surplus writes with a TTL, are set aside (pending-expiries.ts).
 */
import type { KeyValues } from '../../spec/multi-paxos/key-value.ts';
import { invocationEventOf, NONE, replyEventOf, type Window } from './event-list.ts';
import type { Operation } from './format.ts';
import { Independence } from './independence.ts';
import { keepsReadsPossible, Lookahead } from './lookahead.ts';
import { isRefused, keysOf } from './operations.ts';
import { PendingExpiries } from './pending-expiries.ts';
import { type Budget, type LinearizationResult, Search } from './search.ts';
import { TabulatedMachine } from './tabulated.ts';
import { mergeUnreadValues, type WildcardReply } from './unread-values.ts';

/** Stands for the reply `done` among the reply ids: it matches any reply except a refusal. NONE is -1. */
const ANY_SUCCESS = -2;
/** Stands for the wildcard, which matches all but some replies. */
const WILDCARD = -3;

/**
 * Searches for a linearization. Yields periodically, and returns null if the budget runs out.
 *
 * @param wildcard an operation whose recorded reply is disregarded, to find out which replies would be valid
 */
export function* searchLinearization(
  operations: readonly Operation[],
  budget: Budget,
  initial?: KeyValues,
  wildcard?: WildcardReply,
): Generator<void, LinearizationResult<Operation> | null> {
  const machine = new TabulatedMachine(operations, initial);
  // An indeterminate read constrains nothing.
  const relevant = operations.filter((operation) => operation.returned !== null || !isReadOnly(operation));
  const merged = mergeUnreadValues(relevant, wildcard);
  const result = yield* new KeyValueSearch(machine, merged, wildcard).run(budget);
  const originals = new Map(merged.map((operation, index) => [operation, relevant[index]!]));
  return result && { ...result, order: result.order.map((operation) => originals.get(operation)!) };
}

class KeyValueSearch extends Search<Operation, TabulatedMachine> {
  /** The ids of the replies that the wildcard does not match. */
  private readonly excludedReplies: ReadonlySet<number>;
  private readonly expiries: PendingExpiries;
  private readonly lookahead: Lookahead;
  private readonly independence: Independence;

  constructor(machine: TabulatedMachine, operations: readonly Operation[], wildcard?: WildcardReply) {
    const unconstrained = operations.findIndex(({ invoked }) => invoked === wildcard?.operation.invoked);
    super(machine, {
      operations,
      commands: operations.map(({ command }) => machine.internCommand(command)),
      replies: operations.map(({ reply }, index) => {
        if (index === unconstrained) return WILDCARD;
        if (reply === null) return NONE;
        return 'done' in reply ? ANY_SUCCESS : machine.internReply(reply);
      }),
      readOnly: operations.map(
        (operation, index) => isReadOnly(operation) || (index !== unconstrained && isRefused(operation)),
      ),
    });
    this.excludedReplies = new Set(wildcard?.excludedReplies.map((reply) => machine.internReply(reply)));
    const { events } = this;
    this.expiries = new PendingExpiries(operations, events);
    const intervals = operations.map((_, index) => ({
      invoked: events.positionOf(invocationEventOf(index)),
      returned: events.positionOf(replyEventOf(index)),
    }));
    this.lookahead = new Lookahead(operations, unconstrained, intervals);
    this.independence = new Independence(operations, unconstrained, intervals);
  }

  protected override selectCandidates(window: Window): readonly number[] {
    const stubbornSet = this.independence.computeStubbornSet(window, (key) =>
      this.machine.valueAt(this.state, key),
    );
    // A stubborn set moves one of its members to the front, but an indeterminate operation must be linearized
    // as late as possible. The two reductions would conflict if such a member could be linearized now.
    const hasEnabledIndeterminate = [...stubbornSet].some(
      (operation) => this.replies[operation] === NONE && this.matchesReply(operation),
    );
    if (hasEnabledIndeterminate) return window.pending;
    return window.pending.filter((operation) => stubbornSet.has(operation));
  }

  protected override createLookaheadTest(window: Window): (operation: number) => boolean {
    const { machine, lookahead, state } = this;
    const pendingByKey = new Map<string, ReturnType<Lookahead['findPendingAccesses']>>();
    return (operation) => {
      const stateAfter = machine.apply(state, this.commands[operation]!).state;
      return keysOf(this.operations[operation]!).every((key) => {
        // Null if the lookahead can rule out nothing for this key.
        const pending = pendingByKey.getOrInsertComputed(key, () =>
          lookahead.findPendingAccesses(key, window),
        );
        return (
          !pending ||
          keepsReadsPossible(
            pending,
            operation,
            machine.valueAt(state, key),
            machine.valueAt(stateAfter, key),
          )
        );
      });
    };
  }

  protected override setOperationsAside(depth: number): string {
    this.expiries.update((key) => this.machine.stateOf(this.state, key), depth);
    return this.expiries.describeParked();
  }

  protected override putOperationsBack(depth: number): void {
    this.expiries.backtrack(depth);
  }

  protected override acceptsReply(operation: number, reply: number): boolean {
    const expected = this.replies[operation];
    if (expected === WILDCARD) return !this.excludedReplies.has(reply);
    return expected === ANY_SUCCESS ? !('refused' in this.machine.replyOf(reply)) : reply === expected;
  }
}

/** Returns whether an operation's command is read-only in every state. */
function isReadOnly({ command }: Operation): boolean {
  return command.op === 'get' || (command.op === 'all' && command.operations.every(({ op }) => op === 'get'));
}
