/**
 * The replicated log (section 3 of "Paxos Made Simple") in first-order logic, for any number of acceptors,
 * replicas, ballots, slots and changes of the acceptors. Read paxos.ts first. multi-paxos-reads.ts adds reads.
 *
 * A *membership* is a set of acceptors with its quorums. Only quorums of the same membership are assumed to
 * intersect. The membership of a slot depends on the value of an earlier slot, so "a slot has one value" and
 * "a slot has one membership" are proved together, by induction over steps. The proof needs no arithmetic.
 *
 * Leaders have no variables here. The guards say which messages must have been sent before a leader acts, and
 * the proof of the code (README.md) shows that the shipped roles satisfy every guard.
 *
 * Unlike those of paxos.ts, these formulas are not in a decidable fragment. After an edit, the solver may
 * reach its limit of steps and answer "unknown", which fails the proof.
 */
import { expand } from './statement.ts';
import { logTheorem } from './theorem.ts';
import type { Action, Formula, Theory } from './theory.ts';

/** The immutable relations. */
const fixed = {
  /** Ballot m is lower than n. */
  below: '(m Ballot) (n Ballot)',
  /** Slot s comes before t. */
  before: '(s Slot) (t Slot)',
  /** The log has a slot s. The proof of the code takes all integers as slots, but the log starts at slot 1. */
  inLog: '(s Slot)',
  /** Acceptor a is in the quorum q. */
  in1: '(a Acceptor) (q Phase1Quorum)',
  in2: '(a Acceptor) (q Phase2Quorum)',
  /** The quorum q belongs to the membership c. */
  of1: '(q Phase1Quorum) (c Membership)',
  of2: '(q Phase2Quorum) (c Membership)',
  /** Slot s is one of the first α slots. If the acceptors never change, every slot is early. */
  early: '(s Slot)',
  /** Slot s is not early, p is s - 1, and t is s - α. */
  follows: '(s Slot) (p Slot) (t Slot)',
  /** The value v in slot t turns the membership c into d. For an ordinary command, d is c. */
  yields: '(c Membership) (t Slot) (v Value) (d Membership)',
};

/** The state relations: the variables of each acceptor (`LogAcceptorState`), and the history of the run. */
const state = {
  /** Acceptor a has promised a ballot greater than n. One promise covers all slots. */
  refuses: '(a Acceptor) (n Ballot)',
  /** Acceptor a stores the proposal (n, v) for slot s. */
  remembers: '(a Acceptor) (s Slot) (n Ballot) (v Value)',
  /** Acceptor a has discarded slot s. */
  truncated: '(a Acceptor) (s Slot)',
  /** A leader was asked to propose v. */
  submitted: '(v Value)',
  /** Acceptor a has sent a promise for ballot n. */
  promise: '(a Acceptor) (n Ballot)',
  /** That promise reports the proposal (m, v) in slot s. */
  reports: '(a Acceptor) (n Ballot) (s Slot) (m Ballot) (v Value)',
  /** That promise says nothing about slot s, because the slot is truncated or the leader has not asked. */
  omits: '(a Acceptor) (n Ballot) (s Slot)',
  /** The proposal (n, v) was issued in slot s. */
  accept: '(s Slot) (n Ballot) (v Value)',
  /** Acceptor a has accepted the proposal (n, v) in slot s. */
  accepted: '(a Acceptor) (s Slot) (n Ballot) (v Value)',
  /** Replica r has learned v in slot s, or has installed a snapshot that includes v there. */
  learned: '(r Replica) (s Slot) (v Value)',
  /** Replica r has announced a snapshot of the slots up to t. */
  snapshot: '(r Replica) (t Slot)',
  /** The membership c has been derived for slot s from learned values. */
  members: '(s Slot) (c Membership)',
};

