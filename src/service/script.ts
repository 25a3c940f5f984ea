/**
 * Drives a cluster by recorded steps. A step that is no longer possible is skipped. Messages may be lost and timers may
 * be late, so what remains is a valid run.
 */
import type { Cluster, Driver } from './cluster.ts';
import { type Machine, settle } from './machine.ts';
import type { Event, EventOf, Step } from './steps.ts';

/** Without a name, a timer may stand in for one whose duration differs by at most this factor, as random timeouts do. */
const MAX_TIMER_RATIO = 2.5;

type Message = EventOf<'receive'>;

export class Script implements Driver {
  private readonly cluster: Cluster;
  private readonly isLoose: boolean;
  /** The messages that were ever sent over each link. */
  private readonly sent = new Map<string, Message[]>();
  private readonly delivered = new Set<Message>();
  private recorded: Step | undefined;

  /** @param isLoose whether a similar message stands in for one whose cause is gone */
  constructor(cluster: Cluster, isLoose: boolean) {
    this.cluster = cluster;
    this.isLoose = isLoose;
    cluster.driver = this;
  }

  async run(steps: readonly Step[]): Promise<void> {
    const { cluster } = this;
    for (const step of steps) {
      if (cluster.violation) return;
      const machine = cluster.machines.get(step.server);
      if (!machine || machine.isUp === (step.event.type === 'start')) continue;
      const event = this.match(machine, step.event);
      if (!event) continue;
      this.recorded = step;
      cluster.scheduler.runUntil(Math.max(step.time, 'dueAt' in event ? (event.dueAt as number) : 0));
      cluster.take(machine, event, step.id);
      await settle();
    }
  }

  send(to: string, message: Message): void {
    this.sent.getOrInsert(`${message.from} ${to}`, []).push(message);
  }

  onTimer(): void {}

  onSync(): void {}

  passesReply(operation: number): boolean {
    return !this.recorded?.lostReplies?.includes(operation);
  }

  private match(machine: Machine, event: Event): Event | undefined {
    switch (event.type) {
      case 'receive':
        return this.matchMessage(machine, event);
      case 'timer': {
        const findRatio = ({ ms }: { ms: number }) =>
          (Math.max(ms, event.ms) + 1) / (Math.min(ms, event.ms) + 1);
        const similar = [...machine.timers].filter(
          (timer) =>
            timer.name === event.name && (event.name !== undefined || findRatio(timer) <= MAX_TIMER_RATIO),
        );
        const same = similar.find(({ cause, nth }) => cause === event.cause && nth === event.nth);
        return same ?? findBest(similar, (timer) => -findRatio(timer));
      }
      case 'sync':
        return machine.syncs.some(({ cause }) => cause <= event.cause) ? event : undefined;
      case 'request':
        return machine.server && this.cluster.canRequest(event) ? event : undefined;
      case 'members':
        return event.members.every((id) => this.cluster.machines.has(id)) ? event : undefined;
      default:
        return event;
    }
  }

  private matchMessage(machine: Machine, { from, cause, message }: Message): Message | undefined {
    const sent = this.sent.get(`${from} ${machine.id}`) ?? [];
    let candidates = sent.filter((candidate) => candidate.cause === cause);
    if (candidates.length === 0 && this.isLoose)
      candidates = sent.filter((each) => !this.delivered.has(each));
    const best = findBest(candidates, (candidate) => countCommonStart(candidate.message, message));
    if (best) this.delivered.add(best);
    return best;
  }
}

/** Returns the last of the items with the highest score. */
function findBest<T>(items: readonly T[], score: (item: T) => number): T | undefined {
  const scores = items.map(score);
  return items[scores.lastIndexOf(scores.reduce((a, b) => Math.max(a, b), -Infinity))];
}

function countCommonStart(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length += 1;
  return length;
}
