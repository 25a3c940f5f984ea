/**
 * Runs of one open actor that follow a script. A script reaches states that are too deep for a search, such as a
 * log of a thousand entries. The lemmas of the actor are checked in every step.
 */
import type { Crash } from '../model-check/index.ts';
import {
  type Decision,
  type Finding,
  findViolation,
  type OpenActor,
  type OpenState,
  type OpenStep,
  summarize,
  takeStep,
} from './open-actor.ts';

/** After the first violation of a lemma, a run ignores all further events. */
export class ScriptedRun<S, H, E, M> {
  readonly #actor: OpenActor<S, H, E, M>;
  readonly #steps: OpenStep<S, H, E, M>[] = [];
  #transitions = 0;
  #finding: Finding<S, H, E, M> | undefined;

  constructor(actor: OpenActor<S, H, E, M>) {
    this.#actor = actor;
  }

  get current(): OpenState<S, H> {
    return this.#steps.at(-1)?.after ?? this.#actor.initial;
  }

  /** `states` counts the states along the run, and not those that `probe` has reached. */
  get decision(): Decision {
    const counts = { states: this.#steps.length + 1, transitions: this.#transitions };
    return this.#finding ? { ...counts, broken: summarize(this.#finding) } : counts;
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
    if (this.#finding) return undefined;
    this.#transitions += 1;
    const step = takeStep(this.#actor, this.current, event);
    const violation = findViolation(this.#actor, step);
    if (violation) this.#finding = { ...violation, steps: [...this.#steps, step] };
    return step;
  }
}

/** Plays a script for each case, until a run breaks a lemma. */
export function decideRuns<Case>(
  cases: readonly Case[],
  play: (each: Case) => { readonly decision: Decision },
): Decision {
  let states = 0;
  let transitions = 0;
  for (const each of cases) {
    const { decision } = play(each);
    states += decision.states;
    transitions += decision.transitions;
    if (decision.broken) return { states, transitions, broken: decision.broken };
  }
  return { states, transitions };
}
