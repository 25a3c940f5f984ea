/**
 * Raft with fixed members in first-order logic, for any number of servers and terms, and logs of any length.
 * A whole log is one value, and logs form a tree under `prefix`, so no arithmetic is needed. As in paxos.ts,
 * the solver always terminates: quantifier alternations go only from terms and logs to quorums, and from all
 * three to servers.
 */
import type { Action, Formula, Theory } from './theory.ts';

/** The immutable relations. */
const fixed = {
  /** Term t is earlier than term u. */
  below: '(t Term) (u Term)',
  member: '(s Server) (q Quorum)',
  /** Log l is a prefix of log m, or equal to it. */
  prefix: '(l Log) (m Log)',
  /** Log l has fewer entries than log m. */
  shorter: '(l Log) (m Log)',
  /** The last entry of log l has the term t. */
  ends: '(l Log) (t Term)',
};

/**
 * The state relations: first the variables of each server, then history variables, which cover all messages
 * sent.
 */
const state = {
  /** Server s has left term t: its current term is greater than t. */
  left: '(s Server) (t Term)',
  /** The current log of server s is l. */
  holds: '(s Server) (l Log)',
  /** Server s is a candidate in term t. */
  stands: '(s Server) (t Term)',
  /** Server s is the leader in term t. */
  leads: '(s Server) (t Term)',
  /** Server s has asked for votes in term t, with the log l. */
  asked: '(s Server) (t Term) (l Log)',
  /** Server s has voted for the candidate c in term t. */
  voted: '(s Server) (t Term) (c Server)',
  /** Server s has won the election of term t with the votes of quorum q. */
  elected: '(s Server) (t Term) (q Quorum)',
  /** At some time, l was the whole log of the leader of term t. */
  had: '(t Term) (l Log)',
  /**
   * In term t, server s has acknowledged the log l, whose last entry has term t. This corresponds to a Paxos
   * vote.
   */
  acked: '(s Server) (t Term) (l Log)',
  /** The leader of term t has committed the log l, with the acknowledgements of quorum q. */
  committed: '(t Term) (l Log) (q Quorum)',
  /** A server has applied the log l, because the leader of term t had committed the log k. */
  applied: '(l Log) (t Term) (k Log)',
};

/** Returns the formula that one of two logs is a prefix of the other. */
const comparable = (l: string, m: string) => `(or (prefix ${l} ${m}) (prefix ${m} ${l}))`;

/**
 * Returns the formula that two logs end at the same index with an entry of term t, which is all that a server
 * can compare.
 */
const endAlike = (l: string, m: string, t: string) =>
  `(and (ends ${l} ${t}) (ends ${m} ${t}) (not (shorter ${l} ${m})) (not (shorter ${m} ${l})))`;

const axioms = {
  'terms are ordered': `(forall ((t Term) (u Term) (v Term)) (and
    (not (below t t))
    (=> (and (below t u) (below u v)) (below t v))
    (or (below t u) (= t u) (below u t))
    (not (below t zero))))`,
  'logs form a tree': `(forall ((k Log) (l Log) (m Log)) (and
    (prefix empty l)
    (= (and (prefix l m) (prefix m l)) (= l m))
    (=> (and (prefix k l) (prefix l m)) (prefix k m))
    (=> (and (prefix k m) (prefix l m)) ${comparable('k', 'l')})
    (=> (prefix l m) (or (= l m) (shorter l m)))))`,
  'a log has one last term': `(and
    (ends empty zero)
    (forall ((l Log) (t Term) (u Term)) (=> (and (ends l t) (ends l u)) (= t u))))`,
  'quorums meet': '(forall ((q Quorum) (r Quorum)) (exists ((s Server)) (and (member s q) (member s r))))',
};

const initially: Formula = `(forall ((s Server) (c Server) (t Term) (k Log) (l Log) (q Quorum)) (and
  (= (holds s l) (= l empty))
  (= (had t l) (and (= t zero) (= l empty)))
  (not (or (left s t) (stands s t) (leads s t) (asked s t l) (voted s t c) (elected s t q)
    (acked s t l) (committed t l q) (applied l t k)))))`;

/** The updates that make server S a follower in term T. */
const becomeFollower = {
  left: '(or (left s t) (and (= s S) (below t T)))',
  stands: '(and (stands s t) (not (= s S)))',
  leads: '(and (leads s t) (not (= s S)))',
};

