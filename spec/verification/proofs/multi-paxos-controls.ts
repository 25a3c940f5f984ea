/** Variants of the proof of the replicated log that must fail. control.ts explains their purpose. */
import { type Control, createBreakers, createConjunctControls, type NeededConjunct } from './control.ts';
import { multiPaxos } from './multi-paxos-reads.ts';

const REMEMBERS = 'an acceptor remembers its highest vote until it truncates the slot';
const REPORTS = 'a promise reports the highest vote unless it omits the slot';
const ISSUED = 'only what is issued is accepted, remembered or reported';
const VALID = 'only a submitted value or the no-op is issued';
const SAFE = 'no other value can be chosen below an issued proposal';
const LEARNED = 'what is learned is chosen';
const ONE_MEMBERSHIP = 'a slot has one membership';
const STALE_READ = 'a whole quorum refuses to confirm a stale read';
const AGREEMENT = 'a slot has one chosen value';

/** For each conjunct of the invariant, a query that fails without it: `[conjunct, from, claim]`. */
const neededConjuncts: readonly NeededConjunct[] = [
  [REMEMBERS, 'Phase 1b', REPORTS],
  ['a vote binds', 'Phase 2b', REMEMBERS],
  ['a promise binds', 'Phase 2b', REPORTS],
  [REPORTS, 'Phase 2a', SAFE],
  [ISSUED, 'Phase 2a', VALID],
  [VALID, 'invariant', 'only a submitted value or the no-op is chosen'],
  ['a ballot has one value in a slot', 'invariant', AGREEMENT],
  ['a proposal has the promises of a quorum of its slot', 'Derive a membership', SAFE],
  [SAFE, 'invariant', AGREEMENT],
  [LEARNED, 'invariant', 'replicas learn the same value'],
  ['a snapshot has no holes', 'Truncate', 'what is truncated is learned'],
  ['what is truncated is learned', 'invariant', 'only chosen slots are truncated'],
  ['a membership follows from learned values', 'Derive a membership', ONE_MEMBERSHIP],
  [ONE_MEMBERSHIP, 'Phase 2a', SAFE],
  ['nothing happens to a read before it arrives', 'Start a read', STALE_READ],
  ['a read has one ballot and one membership', 'Confirm a read', STALE_READ],
  [
    'a read records the true memberships',
    'invariant',
    'the slot after a read index was not chosen when the read arrived',
  ],
  [STALE_READ, 'invariant', 'a read index covers every slot that its membership had chosen'],
];

const { breakGuard, breakEffect, dropAxiom } = createBreakers(multiPaxos);

const brokenRules: readonly Control[] = [
  {
    broken: 'an acceptor accepts what it has promised not to accept',
    ...breakGuard('Phase 2b', 1),
    claim: REPORTS,
  },
  {
    broken: 'accepting is no promise',
    ...breakEffect('Phase 2b', { refuses: '(refuses a n)' }),
    claim: 'a vote binds',
  },
  {
    broken: 'a promise does not mention the truncation',
    ...breakEffect('Phase 1b', { omits: '(or (omits a n s) (and (= a A) (= n N) (before s S)))' }),
    claim: REPORTS,
  },
  {
    broken: 'a promise counts for slots that the leader has not asked about',
    ...breakEffect('Phase 1b', { omits: '(or (omits a n s) (and (= a A) (= n N) (truncated A s)))' }),
    claim: REPORTS,
  },
  {
    broken: 'a leader proposes twice in one ballot and slot',
    ...breakGuard('Phase 2a', 0),
    claim: 'a ballot has one value in a slot',
  },
  {
    broken: 'a leader relies on the promises of the initial acceptors',
    ...breakGuard('Phase 2a', 2, '(of1 Q initial)'),
    claim: SAFE,
  },
  { broken: 'a leader skips phase 1', ...breakGuard('Phase 2a', 3), claim: SAFE },
  { broken: 'a leader takes a truncated slot for empty', ...breakGuard('Phase 2a', 4), claim: SAFE },
  { broken: 'a leader ignores the reports', ...breakGuard('Phase 2a', 5, '(submitted V)'), claim: SAFE },
  { broken: 'a leader invents a value', ...breakGuard('Phase 2a', 5), claim: VALID },
  {
    broken: 'a replica counts the votes of the initial acceptors',
    ...breakGuard('Learn from votes', 2, '(of2 Q initial)'),
    claim: LEARNED,
  },
  {
    broken: 'a replica announces a value that it has not learned',
    ...breakGuard('Learn from a decision', 0),
    claim: LEARNED,
  },
  {
    broken: 'a snapshot ends at any learned slot',
    ...breakGuard('Take a snapshot', 0, '(exists ((v Value)) (learned R T v))'),
    claim: 'a snapshot has no holes',
  },
  {
    broken: 'an acceptor truncates without a snapshot',
    ...breakGuard('Truncate', 0),
    claim: 'what is truncated is learned',
  },
  {
    broken: 'a change takes effect when it is only proposed',
    ...breakGuard('Derive a membership', 2, '(exists ((n Ballot)) (accept T n V))'),
    claim: ONE_MEMBERSHIP,
  },
  {
    broken: 'a read reuses the confirmations of an earlier read',
    ...breakGuard('Start a read', 0),
    claim: STALE_READ,
  },
  {
    broken: "a read index leaves out the leader's own proposals",
    ...breakGuard('Start a read', 1),
    claim: STALE_READ,
  },
  {
    broken: 'a leader reads with the promises of the initial acceptors',
    ...breakGuard('Start a read', 3, '(of1 Q initial)'),
    claim: STALE_READ,
  },
  { broken: 'a read index leaves out truncated slots', ...breakGuard('Start a read', 5), claim: STALE_READ },
  { broken: 'a read index leaves out reported slots', ...breakGuard('Start a read', 6), claim: STALE_READ },
  { broken: 'an acceptor confirms a deposed leader', ...breakGuard('Confirm a read', 1), claim: STALE_READ },
  {
    broken: 'one confirmation is enough for a read',
    ...breakGuard('Forward a read', 1, '(exists ((a Acceptor)) (confirmed a X))'),
    claim: STALE_READ,
  },
  {
    broken: 'two quorums of one membership need not have an acceptor in common',
    ...dropAxiom('Phase 2a', 'quorums of one membership meet'),
    claim: SAFE,
  },
  {
    broken: 'actors disagree about α',
    ...dropAxiom('Derive a membership', 'all actors use the same α'),
    claim: 'a membership follows from learned values',
  },
  {
    broken: 'actors interpret a change differently',
    ...dropAxiom('Derive a membership', 'a change is deterministic'),
    claim: ONE_MEMBERSHIP,
  },
];

export const multiPaxosControls: readonly Control[] = [
  ...brokenRules,
  ...createConjunctControls(multiPaxos, neededConjuncts),
];
