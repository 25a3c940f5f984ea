/**
 * Takes some steps of an earlier run in a new run. Without the other steps, rounds and slots are lower, so each step is
 * adapted to play the part that it played before. If no step is left out, nothing is adapted.
 */
import { isSameJson } from '../../../../model-check/internal.ts';
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import { changesIn } from '../../../../spec/multi-paxos/reconfiguration.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { isStagedNack } from './boundaries.ts';
import { MAX_TIMEOUTS_TO_OVERTAKE } from './change-moves.ts';
import type { PortRun } from './run.ts';
import { findHighestBallot, listSent, type Step } from './step.ts';

export async function repeatSteps(run: PortRun, steps: readonly Step[]): Promise<void> {
  const repetition = new Repetition(run);
  for (const step of steps) {
    if (repetition.take(step)) await run.players.pause?.();
    else run.skippedSteps += 1;
  }
}

class Repetition {
  private readonly run: PortRun;
  /** For each message of the earlier run, what its step sends now. */
  private readonly counterparts = new Map<AnyMessage, AnyMessage | undefined>();
  /** For each slot of the earlier run, the slot that has its value now, or undefined if that value is left out. */
  private readonly slots = new Map<number, number | undefined>();
  private highestEarlierBallot: Ballot | null = null;

  constructor(run: PortRun) {
    this.run = run;
  }

  /** Returns false if the step delivers a message that is no longer sent. */
  take(step: Step): boolean {
    const { run } = this;
    const { actor, event, send } = step;
    if (event.type === 'receive') {
      const message = this.findCounterpart(event.message);
      this.recordSlot(event.message, message);
      if (!message?.to.includes(actor)) return false;
      run.deliver(message, actor);
    } else if (event.type === 'request') {
      run.triggerIfTolerated(actor, { ...event, value: this.renumberChange(event.value) });
    } else {
      run.triggerIfTolerated(actor, event);
      if (event.type === 'time-out') this.overtakeAsBefore(step);
    }
    const sentNow = run.steps.at(-1)?.send ?? [];
    for (const [index, message] of send.entries()) {
      const counterpart = sentNow.find((each) => isSameJson(each, message)) ?? sentNow[index];
      this.counterparts.set(message, counterpart);
      this.recordSlot(message, counterpart);
    }
    return true;
  }

  private findCounterpart(message: AnyMessage): AnyMessage | undefined {
    const { steps } = this.run;
    return (
      this.counterparts.get(message) ??
      listSent(steps).find((each) => isSameJson(each, message)) ??
      (isStagedNack(message, steps) ? message : undefined)
    );
  }

  private recordSlot(earlier: AnyMessage, now: AnyMessage | undefined): void {
    if (!('slot' in earlier)) return;
    if (now && 'slot' in now) this.slots.set(earlier.slot, now.slot);
    else if (!this.slots.has(earlier.slot)) this.slots.set(earlier.slot, undefined);
  }

  /** A change takes effect only if it names the slot of the change before it, which may have moved or be left out. */
  private renumberChange(value: string): string {
    const after = changesIn([{ slot: 1, value }])[0]?.after;
    if (after === undefined || !this.slots.has(after)) return value;
    const slot = this.slots.get(after) ?? this.run.ledger.membersAt(Infinity).since;
    return value.replace(` after ${after}`, slot > 0 ? ` after ${slot}` : '');
  }

  /** Repeats a timeout that has started the highest ballot of the earlier run, until it does so in the new run too. */
  private overtakeAsBefore(step: Step): void {
    const { run } = this;
    const earlierBallot = findHighestBallot([step]);
    if (compareBallots(earlierBallot, this.highestEarlierBallot) <= 0) return;
    this.highestEarlierBallot = earlierBallot;
    const highest = findHighestBallot(run.steps);
    for (let left = MAX_TIMEOUTS_TO_OVERTAKE; left > 0; left--) {
      const ballot = findHighestBallot(run.steps.slice(-1));
      if (!ballot || compareBallots(ballot, highest) >= 0) return;
      run.triggerIfTolerated(step.actor, step.event);
    }
  }
}
