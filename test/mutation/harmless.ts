/**
 * The automatic edits of the rules that mutation testing cannot detect because they are harmless, grouped by
 * the reason. An edit is named as `npm run mutate` prints it: `file declaration: original -> replacement`.
 * The reasons are model-labelled. The edits are checked in the configurations below, which are larger than
 * the suite's.
 */
import type { SuiteEntry } from '../../src/suite/entry.ts';
import { raftAndLockReasons } from './harmless-raft-locks.ts';

const expectHolds = (system: string, configuration: Record<string, unknown>): SuiteEntry => ({
  system,
  configuration,
  mutant: null,
  expected: 'holds',
  symmetry: !('election' in configuration),
});

/** The configurations in which every harmless edit must still satisfy all properties. */
export const largerConfigurations: readonly SuiteEntry[] = [
  expectHolds('paxos', { acceptors: 3, proposers: 2, learners: 2, crashes: 1, nacks: true }),
  expectHolds('multi-paxos', {
    acceptors: 2,
    replicas: 1,
    slots: 2,
    crashes: 1,
    nacks: true,
    learning: 'distinguished',
  }),
  expectHolds('multi-paxos', {
    acceptors: 1,
    replicas: 1,
    slots: 2,
    window: 1,
    ballots: [2, 1],
    nacks: true,
    election: 'asynchronous',
    learning: 'distinguished',
  }),
];

