/**
 * The theorem follows from what the induction has proved. ../obligations.ts has the notation.
 *
 * Let Safe be the protocol's `usedConjuncts` and `usedRequirements`, which are proved of the model. For each conclusion C:
 *
 *     Safe ∧ Always ∧ Coupled(s)  ⇒  C(s)    if C is about a state of this role
 *     Safe ∧ Justified(m)         ⇒  C(m)    if C is about a sent message
 *
 * A conclusion with `byInductionWith` follows from the definitions, by the induction of `holdsByInduction`.
 */
import { expand } from '../../../spec/verification/proofs/statement.ts';
import type { Formula } from '../../../spec/verification/proofs/theory.ts';
import { getType } from '../protocol.ts';
import { bindFields, holdsByInduction, THEOREM_FILE } from '../theorem-claims.ts';
import { createArbitrary, optionsOf } from '../translator/schemas.ts';
import { Outdated, type Value } from '../translator/values.ts';
import type { Obligations } from './collection.ts';

/** The theorem follows from the coupling and from what messages claim, so weakening either one fails the proof. */
export function addConclusionClaims(obligations: Obligations): void {
  const { paths, role, state } = obligations;
  const { theorem, theory, usedRequirements } = obligations.protocol;
  const proved = [
    ...obligations.conjuncts,
    ...usedRequirements.map((name) => theory.requirements[name] as Formula),
  ];
  const subject = 'the theorem';
  for (const [name, { formula, stateOf, sent, byInductionWith }] of Object.entries(theorem.conclusions)) {
    const conclusion = expand(theorem, formula);
    if (stateOf?.includes(role.file)) {
      const claim = bindFields(conclusion, 'state', state, paths);
      obligations.add(
        { subject, given: [...proved, ...obligations.inductionHypothesis], inputs: { state } },
        { [name]: claim },
      );
    }
    if (sent) {
      const message = createMessage(obligations, sent);
      const claim = bindFields(conclusion, 'message', message, paths);
      obligations.add(
        { subject, given: [...proved, obligations.isJustified(message)], inputs: { message } },
        { [name]: claim },
      );
    }
    if (byInductionWith) {
      const claim = holdsByInduction(conclusion, expand(theorem, byInductionWith.formula));
      obligations.add({ subject, given: [] }, { [name]: claim });
    }
  }
}

function createMessage(obligations: Obligations, type: string): Value {
  const messages = optionsOf(obligations.code.getSchema('message')).map((schema) =>
    createArbitrary(obligations.paths, schema, 'message'),
  );
  const [message, ...others] = messages.filter((each) => getType(each) === type);
  if (message && others.length === 0) return message;
  throw new Outdated(`expected one schema of a message of type ${type}`, THEOREM_FILE);
}
