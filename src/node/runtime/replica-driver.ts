import { MAX_DECISIONS_PER_RESPONSE } from '../../../spec/log/catch-up.ts';
import type { LogMessage, LogReceive } from '../../../spec/log/message.ts';
import type { MessageRouter } from './message-router.ts';
import type { HostedReplica } from './roles.ts';

/**
 * Feeds events to the replica role of a node. The driver also parks (queues) each read until the replica has
 * applied the log up to the read's *index*: the slot, named by the leader, up to which the read must see all
 * writes.
 */
export class ReplicaDriver {
  private readonly replica: HostedReplica;
  private readonly router: MessageRouter;
  /** Called when the replica has applied more of the log. */
  private readonly onApplied: () => void;
  /** The latest read of each client. A client has given up its earlier reads. */
  private readonly parkedReads = new Map<string, LogMessage>();
  /** The highest slot that the response to the last catch-up request can contain, if there was one. */
  private requestedUpTo = Number.POSITIVE_INFINITY;

  constructor(replica: HostedReplica, router: MessageRouter, onApplied: () => void) {
    this.replica = replica;
    this.router = router;
    this.onApplied = onApplied;
  }

  /** Asks another node for the decisions that the replica is missing. */
  requestCatchUp(): void {
    this.requestedUpTo = this.replica.state.applied + MAX_DECISIONS_PER_RESPONSE;
    this.router.route(this.replica.handle({ type: 'catch-up' }));
  }

  /**
   * Truncates the log. The snapshot that the role sends along is dropped, since most peers are not behind.
   */
  truncate(): void {
    this.router.route(this.replica.handle({ type: 'truncate' }, ({ type }) => type !== 'snapshot'));
  }

  /** Handles a message, which may let the replica apply more of the log. */
  handle(event: LogReceive): void {
    const { applied } = this.replica.state;
    this.router.route(this.replica.handle(event));
    if (this.replica.state.applied === applied) return;

    // If the replica has reached `requestedUpTo` other than by counting votes (`accepted`), the response to
    // its catch-up request was as long as a response can be, so more decisions may be missing. Ask at once:
    // if the replica waited for its timer, the log could grow faster than the replica catches up.
    if (event.message.type !== 'accepted' && this.replica.state.applied >= this.requestedUpTo)
      this.requestCatchUp();
    for (const message of [...this.parkedReads.values()]) this.handleRead({ type: 'receive', message });
    this.onApplied();
  }

  /** Executes a read if its index is applied, and otherwise parks the read. */
  handleRead(event: LogReceive): void {
    const { message } = event;
    if (message.type !== 'read-index') return;
    this.parkedReads.delete(message.client);
    if (this.replica.state.applied >= message.index) this.router.route(this.replica.handle(event));
    else this.parkedReads.set(message.client, message);
  }
}