const editsByReason: Readonly<Record<string, readonly string[]>> = {
  'The edit sends or keeps more than is needed, and recipients ignore what they already know.': [
    'spec/multi-paxos/full/leader.ts markChosenUpTo: slot > upTo -> slot >= upTo',
    'spec/multi-paxos/plain/replica.ts supply: slot > after && slot <= after + MAX_SLOTS_PER_ANSWER -> slot <= after + MAX_SLOTS_PER_ANSWER',
    'spec/multi-paxos/plain/replica.ts supply: slot > after && slot <= after + MAX_SLOTS_PER_ANSWER -> slot > after',
    'spec/multi-paxos/plain/leader.ts moveWindow: chosen -> ...{}',
    'spec/multi-paxos/plain/leader.ts moveWindow: slot > chosenUpTo -> slot >= chosenUpTo',
    'spec/multi-paxos/plain/leader.ts moveWindow: state.chosen.filter((slot) => slot > chosenUpTo) -> state.chosen',
    'spec/multi-paxos/full/catch-up.ts ask: !effect || !snapshots -> !effect',
    'spec/multi-paxos/full/catch-up.ts ask: state.truncated > 0 -> state.truncated >= 0',
    'spec/multi-paxos/plain/replica.ts supply: slot > after -> slot >= after',
    'spec/multi-paxos/full/reads.ts answer: !replies || !machine.query -> !machine.query',
    'spec/multi-paxos/full/snapshots.ts truncate: decided -> ...{}',
    'spec/multi-paxos/full/snapshots.ts forget: accepted -> ...{}',
    'spec/multi-paxos/full/snapshots.ts truncate: slot > last -> slot >= last',
    'spec/multi-paxos/full/snapshots.ts changesUpTo: changes.length === 0 ? {} : { changes } -> { changes }',
    'spec/multi-paxos/full/snapshots.ts install: slot > last -> slot >= last',
    'spec/multi-paxos/full/snapshots.ts install: proposal.slot > last -> proposal.slot >= last',
    'spec/multi-paxos/full/snapshots.ts forget: slot > truncated -> slot >= truncated',
    'spec/multi-paxos/full/catch-up.ts supply: Math.min(state.truncated, state.applied) -> state.truncated',
    'spec/multi-paxos/full/catch-up.ts supply: needsSnapshot ? state.applied : after -> after',
    'spec/multi-paxos/full/catch-up.ts supply: state.decided.filter(({ slot }) => slot > first).slice(0, MAX_DECISIONS_PER_RESPONSE) -> state.decided.filter(({ slot }) => slot > first)',
    'spec/multi-paxos/full/catch-up.ts supply: slot > first -> slot >= first',
  ],
  'A client that gets no reply retries, and the command still takes effect only once.': [
    'spec/multi-paxos/full/snapshots.ts install: ...replyMessages(context, answers) -> ...[]',
    'spec/multi-paxos/full/replica.ts learnPendingSlots: ...next.send -> ...[]',
  ],
  'These numbers are only compared with each other.': [
    'spec/multi-paxos/reconfiguration.ts membersFrom: since -> since: since + 1',
  ],
  "The reply was sent when the command took effect, and the checker's network keeps it. (test/spec/multi-paxos/roles.test.ts tests that a retry gets a reply.)":
    ['spec/multi-paxos/state-machine.ts applyAtMostOnce: last.number > number -> last.number >= number'],
  'The guard is against events that never occur: a client has one request at a time, and a replica truncates only after applying a slot.':
    [
      "spec/multi-paxos/full/snapshots.ts truncate: event.type !== 'truncate' || state.applied === 0 -> event.type !== 'truncate'",
      "spec/multi-paxos/full/client.ts invoke: event.type !== 'invoke' || state.pending !== null -> event.type !== 'invoke'",
    ],
  'No rule passes null as the first ballot, because every received request has a ballot.': [
    'spec/ballot.ts compareBallots: (a === null ? 0 : 1) - (b === null ? 0 : 1) -> (a === null ? 0 : 1)',
    'spec/ballot.ts compareBallots: a === null ? 0 : 1 -> 1',
    'spec/ballot.ts compareBallots: b === null ? 0 : 1 -> 0',
  ],
  'Two proposals with the same ballot and slot have the same value, so either can be taken.': [
    'spec/proposal.ts highest: compareBallots(next.ballot, best?.ballot ?? null) > 0 -> compareBallots(next.ballot, best?.ballot ?? null) >= 0',
    'spec/learner.ts equal: compareBallots(a.ballot, b.ballot) === 0 && a.value === b.value -> compareBallots(a.ballot, b.ballot) === 0',
    'spec/multi-paxos/full/leader.ts proposeReported: find -> findLast',
    'spec/multi-paxos/full/replica.ts learnPendingSlots: find -> findLast',
    'spec/multi-paxos/full/replica.ts isSameSlotProposal: a.slot === b.slot && compareBallots(a.ballot, b.ballot) === 0 && a.value === b.value -> a.slot === b.slot && compareBallots(a.ballot, b.ballot) === 0',
  ],
  'If no rule fires, the step returns its input state, which has already been validated.': [
    'spec/role.ts stepInAnyContext: rule === null -> false',
    'spec/role.ts stepInAnyContext: rule === null -> rule !== null',
  ],
  'The schemas only guard against a rule that returns malformed data, and no correct rule does.': [
    'spec/role.ts stepInAnyContext: parse(role.state, after) -> after',
    'spec/role.ts stepInAnyContext: parse(role.message, message) -> message',
    'spec/role.ts restart: parse(role.state, { ...role.initial, ...durable }) -> { ...role.initial, ...durable }',
  ],
  'A nack only saves time, and the paper does not require one: a proposer that gets no response times out.': [
    "spec/acceptor.ts nack: message.type !== 'prepare' && message.type !== 'accept' -> message.type !== 'prepare'",
    "spec/acceptor.ts nack: message.type !== 'prepare' && message.type !== 'accept' -> message.type !== 'accept'",
    "spec/multi-paxos/full/acceptor.ts nack: message.type === 'prepare' || message.type === 'accept' || message.type === 'confirm' -> message.type === 'prepare' || message.type === 'accept'",
    "spec/multi-paxos/full/acceptor.ts nack: message.type === 'prepare' || message.type === 'accept' -> message.type === 'prepare'",
    "spec/multi-paxos/full/acceptor.ts nack: message.type === 'prepare' || message.type === 'accept' -> message.type === 'accept'",
  ],
  'Any round above the used ones will do, and skipping rounds costs nothing.': [
    'spec/multi-paxos/plain/leader.ts preempted: event.message.promised.round -> (event.message.promised.round) + 1',
    'spec/multi-paxos/plain/leader.ts phase1a: seenRound: 0 -> seenRound: (0) + 1',
    'spec/multi-paxos/plain/leader.ts phase1a: seenRound: 0 -> ...{}',
    'spec/multi-paxos/plain/leader.ts phase1a: Math.max(state.ballot?.round ?? 0, state.seenRound) + 1 -> (Math.max(state.ballot?.round ?? 0, state.seenRound) + 1) + 1',
    'spec/proposer.ts phase1a: seenRound: 0 -> seenRound: state.seenRound',
    'spec/proposer.ts phase1a: nextRound(state) -> (nextRound(state)) + 1',
    'spec/proposer.ts phase1a: seenRound: 0 -> seenRound: (0) + 1',
    'spec/proposer.ts preempted: seenRound -> seenRound: seenRound + 1',
    'spec/multi-paxos/full/leader.ts phase1a: seenRound: 0 -> ...{}',
    'spec/multi-paxos/full/leader.ts phase1a: seenRound: 0 -> seenRound: (0) + 1',
    "spec/multi-paxos/full/leader.ts preempted: event.type !== 'receive' || event.message.type !== 'nack' || state.phase === 'idle' -> event.type !== 'receive' || event.message.type !== 'nack'",
  ],
  'The field is not read in the following phase, and is overwritten before its next use.': [
    'spec/multi-paxos/plain/leader.ts IDLE: next: 1 -> next: (1) + 1',
    'spec/multi-paxos/plain/leader.ts phase2a: promisedBy: [] -> ...{}',
    'spec/proposer.ts phase2a: value -> ...{}',
    'spec/proposer.ts preempted: value: null -> ...{}',
    'spec/proposer.ts preempted: promises: {} -> ...{}',
    'spec/learner.ts learnFromDecision: votes: [] -> votes: state.votes',
    'spec/multi-paxos/full/leader.ts startLeading: attempts: 0 -> ...{}',
    'spec/multi-paxos/full/leader.ts startLeading: promises: {} -> ...{}',
    'spec/multi-paxos/full/leader.ts leader: next: 1 -> next: (1) + 1',
    'spec/multi-paxos/full/leader.ts leader: covered: 0 -> covered: (0) + 1',
    'spec/multi-paxos/full/election.ts nextAttemptCount: attempts + 1 -> attempts',
    'spec/multi-paxos/full/election.ts stateAfterStepDown: reported: [] -> ...{}',
    'spec/multi-paxos/full/election.ts stateAfterStepDown: next: 1 -> ...{}',
    'spec/multi-paxos/full/election.ts stateAfterStepDown: covered: 0 -> ...{}',
    'spec/multi-paxos/full/election.ts stateAfterStepDown: next: 1 -> next: (1) + 1',
    'spec/multi-paxos/full/election.ts stateAfterStepDown: covered: 0 -> covered: (0) + 1',
    'spec/multi-paxos/full/election.ts follow: attempts: 0 -> ...{}',
    'spec/multi-paxos/full/replica.ts learn: votes -> ...{} (2)',
  ],
  'More state survives a crash than necessary. That state is still true after the crash, or is overwritten before its next use.':
    [
      'spec/multi-paxos/plain/replica.ts plainReplicaOf: { decided: true, applied: true, machine: true, sessions: true } -> { decided: true, applied: true, machine: true, sessions: true, truncated: true }',
      'spec/multi-paxos/plain/leader.ts plainLeader: { ballot: true } -> { ballot: true, seenRound: true }',
      'spec/proposer.ts proposer: { ballot: true } -> { ballot: true, value: true }',
      'spec/proposer.ts proposer: { ballot: true } -> { ballot: true, promises: true }',
      'spec/proposer.ts proposer: { ballot: true } -> { ballot: true, seenRound: true }',
      'spec/learner.ts learner: { learned: true } -> { learned: true, votes: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, promises: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, next: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, reported: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, changes: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, proposed: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, covered: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, following: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, seenRound: true }',
      'spec/multi-paxos/full/leader.ts leader: { ballot: true } -> { ballot: true, attempts: true }',
      'spec/multi-paxos/full/replica.ts replicaOf: { decided: true, applied: true, truncated: true, machine: true, sessions: true, } -> { decided: true, applied: true, truncated: true, machine: true, sessions: true, votes: true }',
      'spec/multi-paxos/full/client.ts client: { number: true } -> { number: true, pending: true }',
    ],
  'A learner can learn the value again, since the votes can still be received. Only a client itself reads its sequence number, and clients do not crash in the checker.':
    [
      'spec/learner.ts learner: learned: true -> ...{}',
      'spec/multi-paxos/full/client.ts client: number: true -> ...{}',
    ],
  'An actor processes a decision that it already knows, and by agreement the value is the same.': [
    'spec/multi-paxos/plain/leader.ts skip: event.message.after <= state.chosenUpTo -> event.message.after < state.chosenUpTo',
    'spec/multi-paxos/plain/leader.ts decided: event.message.slot <= state.chosenUpTo -> event.message.slot < state.chosenUpTo',
    'spec/multi-paxos/plain/leader.ts decided: event.message.slot <= state.chosenUpTo || state.chosen.includes(event.message.slot) -> state.chosen.includes(event.message.slot)',
    "spec/learner.ts votesWith: message.type !== 'accepted' || state.learned !== null -> message.type !== 'accepted'",
    'spec/multi-paxos/full/leader.ts learnFromMessage: message.last > state.chosenUpTo ? { ...markChosenUpTo(state, message.last), ...changed(message.changes ?? []) } : undefined -> { ...markChosenUpTo(state, message.last), ...changed(message.changes ?? []) }',
    'spec/multi-paxos/full/leader.ts learnFromMessage: message.last > state.chosenUpTo -> message.last >= state.chosenUpTo',
    'spec/multi-paxos/full/leader.ts learnFromMessage: slot <= state.chosenUpTo || state.chosen.includes(slot) -> state.chosen.includes(slot)',
    'spec/multi-paxos/full/leader.ts learnFromMessage: slot <= state.chosenUpTo -> slot < state.chosenUpTo',
    'spec/multi-paxos/full/replica.ts learnFromDecision: isDecided(state, slot) ? undefined : learnPendingSlots(machine, context, recordDecision(machine, context, state, { slot, value })) -> learnPendingSlots(machine, context, recordDecision(machine, context, state, { slot, value }))',
    'spec/multi-paxos/state-machine.ts decide: isDecided(state, slot) -> false',
    'spec/multi-paxos/full/snapshots.ts install: last <= state.applied -> last < state.applied',
    'spec/multi-paxos/full/snapshots.ts forget: message.last <= state.truncated -> message.last < state.truncated',
  ],
  'A message without recipients changes nothing, and neither does a rule that fires without an effect.': [
    'spec/multi-paxos/full/snapshots.ts decidedPrefix: announcesTo.length === 0 || last === 0 -> last === 0',
    'spec/multi-paxos/full/catch-up.ts remind: context.announcesTo.length === 0 || !isDecided(state, slot) -> !isDecided(state, slot)',
    'spec/multi-paxos/full/catch-up.ts remind: context.announcesTo.length === 0 || !isDecided(state, slot) -> context.announcesTo.length === 0',
    'spec/multi-paxos/full/catch-up.ts remind: context.announcesTo.length === 0 || !isDecided(state, slot) -> false',
    "spec/multi-paxos/plain/replica.ts decisions: to.length === 0 ? [] : entries.map(({ slot, value }) => ({ type: 'decision', from, to, slot, value })) -> entries.map(({ slot, value }) => ({ type: 'decision', from, to, slot, value }))",
    "spec/multi-paxos/plain/leader.ts proposeReported: state.phase !== 'lead' || ballot === null || reported.length === 0 -> state.phase !== 'lead' || ballot === null",
    "spec/learner.ts learns: announcesTo.length === 0 ? [] : [{ type: 'decision' as const, from: id, to: announcesTo, value }] -> [{ type: 'decision' as const, from: id, to: announcesTo, value }]",
    "spec/learner.ts remind: message.type !== 'accepted' || learned === null || context.announcesTo.length === 0 -> message.type !== 'accepted' || learned === null",
    'spec/multi-paxos/full/catch-up.ts supply: send.length === 0 ? undefined : { state, send } -> { state, send }',
  ],
  'The list is sorted only so that equal sets are equal lists, and any order will do.': [
    'spec/multi-paxos/reconfiguration.ts withChanges: [...known, ...newChanges].sort((a, b) => a.slot - b.slot) -> [...known, ...newChanges]',
    'spec/multi-paxos/reconfiguration.ts withChanges: a.slot - b.slot -> a.slot',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.slot - b.slot -> a.slot',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.slot - b.slot || compareBallots(a.ballot, b.ballot) -> compareBallots(a.ballot, b.ballot)',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.slot - b.slot || compareBallots(a.ballot, b.ballot) || (a.value < b.value ? -1 : 1) -> (a.value < b.value ? -1 : 1)',
    'spec/multi-paxos/full/replica.ts compareLogVotes: isSameSlotProposal(a.proposal, b.proposal) ? a.acceptor < b.acceptor ? -1 : 1 : compareSlotProposals(a.proposal, b.proposal) -> a.acceptor < b.acceptor ? -1 : 1',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.slot - b.slot || compareBallots(a.ballot, b.ballot) -> a.slot - b.slot',
    'spec/multi-paxos/plain/replica.ts inOrder: a.proposal.slot - b.proposal.slot || compareBallots(a.proposal.ballot, b.proposal.ballot) -> a.proposal.slot - b.proposal.slot',
    'spec/multi-paxos/plain/replica.ts inOrder: a.proposal.slot - b.proposal.slot || compareBallots(a.proposal.ballot, b.proposal.ballot) -> compareBallots(a.proposal.ballot, b.proposal.ballot)',
    'spec/multi-paxos/plain/replica.ts inOrder: a.proposal.slot - b.proposal.slot -> a.proposal.slot',
    'spec/multi-paxos/plain/replica.ts inOrder: byProposal || (a.acceptor < b.acceptor ? -1 : 1) -> byProposal',
    'spec/multi-paxos/plain/replica.ts inOrder: byProposal || (a.acceptor < b.acceptor ? -1 : 1) -> (a.acceptor < b.acceptor ? -1 : 1)',
    'spec/multi-paxos/plain/replica.ts inOrder: a.acceptor < b.acceptor ? -1 : 1 -> -1',
    'spec/multi-paxos/plain/replica.ts inOrder: a.acceptor < b.acceptor ? -1 : 1 -> 1',
    'spec/multi-paxos/plain/replica.ts inOrder: a.acceptor < b.acceptor -> a.acceptor <= b.acceptor',
    'spec/multi-paxos/plain/replica.ts inOrder: a.acceptor < b.acceptor -> a.acceptor > b.acceptor',
    'spec/multi-paxos/plain/replica.ts plainReplicaOf: [...state.votes, vote].sort(inOrder) -> [...state.votes, vote]',
    'spec/learner.ts votesWith: [...others, vote].sort(inOrder) -> [...others, vote]',
    'spec/learner.ts inOrder: byBallot !== 0 ? byBallot : text(a) < text(b) ? -1 : 1 -> byBallot',
    'spec/learner.ts inOrder: byBallot !== 0 ? byBallot : text(a) < text(b) ? -1 : 1 -> text(a) < text(b) ? -1 : 1',
    'spec/learner.ts inOrder: byBallot !== 0 -> byBallot === 0',
    'spec/learner.ts inOrder: text(a) < text(b) ? -1 : 1 -> -1',
    'spec/learner.ts inOrder: text(a) < text(b) ? -1 : 1 -> 1',
    'spec/learner.ts inOrder: text(a) < text(b) -> text(a) <= text(b)',
    'spec/learner.ts inOrder: text(a) < text(b) -> text(a) > text(b)',
    'spec/multi-paxos/full/reads.ts withConfirmation: [...new Set([...waiting.confirmed, from])].sort() -> [...new Set([...waiting.confirmed, from])]',
    'spec/multi-paxos/full/replica.ts compareLogVotes: a.acceptor < b.acceptor ? -1 : 1 -> -1',
    'spec/multi-paxos/full/replica.ts compareLogVotes: isSameSlotProposal(a.proposal, b.proposal) ? a.acceptor < b.acceptor ? -1 : 1 : compareSlotProposals(a.proposal, b.proposal) -> compareSlotProposals(a.proposal, b.proposal)',
    'spec/multi-paxos/full/replica.ts compareLogVotes: a.acceptor < b.acceptor ? -1 : 1 -> 1',
    'spec/multi-paxos/full/replica.ts compareLogVotes: a.acceptor < b.acceptor -> a.acceptor <= b.acceptor',
    'spec/multi-paxos/full/replica.ts compareLogVotes: a.acceptor < b.acceptor -> a.acceptor > b.acceptor',
    'spec/multi-paxos/full/snapshots.ts truncate: [...acceptors, ...announcesTo].sort() -> [...acceptors, ...announcesTo]',
    'spec/multi-paxos/reconfiguration.ts acceptorsOf: [...new Set(members.flatMap(({ acceptors }) => acceptors))].sort() -> [...new Set(members.flatMap(({ acceptors }) => acceptors))]',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.slot - b.slot || compareBallots(a.ballot, b.ballot) || (a.value < b.value ? -1 : 1) -> a.slot - b.slot || compareBallots(a.ballot, b.ballot)',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.value < b.value ? -1 : 1 -> -1',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.value < b.value ? -1 : 1 -> 1',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.value < b.value -> a.value <= b.value',
    'spec/multi-paxos/entry.ts compareSlotProposals: a.value < b.value -> a.value > b.value',
  ],
  'It is harmless for a leader to repeat its request for a decided slot: the acceptors have promised, and vote for the same value.':
    [
      'spec/multi-paxos/full/leader.ts proposeReported: Math.max(first, last + 1) -> last + 1',
      'spec/multi-paxos/plain/leader.ts proposeReported: Math.max(first, Math.min(lastReported, chosenUpTo + context.window) + 1) -> Math.min(lastReported, chosenUpTo + context.window) + 1',
      'spec/multi-paxos/plain/leader.ts proposeReported: chosenUpTo + 1 -> chosenUpTo',
      'spec/multi-paxos/plain/leader.ts proposeReported: Math.max(state.next, chosenUpTo + 1) -> state.next',
      'spec/multi-paxos/full/leader.ts decided: proposed -> ...{}',
      'spec/multi-paxos/full/leader.ts proposeReported: Math.max(state.next, chosenUpTo + 1) -> state.next',
      'spec/multi-paxos/full/leader.ts proposeReported: chosenUpTo + 1 -> chosenUpTo',
      'spec/multi-paxos/full/leader.ts decided: slot > known.chosenUpTo && !known.chosen.includes(slot) -> slot > known.chosenUpTo',
      'spec/multi-paxos/full/leader.ts decided: slot > known.chosenUpTo && !known.chosen.includes(slot) -> !known.chosen.includes(slot)',
      'spec/multi-paxos/full/leader.ts decided: slot > known.chosenUpTo -> slot >= known.chosenUpTo',
    ],
  'The leader starts a new ballot earlier than necessary, or the function is called only while the leader is active.':
    [
      'spec/multi-paxos/reconfiguration.ts lastCoveredSlot: next.slot + changesAfter -> next.slot',
      "spec/multi-paxos/full/leader.ts needsNewBallot: state.phase === 'lead' && state.next > lastCoveredSlot(context, state) -> state.next > lastCoveredSlot(context, state)",
      'spec/multi-paxos/full/leader.ts needsNewBallot: state.next > lastCoveredSlot(context, state) -> state.next >= lastCoveredSlot(context, state)',
    ],
  'Without reconfiguration, the initial acceptors are the acceptors of every slot.': [
    'spec/multi-paxos/full/leader.ts learnFromMessage: changesAfter === undefined ? [] : withChanges(state.changes, more) -> withChanges(state.changes, more)',
    'spec/multi-paxos/full/leader.ts isCurrentVoter: context.changesAfter === undefined -> false',
    'spec/multi-paxos/full/replica.ts learnPendingSlots: context.changesAfter === undefined -> false',
  ],
  'A leader would follow its own heartbeat, but never receives it; or the guard is against a timer that does not fire in that phase.':
    [
      'spec/multi-paxos/full/election.ts shouldFollow: compareBallots(ballot, state.ballot) > 0 -> compareBallots(ballot, state.ballot) >= 0',
      "spec/multi-paxos/full/election.ts heartbeat: event.type !== 'beat' || !election || state.phase !== 'lead' -> event.type !== 'beat' || !election",
      "spec/multi-paxos/full/election.ts resend: event.type !== 'resend' || ballot === null || phase === 'idle' -> event.type !== 'resend' || ballot === null",
    ],
  'The leader asks more acceptors than necessary.': [
    'spec/multi-paxos/reconfiguration.ts membersFrom: effectiveChanges(changes).filter(({ slot }) => slot + changesAfter <= last) -> effectiveChanges(changes)',
    'spec/multi-paxos/full/requests.ts phase1Members: membersFrom(context, changes, first).filter(({ since }) => since <= covered) -> membersFrom(context, changes, first)',
    'spec/multi-paxos/full/reads.ts read: index + 1 -> index',
    'spec/multi-paxos/full/reads.ts readIndex: index + 1 -> index',
    'spec/multi-paxos/reconfiguration.ts membersFrom: slot + changesAfter -> slot',
  ],
  'A read that was served is served again with the same read index.': [
    'spec/multi-paxos/full/reads.ts readIndex: reads: { ...state.reads, [client]: { number, waiting: null } } -> ...{}',
    'spec/multi-paxos/full/reads.ts readIndex: [client]: { number, waiting: null } -> ...{}',
  ],
  'No client is named after a property of Object.prototype.': [
    'spec/multi-paxos/full/reads.ts lastRead: Object.hasOwn(reads, client) ? reads[client] : undefined -> reads[client]',
    'spec/multi-paxos/state-machine.ts applyAtMostOnce: Object.hasOwn(state.sessions, client) ? state.sessions[client] : undefined -> state.sessions[client]',
  ],
  'The edit computes the same list in another way, given that at most one reconfiguration is known in these configurations.':
    [
      'spec/multi-paxos/reconfiguration.ts cachedChangesIn: changesCache.get(decided) ?? changesIn(decided) -> changesIn(decided)',
      'spec/multi-paxos/reconfiguration.ts withDecided: withChanges(cachedChangesIn(decided), [change]) -> [change]',
      'spec/multi-paxos/reconfiguration.ts lastCoveredSlot: find -> findLast',
    ],
  'Only one value is chosen, so a learner that learns again learns the same value.': [
    "spec/learner.ts learnFromDecision: message.type !== 'decision' || state.learned !== null -> message.type !== 'decision'",
  ],
  'Reported proposals wait only if their slots are beyond the window or beyond the acceptors that phase 1 covered, where nothing can be proposed anyway.':
    [
      'spec/multi-paxos/plain/leader.ts propose: state.reported.length > 0 -> state.reported.length < 0',
      'spec/multi-paxos/plain/leader.ts propose: state.reported.length > 0 || next > state.chosenUpTo + context.window -> next > state.chosenUpTo + context.window',
      "spec/multi-paxos/full/leader.ts mayPropose: phase === 'lead' && reported.length === 0 -> phase === 'lead'",
    ],
  'Only an active leader holds reported proposals, and its first proposal drops those for slots before its first slot.':
    [
      'spec/multi-paxos/full/leader.ts highestReported: votes.filter(({ slot }) => slot >= first) -> votes',
      "spec/multi-paxos/full/leader.ts proposeReported: phase !== 'lead' || ballot === null -> ballot === null",
    ],
  "The checker's configurations have no back-off. (test/spec/multi-paxos/roles.test.ts tests that the time-out grows.)":
    [
      'spec/multi-paxos/full/leader.ts phase1a: attempts: nextAttemptCount(context, state) -> ...{}',
      'spec/multi-paxos/full/election.ts nextAttemptCount: Math.min(attempts + 1, election?.backOff ?? 0) -> election?.backOff ?? 0',
      'spec/multi-paxos/full/election.ts nextAttemptCount: election?.backOff ?? 0 -> 0',
    ],
  "The checker's network keeps the original request. (test/spec/multi-paxos/election.test.ts tests that requests are resent.)":
    [
      "spec/multi-paxos/full/election.ts resend: phase === 'prepare' ? [prepareRequest(context, state, ballot, next)] : acceptRequests(context, state, ballot, proposed) -> acceptRequests(context, state, ballot, proposed)",
      "spec/multi-paxos/full/election.ts resend: phase === 'prepare' ? [prepareRequest(context, state, ballot, next)] : acceptRequests(context, state, ballot, proposed) -> [prepareRequest(context, state, ballot, next)]",
      "spec/multi-paxos/full/election.ts resend: phase === 'prepare' -> phase !== 'prepare'",
      'spec/multi-paxos/full/election.ts resend: prepareRequest(context, state, ballot, next) -> ...[]',
    ],
  'Every field of the spread state is overwritten.': [
    'spec/multi-paxos/full/snapshots.ts install: ...replicated -> ...{}',
  ],
  "The checker's configurations change the acceptors only once. (test/spec/multi-paxos/reconfiguration.slow.test.ts tests successive changes.)":
    ['spec/multi-paxos/reconfiguration.ts effectiveChanges: isEffective -> false'],
  'An acceptor may repeat its promise, as the network may.': [
    'spec/multi-paxos/plain/acceptor.ts phase1b: compareBallots(message.ballot, state.promised) <= 0 -> compareBallots(message.ballot, state.promised) < 0',
  ],
  'A new leader may fill its whole window with no-ops, which only wastes slots.': [
    'spec/multi-paxos/plain/leader.ts proposeReported: Math.min(lastReported, chosenUpTo + context.window) -> chosenUpTo + context.window',
  ],
  'A replica has one entry for each slot.': ['spec/multi-paxos/plain/replica.ts remind: findLast -> find'],
  'A leader that shares its name with its acceptor skips nothing, and proposes again instead. (test/spec/multi-paxos/plain.test.ts tests that it skips.)':
    [
      'spec/multi-paxos/plain/leader.ts skip: from !== context.id && context.acceptors.includes(from) -> context.acceptors.includes(from)',
    ],
  'An answer is one slot shorter, and the replica asks again for the rest.': [
    'spec/multi-paxos/plain/replica.ts supply: slot <= after + MAX_SLOTS_PER_ANSWER -> slot < after + MAX_SLOTS_PER_ANSWER',
  ],
  'The list is already sorted by slot. The code does not rely on that, because the proof ignores the order of lists.':
    [
      'spec/multi-paxos/reconfiguration.ts effectiveChanges: a.slot - b.slot -> a.slot',
      'spec/multi-paxos/full/reads.ts highestKnownSlot: Math.max(last, slot) -> slot',
    ],
  'The shortcut only saves time, and the test after it gives the same result.': [
    'spec/multi-paxos/plain/replica.ts remind: !isDecided(state, slot) -> false',
    'spec/multi-paxos/full/reads.ts mayRead: (state.reported.at(-1)?.slot ?? 0) >= lastAsked -> false',
    'spec/multi-paxos/full/reads.ts mayRead: (state.reported.at(-1)?.slot ?? 0) >= lastAsked -> (state.reported.at(-1)?.slot ?? 0) > lastAsked',
    'spec/multi-paxos/full/reads.ts mayRead: state.reported.at(-1)?.slot ?? 0 -> 0',
  ],
};

const reasonByEdit = new Map(
  Object.entries({ ...editsByReason, ...raftAndLockReasons }).flatMap(([reason, edits]) =>
    edits.map((edit) => [edit, reason] as const),
  ),
);

/** Returns why an edit is harmless, or undefined if it is not listed as harmless. */
export const harmlessReasonFor = (edit: string): string | undefined => reasonByEdit.get(edit);

/** Returns the edits that are listed as harmless but are not among `edits`, so their entries are stale. */
export const findStaleHarmlessEdits = (edits: readonly string[]): string[] =>
  [...reasonByEdit.keys()].filter((name) => !edits.includes(name));