const axioms: Theory['axioms'] = {
  'ballots are ordered': `(forall ((k Ballot) (m Ballot) (n Ballot)) (and
    (not (below n n))
    (=> (and (below k m) (below m n)) (below k n))
    (or (below m n) (= m n) (below n m))))`,
  'no slot is before itself': '(forall ((s Slot)) (not (before s s)))',
  'quorums of one membership meet': logTheorem.assumptions['quorums of one membership meet'].formula,
  'all actors use the same α': `(forall ((s Slot) (p Slot) (t Slot) (p2 Slot) (t2 Slot))
    (=> (and (follows s p t) (follows s p2 t2)) (and (not (early s)) (= p p2) (= t t2))))`,
  'a change is deterministic': `(forall ((c Membership) (t Slot) (v Value) (d Membership) (e Membership))
    (=> (and (yields c t v d) (yields c t v e)) (= d e)))`,
};

/** Returns the formula which says that the relations hold for no arguments. */
export function areEmpty(relations: Theory['state']): Formula {
  const formulas = Object.entries(relations).map(([name, parameters]) => {
    const variables = parameters.replace(/\((\S+) \S+\)/g, '$1');
    return `(forall (${parameters}) (not (${name} ${variables})))`;
  });
  return `(and ${formulas.join(' ')})`;
}

const { members, ...initiallyEmpty } = state;
const initially: Formula = `(and
  ${areEmpty(initiallyEmpty)}
  (forall (${members}) (= (members s c) (and (early s) (= c initial)))))`;

export const isChosen = (slot: string, value: string): Formula =>
  expand(logTheorem, `(chosen ${slot} ${value})`);

/** A leader is asked to propose V: a command, or a change of the acceptors. */
const submit: Action = {
  name: 'Submit',
  parameters: '(V Value)',
  guard: [],
  next: { submitted: '(or (submitted v) (= v V))' },
};

/** Phase 1b, as in `full/acceptor.ts`: acceptor A promises ballot N, and reports on all slots from S on. */
const phase1b: Action = {
  name: 'Phase 1b',
  parameters: '(A Acceptor) (N Ballot) (S Slot)',
  guard: ['(not (refuses A N))', '(not (promise A N))'],
  next: {
    refuses: '(or (refuses a n) (and (= a A) (below n N)))',
    promise: '(or (promise a n) (and (= a A) (= n N)))',
    reports: '(or (reports a n s m v) (and (= a A) (= n N) (remembers A s m v) (not (before s S))))',
    omits: '(or (omits a n s) (and (= a A) (= n N) (or (before s S) (truncated A s))))',
  },
};

/**
 * Phase 2a, as in `full/leader.ts`: the proposal (N, V) is issued in slot S, with the promises of the quorum Q.
 * The same promises serve every slot of the membership C. A leader may hold more promises than those of Q, so
 * the highest report may come from any acceptor.
 */
const phase2a: Action = {
  name: 'Phase 2a',
  parameters: '(S Slot) (N Ballot) (V Value) (C Membership) (Q Phase1Quorum)',
  guard: [
    '(not (exists ((v Value)) (accept S N v)))',
    '(members S C)',
    '(of1 Q C)',
    '(forall ((a Acceptor)) (=> (in1 a Q) (promise a N)))',
    '(forall ((a Acceptor)) (=> (in1 a Q) (not (omits a N S))))',
    `(or
      (and
        (or (submitted V) (= V no-op))
        (not (exists ((a Acceptor) (m Ballot) (v Value)) (and (in1 a Q) (reports a N S m v)))))
      (exists ((b Acceptor) (highest Ballot)) (and
        (reports b N S highest V)
        (forall ((a Acceptor) (m Ballot) (v Value))
          (=> (and (in1 a Q) (reports a N S m v)) (not (below highest m)))))))`,
  ],
  next: { accept: '(or (accept s n v) (and (= s S) (= n N) (= v V)))' },
};