const actions: readonly Action[] = [
  // A server becomes a follower because it sees a later term, refuses a request, or crashes.
  { name: 'follow', parameters: '(S Server) (T Term)', guard: ['(not (left S T))'], next: becomeFollower },
  {
    name: 'campaign',
    parameters: '(S Server) (T Term) (L Log)',
    guard: ['(not (left S T))', '(forall ((c Server)) (not (voted S T c)))', '(below zero T)', '(holds S L)'],
    next: {
      ...becomeFollower,
      stands: '(ite (= s S) (= t T) (stands s t))',
      asked: '(or (asked s t l) (and (= s S) (= t T) (= l L)))',
      voted: '(or (voted s t c) (and (= s S) (= t T) (= c S)))',
    },
  },
  {
    // The candidate C has the log K, whose last term is U. The voter S has the log L, whose last term is V.
    name: 'vote',
    parameters: '(S Server) (T Term) (L Log) (C Server) (K Log) (U Term) (V Term)',
    guard: [
      '(not (left S T))',
      '(forall ((c Server)) (=> (voted S T c) (= c C)))',
      '(or (below V U) (and (= V U) (not (shorter K L))))',
      '(and (asked C T K) (holds S L) (ends K U) (ends L V))',
    ],
    next: { ...becomeFollower, voted: '(or (voted s t c) (and (= s S) (= t T) (= c C)))' },
  },
  {
    name: 'lead',
    parameters: '(S Server) (T Term) (L Log) (Q Quorum)',
    guard: ['(forall ((s Server)) (=> (member s Q) (voted s T S)))', '(stands S T)', '(holds S L)'],
    next: {
      stands: becomeFollower.stands,
      leads: '(or (leads s t) (and (= s S) (= t T)))',
      elected: '(or (elected s t q) (and (= s S) (= t T) (= q Q)))',
      had: '(or (had t l) (and (= t T) (= l L)))',
    },
  },
  {
    // The leader S appends one entry to its log L, which gives the log N.
    name: 'command',
    parameters: '(S Server) (T Term) (L Log) (N Log)',
    guard: [
      '(leads S T)',
      '(holds S L)',
      '(ends N T)',
      '(forall ((l Log)) (= (prefix l L) (and (prefix l N) (not (= l N)))))',
    ],
    next: {
      holds: '(ite (= s S) (= l N) (holds s l))',
      had: '(or (had t l) (and (= t T) (= l N)))',
      acked: '(or (acked s t l) (and (= s S) (= t T) (= l N)))',
    },
  },
  {
    // P and M are prefixes of the leader's log H, and the request carries the entries that extend P to M.
    // The follower's log changes from L to N. The follower compares only indices and terms. Wherever that
    // comparison could mislead it, the guard leaves N unconstrained, so the proof must exclude that case.
    name: 'append',
    parameters: '(S Server) (T Term) (L Log) (N Log) (P Log) (M Log) (H Log)',
    guard: [
      '(not (left S T))',
      `(exists ((l Log) (t Term)) (and (prefix l L) ${endAlike('l', 'P', 't')}))`,
      `(=> (and (prefix P L) (forall ((l Log) (m Log) (t Term))
          (=> (and (prefix l L) (prefix m M) ${endAlike('l', 'm', 't')}) (= l m))))
        (ite (prefix M L) (= N L) (= N M)))`,
      '(and (holds S L) (had T H) (prefix P M) (prefix M H))',
    ],
    next: {
      ...becomeFollower,
      holds: '(ite (= s S) (= l N) (holds s l))',
      acked: '(or (acked s t l) (and (= s S) (= t T) (prefix l M) (ends l T)))',
    },
  },
  {
    name: 'commit',
    parameters: '(T Term) (A Log) (Q Quorum)',
    guard: ['(forall ((s Server)) (=> (member s Q) (acked s T A)))'],
    next: { committed: '(or (committed t l q) (and (= t T) (= l A) (= q Q)))' },
  },
  {
    // The applied log A is a prefix of the log of the leader of T. A is no longer than a log K that this
    // leader or an earlier leader has committed.
    name: 'apply',
    parameters: '(T Term) (A Log) (U Term) (K Log)',
    guard: [
      '(exists ((m Log)) (and (had T m) (prefix A m)))',
      '(not (shorter K A))',
      '(not (below T U))',
      '(exists ((q Quorum)) (committed U K q))',
    ],
    next: { applied: '(or (applied l t k) (and (= l A) (= t U) (= k K)))' },
  },
];

/** The formula that log m starts with log l, unless the quorum q can never acknowledge l in term t. */
const keeps = `(or (prefix l m) (exists ((w Server)) (and (member w q) (left w t) (not (acked w t l)))))`;

