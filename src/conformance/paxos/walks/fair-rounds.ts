/** Drives the connected actors once the faults have ended. Only the outcome counts, and not how the actors reach it. */
import { sumOf } from '../../../support/collections.ts';
import { READERS, WRITERS } from './cluster.ts';
import { exchange } from './exchange.ts';
import { BEGIN_READ, pendingCommandOf } from './moves.ts';
import type { PortRun } from './run.ts';
import { listSent, type RunEvent } from './step.ts';

/** Servers must decide more commands in one ballot than a leader can propose without moving its window. */
const SERVED_WINDOWS = 2;
const MAX_SERVED_COMMANDS = 64;

export interface Stall {
  /** Says what does not happen. */
  readonly missed: string;
  /** The number of the run's steps that a report shows. Later steps only try again. */
  readonly length: number;
}

/** Lets the leader of a log serve clients in its present ballot. */
export class FairRounds {
  private readonly run: PortRun;
  private readonly leader: string;
  private readonly replicas: readonly string[];
  private readonly maxIdleRounds: number;

  /** @param maxIdleRounds how often all timers fire without any progress, before the actors count as stalled */
  constructor(run: PortRun, connected: readonly string[], maxIdleRounds: number) {
    this.run = run;
    this.leader = connected[0]!;
    this.replicas = run.settings.cluster.learners.filter((id) => connected.includes(id));
    this.maxIdleRounds = Math.min(maxIdleRounds, run.settings.maxIdleRounds ?? Infinity);
  }

  async serve(): Promise<Stall | undefined> {
    const { hasServers, window } = this.run.settings.cluster;
    const commands = hasServers ? Math.min(SERVED_WINDOWS * window + 1, MAX_SERVED_COMMANDS) : 1;
    let stall: Stall | undefined;
    for (let left = commands; left > 0 && !stall; left--) stall = await this.chooseCommand();
    for (const id of this.replicas) stall ??= await this.applyLog(id);
    if (this.run.supports('reads')) stall ??= await this.read();
    // Timers also fire when nothing is missing, and the messages must end then too.
    if (hasServers && !stall) await this.fireTimers();
    return stall;
  }

  private chooseCommand(): Promise<Stall | undefined> {
    const { run } = this;
    const client = WRITERS[0]!;
    const value = pendingCommandOf(run, client);
    return this.retry(this.leader, { type: 'request', value }, () =>
      pendingCommandOf(run, client) === value
        ? `no value is chosen in slot ${run.ledger.chosenUpTo + 1}`
        : undefined,
    );
  }

  private applyLog(replica: string): Promise<Stall | undefined> {
    const { run } = this;
    const last = run.ledger.chosenUpTo;
    return this.retry(replica, { type: 'catch-up' }, () =>
      run.appliedBy(replica) < last
        ? `${replica} does not apply slot ${run.appliedBy(replica) + 1}`
        : undefined,
    );
  }

  private read(): Promise<Stall | undefined> {
    const { steps } = this.run;
    const before = steps.length;
    const reader = READERS[0]!;
    const hasReply = () =>
      listSent(steps.slice(before)).some(({ type, to }) => type === 'reply' && to.includes(reader));
    return this.retry(reader, BEGIN_READ, () => (hasReply() ? undefined : 'a read gets no reply'));
  }

  /** Repeats an event until nothing is missed. Whenever the event achieves nothing, the other timers fire too. */
  private async retry(
    actor: string,
    event: RunEvent,
    findMissed: () => string | undefined,
  ): Promise<Stall | undefined> {
    const { run, replicas } = this;
    // Later slots do not count, or a leader that only proposes no-ops would seem to make progress forever.
    const lastSlot = run.ledger.talliesBySlot.size;
    const measureProgress = () =>
      sumOf([run.ledger.chosenUpTo, ...replicas.map((id) => run.appliedBy(id))], (slot) =>
        Math.min(slot, lastSlot),
      );
    let best = measureProgress();
    let stall: Stall | undefined;
    for (let idleRounds = 0; idleRounds < this.maxIdleRounds && findMissed();) {
      await exchange(run, actor, event);
      if (findMissed() && measureProgress() <= best)
        await this.fireTimers(event.type === 'catch-up' ? actor : undefined);
      idleRounds = measureProgress() > best ? 0 : idleRounds + 1;
      best = Math.max(best, measureProgress());
      if (idleRounds === 1) stall = { missed: findMissed() ?? '', length: run.steps.length };
    }
    return findMissed() ? stall : undefined;
  }

  private async fireTimers(except?: string): Promise<void> {
    const { run, leader } = this;
    for (const id of this.replicas) if (id !== except) await exchange(run, id, { type: 'catch-up' });
    // A plain leader has neither timer, so Synod's leader must not use them to make up for another role's mistake.
    if (!run.settings.programs.has(leader)) return;
    await exchange(run, leader, { type: 'resend' });
    await exchange(run, leader, { type: 'beat' });
  }
}
