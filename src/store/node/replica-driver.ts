import { MOST } from '../../../spec/log/catch-up.ts';
import type { LogMessage, LogReceive } from '../../../spec/log/message.ts';
import type { MessageRouter } from './message-router.ts';
import type { HostedReplica } from './roles.ts';
import { PARKED } from './settings.ts';

/** The replica of a node, and the reads that wait until it has applied enough of the log. */
export class ReplicaDriver {
  private readonly replica: HostedReplica;
  private readonly router: MessageRouter;
  /** Called when more of the log is applied. */
  private readonly applied: () => void;
  private readonly reads: LogMessage[] = [];
  /** The last slot that the answer to its last request may have. */
  private requestedUpTo = Number.POSITIVE_INFINITY;

  constructor(replica: HostedReplica, router: MessageRouter, applied: () => void) {
    this.replica = replica;
    this.router = router;
    this.applied = applied;
  }

  /** Requests missing decisions from others. */
  ask(): void {
    this.requestedUpTo = this.replica.state.applied + MOST;
    this.router.put(this.replica.take({ type: 'catch-up' }));
  }

  /** Truncates the log. The snapshot is not sent at once, since most peers are not behind. */
  truncate(): void {
    this.router.put(this.replica.take({ type: 'truncate' }, ({ type }) => type !== 'snapshot'));
  }

  /** Takes an event, by which it may apply more of the log. */
  take(event: LogReceive): void {
    const { applied } = this.replica.state;
    this.router.put(this.replica.take(event));
    if (this.replica.state.applied === applied) return;
    // There is more to request; if it waited, the log could grow faster than it learns.
    if (event.message.type !== 'accepted' && this.replica.state.applied >= this.requestedUpTo) this.ask();
    for (const message of this.reads.splice(0)) this.read({ type: 'receive', message });
    this.applied();
  }

  /** Answers a read, at once or later. */
  read(event: LogReceive): void {
    const { message } = event;
    if (message.type !== 'read-index') return;
    if (this.replica.state.applied >= message.index) this.router.put(this.replica.take(event));
    else if (this.reads.length < PARKED) this.reads.push(message);
  }
}
