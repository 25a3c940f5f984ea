/** The SMT queries (verification conditions) of a proof by induction. "unsat" means that there is no counterexample. */
import type { Action, Formula, Theory } from './theory.ts';

export interface Query {
  /**
   * The premise of the claim: "initial state", the name of an action, or "invariant" for the invariant alone.
   */
  readonly from: string;
  /** The name of the conjunct, requirement or lemma to prove, or "possible" for a consistency check. */
  readonly claim: string;
  /**
   * The result that the solver must give. A `sat` query checks that the hypotheses are consistent, since
   * otherwise anything would follow from them.
   */
  readonly expected: 'unsat' | 'sat';
  /** The declarations and assertions, in SMT-LIB. */
  readonly text: string;
}

/**
 * Returns the queries which prove that the invariant holds initially, that every action preserves it, and
 * that it implies the requirements.
 */
export function buildProofQueries(theory: Theory): Query[] {
  const { initially, actions, invariant, lemmas = {}, requirements } = theory;
  const context = [...declareTheory(theory), ...assertAll(Object.values(theory.axioms))];
  const query = (from: string, claim: string, expected: Query['expected'], lines: readonly string[]) => ({
    from,
    claim,
    expected,
    text: [...context, ...lines].join('\n'),
  });
  /** Returns the queries which show that the hypotheses are consistent, and that they imply each claim. */
  const proofQueries = (from: string, hypotheses: readonly string[], claims: Theory['invariant']) => [
    query(from, 'possible', 'sat', hypotheses),
    ...Object.entries(claims).map(([claim, formula]) =>
      query(from, claim, 'unsat', [...hypotheses, assertNegation(formula)]),
    ),
  ];
  const assumeInvariant = assertAll(Object.values(invariant));
  const primedInvariant = Object.fromEntries(
    Object.entries(invariant).map(([name, formula]) => [name, prime(theory, formula)]),
  );
  return [
    ...proofQueries('initial state', assertAll([initially]), invariant),
    ...actions.flatMap((action) => [
      ...proofQueries(
        action.name,
        [...assumeInvariant, ...assertAll(Object.values(lemmas)), ...encodeAction(theory, action)],
        primedInvariant,
      ),
      ...encodeQuorumLemma(action).map((lines) =>
        query(action.name, QUORUM_LEMMA_CLAIM, 'unsat', [...assumeInvariant, ...lines]),
      ),
    ]),
    ...proofQueries('invariant', assumeInvariant, { ...lemmas, ...requirements }),
  ];
}

/**
 * Gives each sort of a query exactly two elements. An example of the result is an example of the query, but
 * "unsat" would prove nothing.
 */
export const limitToSmallExamples = (text: string): string =>
  text.replace(/\(declare-sort (\S+) 0\)/g, '(define-sort $1 () Bool)');

/** The claim of the query that proves `Action.quorum.therefore`. */
const QUORUM_LEMMA_CLAIM = 'what the quorum has reported is true';

/** Parses a parameter list such as `(a Acceptor) (n Ballot)`. */
export const parseParameters = (text: string) =>
  [...text.matchAll(/\((\S+) (\S+)\)/g)].map(([, name = '', sort = '']) => ({ name, sort }));
const assertAll = (formulas: readonly Formula[]) => formulas.map((formula) => `(assert ${formula})`);
const assertNegation = (formula: Formula) => `(assert (not ${formula}))`;
const declareConstants = (text: string) =>
  parseParameters(text).map(({ name, sort }) => `(declare-const ${name} ${sort})`);

/** Declares the sorts, constants and relations of a theory. */
function declareTheory({ constants, fixed, state }: Theory): string[] {
  const relations = Object.entries({ ...fixed, ...state });
  const sorts = new Set(
    relations.flatMap(([, signature]) => parseParameters(signature).map(({ sort }) => sort)),
  );
  return [
    ...[...sorts].map((sort) => `(declare-sort ${sort} 0)`),
    ...declareConstants(constants),
    ...relations.map(([name, signature]) => {
      const domain = parseParameters(signature).map(({ sort }) => sort);
      return `(declare-fun ${name} (${domain.join(' ')}) Bool)`;
    }),
  ];
}

/** Primes a formula, so that it refers to the state after a step. The primed relation `r` is named `r+`. */
export function prime({ state }: Pick<Theory, 'state'>, formula: Formula): Formula {
  return formula.replace(
    new RegExp(`(\\([\\s|]*(?:${Object.keys(state).join('|')}))(?=[\\s(|])`, 'g'),
    '$1+',
  );
}

/**
 * Encodes the transition relation of an action. Of the action's quorum, only the conclusion of the lemma is
 * assumed. A relation that the action does not change is defined as equal to its old value.
 */
function encodeAction(
  { state }: Theory,
  { parameters: actionParameters, guard, quorum, next }: Action,
): string[] {
  const members = quorum ? [`(forall ((a Acceptor)) (=> (in1 a S) ${quorum.therefore}))`] : [];
  const unchanged = (name: string, signature: string) =>
    `(${[name, ...parseParameters(signature).map((parameter) => parameter.name)].join(' ')})`;
  return [
    ...declareConstants(actionParameters),
    ...assertAll([...guard, ...members]),
    ...Object.entries(state).map(
      ([name, signature]) =>
        `(define-fun ${name}+ (${signature}) Bool ${next[name] ?? unchanged(name, signature)})`,
    ),
  ];
}

/**
 * Returns the assertions of the query that proves an action's quorum lemma, or no query if the action has no
 * quorum. The lemma is about a single member of the quorum, which keeps the query decidable.
 */
function encodeQuorumLemma({ parameters: actionParameters, quorum }: Action): string[][] {
  return quorum
    ? [
        [
          ...declareConstants(`${actionParameters} (a Acceptor)`),
          ...assertAll([quorum.reports]),
          assertNegation(quorum.therefore),
        ],
      ]
    : [];
}
