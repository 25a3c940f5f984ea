/**
 * Contradictory assumptions would prove anything. A *witness* of a rule is a step that Node has taken in a real run,
 * that satisfies all assumptions of the proof, and whose outcome the translation allows.
 */
import type { Solve } from '../solver.ts';
import { isValue } from './comparison.ts';
import type { Obligations, PathQuestion } from './obligations/collection.ts';
import type { RealStep } from './protocol.ts';
import { createScript } from './script.ts';
import { and, not, type Term } from './translator/terms.ts';
import type { Value } from './translator/values.ts';

function hasInputs(
  { inputs }: PathQuestion,
  { context, state, input }: RealStep,
  settings: readonly string[],
): Term {
  const readable = Object.fromEntries(Object.entries(context).filter(([name]) => settings.includes(name)));
  const actual = { context: readable, state, event: input };
  return and(...Object.entries(actual).map(([name, value]) => isValue(inputs[name] as Value, value)));
}

/** Returns why a step is no witness, or undefined if it is one. */
export async function checkWitness(
  obligations: Obligations,
  real: RealStep,
  solve: Solve,
): Promise<string | undefined> {
  const interpretation = real.interpret();
  const decide = async (formula: Term) =>
    (await solve(createScript(obligations, [`(assert ${formula})`], { interpretation }), 'witness')).result;
  const { rule, state, send } = real.outcome;
  for (const path of obligations.questions.filter((each) => each.rule === rule)) {
    const { condition, after, sent } = path.step;
    const isThisStep = hasInputs(path, real, obligations.role.context);
    const takesPath = and(isThisStep, condition, isValue(after, state), isValue(sent, send));
    if (takesPath === 'false' || (await decide(takesPath)) !== 'sat') continue;
    // The run defines every symbol, so the assumptions can be proved, which is easier than finding a model of them.
    const isAssumed = (await decide(and(isThisStep, not(and(...path.assumptions))))) === 'unsat';
    return isAssumed ? undefined : "The proof's assumptions could not be shown for a step of a real run.";
  }
  return 'No path of the translation was shown to allow a step of a real run.';
}
