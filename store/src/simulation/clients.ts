import type { HistoryLine } from '../../../src/histories/format.ts';
import type { Scheduler } from '../../../src/simulation/scheduler.ts';
import type { RequestResult } from '../key-value/node/request-failure.ts';
import type { NodeId } from '../node/contracts/interfaces.ts';
import { toHistoryCommand, toHistoryReply } from './history.ts';
import type { Host } from './host.ts';
import { MAX_CLOCK_DRIFT } from './locks.ts';
import type { ClientRequest } from './plan.ts';

/** How long a client waits for a reply before it records the outcome as unknown. */
const REPLY_TIMEOUT_MS = 2500;
/** How long a client waits before it tries again when no node is running. */
const RETRY_DELAY_MS = 20;

/**
 * The simulated clients of the store. Each client sends its requests, which were generated in advance, one
 * after another. All invocations and results are recorded in a history, which is checked for linearizability
 * at the end.
 */
export class SimulatedClients {
  readonly history: HistoryLine[] = [];
  private readonly scheduler: Scheduler;
  private readonly hosts: ReadonlyMap<NodeId, Host>;
  private readonly beforeRequest: (host: Host) => void;
  /** The pending request of each client, with the node that received it and a callback that completes it. */
  private readonly pendingRequests = new Map<
    string,
    { readonly node: NodeId; readonly complete: (result: RequestResult) => void }
  >();
  /** The number of clients that have not finished their requests. */
  private busyClients = 0;

  /** @param beforeRequest called with the chosen host just before each request is sent to that host */
  constructor(scheduler: Scheduler, hosts: ReadonlyMap<NodeId, Host>, beforeRequest: (host: Host) => void) {
    this.beforeRequest = beforeRequest;
    this.scheduler = scheduler;
    this.hosts = hosts;
  }

  /** Whether all clients have finished their requests. */
  get areDone(): boolean {
    return this.busyClients === 0;
  }

  /**
   * Starts all clients that occur in `requests`. The clients run concurrently, and each sends its next
   * request only after its previous request has completed.
   */
  start(requests: readonly ClientRequest[]): void {
    for (const client of new Set(requests.map((request) => request.client))) {
      this.busyClients += 1;
      this.invokeNext(requests.filter((request) => request.client === client));
    }
  }

  /** Completes the pending requests to a node that has died. Their outcomes are recorded as unknown. */
  abandonRequestsTo(node: NodeId): void {
    for (const pending of [...this.pendingRequests.values()])
      if (pending.node === node) pending.complete({ unknown: { kind: 'no-response' } });
  }

  /** Schedules the first of a client's remaining requests, or marks the client as finished. */
  private invokeNext([first, ...rest]: readonly ClientRequest[]): void {
    if (first) this.scheduler.scheduleAfter(first.pauseMs, () => this.invoke(first, rest));
    else this.busyClients -= 1;
  }

  /**
   * Sends a request to the first running node, starting at the preferred one. Once the request has completed,
   * continues with `rest`.
   */
  private invoke(request: ClientRequest, rest: readonly ClientRequest[]): void {
    const { client, command } = request;
    const hosts = [...this.hosts.values()];
    const candidates = [
      ...hosts.slice(request.preferredNodeIndex),
      ...hosts.slice(0, request.preferredNodeIndex),
    ];
    // `runtime` is null while a node is down or still starting.
    const host = candidates.find(({ runtime }) => runtime !== null);
    if (!host) {
      this.scheduler.scheduleAfter(RETRY_DELAY_MS, () => this.invoke(request, rest));
      return;
    }

    let isPending = true;
    const complete = (result: RequestResult) => {
      if (!isPending) return;
      isPending = false;
      this.pendingRequests.delete(client);
      this.recordResult(client, request, result);
      this.invokeNext(rest);
    };

    this.pendingRequests.set(client, { node: host.id, complete });
    this.history.push({
      type: 'invoke',
      client,
      time: this.scheduler.now,
      // A node with a fast clock expires a key early, so the history gets a TTL that is shorter by the drift.
      command: toHistoryCommand(command, MAX_CLOCK_DRIFT),
    });
    this.beforeRequest(host);
    // `callNode` delays the call while the node is paused, and drops it if the node dies meanwhile.
    host.callNode(() => host.runtime?.execute([command], complete));
    this.scheduler.scheduleAfter(REPLY_TIMEOUT_MS, () => complete({ unknown: { kind: 'no-response' } }));
  }

  private recordResult(client: string, { command }: ClientRequest, result: RequestResult): void {
    const time = this.scheduler.now;
    // A refused request has certainly had no effect.
    if ('refused' in result) this.history.push({ type: 'fail', client, time });
    else if ('unknown' in result) this.history.push({ type: 'unknown', client, time });
    else
      this.history.push({ type: 'return', client, time, reply: toHistoryReply(command, result.replies[0]!) });
  }
}
