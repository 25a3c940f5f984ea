/**
 * Partial-order reduction for the search in search.ts. In a history with several keys, or with increments
 * whose results are unknown, most orders differ only in the order of independent operations.
 *
 * The search therefore tries only a stubborn set (Valmari, 1989). The set contains the operation with the
 * earliest reply and, with each member, every pending operation that conflicts with that member. If there is
 * a linearization, then there is a linearization that starts with a member. To see why, take the first member
 * in any linearization. No operation before it conflicts with it, because such an operation would be a member
 * too. So the member can be moved to the front.
 */
import type { Window } from './event-list.ts';
import type { Operation } from './format.ts';
import { keysOf } from './operations.ts';
import { findNextInvoked, findPositionAfter, type Interval } from './positions.ts';
import { type KeyAndValue, listReadValues } from './values.ts';

/**
 * How an operation uses a key. Reads commute with each other. So do additions, which are increments whose
 * result is unknown. Every other change is a write.
 */
interface KeyUse {
  readonly kind: 'read' | 'add' | 'write';
  /** Whether the operation's reply, or its effect on other keys, depends on the value of the key. */
  readonly dependsOnValue: boolean;
}

/** The uses of one key, in invocation order. */
interface KeyUses {
  /** The invocation positions of the operations that depend on the key. */
  readonly observations: number[];
  /**
   * One interval for each operation that certainly overwrites the key. `invoked` is the position of its
   * invocation, and `returned` is the position of the earliest reply to this overwrite or to one invoked
   * later.
   */
  readonly overwrites: Interval[];
}

/** Computes stubborn sets for one history. Operations are identified by their indexes. */
export class Independence {
  /** How each operation uses each of its keys, indexed by operation. */
  private readonly uses: readonly ReadonlyMap<string, KeyUse>[];
  /** The keys and values that each operation has read with `get`, indexed by operation. */
  private readonly readValues: readonly (readonly KeyAndValue[])[];
  private readonly keys = new Map<string, KeyUses>();
  /**
   * The position by which an operation's key has certainly been overwritten again, indexed by operation.
   * Infinity if there is no such position.
   */
  private readonly overwrittenBy: readonly number[];

  /**
   * @param unconstrainedOperation the index of the operation whose recorded reply is disregarded, to find out
   *   which replies would be valid; or -1 if there is none
   * @param intervals the positions of each operation's invocation and reply
   */
  constructor(
    operations: readonly Operation[],
    unconstrainedOperation: number,
    intervals: readonly Interval[],
  ) {
    this.uses = operations.map((operation, index) =>
      classifyUses(operation, index === unconstrainedOperation),
    );
    this.readValues = operations.map((operation, index) =>
      index === unconstrainedOperation ? [] : listReadValues(operation),
    );
    for (const [index, uses] of this.uses.entries()) {
      const interval = intervals[index]!;
      for (const [key, { dependsOnValue }] of uses) {
        const keyUses = this.keys.getOrInsertComputed(key, () => ({ observations: [], overwrites: [] }));
        if (dependsOnValue) keyUses.observations.push(interval.invoked);
        else if (certainlyOverwrites(operations[index]!)) keyUses.overwrites.push(interval);
      }
    }

    // Going backwards, lower each `returned` to the minimum over all later overwrites.
    for (const { overwrites } of this.keys.values())
      for (let index = overwrites.length - 2; index >= 0; index--) {
        const { invoked, returned } = overwrites[index]!;
        const next = overwrites[index + 1]!;
        overwrites[index] = { invoked, returned: Math.min(returned, next.returned) };
      }

    this.overwrittenBy = operations.map((operation, index) =>
      operation.returned === null || operation.command.op === 'all'
        ? Infinity
        : (findNextInvoked(this.keys.get(operation.command.key)!.overwrites, intervals[index]!.returned)
            ?.returned ?? Infinity),
    );
  }

