/**
 * Paxos in first-order logic, for any number of acceptors, ballots and values. The formulas are in SMT-LIB, the language
 * of SMT solvers; `npm run prove` passes them to Z3.
 *
 * They are in a decidable fragment, so the solver always terminates: the quantifier alternations are acyclic, from
 * quorums, ballots and values to acceptors only (see "Paxos Made EPR", Padon, Losa, Sagiv and Shoham, 2017).
 */
import { listRequirements } from './statement.ts';
import { paxosTheorem } from './theorem.ts';
import type { Action, Formula, Theory } from './theory.ts';

/**
 * The immutable relations. `below` says that ballot m is lower than n. `in1` and `in2` say that acceptor a is
 * a member of a phase 1 or phase 2 quorum s. `input` says that a client has proposed the value v.
 */
const fixed = {
  below: '(m Ballot) (n Ballot)',
  in1: '(a Acceptor) (s Phase1Quorum)',
  in2: '(a Acceptor) (s Phase2Quorum)',
  input: '(v Value)',
};

/**
 * The state relations: the variables of each acceptor (`AcceptorState`), and the history of the messages that
 * matter for safety.
 */
const state = {
  /** Acceptor a has promised a ballot greater than n. */
  refuses: '(a Acceptor) (n Ballot)',
  /**
   * (n, v) is the highest-numbered proposal that acceptor a remembers accepting. If there is none, n is
   * `none`.
   */
  remembers: '(a Acceptor) (n Ballot) (v Value)',
  /** Acceptor a has promised ballot n, and has reported the proposal (m, v) in that promise. */
  promise: '(a Acceptor) (n Ballot) (m Ballot) (v Value)',
  /** The proposal (n, v) was issued. */
  accept: '(n Ballot) (v Value)',
  /** Acceptor a has accepted the proposal (n, v). */
  accepted: '(a Acceptor) (n Ballot) (v Value)',
};

const axioms: Readonly<Record<string, Formula>> = {
  'ballots are ordered': `(forall ((k Ballot) (m Ballot) (n Ballot)) (and
    (not (below n n))
    (=> (and (below k m) (below m n)) (below k n))
    (or (below m n) (= m n) (below n m))
    (or (= n none) (below none n))))`,
  'quorums meet': paxosTheorem.assumptions['quorums meet'].formula,
};

/** The initial state. */
const initially: Formula = `(and
  (forall ((a Acceptor) (n Ballot)) (not (refuses a n)))
  (forall ((a Acceptor) (n Ballot) (v Value)) (= (remembers a n v) (and (= n none) (= v nothing))))
  (forall ((a Acceptor) (n Ballot) (m Ballot) (v Value)) (not (promise a n m v)))
  (forall ((n Ballot) (v Value)) (not (accept n v)))
  (forall ((a Acceptor) (n Ballot) (v Value)) (not (accepted a n v))))`;

/**
 * Phase 1b, as in `acceptor.ts`: acceptor A promises ballot N and reports (M, V). The action does not require
 * that a prepare request was sent, or that N is new, so the proof covers more runs than can occur.
 */
const phase1b: Action = {
  name: 'Phase 1b',
  parameters: '(A Acceptor) (N Ballot) (M Ballot) (V Value)',
  guard: ['(not (refuses A N))', '(remembers A M V)'],
  next: {
    refuses: '(or (refuses a n) (and (= a A) (below n N)))',
    promise: '(or (promise a n m v) (and (= a A) (= n N) (= m M) (= v V)))',
  },
};

/**
 * Phase 2a, as in `proposer.ts`: the proposal (N, V) is issued. Each member of the quorum S has promised N, and
 * has reported no ballot above M. A proposer may hold more promises than those of S, so the report (M, V) may
 * come from any acceptor.
 */
const phase2a: Action = {
  name: 'Phase 2a',
  parameters: '(N Ballot) (M Ballot) (V Value) (S Phase1Quorum)',
  guard: [
    '(not (= N none))',
    '(forall ((v Value)) (not (accept N v)))',
    '(or (and (= M none) (input V)) (and (not (= M none)) (exists ((a Acceptor)) (promise a N M V))))',
  ],
  quorum: {
    reports: '(exists ((m Ballot) (v Value)) (and (promise a N m v) (not (below M m))))',
    therefore: `(forall ((m Ballot) (v Value)) (=> (below m N) (and
      (refuses a m)
      (=> (accepted a m v) (not (below M m))))))`,
  },
  next: { accept: '(or (accept n v) (and (= n N) (= v V)))' },
};

/** Phase 2b, as in `acceptor.ts`: acceptor A accepts the proposal (N, V). */
const phase2b: Action = {
  name: 'Phase 2b',
  parameters: '(A Acceptor) (N Ballot) (V Value)',
  guard: ['(accept N V)', '(not (refuses A N))'],
  next: {
    refuses: '(or (refuses a n) (and (= a A) (below n N)))',
    remembers: '(ite (= a A) (and (= n N) (= v V)) (remembers a n v))',
    accepted: '(or (accepted a n v) (and (= a A) (= n N) (= v V)))',
  },
};

/** The conjuncts of the invariant, by name. Their conjunction is inductive. */
const invariant: Readonly<Record<string, Formula>> = {
  'an acceptor remembers the highest proposal that it has accepted': `
    (forall ((a Acceptor) (m Ballot) (n Ballot) (v Value) (w Value)) (=> (remembers a m w) (and
      (=> (accepted a n v) (not (below m n)))
      (or (= m none) (accepted a m w)))))`,
  'it accepts nothing below what it has accepted': `
    (forall ((a Acceptor) (m Ballot) (n Ballot) (v Value)) (=> (and (accepted a n v) (below m n)) (refuses a m)))`,
  'a promise binds': `
    (forall ((a Acceptor) (k Ballot) (m Ballot) (n Ballot) (v Value))
      (=> (and (promise a n m v) (below k n)) (refuses a k)))`,
  'a promise reports truly': `
    (forall ((a Acceptor) (k Ballot) (m Ballot) (n Ballot) (v Value) (w Value)) (=> (promise a n m w) (and
      (=> (and (accepted a k v) (below k n)) (not (below m k)))
      (or (= m none) (accepted a m w)))))`,
  'only what is issued is accepted': `
    (forall ((a Acceptor) (n Ballot) (v Value)) (=> (accepted a n v) (accept n v)))`,
  'only what was proposed is issued': `
    (forall ((n Ballot) (v Value)) (=> (accept n v) (and (not (= n none)) (input v))))`,
  'a ballot has one value': `
    (forall ((n Ballot) (v Value) (w Value)) (=> (and (accept n v) (accept n w)) (= v w)))`,
  'no other value can be chosen below an issued proposal': `
    (forall ((m Ballot) (n Ballot) (v Value) (w Value) (t Phase2Quorum))
      (=> (and (accept n v) (below m n) (not (= v w)))
        (exists ((a Acceptor)) (and (in2 a t) (refuses a m) (not (accepted a m w))))))`,
};

export const paxos: Theory = {
  constants: '(none Ballot) (nothing Value)',
  fixed,
  state,
  axioms,
  initially,
  actions: [phase1b, phase2a, phase2b],
  invariant,
  requirements: listRequirements(paxosTheorem),
};
