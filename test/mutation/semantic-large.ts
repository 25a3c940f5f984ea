/**
 * Edits of Paxos and the log whose harm needs many acceptors, a long log, a high number or an awkward value.
 * Each is listed with the random check that catches it.
 */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import type { RandomCheckName } from './lemmas.ts';
import type { RuleEdit } from './semantic-edit.ts';

export interface LargeEdit extends Pick<RuleEdit, 'name' | 'file' | 'changes'> {
  readonly harm: string;
  readonly check: RandomCheckName;
}

export const largeEdits: readonly LargeEdit[] = [
  {
    name: 'empty-value-counts-as-no-report',
    harm: 'Two values are chosen, of which the first is empty.',
    file: 'spec/proposer.ts',
    changes: [['?.value ?? state.value', '?.value || state.value']],
    check: 'proposer',
  },
  {
    name: 'highest-compares-with-neighbour',
    harm: 'Five acceptors choose two values.',
    file: 'spec/proposal.ts',
    changes: [
      ['(best, next) =>', '(best, next, at) =>'],
      ['best?.ballot ?? null', 'proposals[at - 1]?.ballot ?? null'],
    ],
    check: 'proposer',
  },
  {
    name: 'promise-reports-at-most-64-proposals',
    harm: 'Slot 65 is decided twice.',
    file: 'spec/multi-paxos/full/acceptor.ts',
    changes: [['slot >= first);', 'slot >= first).slice(0, 64);']],
    check: 'logAcceptor',
  },
  {
    name: 'two-confirmations-suffice',
    harm: 'A deposed leader of five acceptors serves a stale read.',
    file: 'spec/multi-paxos/full/reads.ts',
    changes: [
      [
        'meetsEvery(quorums.phase1, waiting.confirmed)',
        'meetsEvery(quorums.phase1, waiting.confirmed) || waiting.confirmed.length >= 2',
      ],
    ],
    check: 'leader',
  },
  {
    name: 'expiry-of-an-earlier-epoch-counts',
    harm: 'A key expires before its reported time to live is over.',
    file: 'spec/leases/lease-clock/rules.ts',
    changes: [['=> epoch === clock.epoch', '=> epoch <= clock.epoch']],
    check: 'leaseClock',
  },
  {
    name: 'proposers-compared-by-last-character',
    harm: 'The proposer p11 gets neither a promise nor a nack after p1, and waits forever.',
    file: 'spec/ballot.ts',
    changes: [
      [
        'return a.proposer < b.proposer ? -1 : a.proposer > b.proposer ? 1 : 0;',
        'return a.proposer.charCodeAt(a.proposer.length - 1) - b.proposer.charCodeAt(b.proposer.length - 1);',
      ],
    ],
    check: 'acceptor',
  },
  {
    name: 'highest-sorts-ballots-as-text',
    harm: 'Two values are chosen, after a report of round 9 is preferred to one of round 10.',
    file: 'spec/proposal.ts',
    changes: [
      [
        'compareBallots(next.ballot, best?.ballot ?? null) > 0',
        '(best === null || `${next.ballot.round}.${next.ballot.proposer}` > `${best.ballot.round}.${best.ballot.proposer}`)',
      ],
    ],
    check: 'proposer',
  },
  {
    name: 'learner-ignores-empty-decision',
    harm: 'A learner never learns the chosen empty value.',
    file: 'spec/learner.ts',
    changes: [
      [
        "message.type !== 'decision' || state.learned !== null",
        "message.type !== 'decision' || !message.value || state.learned !== null",
      ],
    ],
    check: 'learner',
  },
  {
    name: 'acceptor-does-not-report-zero',
    harm: 'Two values are chosen, of which the first is "0".',
    file: 'spec/acceptor.ts',
    changes: [
      [
        '    accepted: state.accepted,\n',
        "    accepted: state.accepted?.value === '0' ? null : state.accepted,\n",
      ],
    ],
    check: 'acceptor',
  },
  {
    name: 'majority-is-at-most-four',
    harm: 'Eight acceptors choose two values.',
    file: 'spec/quorum.ts',
    changes: [['Math.floor(members.length / 2) + 1);', 'Math.min(Math.floor(members.length / 2) + 1, 4));']],
    check: 'proposer',
  },
  {
    name: 'only-32-quorums-are-tried',
    harm: 'Four of seven acceptors work, and nothing is learned.',
    file: 'spec/quorum.ts',
    changes: [
      [
        'return family.some((quorum) => quorum.every(',
        'return family.slice(0, 32).some((quorum) => quorum.every(',
      ],
    ],
    check: 'proposer',
  },
  {
    name: 'learner-keeps-four-votes',
    harm: 'All nine acceptors vote, and nothing is learned.',
    file: 'spec/learner.ts',
    changes: [
      ['return [...others, vote].sort(inOrder);', 'return [...others, vote].sort(inOrder).slice(-4);'],
    ],
    check: 'learner',
  },
  {
    name: 'proposer-reads-first-four-reports',
    harm: 'Nine acceptors choose two values.',
    file: 'spec/proposer.ts',
    changes: [['highest(Object.values(promises))', 'highest(Object.values(promises).slice(0, 4))']],
    check: 'proposer',
  },
  {
    name: 'round-is-one-byte',
    harm: 'A ballot is used again after 255 rounds, and two values are chosen.',
    file: 'spec/proposer.ts',
    changes: [
      [
        'return Math.max(state.ballot?.round ?? 0, state.seenRound) + 1;',
        'return (Math.max(state.ballot?.round ?? 0, state.seenRound) % 255) + 1;',
      ],
    ],
    check: 'proposer',
  },
  {
    name: 'proposer-trims-value',
    harm: 'A value that nobody proposed is learned.',
    file: 'spec/proposer.ts',
    changes: [['value: event.value, promises', 'value: event.value.trim(), promises']],
    check: 'proposer',
  },
  {
    name: 'reported-slots-sorted-as-text',
    harm: 'The leader takes slot 9 for the last reported one, and leaves slot 10 empty.',
    file: 'spec/multi-paxos/entry.ts',
    changes: [['.sort(([a], [b]) => a - b)', '.sort(([a], [b]) => (`${a}` < `${b}` ? -1 : 1))']],
    check: 'leader',
  },
  {
    name: 'decided-slots-sorted-as-text',
    harm: 'The window of the leader is stuck.',
    file: 'spec/multi-paxos/full/leader.ts',
    changes: [['[...state.chosen, slot].sort((a, b) => a - b);', '[...state.chosen, slot].sort();']],
    check: 'leader',
  },
  {
    name: 'empty-report-becomes-no-op',
    harm: 'A slot is decided as the empty value and as the no-op.',
    file: 'spec/multi-paxos/full/leader.ts',
    changes: [['?.value ?? NO_OP', '?.value || NO_OP']],
    check: 'leader',
  },
  {
    name: 'truncation-read-from-three-promises',
    harm: 'Seven acceptors decide a truncated slot twice.',
    file: 'spec/multi-paxos/full/leader.ts',
    changes: [
      [
        '...Object.values(reports).map(({ truncated })',
        '...Object.values(reports).slice(0, 3).map(({ truncated })',
      ],
    ],
    check: 'leader',
  },
  {
    name: 'client-named-like-a-property-cannot-read',
    harm: 'The client "constructor" is never served.',
    file: 'spec/multi-paxos/full/reads.ts',
    changes: [
      [
        'if ((lastRead(state, client)?.number ?? 0) >= number) return undefined;',
        'if (client in state.reads && !((state.reads[client]?.number as number) < number)) return undefined;',
      ],
    ],
    check: 'leader',
  },
  {
    name: 'session-numbers-compared-as-text',
    harm: 'The tenth command is chosen and never applied.',
    file: 'spec/multi-paxos/state-machine.ts',
    changes: [['last && last.number > number', 'last && `${last.number}` > `${number}`']],
    check: 'replica',
  },
  {
    name: 'command-ends-at-line-break',
    harm: 'Half of the command is applied.',
    file: 'spec/multi-paxos/state-machine.ts',
    changes: [['(.*)$/s.exec(value)', '(.*)$/m.exec(value)']],
    check: 'replica',
  },
  {
    name: 'change-follows-slot-below-100',
    harm: 'A change is ignored, so the log stops when the removed acceptor is switched off.',
    file: 'spec/multi-paxos/reconfiguration.ts',
    changes: [['after ([1-9]\\d*))', 'after ([1-9]\\d?))']],
    check: 'leader',
  },
  {
    name: 'truncation-keeps-three-changes',
    harm: 'The replica counts the votes of the initial acceptors again, and the log stops.',
    file: 'spec/multi-paxos/full/snapshots.ts',
    changes: [
      [
        'changesIn(state.decided).map(({ slot }) => slot);',
        'changesIn(state.decided).slice(-3).map(({ slot }) => slot);',
      ],
    ],
    check: 'replica',
  },
  {
    name: 'catch-up-sends-the-latest-decisions',
    harm: 'A replica that is 70 slots behind never catches up.',
    file: 'spec/multi-paxos/full/catch-up.ts',
    changes: [['.slice(0, MAX_DECISIONS_PER_RESPONSE)', '.slice(-MAX_DECISIONS_PER_RESPONSE)']],
    check: 'replica',
  },
  {
    name: 'snapshot-has-eight-sessions',
    harm: 'A retry is applied twice, and the replicas differ.',
    file: 'spec/multi-paxos/full/snapshots.ts',
    changes: [
      [
        'const { applied: last, machine, sessions } = state;',
        'const { applied: last, machine } = state;\n  const sessions = Object.fromEntries(Object.entries(state.sessions).slice(-8));',
      ],
    ],
    check: 'replica',
  },
  {
    name: 'acceptor-keeps-256-slots',
    harm: 'Slot 1 of 257 is decided twice.',
    file: 'spec/multi-paxos/full/acceptor.ts',
    changes: [['return withEntry(accepted, proposal);', 'return withEntry(accepted, proposal).slice(-256);']],
    check: 'logAcceptor',
  },
  {
    name: 'resend-only-the-last-16',
    harm: 'The lost request of slot 1 is not sent again, so nothing can be applied.',
    file: 'spec/multi-paxos/full/election.ts',
    changes: [
      [
        'acceptRequests(context, state, ballot, proposed);',
        'acceptRequests(context, state, ballot, proposed.slice(-16));',
      ],
    ],
    check: 'leader',
  },
  {
    name: 'phase-1-asks-first-and-last-set',
    harm: 'A slot between two changes of the acceptors is decided twice.',
    file: 'spec/multi-paxos/full/leader.ts',
    changes: [
      [
        'acceptorSets.every(({ quorums }) =>',
        'acceptorSets.filter((_, at) => at === 0 || at === acceptorSets.length - 1).every(({ quorums }) =>',
      ],
    ],
    check: 'leader',
  },
  {
    name: 'confirm-compares-ballots-as-text',
    harm: 'The deposed leader serves a stale read.',
    file: 'spec/multi-paxos/full/reads.ts',
    changes: [
      [
        "message.type !== 'confirm' || compareBallots(message.ballot, state.promised) < 0",
        "message.type !== 'confirm' || `${message.ballot.round}.${message.ballot.proposer}` < `${state.promised?.round ?? 0}.${state.promised?.proposer}`",
      ],
    ],
    check: 'logAcceptor',
  },
  {
    name: 'null-snapshot-counts-as-absent',
    harm: 'A replica whose state machine has the state null serves a stale read.',
    file: 'spec/multi-paxos/full/snapshots.ts',
    changes: [
      ['last,\n      machine: snapshotState,', 'last,\n      machine: snapshotState ?? state.machine,'],
    ],
    check: 'stateMachine',
  },
  {
    name: 'learner-keeps-64-votes',
    harm: 'A learner never learns the chosen value.',
    file: 'spec/learner.ts',
    changes: [['.sort(inOrder);', '.sort(inOrder).slice(0, 64);']],
    check: 'learner',
  },
  {
    name: 'replica-keeps-256-sessions',
    harm: 'A command is applied twice.',
    file: 'spec/multi-paxos/state-machine.ts',
    changes: [
      [
        '{ ...state.sessions, [client]: { number, reply } };',
        'Object.fromEntries(Object.entries({ ...state.sessions, [client]: { number, reply } }).slice(-256));',
      ],
    ],
    check: 'replica',
  },
  {
    name: 'client-number-has-16-bits',
    harm: 'The commands of a busy client are taken for retries, and lost.',
    file: 'spec/multi-paxos/full/client.ts',
    changes: [['state.number + 1;', '(state.number % 0xffff) + 1;']],
    check: 'client',
  },
  {
    name: 'leader-serves-128-readers',
    harm: 'The reads of further clients are never served.',
    file: 'spec/multi-paxos/full/reads.ts',
    changes: [
      [
        '>= number) return undefined;\n  const index',
        '>= number || Object.keys(state.reads).length >= 128) return undefined;\n  const index',
      ],
    ],
    check: 'leader',
  },
  {
    name: 'null-result-keeps-the-state',
    harm: 'A command that sets the state to null is lost.',
    file: 'spec/multi-paxos/state-machine.ts',
    changes: [['machine: effect.state,', 'machine: effect.state ?? state.machine,']],
    check: 'stateMachine',
  },
  {
    name: 'empty-state-is-read-as-initial',
    harm: 'A read of the state 0 gets the initial state.',
    file: 'spec/multi-paxos/full/reads.ts',
    changes: [['machine.query(state.machine,', 'machine.query(state.machine || machine.initial,']],
    check: 'stateMachine',
  },
  {
    name: 'snapshot-copies-an-array-as-an-object',
    harm: 'A replica that installs a snapshot has another state than its peer.',
    file: 'spec/multi-paxos/full/snapshots.ts',
    changes: [
      [
        'to, last, machine, sessions,',
        'to, last, machine: machine instanceof Object ? { ...machine } : machine, sessions,',
      ],
    ],
    check: 'stateMachine',
  },
  {
    name: 'one-vote-without-changes',
    harm: 'Without `changesAfter`, which the proof assumes, a replica learns a value that is not chosen.',
    file: 'spec/multi-paxos/full/replica.ts',
    changes: [['undefined) return quorums;', 'undefined) return { ...quorums, phase2: [[]] };']],
    check: 'replica',
  },
];
