/**
 * Runs the checks of spec/verification/random/ on scenarios from fast-check, and shrinks a scenario that fails. The
 * scenarios are generated here because spec/ imports no library but zod.
 */
import * as fc from 'fast-check';
import { z } from 'zod';
import {
  AWKWARD_VALUES,
  NUMBER_LIMIT,
  NUMBERS_PER_MOVE,
  type Scenario,
} from '../../spec/verification/random/choices.ts';
import {
  LemmaError,
  type RandomCheck,
  Run,
  type Subjects,
  shippedSubjects,
} from '../../spec/verification/random/run.ts';
import { showStep } from '../../spec/verification/random/text.ts';
import { describeThrownValue, toSingleLine } from '../support/input-error.ts';
import type { StatementVerdict } from './statement.ts';

/** How many scenarios are tried, and how large they are. */
export interface Sample {
  readonly runs: number;
  readonly maxMoves: number;
  /** The possible numbers of initial acceptors, in ascending order. */
  readonly acceptors: readonly number[];
  readonly seed: number;
  /** Shrinking ends after this many steps. A limit in seconds would make the result depend on the machine. */
  readonly maxShrinkingSteps: number;
}

const MAX_CODE_POINT = 0x10ffff;
const SURROGATES = { first: 0xd800, count: 0x800 };

/**
 * Generates the same characters as fast-check's unit `binary`. That unit first builds a map of all 1.1 million
 * characters, which takes a second in each thread, and then burdens the garbage collector.
 */
const anyCharacter: fc.Arbitrary<string> = fc
  .nat(MAX_CODE_POINT - SURROGATES.count)
  .map((index) => String.fromCodePoint(index < SURROGATES.first ? index : index + SURROGATES.count));

function createScenarios({ maxMoves, acceptors }: Sample): fc.Arbitrary<Scenario> {
  const move = fc.tuple(...Array.from({ length: NUMBERS_PER_MOVE }, () => fc.nat(NUMBER_LIMIT - 1)));
  const value = fc.oneof(
    ...AWKWARD_VALUES.map((group) => fc.constantFrom(...group)),
    // A value with a colon could be a command, which the log would apply.
    fc.string({ unit: anyCharacter }).filter((text) => !text.includes(':')),
  );
  return fc.record({
    moves: fc.array(move, { maxLength: maxMoves, size: 'max' }),
    log: fc.array(move, { maxLength: 12, size: 'max' }),
    acceptors: fc.nat(acceptors.length - 1).map((index) => acceptors[index]!),
    setup: move,
    values: fc.array(value, { minLength: 1, maxLength: 6, size: 'max' }),
  });
}

interface Failure {
  /** The violated lemma, or undefined if a rule or a schema has thrown an error. */
  readonly lemma: string | undefined;
  readonly message: string;
  readonly run: Run;
}

function play(check: RandomCheck, scenario: Scenario, subjects: Subjects): { run: Run; failure?: Failure } {
  const run = new Run();
  try {
    check.play(run, scenario, subjects);
    return { run };
  } catch (error) {
    const lemma = error instanceof LemmaError ? error.lemma : undefined;
    const text = error instanceof z.ZodError ? z.prettifyError(error) : describeThrownValue(error);
    return { run, failure: { lemma, message: toSingleLine(text), run } };
  }
}

/**
 * Plays a sample of scenarios. The verdict is `incomplete` if no lemma is violated, but some rule has never
 * fired or some goal was never reached.
 */
export async function checkRandomRuns(
  check: RandomCheck,
  sample: Sample,
  subjects: Subjects = shippedSubjects,
): Promise<StatementVerdict> {
  const coverage = new Map(check.goals.map((goal) => [goal, false]));
  let runs = 0;
  let steps = 0;
  let shrinkingSteps = 0;
  let smallest: Failure | undefined;

  const passes = (scenario: Scenario): boolean => {
    if (smallest && shrinkingSteps >= sample.maxShrinkingSteps) return true;
    const { run, failure } = play(check, scenario, subjects);
    if (smallest) {
      shrinkingSteps += run.steps.length + 1;
      // A scenario counts as smaller only if it violates the same lemma, in a run that is no longer.
      if (!failure || failure.lemma !== smallest.lemma || run.steps.length > smallest.run.steps.length)
        return true;
    } else {
      runs += 1;
      steps += run.steps.length;
      for (const [goal, isReached] of run.coverage)
        coverage.set(goal, isReached || coverage.get(goal) === true);
    }
    smallest = failure;
    return !failure;
  };
  await fc.assert(fc.property(createScenarios(sample), passes), {
    numRuns: sample.runs,
    seed: sample.seed,
    // The default reporter would throw for a violation, which is a verdict here.
    noDefaultPlugins: true,
    plugins: [
      // A bias would favour the extreme numbers, which select only the first and the last action.
      fc.unbiased(),
      () => ({
        // A failure without a violation is an error in this function, and must not become `holds`.
        onAllRunsComplete: ({ failed, errorInstance }) => {
          if (failed && !smallest) throw errorInstance;
        },
      }),
    ],
  });

  const counts = { distinctStates: 0, sample: { runs, steps } };
  if (smallest) return { verdict: 'violated', ...counts, ...describeFailure(check, smallest) };
  const missed = [...coverage].filter(([, isReached]) => !isReached).map(([goal]) => goal);
  return missed.length === 0
    ? { verdict: 'holds', ...counts }
    : { verdict: 'incomplete', ...counts, wrong: `not reached in any run: ${missed.join('; ')}` };
}

function describeFailure(
  { lemmas }: RandomCheck,
  { lemma, message, run }: Failure,
): Pick<StatementVerdict, 'wrong' | 'shrunkRun'> {
  const statement = lemma ? lemmas[lemma]! : 'A role handles every legal event without an error.';
  return {
    wrong: `${lemma ?? 'no-error'}: ${message}`,
    shrunkRun: { statement, settings: run.settings, steps: run.steps.map(showStep) },
  };
}
