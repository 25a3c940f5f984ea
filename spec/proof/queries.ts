/** The SMT queries (verification conditions) of a proof by induction. "unsat" means that there is no counterexample. */
import type { Action, Formula, Theory } from './theory.ts';

export interface Query {
  /** The premise of the claim: the initial state, an action, or the invariant alone. */
  readonly from: string;
  readonly claim: string;
  /** `sat` checks that the hypotheses are consistent, since otherwise anything would follow from them. */
  readonly expected: 'unsat' | 'sat';
  readonly text: string;
}

export function queriesOf(theory: Theory): Query[] {
  const { initially, actions, invariant, requirements } = theory;
  const context = [...declarations(theory), ...asserted(Object.values(theory.axioms))];
  const query = (from: string, claim: string, expected: Query['expected'], lines: readonly string[]) => ({
    from,
    claim,
    expected,
    text: [...context, ...lines].join('\n'),
  });
  /** The hypotheses are consistent, and imply each claim. */
  const proof = (from: string, hypotheses: readonly string[], claims: Theory['invariant']) => [
    query(from, 'possible', 'sat', hypotheses),
    ...Object.entries(claims).map(([claim, formula]) =>
      query(from, claim, 'unsat', [...hypotheses, refuted(formula)]),
    ),
  ];
  const holds = asserted(Object.values(invariant));
  const primed = Object.fromEntries(
    Object.entries(invariant).map(([name, formula]) => [name, afterwards(theory, formula)]),
  );
  return [
    ...proof('initial state', asserted([initially]), invariant),
    ...actions.flatMap((action) => [
      ...proof(action.name, [...holds, ...step(theory, action)], primed),
      ...lemma(action).map((lines) => query(action.name, LEMMA, 'unsat', [...holds, ...lines])),
    ]),
    ...proof('invariant', holds, requirements),
  ];
}

const LEMMA = 'what the quorum has reported is true';

const parameters = (text: string) =>
  [...text.matchAll(/\((\S+) (\S+)\)/g)].map(([, name = '', sort = '']) => ({ name, sort }));
const asserted = (formulas: readonly Formula[]) => formulas.map((formula) => `(assert ${formula})`);
const refuted = (formula: Formula) => `(assert (not ${formula}))`;
const constants = (text: string) =>
  parameters(text).map(({ name, sort }) => `(declare-const ${name} ${sort})`);

function declarations({ constants: named, fixed, state }: Theory): string[] {
  const relations = Object.entries({ ...fixed, ...state });
  const sorts = new Set(relations.flatMap(([, of]) => parameters(of).map(({ sort }) => sort)));
  return [
    ...[...sorts].map((sort) => `(declare-sort ${sort} 0)`),
    ...constants(named),
    ...relations.map(([name, of]) => {
      const domain = parameters(of).map(({ sort }) => sort);
      return `(declare-fun ${name} (${domain.join(' ')}) Bool)`;
    }),
  ];
}

/** Primes a formula: it then refers to the state after a step. */
function afterwards({ state }: Theory, formula: Formula): Formula {
  return formula.replace(new RegExp(`\\((${Object.keys(state).join('|')}) `, 'g'), '($1+ ');
}

/** The transition relation of an action. For its quorum, only the conclusion of the lemma is assumed. */
function step({ state }: Theory, { of, guard, quorum, next }: Action): string[] {
  const members = quorum ? [`(forall ((a Acceptor)) (=> (in1 a S) ${quorum.therefore}))`] : [];
  const same = (name: string, of: string) =>
    `(${[name, ...parameters(of).map((each) => each.name)].join(' ')})`;
  return [
    ...constants(of),
    ...asserted([...guard, ...members]),
    ...Object.entries(state).map(
      ([name, of]) => `(define-fun ${name}+ (${of}) Bool ${next[name] ?? same(name, of)})`,
    ),
  ];
}

/** The lemma is about a single member of the quorum, which keeps it decidable. */
function lemma({ of, quorum }: Action): string[][] {
  return quorum
    ? [[...constants(`${of} (a Acceptor)`), ...asserted([quorum.reports]), refuted(quorum.therefore)]]
    : [];
}
