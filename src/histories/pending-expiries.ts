/**
 * Keeps the pending operations of the search (search.ts) few when keys expire. An expiry has no reply
 * (expiry.ts), so it would stay pending until the end of the history, and every step would take longer than
 * the one before. Two kinds of operations are taken out of the event list, which changes no verdict:
 *
 * - An expiry is *void* once its write is linearized and the key no longer has that write's lease.
 * - An indeterminate write whose expiry is pending too may take effect and expire at any time. Such writes
 *   with the same command are interchangeable, so one stays pending, and the others are *parked* until it has
 *   been linearized.
 */
import type { KeyValues } from '../../spec/multi-paxos/key-value.ts';
import { type EventList, invocationEventOf } from './event-list.ts';
import type { Operation } from './format.ts';
import { findLease } from './machine.ts';

/** A write with a TTL and its expiry, as indexes of operations. */
interface Lease {
  readonly write: number;
  readonly expiry: number;
  readonly key: string;
  readonly lease: number;
  /** Equal for interchangeable writes. Undefined if the write has a reply. */
  readonly kind: string | undefined;
}

export class PendingExpiries {
  private readonly events: EventList;
  private readonly leaseByExpiry = new Map<number, Lease>();
  /** The parked leases, indexed by their kind. A kind without parked leases has no entry. */
  private readonly parked = new Map<string, Lease[]>();
  /** The changes so far, each with the length of the partial linearization at which it was made. */
  private readonly trail: { readonly length: number; readonly undo: () => void }[] = [];

  constructor(operations: readonly Operation[], events: EventList) {
    this.events = events;
    const withLease = [...operations.entries()].flatMap(([index, { command, returned }]) =>
      'lease' in command && command.lease !== undefined
        ? [{ index, command, returned, lease: command.lease }]
        : [],
    );
    for (const [lease, [write, expiry, ...others]] of Map.groupBy(withLease, ({ lease }) => lease)) {
      // A history may also name leases itself, in any way. Such operations are left alone.
      if (write?.command.op !== 'set' || expiry?.command.op !== 'expire' || others.length > 0) continue;
      const { key, value, if: condition } = write.command;
      if (expiry.returned !== null || expiry.command.key !== key) continue;
      const kind = write.returned === null ? JSON.stringify([key, value, condition]) : undefined;
      this.leaseByExpiry.set(expiry.index, { write: write.index, expiry: expiry.index, key, lease, kind });
    }
  }

  /** The number of parked writes of each kind, which is part of a search configuration. */
  describeParked(): string {
    return [...this.parked]
      .map(([kind, { length }]) => `${kind}${length}`)
      .sort()
      .join();
  }

  /** Removes void expiries, and leaves one write of each kind pending. `length` steps have led to the state. */
  update(stateOf: (key: string) => KeyValues, length: number): void {
    if (this.leaseByExpiry.size === 0) return;
    const { events } = this;
    const change = (apply: () => void, undo: () => void) => {
      apply();
      this.trail.push({ length, undo });
    };

    const pendingKinds = new Set<string>();
    for (const operation of events.window().pending) {
      const lease = this.leaseByExpiry.get(operation);
      if (!lease) continue;
      const { kind } = lease;
      const event = invocationEventOf(operation);
      if (!events.has(invocationEventOf(lease.write))) {
        if (findLease(stateOf(lease.key), lease.key) !== lease.lease)
          change(
            () => events.unlink(event),
            () => events.insert(event),
          );
      } else if (kind !== undefined) {
        if (pendingKinds.has(kind))
          change(
            () => this.park(kind, lease),
            () => this.unpark(kind),
          );
        pendingKinds.add(kind);
      }
    }
    for (const [kind, leases] of [...this.parked]) {
      const lease = leases.at(-1)!;
      if (!pendingKinds.has(kind))
        change(
          () => this.unpark(kind),
          () => this.park(kind, lease),
        );
    }
  }

  /** Undoes the updates after the step with this `length`, which the search is about to take back. */
  backtrack(length: number): void {
    while ((this.trail.at(-1)?.length ?? 0) >= length) this.trail.pop()!.undo();
  }

  private park(kind: string, lease: Lease): void {
    this.parked.getOrInsertComputed(kind, () => []).push(lease);
    for (const operation of [lease.write, lease.expiry]) this.events.unlink(invocationEventOf(operation));
  }

  private unpark(kind: string): void {
    const leases = this.parked.get(kind)!;
    const { write, expiry } = leases.pop()!;
    if (leases.length === 0) this.parked.delete(kind);
    for (const operation of [write, expiry]) this.events.insert(invocationEventOf(operation));
  }
}