const invariant = {
  'a server has one log': '(forall ((s Server) (l Log) (m Log)) (=> (and (holds s l) (holds s m)) (= l m)))',
  'a server votes once in a term': `
    (forall ((s Server) (t Term) (c Server) (d Server)) (=> (and (voted s t c) (voted s t d)) (= c d)))`,
  'a vote or an acknowledgement ends earlier terms': `
    (forall ((s Server) (t Term) (u Term) (c Server) (l Log))
      (=> (and (or (voted s u c) (acked s u l)) (below t u)) (left s t)))`,
  'a candidate has voted for itself': `
    (forall ((s Server) (c Server) (t Term) (l Log) (q Quorum))
      (=> (or (stands c t) (asked c t l) (voted s t c) (elected c t q)) (and (voted c t c) (below zero t))))`,
  'a candidate asks with one log': `
    (forall ((s Server) (t Term) (l Log) (m Log)) (=> (and (asked s t l) (asked s t m)) (= l m)))`,
  'a candidate still has that log, and is not elected yet': `
    (forall ((s Server) (t Term) (l Log) (q Quorum))
      (=> (stands s t) (and (not (left s t)) (not (elected s t q)) (=> (holds s l) (asked s t l)))))`,
  'a quorum has voted for the winner': `
    (forall ((s Server) (c Server) (t Term) (q Quorum)) (=> (and (elected c t q) (member s q)) (voted s t c)))`,
  'only the winner leads': `
    (forall ((t Term)) (exists ((c Server) (q Quorum)) (forall ((s Server) (l Log)) (and
      (=> (leads s t) (and (= s c) (elected c t q) (not (left s t))))
      (=> (had t l) (or (= t zero) (elected c t q)))))))`,
  'a leader only appends': `
    (forall ((s Server) (t Term) (l Log) (m Log))
      (=> (and (leads s t) (holds s m)) (and (had t m) (=> (had t l) (prefix l m)))))`,
  'the logs of a term extend one another': `
    (forall ((t Term) (l Log) (m Log)) (=> (and (had t l) (had t m)) ${comparable('l', 'm')}))`,
  'each entry comes from the leader of its term': `
    (forall ((s Server) (t Term) (u Term) (l Log) (m Log)) (=> (and (prefix l m) (ends l t)) (and
      (=> (holds s m) (and (had t l) (=> (below u t) (left s u))))
      (=> (or (had u m) (asked s u m)) (and (had t l) (not (below u t)))))))`,
  "only the leader's own entries are acknowledged": `
    (forall ((s Server) (t Term) (l Log)) (=> (acked s t l) (and (ends l t) (had t l))))`,
  'a server keeps what may be committed': `
    (forall ((s Server) (t Term) (l Log) (m Log) (q Quorum)) (=> (and (acked s t l) (holds s m)) ${keeps}))`,
  'a candidate has what its voters keep': `
    (forall ((s Server) (c Server) (t Term) (u Term) (l Log) (m Log) (q Quorum))
      (=> (and (acked s t l) (below t u) (voted s u c) (asked c u m)) ${keeps}))`,
  'a leader has what may be committed in earlier terms': `
    (forall ((t Term) (u Term) (l Log) (m Log) (q Quorum)) (=> (and (had u m) (below t u)) ${keeps}))`,
  'a quorum has acknowledged what is committed': `
    (forall ((s Server) (t Term) (l Log) (q Quorum)) (=> (and (committed t l q) (member s q)) (acked s t l)))`,
  'only what is committed is applied': `
    (forall ((t Term) (k Log) (l Log)) (=> (applied l t k) (and (prefix l k) (exists ((q Quorum)) (committed t k q)))))`,
};

/**
 * The properties in Figure 3 of the Raft paper. The remaining property, Leader Append-Only, is the conjunct
 * "a leader only appends".
 */
const requirements = {
  'election safety': `
    (forall ((s Server) (c Server) (t Term) (q Quorum) (r Quorum)) (=> (and (elected s t q) (elected c t r)) (= s c)))`,
  'log matching': `
    (forall ((s Server) (c Server) (t Term) (j Log) (k Log) (l Log) (m Log))
      (=> (and (holds s j) (holds c k) (prefix l j) (prefix m k) ${endAlike('l', 'm', 't')}) (= l m)))`,
  'leader completeness': `
    (forall ((s Server) (t Term) (u Term) (l Log) (m Log) (q Quorum))
      (=> (and (committed t l q) (below t u) (leads s u) (holds s m)) (prefix l m)))`,
  'state machine safety': `
    (forall ((t Term) (u Term) (j Log) (k Log) (l Log) (m Log))
      (=> (and (applied l t j) (applied m u k)) ${comparable('l', 'm')}))`,
};

export const raft: Theory = {
  constants: '(zero Term) (empty Log)',
  fixed,
  state,
  axioms,
  initially,
  actions,
  invariant,
  requirements,
};
