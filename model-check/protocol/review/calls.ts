/**
 * Repeats a sampled call of a user's function. Most diagnoses follow one rule: a function depends on something if
 * varying that in its arguments changes the outcomes of a call.
 */
import { hashOfJson } from '../../json/equality.ts';
import { copyFromTemplate } from '../../json/template.ts';
import type { LocalStep } from '../../system/system.ts';
import { forEachAlternative } from '../parts/choices.ts';
import type { Reader } from '../parts/claims.ts';
import type { Any, AnyMessage, Send, View } from '../parts/types.ts';

const MAX_SAMPLED_ALTERNATIVES = 8;

/** A user's function with sampled arguments. */
export interface Trial {
  readonly place: string;
  /** The names of the actors whose states the function takes. */
  readonly of: readonly string[];
  readonly states: readonly unknown[];
  /** The received message, or the gathered messages. */
  readonly messages?: readonly AnyMessage[];
  /** The function of a claim that the trial calls. */
  readonly reader?: Reader;
  /** The step that fairness is asked about. Only an actor's own steps and actions have one. */
  readonly step?: LocalStep<Any, Any, Any>;
  run(call: Call): unknown;
}

/** A trial that has returned on plain copies of its arguments. */
export interface Sample extends Trial {
  /** The result of `hashOutcomes` without a variation. */
  readonly outcomes: readonly unknown[];
  /** Whether a state or a sent message has had an undefined field afterwards. */
  readonly leavesUndefined: boolean;
}

/** The arguments of one call, which a diagnosis may change or replace. */
export interface Call {
  states: Any[];
  messages: readonly AnyMessage[];
  send: Send<Any>;
  readonly sent: [to: unknown, message: AnyMessage][];
  /** Replaces an argument of a claim's function after its view has selected it. */
  view?(value: unknown, view: View): unknown;
  /** Replaces one of the two lists that the function of `everyStep` takes. */
  list?(values: readonly unknown[]): unknown;
}

/** Returns writable copies of the arguments of a trial. */
export function prepareCall({ states, messages = [] }: Pick<Trial, 'states' | 'messages'>): Call {
  const sent: Call['sent'] = [];
  return {
    states: states.map(copyFromTemplate),
    messages: messages.map(copyFromTemplate),
    send: (to, message) => void sent.push([to, message]),
    sent,
  };
}

/**
 * Runs the first alternatives of a function, and returns their results. Sampled states need not occur together, so an
 * exception is no finding. It ends the list with null.
 */
export function attempt<T>(run: () => T): (T | null)[] {
  const results: (T | null)[] = [];
  let runs = 0;
  try {
    forEachAlternative(
      () => (++runs > MAX_SAMPLED_ALTERNATIVES ? undefined : run()),
      (result) => result !== undefined && results.push(result),
      /* needsChoice */ false,
    );
  } catch {
    results.push(null);
  }
  return results;
}

/** Changes the arguments before each alternative of a call. */
export type Variation = (call: Call) => unknown;

/** Runs the first alternatives of a trial. `describe` gets the arguments after each of them, and its result. */
export function repeat<T>(trial: Trial, vary?: Variation, describe?: (call: Call, result: unknown) => T) {
  return attempt(() => {
    const call = prepareCall(trial);
    vary?.(call);
    const result = trial.run(call);
    return describe?.(call, result);
  });
}

/** Returns null if the outcome is no value. Texts of the outcomes would take longer to build than all the calls take. */
export function hashOutcome({ states, sent }: Call, result: unknown): number | null {
  try {
    return hashOfJson([states, sent, result ?? null]);
  } catch {
    return null;
  }
}

/** Returns a hash for each alternative, of the changed states, the sent messages and the result. */
export const hashOutcomes = (trial: Trial, vary?: Variation) => repeat(trial, vary, hashOutcome);

export function takeSample(trial: Trial): Sample {
  let leavesUndefined = false;
  const outcomes = repeat(trial, undefined, (call, result) => {
    const hash = hashOutcome(call, result);
    // An outcome that is no value may contain itself.
    leavesUndefined ||= hash === null || hasUndefined(call.states) || hasUndefined(call.sent);
    return hash;
  });
  return { ...trial, outcomes, leavesUndefined };
}

function hasUndefined(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return value === undefined;
  if (Array.isArray(value)) return value.some(hasUndefined);
  for (const key in value) if (hasUndefined(value[key as keyof object])) return true;
  return false;
}
