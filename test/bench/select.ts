/** Applies the options `--full` and `--only` of the benchmark. */
import { InputError } from '../../src/support/input-error.ts';
import type { Question } from './questions.ts';
import type { Space } from './spaces.ts';
import type { WalkSample } from './walks.ts';

const SAME_SPACE = 'same-space';
const WALKS = 'walks';

export interface Measurements {
  readonly spaces: readonly Space[];
  readonly questions: readonly Question[];
  readonly walkSamples: readonly WalkSample[];
}

/** @throws InputError if `only` names something that is neither a part nor a system of a part */
export function selectMeasurements(
  { spaces: allSpaces, questions: allQuestions, walkSamples }: Measurements,
  { full, only }: { readonly full: boolean; readonly only?: readonly string[] | undefined },
): Measurements {
  const spaces = allSpaces.filter(({ large }) => full || !large);
  const questions = allQuestions.filter(({ large }) => full || !large);
  if (!only) return { spaces, questions, walkSamples };

  const known = new Set([
    SAME_SPACE,
    ...spaces.filter(({ compared }) => compared).map(({ name }) => name),
    ...questions.flatMap(({ part, name }) => [part, name]),
    ...walkSamples.flatMap(({ name }) => [WALKS, name]),
  ]);
  const unknown = only.find((name) => !known.has(name));
  if (unknown !== undefined)
    throw new InputError(`--only: ${unknown}: expected one of ${[...known].join(', ')}`);
  return {
    spaces: spaces.filter(({ name }) => only.includes(SAME_SPACE) || only.includes(name)),
    questions: questions.filter(({ part, name }) => only.includes(part) || only.includes(name)),
    walkSamples: walkSamples.filter(({ name }) => only.includes(WALKS) || only.includes(name)),
  };
}