  /**
   * Returns the stubborn set: the pending operations that the search must try in this state. `first` is the
   * operation with the earliest remaining reply, and `position` is the position of that reply.
   */
  computeStubbornSet(
    { pending, first, position }: Window,
    valueAt: (key: string) => string | null,
  ): ReadonlySet<number> {
    const observedByKey = new Map<string, boolean>();
    const isPendingObserved = (key: string) =>
      observedByKey.getOrInsertComputed(key, () =>
        pending.some((index) => this.uses[index]!.get(key)?.dependsOnValue),
      );
    // The order of two operations on a key matters only if something can observe the key before it is
    // overwritten: a pending operation, or one that is invoked later.
    const isObserved = (operation: number, key: string) =>
      isPendingObserved(key) ||
      findPositionAfter(this.keys.get(key)!.observations, position) < this.overwrittenBy[operation]!;

    const stubborn = new Set([first]);
    // The loop also visits the members that it adds.
    for (const member of stubborn) {
      const unsatisfiedRead = this.readValues[member]!.find(([key, value]) => value !== valueAt(key));
      for (const candidate of pending) {
        if (stubborn.has(candidate)) continue;
        // A member that has read a value which its key does not have now cannot come next. Only an operation
        // that changes the key can enable the member, so only those operations are added.
        const isDependent = unsatisfiedRead
          ? (this.uses[candidate]!.get(unsatisfiedRead[0])?.kind ?? 'read') !== 'read'
          : this.isDependent(member, candidate, isObserved);
        if (isDependent) stubborn.add(candidate);
      }
    }
    return stubborn;
  }

  /** Returns whether two operations conflict on some key in a way that can be observed. */
  private isDependent(
    member: number,
    candidate: number,
    isObserved: (operation: number, key: string) => boolean,
  ): boolean {
    for (const [key, { kind }] of this.uses[member]!) {
      const use = this.uses[candidate]!.get(key);
      const conflicts = use !== undefined && (kind === 'write' || use.kind !== kind);
      if (conflicts && isObserved(member, key) && isObserved(candidate, key)) return true;
    }
    return false;
  }
}

/** Returns how an operation uses each of its keys. */
function classifyUses(operation: Operation, isUnconstrained: boolean): ReadonlyMap<string, KeyUse> {
  const { command, reply } = operation;
  // `all` executes several commands atomically.
  if (command.op === 'all') {
    const isOnlyRead = (key: string) =>
      command.operations.every((part) => part.key !== key || part.op === 'get');
    return new Map(
      keysOf(operation).map((key) => [
        key,
        { kind: isOnlyRead(key) ? 'read' : 'write', dependsOnValue: true },
      ]),
    );
  }

  const isRefused = !isUnconstrained && reply !== null && 'refused' in reply;
  // The reply `done` says that the command was executed, but not with which result.
  const hasUnknownResult = !isUnconstrained && (reply === null || 'done' in reply);
  // A blind write takes effect whatever the key holds.
  const isBlind = command.op === 'append' || command.op === 'delete' || (command.op === 'set' && !command.if);
  const isRead = command.op === 'get' || isRefused;
  const kindIfChanging = command.op === 'increment' && hasUnknownResult ? 'add' : 'write';
  const kind = isRead ? 'read' : kindIfChanging;
  // A reply reveals something about the key, except for the reply `done` to a blind write. `isUnconstrained`
  // means that the search asks which reply the operation could get, so its reply matters too.
  const dependsOnValue = isRefused || isUnconstrained || (reply !== null && !(isBlind && hasUnknownResult));
  return new Map([[command.key, { kind, dependsOnValue }]]);
}

/** Returns whether an operation has certainly overwritten its key, without returning the old value. */
function certainlyOverwrites({ command, reply }: Operation): boolean {
  const isBlind = command.op === 'delete' || (command.op === 'set' && !command.if);
  return isBlind && reply !== null && 'done' in reply;
}
