/**
 * Executes requests that contain TTL or PTTL.
 *
 * Only the timekeeper knows how long a lease will last. So the node first sends the timekeeper a *lease
 * query*, and gets a *report* of the time left. The node then executes the commands together with a read of
 * the epoch. The report is valid if the epoch is still the same. Asking the timekeeper afterwards would fail
 * for a request that also deletes the key.
 *
 * A bound computed from the replicated state alone would need no message, but would be too low by up to two
 * seconds. TTL does not write a log entry either, because reads would then need the disk.
 */

import { leaseClockRules } from '../../../../spec/leases/lease-clock/rules.ts';
import type { Clock, NodeId, Transport } from '../../node/contracts/interfaces.ts';
import type { Settings } from '../../node/runtime/settings.ts';
import { isQuery, type StoreCommand } from '../machine/commands.ts';
import type { StoreReply } from '../machine/reply.ts';
import type { LeaseMessage, LeaseReport } from './lease-messages.ts';
import type { RequestRefusal, RequestResult, StoreBatcher } from './request-failure.ts';
import type { Timekeeper } from './timekeeper.ts';

/**
 * Each start of a node has its own range of ids, so that a report to an earlier process matches no lease
 * query.
 */
const IDS_PER_START = 2 ** 32;

/** The parts of a node that `TtlRequests` uses. */
interface TtlParts {
  readonly id: NodeId;
  /** How often the node has started, including this start. */
  readonly starts: number;
  readonly batcher: Pick<StoreBatcher, 'execute'>;
  readonly timekeeper: Pick<Timekeeper, 'report'>;
  readonly transport: Pick<Transport, 'send'>;
  readonly clock: Clock;
  readonly settings: Pick<Settings, 'timeout' | 'resend'>;
  /** Returns the current leader, or null if no leader is known. */
  readonly leader: () => NodeId | null;
}

interface TtlRequest {
  readonly commands: readonly StoreCommand[];
  readonly done: (result: RequestResult) => void;
  readonly keptReplyBytes: number;
  /** The time after which the request is refused if it still has no report. */
  readonly deadline: number;
  /** The time at which the lease query is sent again. 0 means at the next tick. */
  resendAt: number;
}

/** Returns whether a command reads the lease of a key, as TTL and PTTL do. */
export function readsTtl(command: StoreCommand): command is Extract<StoreCommand, { op: 'lease-of' }> {
  return command.op === 'lease-of';
}

export class TtlRequests {
  private readonly parts: TtlParts;
  /** The requests that wait for a report, indexed by the id of their lease query. */
  private readonly waiting = new Map<number, TtlRequest>();
  private lastId: number;

  constructor(parts: TtlParts) {
    this.parts = parts;
    this.lastId = parts.starts * IDS_PER_START;
  }

  /** Works like `StoreBatcher.execute`, but appends the milliseconds left to each reply about a lease. */
  execute(
    commands: readonly StoreCommand[],
    done: (result: RequestResult) => void,
    keptReplyBytes = 0,
  ): void {
    const { clock, settings } = this.parts;
    const request = { commands, done, keptReplyBytes, deadline: clock.now() + settings.timeout, resendAt: 0 };
    this.waiting.set(++this.lastId, request);
    this.sendQuery(this.lastId, request);
  }

  /**
   * Handles a report for one of this node's lease queries, or responds to a lease query if this node is the
   * timekeeper.
   */
  receive(from: NodeId, message: LeaseMessage): void {
    const { timekeeper, transport } = this.parts;
    if (message.type === 'lease-report') {
      this.executeWithReport(message.id, message);
      return;
    }
    const report = timekeeper.report(message.keys);
    if (report) transport.send(from, [{ type: 'lease-report', id: message.id, ...report }]);
  }

  /** Repeats lease queries without a report, and refuses requests that are past their deadline. */
  tick(now: number): void {
    for (const [id, request] of this.waiting) {
      if (request.deadline < now) this.refuse(id, request, { kind: 'no-leader' });
      else if (request.resendAt <= now) this.sendQuery(id, request);
    }
  }

  stop(): void {
    for (const [id, request] of this.waiting) this.refuse(id, request, { kind: 'stopping' });
  }

  private refuse(id: number, request: TtlRequest, reason: RequestRefusal): void {
    this.waiting.delete(id);
    request.done({ refused: reason });
  }

  /** Asks the leader for a report. If no leader is known or no report comes, a later tick tries again. */
  private sendQuery(id: number, request: TtlRequest): void {
    const { timekeeper, transport, clock, settings } = this.parts;
    const leader = this.parts.leader();
    if (leader === null) return;
    const keys = [...new Set(request.commands.filter(readsTtl).map(({ key }) => key))];
    if (leader === this.parts.id) {
      const report = timekeeper.report(keys);
      if (report) this.executeWithReport(id, report);
      return;
    }
    request.resendAt = clock.now() + settings.resend;
    transport.send(leader, [{ type: 'lease-query', id, keys }]);
  }

  /** Executes the request that was waiting for a report, and adds the reported times to its replies. */
  private executeWithReport(id: number, report: Pick<LeaseReport, 'epoch' | 'leases'>): void {
    const request = this.waiting.get(id);
    if (!request) return;
    this.waiting.delete(id);
    const { commands, done, keptReplyBytes } = request;
    const finish = (result: RequestResult) => {
      if (!('replies' in result)) {
        done(result);
        return;
      }

      const [epoch, ...replies] = result.replies;
      const isTrusted = leaseClockRules.trustsReport(report.epoch, Number(epoch));
      if (!isTrusted && commands.every(isQuery)) {
        // The epoch has changed. The next tick asks again, and by then this node may know the new leader.
        this.waiting.set(++this.lastId, { ...request, resendAt: 0 });
        return;
      }

      const leftByNumber = new Map(report.leases.map(({ number, left }) => [number, left]));
      // The reply about a lease is [number, duration], or [] for a key without a lease, or null for no key.
      const withTimeLeft = (reply: StoreReply, index: number): StoreReply => {
        if (!readsTtl(commands[index]!) || !Array.isArray(reply) || reply.length === 0) return reply;
        const [leaseNumber, durationMs] = reply.map(Number);
        // A lease that is missing from the report started after the request did, so its full duration is
        // left. A request with writes cannot be repeated, so without a trusted report it gets 0, which
        // promises nothing.
        return [...reply, String(isTrusted ? (leftByNumber.get(leaseNumber as number) ?? durationMs) : 0)];
      };
      done({ replies: replies.map(withTimeLeft) });
    };
    this.parts.batcher.execute([{ op: 'epoch' }, ...commands], finish, keptReplyBytes);
  }
}