/** Phase 2b, as in `full/acceptor.ts`: acceptor A accepts (N, V) in slot S, and overwrites its earlier vote. */
const phase2b: Action = {
  name: 'Phase 2b',
  parameters: '(A Acceptor) (S Slot) (N Ballot) (V Value)',
  guard: ['(accept S N V)', '(not (refuses A N))', '(not (truncated A S))'],
  next: {
    refuses: '(or (refuses a n) (and (= a A) (below n N)))',
    remembers: '(ite (and (= a A) (= s S)) (and (= n N) (= v V)) (remembers a s n v))',
    accepted: '(or (accepted a s n v) (and (= a A) (= s S) (= n N) (= v V)))',
  },
};

const learn = { learned: '(or (learned r s v) (and (= r R) (= s S) (= v V)))' };

/** As in `full/replica.ts`, replica R learns V in slot S from the votes of the quorum Q. */
const learnFromVotes: Action = {
  name: 'Learn from votes',
  parameters: '(R Replica) (S Slot) (N Ballot) (V Value) (C Membership) (Q Phase2Quorum)',
  guard: [
    '(accept S N V)',
    '(members S C)',
    '(of2 Q C)',
    '(forall ((a Acceptor)) (=> (in2 a Q) (accepted a S N V)))',
  ],
  next: learn,
};

/** Replica R learns V in slot S from its peer P. */
const learnFromDecision: Action = {
  name: 'Learn from a decision',
  parameters: '(R Replica) (P Replica) (S Slot) (V Value)',
  guard: ['(learned P S V)'],
  next: learn,
};

/** As in `full/snapshots.ts`, replica R takes a snapshot, which stands for the values of the slots up to T. */
const takeSnapshot: Action = {
  name: 'Take a snapshot',
  parameters: '(R Replica) (T Slot)',
  guard: ['(forall ((s Slot)) (=> (and (inLog s) (not (before T s))) (exists ((v Value)) (learned R s v))))'],
  next: { snapshot: '(or (snapshot r t) (and (= r R) (= t T)))' },
};

/** Replica R installs a snapshot of its peer P. */
const installSnapshot: Action = {
  name: 'Install a snapshot',
  parameters: '(R Replica) (P Replica) (T Slot)',
  guard: ['(snapshot P T)'],
  next: { learned: '(or (learned r s v) (and (= r R) (learned P s v) (not (before T s))))' },
};

/** Acceptor A discards its votes in the slots of a snapshot. */
const truncate: Action = {
  name: 'Truncate',
  parameters: '(A Acceptor) (R Replica) (T Slot)',
  guard: ['(snapshot R T)'],
  next: {
    truncated: '(or (truncated a s) (and (= a A) (not (before T s))))',
    remembers: '(ite (and (= a A) (not (before T s))) false (remembers a s n v))',
  },
};

/**
 * As in `reconfiguration.ts`, slot S gets the membership C of the previous slot P, as changed by the value
 * V that some replica has learned α slots earlier. Nothing here keeps a slot from getting a second membership.
 */
const deriveMembership: Action = {
  name: 'Derive a membership',
  parameters: '(S Slot) (P Slot) (T Slot) (R Replica) (V Value) (C Membership) (D Membership)',
  guard: ['(follows S P T)', '(members P C)', '(learned R T V)', '(yields C T V D)'],
  next: { members: '(or (members s c) (and (= s S) (= c D)))' },
};

