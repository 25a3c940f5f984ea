/**
 * The base of the induction, and crashes. ../obligations.ts has the notation.
 *
 *     Init ∧ the role's background  ⇒  Always ∧ Coupled(initial)
 *     Always ∧ Coupled(s)           ⇒  Coupled(restart(s))
 *
 * The initial state must match its schema. The protocol's lemmas, and each axiom of the model that the theorem does not
 * assume, must follow from the definitions.
 */
import { get } from '../protocol.ts';
import { isAssumed } from '../theorem-claims.ts';
import { conforms } from '../translator/schemas.ts';
import type { Obligations } from './collection.ts';

export function addStartClaims(obligations: Obligations): void {
  const { code, role, state } = obligations;
  const { theory, modelFile, theorem, alwaysHolds } = obligations.protocol;
  const axioms = Object.entries(theory.axioms).filter(([, axiom]) => !isAssumed(theorem, axiom));
  obligations.add({ subject: "the model's axioms", given: [], file: modelFile }, Object.fromEntries(axioms));
  obligations.add({ subject: 'the definitions', given: [] }, obligations.protocol.lemmas);
  obligations.addTranslatorGoals({ subject: 'the constants', given: [] });
  const initial = get(code.role, 'initial');
  obligations.add(
    { subject: 'the initial state', given: [theory.initially, ...(role.background ?? [])] },
    {
      'the state matches its schema': `${conforms(initial, code.getSchema('state'))}`,
      'the model starts as assumed': alwaysHolds,
      ...obligations.couple(initial),
    },
  );
  obligations.add(
    { subject: 'a crash', given: obligations.inductionHypothesis, inputs: { state } },
    obligations.couple(code.restart(state)),
  );
}
