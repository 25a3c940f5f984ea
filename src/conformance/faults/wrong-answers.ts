/** The answers that make a run violate its property. */
import { type Counterexample, check } from '../../../model-check/internal.ts';
import type { PaxosSystem } from '../../../spec/index.ts';
import { follow, wrongAfter } from '../../runs/follow.ts';
import { type DifferingAnswer, differingAnswers } from './differing.ts';
import { mixed } from './mixed.ts';

/** States that are explored to see whether some answers break the property. */
const MOST_STATES = 500_000;

/** The wrong answers of a run. */
export interface WrongAnswers {
  /** Whether each of them alone breaks the property; else it takes all of them together. */
  readonly alone: boolean;
  readonly answers: readonly DifferingAnswer[];
  /** The other answers that differ from ours. */
  readonly others: readonly DifferingAnswer[];
}

/** Our roles, others in their place, and the system whose properties count: with wrong quorums, the mutant. */
export interface Versions {
  readonly ours: PaxosSystem;
  readonly theirs: PaxosSystem;
  readonly specification: PaxosSystem;
}

/**
 * Finds the answers of a counterexample that violate its property when our roles give them: each that does so alone, or else a
 * minimal set. None, if the property is not about messages.
 */
export async function wrongAnswers(
  { ours, theirs, specification }: Versions,
  run: Counterexample,
): Promise<WrongAnswers | undefined> {
  const differing = differingAnswers(ours, theirs, run);
  const breaks = async (answers: readonly DifferingAnswer[]) => {
    const system = mixed(ours, theirs, answers, specification);
    if (isBrokenBy(run, system)) return true;
    const report = await check(system, { properties: [run.property], maxStates: MOST_STATES });
    return report.verdict === 'violated';
  };
  if (!isBrokenBy(run, mixed(ours, theirs, differing, specification))) return undefined;
  const alone: DifferingAnswer[] = [];
  for (const answer of differing) if (differing.length === 1 || (await breaks([answer]))) alone.push(answer);
  const answers = alone.length > 0 ? alone : await minimal(differing, breaks);
  return {
    alone: alone.length > 0,
    answers,
    others: differing.filter((answer) => !answers.includes(answer)),
  };
}

/** A minimal subset of some answers that still violates the property. */
async function minimal(
  answers: readonly DifferingAnswer[],
  breaks: (answers: readonly DifferingAnswer[]) => Promise<boolean>,
): Promise<readonly DifferingAnswer[]> {
  let left = answers;
  for (const answer of answers) {
    const without = left.filter((each) => each !== answer);
    if (await breaks(without)) left = without;
  }
  return left;
}

/** Whether a system violates the property in the steps of a run, as far as it can take them. */
function isBrokenBy({ steps, property: name }: Counterexample, system: PaxosSystem): boolean {
  const property = system.properties.find((each) => each.name === name)!;
  for (const step of follow(system, steps))
    if (wrongAfter(property, step.next, step) !== undefined) return true;
  return false;
}
