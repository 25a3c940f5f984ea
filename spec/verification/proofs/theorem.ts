/**
 * What the proof of the code assumes and concludes. The prover takes these formulas from here, and `npm run pages`
 * shows them in docs/theorem.md. The invariants that only serve the proof are in the other files.
 */
import type { Assumption, Statement, Theorem } from './statement.ts';

/** Both theorems assume this of the system around the roles. */
export const ENVIRONMENT: readonly Assumption[] = [
  {
    meaning:
      'Actors have different names, and start with the same setting `quorums`, which lists the quorums of phase 1 and phase 2 in the formulas.',
  },
  { meaning: 'Messages may be lost, repeated, reordered and misdelivered, but not forged or altered.' },
  {
    meaning:
      'An actor may crash between any two steps, and keeps only its durable fields, which it stores atomically. Acceptors, proposers and leaders store them before they send the messages of a step. The theorems do not assume this of a learner or replica, which may therefore restart from an older state.',
  },
  {
    meaning: 'A step that throws has no effect. The store relies on this to interrupt a slow state machine.',
  },
  {
    meaning:
      'States and events match their schemas, although the function `fire`, which applies a rule, does not check this. Settings have their declared types, and numeric settings are integers. No round, slot, request number or sum comes close to 2^53.',
  },
];

export const paxosTheorem = {
  summary: ['only a proposed value is chosen, only one value is chosen, and only a chosen value is learned'],
  conditions: 'quorums intersect',
  files: ['spec/acceptor.ts', 'spec/proposer.ts', 'spec/learner.ts'],
  vocabulary: {
    '(in1 a q), (in2 a q)': 'Acceptor a is in the phase 1 or phase 2 quorum q.',
    '(input v)': 'A client proposes the value v.',
    '(accepted a n v)': 'Acceptor a has voted for v in ballot n.',
  },
  definitions: {
    '(chosen v)': {
      meaning: 'A value is chosen once a phase 2 quorum has voted for it in one ballot.',
      formula: `
        (exists ((n Ballot) (q Phase2Quorum))
          (forall ((a Acceptor)) (=> (in2 a q) (accepted a n v))))`,
    },
  },
  assumptions: {
    'quorums meet': {
      meaning: 'Every phase 1 quorum shares an acceptor with every phase 2 quorum.',
      formula: `
        (forall ((s Phase1Quorum) (t Phase2Quorum))
          (exists ((a Acceptor)) (and (in1 a s) (in2 a t))))`,
    },
    'clients propose': {
      meaning: 'The value of a `start` event comes from a client.',
      received: 'start',
      formula: '(input event.value)',
    },
  },
  conclusions: {
    'each vote counts': {
      meaning: 'Every `accepted` message counts as a vote.',
      sent: 'accepted',
      formula: '(accepted message.from message.ballot message.value)',
    },
    'only a value that has been proposed is chosen': {
      meaning: 'Only a proposed value is chosen.',
      formula: '(forall ((v Value)) (=> (chosen v) (input v)))',
    },
    'only a single value is chosen': {
      meaning: 'Only one value is chosen.',
      formula: '(forall ((v Value) (w Value)) (=> (and (chosen v) (chosen w)) (= v w)))',
    },
    'a learned value is chosen': {
      meaning: 'A learner learns only a chosen value.',
      stateOf: ['spec/learner.ts'],
      formula: '(chosen state.learned)',
    },
    'an announced value is chosen': {
      meaning: 'A `decision` message announces only a chosen value.',
      sent: 'decision',
      formula: '(chosen message.value)',
    },
  },
} satisfies Theorem;

const inLog = (...names: string[]): string[] => names.map((name) => `spec/multi-paxos/${name}.ts`);
const REPLICAS = inLog('plain/replica', 'full/replica');

const machineStep: Statement = {
  meaning:
    'For every k from 0, slot k + 1 runs its command if the command is new, and records the number and the output for the client. Any other slot changes nothing. The numbers of commands start at 1.',
  formula: `
    (let ((s (+ k 1)) (v (log-at (+ k 1))) (m (machine-after k))) (and
      (=> (is-command v) (>= (number-of v) 1))
      (= (machine-after s) (ite (is-new v k) (new-state m (operation-of v)) m))
      (forall ((c Int)) (ite (and (is-new v k) (= c (client-of v)))
        (and (= (last-number s c) (number-of v))
             (= (last-reply s c) (output m (operation-of v))))
        (and (= (last-number s c) (last-number k c))
             (= (last-reply s c) (last-reply k c)))))))`,
};

