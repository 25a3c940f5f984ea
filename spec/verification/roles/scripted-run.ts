/**
 * Runs of one open actor that follow a script. A script reaches states that are too deep for a search, such as a
 * log of a thousand entries. The lemmas of the actor are checked in every step.
 */
import type { Crash } from '../../../model-check/index.ts';
import {
  findViolation,
  type LemmaCheckResult,
  type LemmaViolation,
  type OpenActor,
  type OpenState,
  type OpenStep,
  summarizeViolation,
  takeStep,
} from './open-actor.ts';

/**
 * A run of an open actor whose events the caller supplies. After the first violation of a lemma, the run
 * ignores all further events.
 */
export class ScriptedRun<S, H, E, M> {
  readonly #actor: OpenActor<S, H, E, M>;
  readonly #steps: OpenStep<S, H, E, M>[] = [];
  #transitions = 0;
  #violation: LemmaViolation<S, H, E, M> | undefined;

  constructor(actor: OpenActor<S, H, E, M>) {
    this.#actor = actor;
  }

  get current(): OpenState<S, H> {
    return this.#steps.at(-1)?.after ?? this.#actor.initial;
  }

  /**
   * The result so far. `states` counts the states along the run, but not the states that `probe` has reached.
   */
  get decision(): LemmaCheckResult {
    const counts = { states: this.#steps.length + 1, transitions: this.#transitions };
    return this.#violation ? { ...counts, broken: summarizeViolation(this.#violation) } : counts;
  }

  /** Checks the step for an event, and continues the run from the resulting state. */
  take(event: E | Crash): void {
    const step = this.#check(event);
    if (step) this.#steps.push(step);
  }

  /** Checks the step for each of these events, and leaves the run in its current state. */
  probe(events: readonly (E | Crash)[]): void {
    for (const event of events) this.#check(event);
  }

  #check(event: E | Crash): OpenStep<S, H, E, M> | undefined {
    if (this.#violation) return undefined;
    this.#transitions += 1;
    const step = takeStep(this.#actor, this.current, event);
    const violation = findViolation(this.#actor, step);
    if (violation) this.#violation = { ...violation, steps: [...this.#steps, step] };
    return step;
  }
}

/** Plays a script for each case, and stops at the first run that violates a lemma. The counts are totals. */
export function checkScriptedRuns<Case>(
  cases: readonly Case[],
  play: (testCase: Case) => { readonly decision: LemmaCheckResult },
): LemmaCheckResult {
  let states = 0;
  let transitions = 0;
  for (const testCase of cases) {
    const { decision } = play(testCase);
    states += decision.states;
    transitions += decision.transitions;
    if (decision.broken) return { states, transitions, broken: decision.broken };
  }
  return { states, transitions };
}
