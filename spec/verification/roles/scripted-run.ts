/**
 * Runs of one open actor that follow a script. A script reaches states that are too deep for a search, such as a
 * log of a thousand entries. The lemmas of the actor are checked in every step.
 */
import type { Crash } from '../../../model-check/index.ts';
import {
  findViolation,
  type LemmaCheckResult,
  type OpenActor,
  type OpenState,
  takeStep,
} from './open-actor.ts';

/**
 * A run of an open actor whose events the caller supplies. After the first violation of a lemma, the run
 * ignores all further events.
 */
export class ScriptedRun<S, H, E, M> implements LemmaCheckResult {
  current: OpenState<S, H>;
  /** Counts the states along the run, but not the states that `probe` has reached. */
  states = 1;
  broken: LemmaCheckResult['broken'];
  private readonly actor: OpenActor<S, H, E, M>;

  constructor(actor: OpenActor<S, H, E, M>) {
    this.actor = actor;
    this.current = actor.initial;
  }

  /** Checks the step for an event, and continues the run from the resulting state. */
  take(event: E | Crash): void {
    if (this.broken) return;
    const step = takeStep(this.actor, this.current, event);
    this.broken = findViolation(this.actor, step);
    this.current = step.after;
    this.states += 1;
  }

  /** Checks the step for each of these events, and leaves the run in its current state. */
  probe(events: readonly (E | Crash)[]): void {
    const { actor, current } = this;
    for (const event of events) this.broken ??= findViolation(actor, takeStep(actor, current, event));
  }
}
