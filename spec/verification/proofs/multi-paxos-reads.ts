/**
 * Adds reads to the model of multi-paxos.ts. The proof follows the argument in the opening comment of
 * `full/reads.ts`. A `Read` is one request of a client in one ballot. The formulas name the slot *after* the read
 * index, which is the first slot that the reply may leave out.
 */
import { areEmpty, isChosen, multiPaxosWithoutReads as log } from './multi-paxos.ts';
import { listRequirements } from './statement.ts';
import { logTheorem } from './theorem.ts';
import type { Action, Theory } from './theory.ts';

const state = {
  /** A leader has taken on the read x. */
  arrived: '(x Read)',
  /** That leader has the ballot n. Slot s follows the read index, and has the membership c. */
  reading: '(x Read) (n Ballot) (s Slot) (c Membership)',
  /** Slot t, of the membership d, had a chosen value when x arrived. No actor knows this, and no guard reads it. */
  chosenBefore: '(x Read) (t Slot) (d Membership)',
  /** Acceptor a has confirmed the leader's ballot for x. */
  confirmed: '(a Acceptor) (x Read)',
  /** The leader has sent the read index of x to the replicas. */
  forwarded: '(x Read)',
};

/**
 * The leader of ballot N takes on the read X. From slot S on, the leader has proposed nothing, and the promises
 * of the quorum Q show that nothing was accepted.
 */
const startRead: Action = {
  name: 'Start a read',
  parameters: '(X Read) (N Ballot) (S Slot) (C Membership) (Q Phase1Quorum)',
  guard: [
    '(not (arrived X))',
    '(forall ((t Slot) (v Value)) (=> (accept t N v) (before t S)))',
    '(members S C)',
    '(of1 Q C)',
    '(forall ((a Acceptor)) (=> (in1 a Q) (promise a N)))',
    '(forall ((a Acceptor) (t Slot)) (=> (and (in1 a Q) (omits a N t)) (before t S)))',
    '(forall ((a Acceptor) (t Slot) (m Ballot) (v Value)) (=> (and (in1 a Q) (reports a N t m v)) (before t S)))',
  ],
  next: {
    arrived: '(or (arrived x) (= x X))',
    reading: '(or (reading x n s c) (and (= x X) (= n N) (= s S) (= c C)))',
    chosenBefore: `(or (chosenBefore x t d) (and (= x X) (members t d) (exists ((v Value)) ${isChosen('t', 'v')})))`,
  },
};

/** Acceptor A confirms, after the read X has arrived, that it has promised no ballot above N. */
const confirmRead: Action = {
  name: 'Confirm a read',
  parameters: '(A Acceptor) (X Read) (N Ballot) (S Slot) (C Membership)',
  guard: ['(reading X N S C)', '(not (refuses A N))'],
  next: { confirmed: '(or (confirmed a x) (and (= a A) (= x X)))' },
};

/** The leader forwards the read X once a member of every phase 1 quorum has confirmed it. */
const forwardRead: Action = {
  name: 'Forward a read',
  parameters: '(X Read) (N Ballot) (S Slot) (C Membership)',
  guard: [
    '(reading X N S C)',
    '(forall ((q Phase1Quorum)) (=> (of1 q C) (exists ((a Acceptor)) (and (in1 a q) (confirmed a X)))))',
  ],
  next: { forwarded: '(or (forwarded x) (= x X))' },
};

const invariant: Theory['invariant'] = {
  'nothing happens to a read before it arrives': `
    (forall ((x Read) (a Acceptor) (n Ballot) (s Slot) (c Membership))
      (=> (or (reading x n s c) (chosenBefore x s c) (confirmed a x) (forwarded x)) (arrived x)))`,
  'a read has one ballot and one membership': `
    (forall ((x Read) (m Ballot) (n Ballot) (s Slot) (t Slot) (c Membership) (d Membership))
      (=> (and (reading x m s c) (reading x n t d)) (and (= m n) (= c d))))`,
  'a read records the true memberships': `
    (forall ((x Read) (n Ballot) (s Slot) (c Membership))
      (=> (or (reading x n s c) (chosenBefore x s c)) (members s c)))`,
  'a whole quorum refuses to confirm a stale read': `
    (forall ((x Read) (n Ballot) (s Slot) (t Slot) (c Membership))
      (=> (and (reading x n s c) (chosenBefore x t c) (not (before t s))) (and
        (not (forwarded x))
        (exists ((q Phase1Quorum)) (and
          (of1 q c)
          (forall ((a Acceptor)) (=> (in1 a q) (and (refuses a n) (not (confirmed a x))))))))))`,
};

/**
 * If the acceptors never change, the first requirement covers all slots. Otherwise it says nothing about the
 * slots of a later membership. But replicas apply slots in order, so by the second requirement no replica had
 * applied such a slot.
 */
const requirements: Theory['requirements'] = {
  'a read index covers every slot that its membership had chosen': `
    (forall ((x Read) (n Ballot) (s Slot) (t Slot) (c Membership))
      (=> (and (forwarded x) (reading x n s c) (chosenBefore x t c)) (before t s)))`,
  'the slot after a read index was not chosen when the read arrived': `
    (forall ((x Read) (n Ballot) (s Slot) (c Membership) (d Membership))
      (=> (and (forwarded x) (reading x n s c)) (not (chosenBefore x s d))))`,
};

/** The whole model of the log. */
export const multiPaxos: Theory = {
  ...log,
  state: { ...log.state, ...state },
  initially: `(and ${log.initially} ${areEmpty(state)})`,
  actions: [...log.actions, startRead, confirmRead, forwardRead],
  invariant: { ...log.invariant, ...invariant },
  requirements: { ...log.requirements, ...requirements, ...listRequirements(logTheorem) },
};
