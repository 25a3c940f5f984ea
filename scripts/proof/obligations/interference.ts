/**
 * What is proved for one actor stays true while the other actors run. ../obligations.ts has the notation.
 *
 * For each action A of the model, with any parameters, and for each message m:
 *
 *     Always ∧ Coupled(s) ∧ Guard(A) ∧ ¬Owns(id, A)  ⇒  Always' ∧ Coupled'(s)
 *     Guard(A) ∧ Justified(m)                        ⇒  Justified'(m)
 *     Owns(id, A) ∧ Owns(other, A)                   ⇒  other = id
 *
 * Always does not mention `id`, so an actor that does not own A proves Always' for the owner too.
 *
 * For the protocol's `repeatable` action, where the prime refers to the model after A(p1):
 *
 *     Guard(A(p2)) ∧ p1.key ≠ p2.key  ⇒  Guard'(A(p2))
 */
import { parseParameters } from '../../../spec/verification/proofs/queries.ts';
import type { Action, Formula } from '../../../spec/verification/proofs/theory.ts';
import { bindParameters, guardOf } from '../protocol.ts';
import { and, equals, implies, not, or } from '../translator/terms.ts';
import type { Value } from '../translator/values.ts';
import type { Obligations } from './collection.ts';
import { primeChanged, refuseSymbols } from './formulas.ts';

const declareParameters = ({ parameters }: Action, suffix = '') =>
  parseParameters(parameters).map(({ name, sort }) => `(declare-const ${name}${suffix} ${sort})`);

/** No action makes a message false, and no action of another actor breaks this actor's coupling. */
export function addInterferenceClaims(obligations: Obligations, messages: readonly Value[]): void {
  const { protocol } = obligations;
  const facts = messages.map((message) => obligations.isJustified(message));
  checkSharedFormulas(obligations, facts);
  for (const action of protocol.theory.actions) {
    const definitions = [...declareParameters(action), ...obligations.defineNext(action.next)];
    const subject = `the action "${action.name}"`;
    // A formula that mentions no changed relation needs no proof.
    const changes = (formula: Formula) => primeChanged(action.next, formula) !== formula;
    const isOfAnother = not(obligations.role.owns[action.name] ?? 'false');
    obligations.add(
      { subject, definitions, given: [...obligations.inductionHypothesis, guardOf(action), isOfAnother] },
      {
        'the action of another actor keeps the coupling': primeChanged(
          action.next,
          and(...obligations.inductionHypothesis.filter(changes)),
        ),
      },
    );
    obligations.add(
      { subject, definitions, given: [guardOf(action)] },
      {
        'sent messages stay justified': and(
          ...facts.filter(changes).map((fact) => implies(fact, primeChanged(action.next, fact))),
        ),
      },
    );
    addSoleOwnerClaim(obligations, action);
    if (action.name === protocol.repeatable?.action)
      addIndependenceClaim(obligations, action, protocol.repeatable.key);
  }
}

/** These formulas are proved for one actor in one step, and are then assumed for other actors in later steps. */
function checkSharedFormulas(obligations: Obligations, messageClaims: readonly Formula[]): void {
  const { theory, definitions, alwaysHolds, roles, actorSymbols, changingSymbols } = obligations.protocol;
  const varying = [...actorSymbols, ...changingSymbols];
  const owners = roles.flatMap(({ owns }) => Object.values(owns));
  refuseSymbols('`owns`', owners, varying);
  refuseSymbols('the claim of a message', messageClaims, ['id', ...varying]);
  refuseSymbols('`alwaysHolds`', [alwaysHolds], ['id', ...varying]);
  // A relation of the model's state would not be primed inside a definition.
  refuseSymbols('a definition', Object.values(definitions), ['id', ...varying, ...Object.keys(theory.state)]);
}

/** If two actors owned an action, neither's coupling would be proved against the other's steps. */
function addSoleOwnerClaim(obligations: Obligations, action: Action): void {
  const isOwn = obligations.role.owns[action.name];
  if (isOwn === undefined) return;
  const isOwnedByOther = or(...obligations.protocol.roles.map(({ owns }) => owns[action.name] ?? 'false'));
  obligations.add(
    {
      subject: `the action "${action.name}"`,
      definitions: [...declareParameters(action), '(declare-const other Int)'],
      given: [isOwn, `(let ((id other)) ${isOwnedByOther})`],
    },
    { 'only one actor takes the action': '(= other id)' },
  );
}

/** One step may take the action for several keys, since the action for one key leaves the others enabled. */
function addIndependenceClaim(obligations: Obligations, action: Action, key: string): void {
  const names = parseParameters(action.parameters).map(({ name }) => [name, `${name}2`]);
  const other = bindParameters(
    { action: action.name, parameters: Object.fromEntries(names) },
    guardOf(action),
  );
  const definitions = [
    ...declareParameters(action),
    ...declareParameters(action, '2'),
    ...obligations.defineNext(action.next),
  ];
  obligations.add(
    { subject: `the action "${action.name}"`, definitions, given: [other, not(equals(key, `${key}2`))] },
    { 'the action stays enabled in other slots': primeChanged(action.next, other) },
  );
}