export const logTheorem = {
  summary: [
    'a slot has one chosen value, which was requested or is the no-op',
    "a replica's state results from a prefix of the chosen commands",
    'a command takes effect at most once',
    "a reply is the machine's output",
    'a read sees every slot that was applied before the read arrived',
  ],
  conditions:
    "quorums intersect, plain and full roles are not mixed, and all full leaders and replicas set the same `changesAfter`, which is at least 1 and at least the leader's `window`",
  files: [
    ...inLog('plain/acceptor', 'plain/leader', 'plain/replica'),
    ...inLog('full/acceptor', 'full/leader', 'full/replica'),
  ],
  vocabulary: {
    'no-op': 'The value with which a leader fills a gap in the log. It changes nothing.',
    '(inLog s)': 'The log has a slot s, which means that s is at least 1.',
    '(submitted v)': 'A client has requested the value v.',
    '(accept s n v)': 'A leader has proposed v in slot s and ballot n.',
    '(accepted a s n v)': 'Acceptor a has voted for that proposal.',
    '(truncated a s)': 'Acceptor a has discarded its vote in slot s.',
    '(members s c)':
      'Slot s has the membership c: the initial one, or the last one that took effect through a change chosen at least `changesAfter` slots earlier. A change takes effect only if its `after` names the previous change that did. The plain log has only the initial one.',
    '(of1 q c), (of2 q c)': 'q is a phase 1 or phase 2 quorum of the membership c.',
    '(log-at s)': 'The value chosen in slot s, or any value if there is none yet.',
    '(is-command v), (client-of v), (number-of v), (operation-of v)': 'The results of `decodeCommand`.',
    '(is-change v), (acceptors-of v), (after-of v), (about-of v), (encode ...)':
      'Whether v changes the membership, and the fields of that change, as `changesIn` returns them. `encode` is `encodeChange`.',
    '(new-state m y), (output m y), (query-result m y)':
      "The results of the state machine's `apply` and `query`, in state m and for the operation y.",
    '(machine-after k)': "The machine's state after slot k. Slot 0 stands for the start.",
    '(last-number k c), (last-reply k c)':
      "The number and the output of client c's last command that has run up to slot k.",
    '(asked c i y)': 'Client c sends the query y as its request number i.',
    '(read n c i)': 'That request, as it reaches the leader of ballot n.',
    '(reading x n s c)':
      'The leader of ballot n has taken on the read x, and requires the slots before s for it. Slot s has the membership c.',
    '(chosenBefore x s d)': 'When that leader took on x, slot s had the membership d and a chosen value.',
  },
  definitions: {
    '(chosen s v)': {
      meaning:
        "A value is chosen in a slot once a phase 2 quorum of the slot's membership has voted for it in one ballot.",
      formula: `
        (exists ((n Ballot) (c Membership) (q Phase2Quorum)) (and
          (accept s n v) (members s c) (of2 q c)
          (forall ((a Acceptor)) (=> (in2 a q) (accepted a s n v)))))`,
    },
    '(chosen-up-to k)': {
      meaning: 'The slots 1 to k are chosen.',
      formula: '(and (>= k 0) (forall ((i Slot)) (=> (<= 1 i k) (chosen i (log-at i)))))',
    },
    '(is-new v k)': {
      meaning: "After slot k, a command is new if its number is above that of its client's last command.",
      formula: '(and (is-command v) (> (number-of v) (last-number k (client-of v))))',
    },
    '(reencoded v)': {
      meaning: 'A replica that installs a snapshot encodes each change of membership anew.',
      formula: '(encode (acceptors-of v) (after-of v) (about-of v))',
    },
  },
  assumptions: {
    'quorums of one membership meet': {
      meaning:
        'Within one membership, every phase 1 quorum shares an acceptor with every phase 2 quorum. After a change, the quorums come from `majorities`.',
      formula: `
        (forall ((c Membership) (q Phase1Quorum) (u Phase2Quorum))
          (=> (and (of1 q c) (of2 u c))
            (exists ((a Acceptor)) (and (in1 a q) (in2 a u)))))`,
    },
    'one kind of roles': {
      meaning:
        'Either all roles of a cluster are plain, or all are full. The two kinds are proved separately. A plain leader or replica ignores changes of membership, so a mixed cluster can choose two values in a slot.',
    },
    'the window fits into the delay': {
      meaning:
        "All full leaders and replicas set the same `changesAfter`, here `alpha`, even if the membership never changes. It is at least 1, and at least the leader's `window`. Without `changesAfter`, these two roles are only checked and tested.",
      formula: '(and (<= 1 alpha) (<= window alpha))',
    },
    'clients number their requests': {
      meaning:
        'A client gives each new request, whether a command or a read, a higher number than all its earlier requests. `decodeCommand` undoes `encodeCommand`.',
    },
    'clients request': {
      meaning: 'The value of a `request` comes from a client.',
      received: 'request',
      formula: '(submitted event.value)',
    },
    'clients read': {
      meaning: 'A `read` comes from the client that it names.',
      received: 'read',
      formula: '(asked event.from event.number event.query)',
    },
    'one state machine': { meaning: 'All replicas have the same state machine, whose functions are pure.' },
    'no sessions at the start': {
      meaning: 'No command has run at the start.',
      formula: '(forall ((c Int)) (= (last-number 0 c) 0))',
    },
    'the machine takes a step': machineStep,
  },
  conclusions: {
    'each vote counts': {
      meaning: 'Every `accepted` message counts as a vote for a proposal.',
      sent: 'accepted',
      formula: `
        (and (accept message.slot message.ballot message.value)
          (accepted message.from message.slot message.ballot message.value))`,
    },
    'only a submitted value or the no-op is chosen': {
      meaning: 'Only a requested value or the no-op is chosen.',
      formula: `
        (forall ((s Slot) (v Value))
          (=> (chosen s v) (or (submitted v) (= v no-op))))`,
    },
    'a slot has one chosen value': {
      meaning: 'Only one value is chosen in a slot.',
      formula: `
        (forall ((s Slot) (v Value) (w Value))
          (=> (and (chosen s v) (chosen s w)) (= v w)))`,
    },
    'only chosen slots are truncated': {
      meaning: 'An acceptor discards a vote only in a chosen slot.',
      formula: `
        (forall ((a Acceptor) (s Slot))
          (=> (and (inLog s) (truncated a s)) (exists ((v Value)) (chosen s v))))`,
    },
    'an announced value is chosen': {
      meaning: 'A `decision` message announces only a chosen value.',
      sent: 'decision',
      formula: '(chosen message.slot message.value)',
    },
    'a learned value is chosen': {
      meaning:
        "Each entry of a replica's log is the chosen value of its slot, or a new encoding of the chosen change.",
      stateOf: REPLICAS,
      formula: `
        (let ((v (log-at state.decided.slot))) (and
          (chosen state.decided.slot v)
          (or (= state.decided.value v)
            (and (is-change v) (= state.decided.value (reencoded v))))))`,
    },
    'the state results from a chosen prefix': {
      meaning: "A replica's state machine has run exactly the chosen slots up to `applied`, in order.",
      stateOf: REPLICAS,
      formula: `
        (and (chosen-up-to state.applied)
          (= state.machine (machine-after state.applied)))`,
    },
    'a command runs at most once': {
      meaning:
        'A command takes effect at most once. For every k, no command is new after slot k if a slot up to k has its client and its number.',
      byInductionWith: machineStep,
      formula: `
        (forall ((j Slot) (v Value))
          (=> (and (<= 1 j k) (is-command (log-at j))
                (= (client-of v) (client-of (log-at j)))
                (= (number-of v) (number-of (log-at j))))
            (not (is-new v k))))`,
    },
    'a reply is right': {
      meaning:
        "A `reply` comes from some chosen prefix, the slots 1 to k. The reply to a command is the output of the client's command with that number. The reply to a read is the result of the client's query in the state after slot k. That state is not stale: when a leader took on the read, no replica had applied more than k slots. A replica applies only an unbroken prefix of chosen slots, and the formula says that this prefix was then at most k slots long.",
      sent: 'reply',
      formula: `
        (exists ((k Slot)) (and (chosen-up-to k) (or
          (and (= message.number (last-number k message.to))
               (= message.reply (last-reply k message.to)))
          (exists ((y Int) (n Ballot) (s Slot) (c Membership))
            (let ((x (read n message.to message.number))) (and
              (asked message.to message.number y)
              (= message.reply (query-result (machine-after k) y))
              (reading x n s c)
              (<= 1 s (+ k 1))
              (not (exists ((d Membership)) (chosenBefore x s d)))))))))`,
    },
  },
} satisfies Theorem;
