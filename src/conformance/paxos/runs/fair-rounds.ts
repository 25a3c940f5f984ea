/** Drives the connected actors once the faults have ended. Only the outcome counts, and not how the actors reach it. */
import { isSameJson } from '../../../../model-check/internal.ts';
import { sumOf } from '../../../collections.ts';
import { formatInteger, formatList } from '../../../words.ts';
import { READERS, WRITERS } from './cluster.ts';
import { BEGIN_READ, pendingCommandOf } from './moves.ts';
import { type PortRun, Violation } from './run.ts';
import { listReceived, listSent, type RunEvent, type Step, showMessages } from './step.ts';

export const PROGRESS_PROPERTY = 'makes-progress';

/** An exchange with more steps counts as endless. A correct replica may ask for the whole log after each message. */
const EXCHANGE_STEPS = { base: 2000, perSlot: 200, perSquaredSlot: 20, max: 90_000 };
const MAX_SHOWN_EXCHANGE_STEPS = 40;
/** Servers must decide more commands in one ballot than a leader can propose without moving its window. */
const SERVED_WINDOWS = 2;
const MAX_SERVED_COMMANDS = 64;

export interface Stall {
  /** Says what does not happen. */
  readonly missed: string;
  /** The number of the run's steps that a report shows. Later steps only try again. */
  readonly length: number;
}

/**
 * Gives an actor an event, and delivers all messages that follow.
 *
 * @throws Violation if the messages never end
 */
export function exchange(run: PortRun, actor: string, event: RunEvent): void {
  const { steps, ledger } = run;
  const { base, perSlot, perSquaredSlot, max } = EXCHANGE_STEPS;
  const slots = ledger.talliesBySlot.size;
  const limit = Math.min(max, base + perSlot * slots + perSquaredSlot * slots ** 2);
  const start = steps.length;
  const isEndless = () => steps.length > start + limit;
  run.trigger(actor, event);
  run.network.flush(undefined, isEndless);
  if (isEndless()) throw describeEndlessExchange(run, start, limit);
}

function describeEndlessExchange({ steps, settings }: PortRun, start: number, limit: number): Violation {
  const latest = listReceived(steps.slice(-limit / 2));
  const senders = [...new Set(latest.map(({ from }) => from))].sort();
  const types = [...new Set(latest.map(({ type }) => type))].sort();
  const isGuilty = ({ actor, send }: Step) =>
    settings.programs.has(actor) && send.some(({ type }) => types.includes(type));
  const shown = steps.slice(start, start + MAX_SHOWN_EXCHANGE_STEPS);
  const guilty = shown.filter(isGuilty);
  const repeats = ({ actor, event }: Step, index: number) =>
    guilty.slice(0, index).some((earlier) => earlier.actor === actor && isSameJson(earlier.event, event));
  const step = guilty.find(repeats) ?? guilty.at(-1);
  steps.length = step ? steps.indexOf(step) + 1 : start + shown.length;
  return new Violation({
    property: PROGRESS_PROPERTY,
    facts: `the messages never end: after ${formatInteger(limit)} deliveries without any timer, ${formatList(types)} messages still come from ${formatList(senders)}`,
    cause: step && {
      step,
      did: `sends ${showMessages(step.send)}`,
      should: 'leave repetitions to a timer, and not answer a message that tells it nothing new',
    },
  });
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
    this.leader = connected[0] as string;
    this.replicas = run.settings.cluster.learners.filter((id) => connected.includes(id));
    this.maxIdleRounds = Math.min(maxIdleRounds, run.settings.maxIdleRounds ?? Infinity);
  }

  serve(): Stall | undefined {
    const { hasServers, window } = this.run.settings.cluster;
    const commands = hasServers ? Math.min(SERVED_WINDOWS * window + 1, MAX_SERVED_COMMANDS) : 1;
    let stall: Stall | undefined;
    for (let left = commands; left > 0 && !stall; left--) stall = this.chooseCommand();
    for (const id of this.replicas) stall ??= this.applyLog(id);
    if (this.run.supports('reads')) stall ??= this.read();
    // Timers also fire when nothing is missing, and the messages must end then too.
    if (hasServers && !stall) this.fireTimers();
    return stall;
  }

  private chooseCommand(): Stall | undefined {
    const { run } = this;
    const client = WRITERS[0] as string;
    const value = pendingCommandOf(run, client);
    return this.retry(this.leader, { type: 'request', value }, () =>
      pendingCommandOf(run, client) === value
        ? `no value is chosen in slot ${run.ledger.chosenUpTo + 1}`
        : undefined,
    );
  }

  private applyLog(replica: string): Stall | undefined {
    const { run } = this;
    const last = run.ledger.chosenUpTo;
    return this.retry(replica, { type: 'catch-up' }, () =>
      run.appliedBy(replica) < last
        ? `${replica} does not apply slot ${run.appliedBy(replica) + 1}`
        : undefined,
    );
  }

  private read(): Stall | undefined {
    const { steps } = this.run;
    const before = steps.length;
    const reader = READERS[0] as string;
    const hasReply = () =>
      listSent(steps.slice(before)).some(({ type, to }) => type === 'reply' && to.includes(reader));
    return this.retry(reader, BEGIN_READ, () => (hasReply() ? undefined : 'a read gets no reply'));
  }

  /** Repeats an event until nothing is missed. Whenever the event achieves nothing, the other timers fire too. */
  private retry(actor: string, event: RunEvent, findMissed: () => string | undefined): Stall | undefined {
    const { run, replicas } = this;
    // Later slots do not count, or a leader that only proposes no-ops would seem to make progress forever.
    const lastSlot = run.ledger.talliesBySlot.size;
    const measureProgress = () =>
      sumOf([run.ledger.chosenUpTo, ...replicas.map((id) => run.appliedBy(id))], (slot) =>
        Math.min(slot, lastSlot),
      );
    let best = measureProgress();
    let stall: Stall | undefined;
    for (let idleRounds = 0; idleRounds < this.maxIdleRounds && findMissed(); ) {
      exchange(run, actor, event);
      if (findMissed() && measureProgress() <= best)
        this.fireTimers(event.type === 'catch-up' ? actor : undefined);
      idleRounds = measureProgress() > best ? 0 : idleRounds + 1;
      best = Math.max(best, measureProgress());
      if (idleRounds === 1) stall = { missed: findMissed() ?? '', length: run.steps.length };
    }
    return findMissed() ? stall : undefined;
  }

  private fireTimers(except?: string): void {
    const { run, leader } = this;
    for (const id of this.replicas) if (id !== except) exchange(run, id, { type: 'catch-up' });
    // A plain leader has neither timer, so Synod's leader must not use them to make up for another role's mistake.
    if (!run.settings.programs.has(leader)) return;
    exchange(run, leader, { type: 'resend' });
    exchange(run, leader, { type: 'beat' });
  }
}