/** The conjuncts of the invariant, by name. Their conjunction is inductive. */
const invariant: Theory['invariant'] = {
  'an acceptor remembers its highest vote until it truncates the slot': `
    (forall ((a Acceptor) (s Slot))
      (=> (and (exists ((n Ballot) (v Value)) (accepted a s n v)) (not (truncated a s)))
        (exists ((m Ballot) (w Value)) (and
          (remembers a s m w)
          (forall ((n Ballot) (v Value)) (=> (accepted a s n v) (not (below m n))))))))`,
  'a vote binds': `
    (forall ((a Acceptor) (s Slot) (m Ballot) (n Ballot) (v Value))
      (=> (and (accepted a s n v) (below m n)) (refuses a m)))`,
  'a promise binds': `
    (forall ((a Acceptor) (m Ballot) (n Ballot)) (=> (and (promise a n) (below m n)) (refuses a m)))`,
  'a promise reports the highest vote unless it omits the slot': `
    (forall ((a Acceptor) (s Slot) (k Ballot) (n Ballot) (v Value))
      (=> (and (promise a n) (accepted a s k v) (below k n) (not (omits a n s)))
        (exists ((m Ballot) (w Value)) (and (reports a n s m w) (not (below m k))))))`,
  'only what is issued is accepted, remembered or reported': `
    (forall ((a Acceptor) (s Slot) (m Ballot) (n Ballot) (v Value))
      (=> (or (accepted a s m v) (remembers a s m v) (reports a n s m v)) (accept s m v)))`,
  'only a submitted value or the no-op is issued': `
    (forall ((s Slot) (n Ballot) (v Value)) (=> (accept s n v) (or (submitted v) (= v no-op))))`,
  'a ballot has one value in a slot': `
    (forall ((s Slot) (n Ballot) (v Value) (w Value)) (=> (and (accept s n v) (accept s n w)) (= v w)))`,
  'a proposal has the promises of a quorum of its slot': `
    (forall ((s Slot) (n Ballot)) (=> (exists ((v Value)) (accept s n v))
      (exists ((c Membership) (q Phase1Quorum)) (and
        (members s c) (of1 q c) (forall ((a Acceptor)) (=> (in1 a q) (promise a n)))))))`,
  'no other value can be chosen below an issued proposal': `
    (forall ((s Slot) (m Ballot) (w Value) (q Phase2Quorum))
      (=> (exists ((n Ballot) (v Value) (c Membership))
          (and (accept s n v) (below m n) (not (= v w)) (members s c) (of2 q c)))
        (exists ((a Acceptor)) (and (in2 a q) (refuses a m) (not (accepted a s m w))))))`,
  'what is learned is chosen': `
    (forall ((s Slot) (v Value)) (=> (exists ((r Replica)) (learned r s v)) ${isChosen('s', 'v')}))`,
  'a snapshot has no holes': `
    (forall ((r Replica) (s Slot) (t Slot))
      (=> (and (snapshot r t) (inLog s) (not (before t s))) (exists ((v Value)) (learned r s v))))`,
  'what is truncated is learned': `
    (forall ((s Slot)) (=> (and (inLog s) (exists ((a Acceptor)) (truncated a s)))
      (exists ((r Replica) (v Value)) (learned r s v))))`,
  'a membership follows from learned values': `
    (forall ((s Slot) (p Slot) (t Slot)) (=> (and (exists ((d Membership)) (members s d)) (follows s p t))
      (exists ((c Membership) (d Membership) (r Replica) (v Value))
        (and (members p c) (learned r t v) (yields c t v d) (members s d)))))`,
  'a slot has one membership': `
    (forall ((s Slot) (c Membership) (d Membership)) (=> (and (members s c) (members s d)) (= c d)))`,
};

/** Agreement in slot s - α is what gives slot s only one membership. */
const lemmas = {
  'replicas learn the same value': `
    (forall ((r Replica) (p Replica) (s Slot) (v Value) (w Value))
      (=> (and (learned r s v) (learned p s w)) (= v w)))`,
};

/** The proof of the code uses this consequence of the invariant. multi-paxos-reads.ts adds those of theorem.ts. */
const requirements: Theory['requirements'] = {
  'only chosen values are learned': `
    (forall ((r Replica) (s Slot) (v Value)) (=> (learned r s v) ${isChosen('s', 'v')}))`,
};

export const multiPaxosWithoutReads: Theory = {
  constants: '(no-op Value) (initial Membership)',
  fixed,
  state,
  axioms,
  initially,
  actions: [
    submit,
    phase1b,
    phase2a,
    phase2b,
    learnFromVotes,
    learnFromDecision,
    takeSnapshot,
    installSnapshot,
    truncate,
    deriveMembership,
  ],
  invariant,
  lemmas,
  requirements,
  hasSmallExamples: true,
};
