/** Variants of the proof of Paxos that must fail. control.ts explains their purpose. */
import { type Control, createBreakers, createConjunctControls, type NeededConjunct } from './control.ts';
import { paxos } from './paxos.ts';

/** For each conjunct of the invariant, a query that fails without it: `[conjunct, from, claim]`. */
const neededConjuncts: readonly NeededConjunct[] = [
  ['an acceptor remembers the highest proposal that it has accepted', 'Phase 1b', 'a promise reports truly'],
  [
    'it accepts nothing below what it has accepted',
    'Phase 2b',
    'an acceptor remembers the highest proposal that it has accepted',
  ],
  ['a promise binds', 'Phase 2b', 'a promise reports truly'],
  ['a promise reports truly', 'Phase 2a', 'what the quorum has reported is true'],
  ['only what is issued is accepted', 'Phase 2a', 'only what was proposed is issued'],
  ['only what was proposed is issued', 'invariant', 'only a value that has been proposed is chosen'],
  ['a ballot has one value', 'invariant', 'only a single value is chosen'],
  ['no other value can be chosen below an issued proposal', 'invariant', 'only a single value is chosen'],
];

const { breakAction, breakGuard, dropAxiom } = createBreakers(paxos);

/** Controls that break an action or an axiom. A number is an index into the action's `guard` in paxos.ts. */
const brokenRules: readonly Control[] = [
  {
    broken: 'an acceptor accepts what it has promised not to accept',
    ...breakGuard('Phase 2b', 1),
    claim: 'a promise reports truly',
  },
  {
    broken: 'an acceptor forgets what it has promised',
    ...breakAction('Phase 1b', ({ next: { promise = '' } }) => ({ next: { promise } })),
    claim: 'a promise binds',
  },
  {
    broken: 'an acceptor forgets what it has accepted',
    ...breakAction('Phase 2b', ({ next: { remembers: _, ...next } }) => ({ next })),
    claim: 'an acceptor remembers the highest proposal that it has accepted',
  },
  {
    broken: 'a proposer proposes its own value, whatever is reported',
    ...breakGuard('Phase 2a', 2, '(input V)'),
    claim: 'no other value can be chosen below an issued proposal',
  },
  {
    broken: 'a proposer takes any value that is reported, not that of the highest ballot',
    ...breakGuard(
      'Phase 2a',
      2,
      '(or (and (= M none) (input V)) (exists ((a Acceptor) (m Ballot)) (and (in1 a S) (not (= m none)) (promise a N m V))))',
    ),
    claim: 'no other value can be chosen below an issued proposal',
  },
  {
    broken: 'a proposer proposes twice in one ballot',
    ...breakGuard('Phase 2a', 1),
    claim: 'a ballot has one value',
  },
  {
    broken: 'two quorums need not have an acceptor in common',
    ...dropAxiom('Phase 2a', 'quorums meet'),
    claim: 'no other value can be chosen below an issued proposal',
  },
];

export const paxosControls: readonly Control[] = [
  ...brokenRules,
  ...createConjunctControls(paxos, neededConjuncts),
];
