/**
 * Edits of the rules that do no harm, each with the reason. The names are those of `npm run mutate`; the reasons are model-labelled, and
 * checked in the configurations below, which are larger than those of the suite.
 */
import type { SuiteEntry } from '../../src/systems/suite/entries.ts';
import { raftAndLockReasons } from './harmless-raft-locks.ts';

const holds = (system: string, configuration: Record<string, unknown>): SuiteEntry => ({
  system,
  configuration,
  mutant: null,
  expected: 'holds',
  symmetry: !('election' in configuration),
});

export const larger: readonly SuiteEntry[] = [
  holds('paxos', { acceptors: 3, proposers: 2, learners: 2, crashes: 1, nacks: true }),
  holds('multi-paxos', {
    ...{ acceptors: 2, replicas: 1, slots: 2, crashes: 1 },
    ...{ nacks: true, learning: 'distinguished' },
  }),
  holds('multi-paxos', {
    ...{ acceptors: 1, replicas: 1, slots: 2, window: 1, ballots: [2, 1] },
    ...{ nacks: true, election: 'asynchronous', learning: 'distinguished' },
  }),
];

const reasons: Readonly<Record<string, readonly string[]>> = {
  'More is sent, or kept, than is needed; who knows it already takes no notice.': [
    'spec/log/reads.ts answer: !replies || !machine.query -> !machine.query',
    'spec/log/snapshots.ts truncate: decided -> ...{}',
    'spec/log/snapshots.ts forget: accepted -> ...{}',
    'spec/log/snapshots.ts truncate: slot > last -> slot >= last',
    'spec/log/snapshots.ts changesUpTo: changes.length === 0 ? {} : { changes } -> { changes }',
    'spec/log/snapshots.ts install: slot > last -> slot >= last',
    'spec/log/snapshots.ts install: proposal.slot > last -> proposal.slot >= last',
    'spec/log/snapshots.ts install: changes.length > 0 ? { changes } : {} -> { changes }',
    'spec/log/snapshots.ts install: changes.length > 0 -> changes.length >= 0',
    'spec/log/snapshots.ts forget: slot > truncated -> slot >= truncated',
    'spec/log/catch-up.ts supply: Math.min(state.truncated, state.applied) -> state.truncated',
    'spec/log/catch-up.ts supply: forgotten ? state.applied : after -> after',
    'spec/log/catch-up.ts supply: state.decided .filter(({ slot }) => slot > first) .slice(0, MOST) -> state.decided .filter(({ slot }) => slot > first)',
    'spec/log/catch-up.ts supply: slot > first -> slot >= first',
  ],
  'A client that gets no answer asks again, and the command takes effect once.': [
    'spec/log/snapshots.ts install: ...replies(context, answers) -> ...[]',
    'spec/log/replica.ts settled: ...next.send -> ...[]',
  ],
  'These numbers are compared with one another only.': [
    'spec/log/reconfiguration.ts membersFrom: since -> since: since + 1',
  ],
  'The reply was sent when the command took effect, and the network of the checker keeps it. (That a retry is answered is for test/spec/log/roles.test.ts.)':
    ['spec/log/state-machine.ts applied: last.number > number -> last.number >= number'],
  'It only guards what nobody does: a client is asked for one thing at a time, and a replica is told to truncate what it has applied.':
    [
      "spec/log/snapshots.ts truncate: event.type !== 'truncate' || state.applied === 0 -> event.type !== 'truncate'",
      "spec/log/client.ts invoke: event.type !== 'invoke' || state.pending !== null -> event.type !== 'invoke'",
    ],
  'No rule compares the absence of a ballot with a ballot on its left: what is received always has one.': [
    'spec/ballot.ts compareBallots: (a === null ? 0 : 1) - (b === null ? 0 : 1) -> (a === null ? 0 : 1)',
    'spec/ballot.ts compareBallots: a === null ? 0 : 1 -> 1',
    'spec/ballot.ts compareBallots: b === null ? 0 : 1 -> 0',
  ],
  'Two proposals of one ballot and slot have one value, so that it does not matter which of them is taken.': [
    'spec/proposal.ts highest: compareBallots(next.ballot, best?.ballot ?? null) > 0 -> compareBallots(next.ballot, best?.ballot ?? null) >= 0',
    'spec/learner.ts equal: compareBallots(a.ballot, b.ballot) === 0 && a.value === b.value -> compareBallots(a.ballot, b.ballot) === 0',
    'spec/log/leader.ts highestReported: compareBallots(proposal.ballot, known?.ballot ?? null) > 0 -> compareBallots(proposal.ballot, known?.ballot ?? null) >= 0',
    'spec/log/leader.ts proposeReported: find -> findLast',
    'spec/log/replica.ts settled: find -> findLast',
    'spec/log/replica.ts equal: a.slot === b.slot && compareBallots(a.ballot, b.ballot) === 0 && a.value === b.value -> a.slot === b.slot && compareBallots(a.ballot, b.ballot) === 0',
  ],
  'A step that no rule takes leaves the state that it was given, which is validated already.': [
    'spec/role.ts step: rule === null -> false',
    'spec/role.ts step: rule === null -> rule !== null',
  ],
  'The schemas only guard against a rule that returns malformed data, and no correct rule does.': [
    'spec/role.ts step: parse(role.state, after) -> after',
    'spec/role.ts step: parse(role.message, message) -> message',
    'spec/role.ts restart: parse(role.state, { ...role.initial, ...durable }) -> { ...role.initial, ...durable }',
  ],
  'A nack saves waiting, and the paper asks for none: whoever gets no answer times out.': [
    "spec/acceptor.ts nack: message.type !== 'prepare' && message.type !== 'accept' -> message.type !== 'prepare'",
    "spec/acceptor.ts nack: message.type !== 'prepare' && message.type !== 'accept' -> message.type !== 'accept'",
    "spec/log/acceptor.ts nack: message.type === 'prepare' || message.type === 'accept' || message.type === 'confirm' -> message.type === 'prepare' || message.type === 'accept'",
    "spec/log/acceptor.ts nack: message.type === 'prepare' || message.type === 'accept' -> message.type === 'prepare'",
    "spec/log/acceptor.ts nack: message.type === 'prepare' || message.type === 'accept' -> message.type === 'accept'",
  ],
  'Any round above those that were used will do: those that are left out cost nothing.': [
    'spec/proposer.ts phase1a: seenRound: 0 -> seenRound: state.seenRound',
    'spec/proposer.ts phase1a: nextRound(state) -> (nextRound(state)) + 1',
    'spec/proposer.ts phase1a: seenRound: 0 -> seenRound: (0) + 1',
    'spec/proposer.ts preempted: seenRound -> seenRound: seenRound + 1',
    'spec/log/leader.ts phase1a: seenRound: 0 -> ...{}',
    'spec/log/leader.ts phase1a: seenRound: 0 -> seenRound: (0) + 1',
    "spec/log/leader.ts preempted: event.type !== 'receive' || event.message.type !== 'nack' || state.phase === 'idle' -> event.type !== 'receive' || event.message.type !== 'nack'",
  ],
  'This field is not read in the phase that follows, and set anew before it is.': [
    'spec/proposer.ts phase2a: value -> ...{}',
    'spec/proposer.ts preempted: value: null -> ...{}',
    'spec/proposer.ts preempted: promises: {} -> ...{}',
    'spec/learner.ts learnFromDecision: votes: [] -> votes: state.votes',
    'spec/log/leader.ts leads: attempts: 0 -> ...{}',
    'spec/log/leader.ts leads: promises: {} -> ...{}',
    'spec/log/leader.ts leader: next: 1 -> next: (1) + 1',
    'spec/log/leader.ts leader: covered: 0 -> covered: (0) + 1',
    'spec/log/election.ts triedAgain: attempts + 1 -> attempts',
    'spec/log/election.ts stoodDown: reported: [] -> ...{}',
    'spec/log/election.ts stoodDown: next: 1 -> ...{}',
    'spec/log/election.ts stoodDown: covered: 0 -> ...{}',
    'spec/log/election.ts stoodDown: next: 1 -> next: (1) + 1',
    'spec/log/election.ts stoodDown: covered: 0 -> covered: (0) + 1',
    'spec/log/election.ts follow: attempts: 0 -> ...{}',
    'spec/log/replica.ts learn: votes -> ...{} (2)',
  ],
  'More survives a crash than has to: it was true before, and is true after it or is set anew before it is read.':
    [
      'spec/proposer.ts proposer: { ballot: true } -> { ballot: true, value: true }',
      'spec/proposer.ts proposer: { ballot: true } -> { ballot: true, promises: true }',
      'spec/proposer.ts proposer: { ballot: true } -> { ballot: true, seenRound: true }',
      'spec/learner.ts learner: { learned: true } -> { learned: true, votes: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, promises: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, next: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, reported: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, changes: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, proposed: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, covered: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, following: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, seenRound: true }',
      'spec/log/leader.ts leader: { ballot: true } -> { ballot: true, attempts: true }',
      'spec/log/replica.ts replicaOf: { decided: true, applied: true, truncated: true, machine: true, sessions: true, } -> { decided: true, applied: true, truncated: true, machine: true, sessions: true, votes: true }',
      'spec/log/client.ts client: { number: true } -> { number: true, pending: true }',
    ],
  'What was learned can be learned again, since votes may still be received; and the number of a client is asked for by nobody but itself, which does not crash here.':
    ['spec/learner.ts learner: learned: true -> ...{}', 'spec/log/client.ts client: number: true -> ...{}'],
  'Somebody that knows of a decision hears of it once more, and by agreement it is the same.': [
    "spec/learner.ts votesWith: message.type !== 'accepted' || state.learned !== null -> message.type !== 'accepted'",
    'spec/log/leader.ts knowingBy: message.last > state.chosenUpTo ? { ...knowingUpTo(state, message.last), ...changed(message.changes ?? []) } : undefined -> { ...knowingUpTo(state, message.last), ...changed(message.changes ?? []) }',
    'spec/log/leader.ts knowingBy: message.last > state.chosenUpTo -> message.last >= state.chosenUpTo',
    'spec/log/leader.ts knowingBy: slot <= state.chosenUpTo || state.chosen.includes(slot) -> state.chosen.includes(slot)',
    'spec/log/leader.ts knowingBy: slot <= state.chosenUpTo -> slot < state.chosenUpTo',
    'spec/log/replica.ts learnFromDecision: isDecided(state, slot) ? undefined : settled(machine, context, finds(machine, context, state, { slot, value })) -> settled(machine, context, finds(machine, context, state, { slot, value }))',
    'spec/log/state-machine.ts decide: isDecided(state, slot) -> false',
    'spec/log/snapshots.ts install: last <= state.applied -> last < state.applied',
    'spec/log/snapshots.ts forget: message.last <= state.truncated -> message.last < state.truncated',
  ],
  'A message to nobody changes nothing, nor does a rule that has nothing to say.': [
    "spec/learner.ts learns: announcesTo.length === 0 ? [] : [{ type: 'decision' as const, from: id, to: announcesTo, value }] -> [{ type: 'decision' as const, from: id, to: announcesTo, value }]",
    "spec/log/replica.ts announcement: announcesTo.length === 0 ? [] : [{ type: 'decision', from: id, to: announcesTo, ...entry }] -> [{ type: 'decision', from: id, to: announcesTo, ...entry }]",
    "spec/log/snapshots.ts install: announcesTo.length === 0 ? [] : [ { type: 'truncated', from: id, to: announcesTo, last, ...(changes.length > 0 ? { changes } : {}), }, ] -> [ { type: 'truncated', from: id, to: announcesTo, last, ...(changes.length > 0 ? { changes } : {}), }, ]",
    'spec/log/snapshots.ts install: announcesTo.length === 0 -> announcesTo.length !== 0',
    'spec/log/catch-up.ts supply: send.length === 0 ? undefined : { state, send } -> { state, send }',
  ],
  'It is an order in which lists are kept, so that equal sets are equal lists; any order will do.': [
    'spec/log/replica.ts logVotesInOrder: equal(a.proposal, b.proposal) ? (a.acceptor < b.acceptor ? -1 : 1) : bySlot(a.proposal, b.proposal) -> (a.acceptor < b.acceptor ? -1 : 1)',
    'spec/log/entry.ts bySlot: a.slot - b.slot || compareBallots(a.ballot, b.ballot) -> a.slot - b.slot',
    'spec/learner.ts votesWith: [...others, vote].sort(inOrder) -> [...others, vote]',
    'spec/learner.ts inOrder: byBallot !== 0 ? byBallot : text(a) < text(b) ? -1 : 1 -> byBallot',
    'spec/learner.ts inOrder: byBallot !== 0 ? byBallot : text(a) < text(b) ? -1 : 1 -> text(a) < text(b) ? -1 : 1',
    'spec/learner.ts inOrder: byBallot !== 0 -> byBallot === 0',
    'spec/learner.ts inOrder: text(a) < text(b) ? -1 : 1 -> -1',
    'spec/learner.ts inOrder: text(a) < text(b) ? -1 : 1 -> 1',
    'spec/learner.ts inOrder: text(a) < text(b) -> text(a) <= text(b)',
    'spec/learner.ts inOrder: text(a) < text(b) -> text(a) > text(b)',
    'spec/log/reads.ts withConfirmation: [...new Set([...waiting.confirmed, from])].sort() -> [...new Set([...waiting.confirmed, from])]',
    'spec/log/replica.ts logVotesInOrder: a.acceptor < b.acceptor ? -1 : 1 -> -1',
    'spec/log/replica.ts logVotesInOrder: equal(a.proposal, b.proposal) ? (a.acceptor < b.acceptor ? -1 : 1) : bySlot(a.proposal, b.proposal) -> bySlot(a.proposal, b.proposal)',
    'spec/log/replica.ts logVotesInOrder: a.acceptor < b.acceptor ? -1 : 1 -> 1',
    'spec/log/replica.ts logVotesInOrder: a.acceptor < b.acceptor -> a.acceptor <= b.acceptor',
    'spec/log/replica.ts logVotesInOrder: a.acceptor < b.acceptor -> a.acceptor > b.acceptor',
    'spec/log/snapshots.ts truncate: [...acceptors, ...announcesTo].sort() -> [...acceptors, ...announcesTo]',
    'spec/log/reconfiguration.ts acceptorsOf: [...new Set(members.flatMap(({ acceptors }) => acceptors))].sort() -> [...new Set(members.flatMap(({ acceptors }) => acceptors))]',
    'spec/log/entry.ts bySlot: a.slot - b.slot || compareBallots(a.ballot, b.ballot) || (a.value < b.value ? -1 : 1) -> a.slot - b.slot || compareBallots(a.ballot, b.ballot)',
    'spec/log/entry.ts bySlot: a.value < b.value ? -1 : 1 -> -1',
    'spec/log/entry.ts bySlot: a.value < b.value ? -1 : 1 -> 1',
    'spec/log/entry.ts bySlot: a.value < b.value -> a.value <= b.value',
    'spec/log/entry.ts bySlot: a.value < b.value -> a.value > b.value',
  ],
  'The field `first` of a promise is for the readers of traces: no rule reads it.': [
    'spec/log/acceptor.ts phase1b: first -> first: first + 1',
  ],
  'A leader takes no harm from asking again for what is decided already: its acceptors have promised, and vote for the same value.':
    [
      'spec/log/leader.ts decided: proposed -> ...{}',
      'spec/log/leader.ts proposeReported: Math.max(state.next, chosenUpTo + 1) -> state.next',
      'spec/log/leader.ts proposeReported: chosenUpTo + 1 -> chosenUpTo',
      'spec/log/leader.ts decided: slot > known.chosenUpTo && !known.chosen.includes(slot) -> slot > known.chosenUpTo',
      'spec/log/leader.ts decided: slot > known.chosenUpTo && !known.chosen.includes(slot) -> !known.chosen.includes(slot)',
      'spec/log/leader.ts decided: slot > known.chosenUpTo -> slot >= known.chosenUpTo',
    ],
  'It begins another ballot one slot earlier than it has to, or is asked only while it leads.': [
    'spec/log/reconfiguration.ts lastCovered: next.slot + changesAfter -> next.slot',
    "spec/log/leader.ts isOutgrown: state.phase === 'lead' && state.next > lastCovered(context, state) -> state.next > lastCovered(context, state)",
    'spec/log/leader.ts isOutgrown: state.next > lastCovered(context, state) -> state.next >= lastCovered(context, state)',
  ],
  'Where acceptors do not change, those of the beginning are the acceptors of every slot.': [
    'spec/log/leader.ts knowingBy: changesAfter === undefined ? [] : withChanges(state.changes, more) -> withChanges(state.changes, more)',
    'spec/log/leader.ts hasSay: context.changesAfter === undefined -> false',
    'spec/log/replica.ts settled: context.changesAfter === undefined -> false',
  ],
  'It would obey itself, and no heartbeat is sent to its sender; or it has no one to say it to.': [
    'spec/log/election.ts isLedBy: compareBallots(ballot, state.ballot) > 0 -> compareBallots(ballot, state.ballot) >= 0',
    "spec/log/election.ts heartbeat: event.type !== 'beat' || !election || state.phase !== 'lead' -> event.type !== 'beat' || !election",
    "spec/log/election.ts resend: event.type !== 'resend' || ballot === null || phase === 'idle' -> event.type !== 'resend' || ballot === null",
  ],
  'It asks more acceptors than it has to.': [
    'spec/log/reconfiguration.ts membersFrom: succession(changes).filter(({ slot }) => slot + changesAfter <= last) -> succession(changes)',
    'spec/log/requests.ts askedFrom: membersFrom(context, changes, first).filter(({ since }) => since <= covered) -> membersFrom(context, changes, first)',
    'spec/log/reads.ts read: index + 1 -> index',
    'spec/log/reads.ts readIndex: index + 1 -> index',
    'spec/log/reconfiguration.ts membersFrom: slot + changesAfter -> slot',
  ],
  'A read that was answered is answered once more, and the same: the index of a read does not move.': [
    'spec/log/reads.ts readIndex: reads: { ...state.reads, [client]: { number, waiting: null } } -> ...{}',
    'spec/log/reads.ts readIndex: [client]: { number, waiting: null } -> ...{}',
  ],
  'No name of a client is that of a property that every object has.': [
    'spec/log/reads.ts lastRead: Object.hasOwn(reads, client) ? reads[client] : undefined -> reads[client]',
    'spec/log/state-machine.ts applied: Object.hasOwn(state.sessions, client) ? state.sessions[client] : undefined -> state.sessions[client]',
  ],
  'Another branch of the same list: at most one change is known here at a time, or the list is what it would be.':
    [
      'spec/log/reconfiguration.ts changesOf: changesKnown.get(decided) ?? changesIn(decided) -> changesIn(decided)',
      'spec/log/reconfiguration.ts withDecided: withChanges(changesOf(decided), [change]) -> [change]',
      'spec/log/reconfiguration.ts lastCovered: find -> findLast',
    ],
  'Only one value is chosen: who learns it again learns the same.': [
    "spec/learner.ts learnFromDecision: message.type !== 'decision' || state.learned !== null -> message.type !== 'decision'",
  ],
  'What is reported and not yet proposed lies beyond the window, or beyond the acceptors that were asked: nothing can be proposed there.':
    ["spec/log/leader.ts mayPropose: phase === 'lead' && reported.length === 0 -> phase === 'lead'"],
  'Only who leads holds reports, and drops those of slots before its first with the first proposal.': [
    'spec/log/leader.ts highestReported: [...best.values()].filter(({ slot }) => slot >= first) -> [...best.values()]',
    "spec/log/leader.ts proposeReported: phase !== 'lead' || ballot === null -> ballot === null",
  ],
  "The checker's configurations have the shortest wait only. (That it gets longer is for test/spec/log/roles.test.ts.)":
    [
      'spec/log/leader.ts phase1a: attempts: triedAgain(context, state) -> ...{}',
      'spec/log/election.ts triedAgain: Math.min(attempts + 1, election?.backOff ?? 0) -> election?.backOff ?? 0',
      'spec/log/election.ts triedAgain: election?.backOff ?? 0 -> 0',
    ],
  'The network of the checker keeps the request. (That it is repeated is for test/spec/log/election.test.ts.)':
    [
      "spec/log/election.ts resend: phase === 'prepare' ? [prepareRequest(context, state, ballot, next)] : acceptRequests(context, state, ballot, proposed) -> acceptRequests(context, state, ballot, proposed)",
      "spec/log/election.ts resend: phase === 'prepare' ? [prepareRequest(context, state, ballot, next)] : acceptRequests(context, state, ballot, proposed) -> [prepareRequest(context, state, ballot, next)]",
      "spec/log/election.ts resend: phase === 'prepare' -> phase !== 'prepare'",
    ],
  'All fields of the state are given anew.': ['spec/log/snapshots.ts install: ...replicated -> ...{}'],
  "The checker's configurations change the acceptors once. (That changes succeed one another is for test/spec/log/reconfiguration.test.ts.)":
    ['spec/log/reconfiguration.ts succession: counts -> false'],
};

const byEdit = new Map(
  Object.entries({ ...reasons, ...raftAndLockReasons }).flatMap(([because, edits]) =>
    edits.map((edit) => [edit, because] as const),
  ),
);

/** Why an edit is harmless, if it is known to be. */
export const reasonFor = (edit: string): string | undefined => byEdit.get(edit);

/** The edits that have a reason, and do not exist. */
export const unused = (edits: readonly string[]): string[] =>
  [...byEdit.keys()].filter((name) => !edits.includes(name));
