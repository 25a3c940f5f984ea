import {
  type Envelope,
  isSameJson,
  type Send,
  type SteeredRun,
  type StepEvent,
} from '../../../model-check/internal.ts';
import type { AnyServerEvent } from './live-server.ts';

/** A wrapper lists this timer to crash its server within a step. */
export const FAULT_TIMER = 'power-cut';

const MAX_DELIVERIES_PER_SERVER = 60;
/** Each hop of an election may wait for several timers in turn. A heartbeat never finishes, so the passes need a limit. */
const MAX_TIMER_PASSES = 24;

/** Servers that are connected to one another, and to nobody else. A group has no faults. */
export class Group<S, M extends Envelope, E extends AnyServerEvent> {
  readonly members: readonly string[];
  protected readonly run: SteeredRun<S, M, E>;
  private readonly maxDeliveries: number;

  /** @param maxDeliveriesPerServer interrupts an exchange that would go on forever. The next exchange continues it. */
  constructor(
    run: SteeredRun<S, M, E>,
    members: readonly string[],
    maxDeliveriesPerServer = MAX_DELIVERIES_PER_SERVER,
  ) {
    this.maxDeliveries = maxDeliveriesPerServer * members.length;
    this.run = run;
    this.members = members;
  }

  get hasMessagesInTransit(): boolean {
    return this.run.undelivered.values().some((send) => this.carries(send));
  }

  listEvents(server: string, type: string): StepEvent<M, E>[] {
    return this.run
      .listOwnEvents(server)
      .filter((event) => event.type === type && Object(event).name !== FAULT_TIMER);
  }

  /** Takes an event, if it is still enabled, with the exchange that follows. */
  async take(server: string, event: StepEvent<M, E>): Promise<boolean> {
    const isTaken = await this.run.take(server, event);
    if (isTaken) await this.exchange();
    return isTaken;
  }

  /** Takes a server's events of one type, each with the exchange that follows, and then with a call of `afterEach`. */
  async act(server: string, type: string, afterEach?: () => Promise<void>): Promise<void> {
    for (const event of this.listEvents(server, type))
      if (await this.take(server, event)) await afterEach?.();
  }

  async actAll(type: string): Promise<void> {
    for (const server of this.members) await this.act(server, type);
  }

  /**
   * Fires the timers of all members, apart from the election timeout, for as long as they send something or start other
   * timers. An election that waits for a write is not lost, so this must precede every timeout.
   */
  async finishTimers(isDone: () => boolean): Promise<void> {
    const { run, members } = this;
    const listTimers = () => members.map((server) => this.listEvents(server, 'timer'));
    for (let pass = 0, quietPasses = 0; pass < MAX_TIMER_PASSES && !isDone() && !run.isOver; pass++) {
      const timers = listTimers();
      // A message may move silently from one timer's queue to the next.
      if (quietPasses >= Math.max(...timers.map(({ length }) => length))) return;
      const sendCount = run.sends.length;
      // The next timer may be the deadline of a leader that the last one has just elected.
      for (const server of members)
        for (const timer of this.listEvents(server, 'timer')) if (!isDone()) await this.take(server, timer);
      const isQuiet = run.sends.length === sendCount && isSameJson(listTimers(), timers);
      quietPasses = isQuiet ? quietPasses + 1 : 0;
    }
  }

  async exchange(): Promise<void> {
    const { run } = this;
    let remaining = this.maxDeliveries;
    // Iteration over a set also visits the sends that are added meanwhile.
    for (const send of run.undelivered) {
      if (!this.carries(send)) continue;
      if (remaining-- === 0 || run.isOver) return;
      await run.deliver(send);
    }
  }

  private carries({ to, message }: Send<M, E>): boolean {
    return this.members.includes(to) && this.members.includes(message.from);
  }
}
