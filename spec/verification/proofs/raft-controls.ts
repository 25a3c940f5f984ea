/** Variants of the proof of Raft that must fail. control.ts explains their purpose. */
import { numberedNames } from '../../model/configuration.ts';
import { type Control, createBreakers, createConjunctControls, type NeededConjunct } from './control.ts';
import { raft } from './raft.ts';

/** For each conjunct of the invariant, a query that fails without it: `[conjunct, from, claim]`. */
const neededConjuncts: readonly NeededConjunct[] = [
  ['a server has one log', 'campaign', 'a candidate still has that log, and is not elected yet'],
  ['a server votes once in a term', 'invariant', 'election safety'],
  [
    'a vote or an acknowledgement ends earlier terms',
    'lead',
    'a leader has what may be committed in earlier terms',
  ],
  ['a candidate has voted for itself', 'campaign', 'a candidate asks with one log'],
  ['a candidate asks with one log', 'vote', 'a candidate has what its voters keep'],
  ['a candidate still has that log, and is not elected yet', 'lead', 'the logs of a term extend one another'],
  ['a quorum has voted for the winner', 'invariant', 'election safety'],
  ['only the winner leads', 'lead', 'the logs of a term extend one another'],
  ['a leader only appends', 'command', 'the logs of a term extend one another'],
  ['the logs of a term extend one another', 'invariant', 'log matching'],
  ['each entry comes from the leader of its term', 'invariant', 'log matching'],
  ["only the leader's own entries are acknowledged", 'invariant', 'state machine safety'],
  ['a server keeps what may be committed', 'campaign', 'a candidate has what its voters keep'],
  ['a candidate has what its voters keep', 'lead', 'a leader has what may be committed in earlier terms'],
  ['a leader has what may be committed in earlier terms', 'invariant', 'leader completeness'],
  ['a quorum has acknowledged what is committed', 'invariant', 'leader completeness'],
  ['only what is committed is applied', 'invariant', 'state machine safety'],
];

const { breakGuard, breakEffect, dropAxiom } = createBreakers(raft);

/** Controls that break an action or an axiom. A number is an index into the action's `guard` in raft.ts. */
const brokenRules: readonly Control[] = [
  {
    broken: 'a server votes twice in a term',
    ...breakGuard('vote', 1),
    claim: 'a server votes once in a term',
  },
  {
    broken: 'a server votes without comparing logs',
    ...breakGuard('vote', 2),
    claim: 'a candidate has what its voters keep',
  },
  {
    broken: 'a server compares only the lengths of logs',
    ...breakGuard('vote', 2, '(not (shorter K L))'),
    claim: 'a candidate has what its voters keep',
  },
  {
    broken: 'a follower accepts entries in a term that is over',
    ...breakGuard('append', 0),
    claim: 'a leader has what may be committed in earlier terms',
  },
  {
    broken: 'a follower does not compare the preceding entry',
    ...breakGuard('append', 1),
    claim: 'each entry comes from the leader of its term',
  },
  {
    broken: 'a follower truncates its log after each request',
    ...breakGuard('append', 2, '(= N M)'),
    claim: 'a server keeps what may be committed',
  },
  {
    broken: 'entries of earlier terms are committed by counting (Figure 8)',
    ...breakEffect('append', { acked: '(or (acked s t l) (and (= s S) (= t T) (prefix l M)))' }),
    claim: "only the leader's own entries are acknowledged",
  },
  {
    broken: 'a server applies entries that are not known to match',
    ...breakGuard('apply', 0),
    claim: 'only what is committed is applied',
  },
  {
    broken: 'a server loses its log in a crash',
    ...breakEffect('follow', { holds: '(ite (= s S) (= l empty) (holds s l))' }),
    claim: 'a server keeps what may be committed',
  },
  {
    broken: 'two quorums need not have a server in common',
    ...dropAxiom('invariant', 'quorums meet'),
    claim: 'election safety',
  },
];

/**
 * The maximum number of elements of each sort. A small counterexample is enough, and is much quicker to find.
 */
const MAX_SORT_SIZES = { Server: 2, Quorum: 2, Term: 4, Log: 4 };

/**
 * Adds one axiom per sort, which says that there are x1, ..., xn such that every element equals one of them.
 */
function limitSortSizes(control: Control): Control {
  const sizeAxioms = Object.entries(MAX_SORT_SIZES).map(([sort, size]) => {
    const joinOverElements = (format: (name: string) => string) =>
      numberedNames('x', size).map(format).join(' ');
    return [
      sort,
      `(exists (${joinOverElements((x) => `(${x} ${sort})`)}) (forall ((y ${sort})) (or ${joinOverElements((x) => `(= y ${x})`)})))`,
    ];
  });
  const { theory } = control;
  return {
    ...control,
    theory: { ...theory, axioms: { ...theory.axioms, ...Object.fromEntries(sizeAxioms) } },
  };
}

export const raftControls: readonly Control[] = [
  ...brokenRules,
  ...createConjunctControls(raft, neededConjuncts),
].map(limitSortSizes);
