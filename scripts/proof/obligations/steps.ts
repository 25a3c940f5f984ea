/**
 * The step of the induction. ../obligations.ts has the notation.
 *
 * A path through a rule takes the state s and the input e to the state t, and sends some messages. For each path:
 *
 *     Before  ≡  Background ∧ Always ∧ Coupled(s) ∧ Justified(e) ∧ the path's condition ∧ t's counters are below 2^53
 *
 *     Before              ⇒  t and the messages match their schemas
 *     Before              ⇒  Coupled'(t)
 *     Before ∧ m is sent  ⇒  Justified'(m) ∧ the role's `checkMessage`
 *
 * The prime refers to the model after the actions that the path stands for. actions.ts proves that they are enabled.
 * If e is no message, Justified(e) is what the theorem assumes about such an event, if anything.
 * The translator's types decide whether a value matches its schema, and the solver gets only the result.
 *
 * For each goal G of the translator, such as the precondition of a contract (a lemma may assume only Background):
 *
 *     Background ∧ Always ∧ Coupled(s) ∧ Justified(e)  ⇒  G
 */
import type { Formula } from '../../../spec/verification/proofs/theory.ts';
import { get, getType } from '../protocol.ts';
import type { Step } from '../role-code.ts';
import { findClientAssumption } from '../theorem-claims.ts';
import { conforms } from '../translator/schemas.ts';
import { and } from '../translator/terms.ts';
import { byCases, list, listCases, refuse, type Value } from '../translator/values.ts';
import { addActionClaims } from './actions.ts';
import type { Obligations } from './collection.ts';
import { primeChanged } from './formulas.ts';

/** Says that the numbers in a value are safe integers. Otherwise `step` throws, and the step has no effect. */
const hasSafeIntegers = (value: Value): Formula =>
  byCases(value, (plain) => {
    if (plain.kind === 'object') return and(...[...plain.fields.values()].map(hasSafeIntegers));
    return plain.kind === 'number' ? `(<= (abs ${plain.term}) ${Number.MAX_SAFE_INTEGER})` : 'true';
  });

export function addStepClaims(obligations: Obligations, context: Value, event: Value, input: Value): void {
  const { background, code, inductionHypothesis, paths, protocol, state } = obligations;
  const isMessage = getType(event) === 'receive';
  const assumed = isMessage
    ? obligations.isJustified(input)
    : findClientAssumption(protocol.theorem, input, paths);
  const given = [...background, ...inductionHypothesis, assumed ?? 'true'];
  const inputs = { context, state, event: input };
  const steps = code.fire(context, state, event);
  obligations.addTranslatorGoals({ subject: `given ${getType(input)}`, given, inputs });
  for (const step of steps) addPathClaims(obligations, step, given, inputs);
}

function addPathClaims(
  obligations: Obligations,
  step: Step,
  assumptions: readonly Formula[],
  inputs: Record<'context' | 'state' | 'event', Value>,
): void {
  const { condition, rule, after, sent } = step;
  const { code, paths, role, state } = obligations;
  // `step` does not validate the outcome if no rule has fired.
  if (rule === null && (after !== state || sent.parts.length > 0))
    refuse('an effect without the name of a rule');
  if (rule === null) return;
  const areCountersSafe = (role.counters ?? []).map((name) => hasSafeIntegers(get(after, name)));
  const subject = `rule ${rule}, given ${getType(inputs.event)}`;
  const premises = { subject, given: [...assumptions, condition, ...areCountersSafe], inputs };
  // The prover also asks whether the path is possible, because contradictory premises would prove anything.
  const lines = premises.given.map((fact) => `(assert ${fact})`);
  obligations.questions.push({
    ...premises,
    lines,
    rule,
    step: { ...step, condition: and(condition, ...areCountersSafe) },
    assumptions,
  });

  const isWellFormed =
    conforms(after, code.getSchema('state')) &&
    conforms(sent, { type: 'array', inner: code.getSchema('message') });
  obligations.add(premises, { 'the new state and the messages match their schemas': `${isWellFormed}` });
  if (!isWellFormed) return;

  // Each message gets a part of its own, in which its type is constant.
  const messages = sent.parts.flatMap((part) =>
    listCases(part.element, part.guard).map(({ condition: guard, plain }) => ({
      ...part,
      guard,
      element: plain,
    })),
  );
  const next = addActionClaims(obligations, premises, list(messages), after);
  const afterwards = { ...premises, definitions: obligations.defineNext(next) };
  for (const [claim, formula] of Object.entries(obligations.couple(after))) {
    const primed = primeChanged(next, formula);
    if (!paths.isAmong(primed, obligations.inductionHypothesis))
      obligations.add(afterwards, { [claim]: primed });
  }
  for (const { guard, element } of messages.map((part) => paths.pick(part))) {
    obligations.add(
      { ...afterwards, given: [...premises.given, guard] },
      {
        [`the ${getType(element)} message is justified`]: primeChanged(
          next,
          obligations.isJustified(element),
        ),
        ...role.checkMessage?.(element, inputs.event),
      },
    );
  }
}
