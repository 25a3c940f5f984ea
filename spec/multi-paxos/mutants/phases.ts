import { compareBallots } from '../../ballot.ts';
import { withRewrittenMessages, withVolatileField } from '../../shared/mutant.ts';
import { compareSlotProposals, type Decided, type Slot, type SlotProposal } from '../entry.ts';
import { acceptedWith } from '../full/acceptor.ts';
import { highestReported, nextLeaderRound } from '../full/leader.ts';
import { logVotesWith } from '../full/replica.ts';
import type { LeaderRule, LeaderState, LogAcceptorRule, ReplicaRule, Reported } from '../full/states.ts';
import { journal } from '../model/journal.ts';
import { type LogRoles, logRoles } from '../model/multi-paxos.ts';
import { decide, decodeCommand, type Replicated } from '../state-machine.ts';
import {
  findNewlyDecided,
  type LogMutant,
  withAcceptor,
  withHoleFiller,
  withLeader,
  withLearning,
  withPhase2a,
  withReplica,
} from './mutant.ts';

/** Returns the roles with a replica that uses `applyDecision` to record and apply a newly decided entry. */
function withDecide(
  roles: LogRoles,
  applyDecision: (state: Replicated, entry: Decided) => Replicated,
): LogRoles {
  return withLearning(roles, (rule) => (context, state, event) => {
    const effect = rule(context, state, event);
    const entry = findNewlyDecided(state, effect?.state);
    if (!effect || !entry) return effect;
    const { votes: _votes, ...before } = state;
    return { ...effect, state: { votes: effect.state.votes, ...applyDecision(before, entry) } };
  });
}

/** Applies a decided command at once, skipping the slots before it. */
function applyOverGaps(state: Replicated, { slot, value }: Decided): Replicated {
  const decided = [...state.decided, { slot, value }].sort((a, b) => a.slot - b.slot);
  const after = decide(journal, { ...state, decided: [], applied: slot - 1 }, { slot, value }).state;
  return { ...after, decided, applied: Math.max(state.applied, slot) };
}

/** Applies every decided command without checking the client's session, so a retry takes effect again. */
function applyWithoutSessions(state: Replicated, entry: Decided): Replicated {
  const after = decide(journal, state, entry).state;
  const operations = after.decided
    .filter((decision) => decision.slot > state.applied && decision.slot <= after.applied)
    .flatMap(({ value }) => decodeCommand(value)?.operation ?? []);
  return { ...after, machine: `${String(state.machine)}${operations.join('')}` };
}

/**
 * Skips phase 1: the leader asks for no promises, and starts at the first slot that it does not know to be
 * decided.
 */
const leadsAtOnce: LeaderRule = ({ id }, state, event) => {
  if (event.type !== 'time-out') return undefined;
  const ballot = { round: nextLeaderRound(state), proposer: id };
  return { state: { ...state, ballot, phase: 'lead', promises: {}, seenRound: 0 }, send: [] };
};

/** Reports only the last accepted proposal in a promise. */
const reportsLastSlot = withRewrittenMessages(logRoles.acceptor.rules['1b'], (message) =>
  message.type === 'promise' ? { ...message, accepted: message.accepted.slice(-1) } : message,
);

/** Compares an accept request with the ballot that was accepted in its slot, instead of with the promise. */
const comparesPerSlot: LogAcceptorRule = (context, state, { message }) => {
  if (message.type !== 'accept') return undefined;
  const { ballot, slot, value } = message;
  const ballotInSlot = state.accepted.find((proposal) => proposal.slot === slot)?.ballot ?? null;
  if (compareBallots(ballot, ballotInSlot) < 0) return undefined;
  const promised = compareBallots(ballot, state.promised) > 0 ? ballot : state.promised;
  const vote = { type: 'accepted' as const, from: context.id, to: context.tells, ballot, slot, value };
  return {
    state: { ...state, promised, accepted: acceptedWith(state, { slot, ballot, value }) },
    send: [vote],
  };
};

/** Treats the sender of each vote as a quorum by itself. */
const believesOne: ReplicaRule = (context, state, event) => {
  if (event.type !== 'receive' || !logVotesWith(state, event)) return undefined;
  const everyAcceptorAlone = { phase1: [], phase2: [[(event.message as { from: string }).from]] };
  return logRoles.replica.rules['learn']?.({ ...context, quorums: everyAcceptorAlone }, state, event);
};

/** Ignores the proposals that were reported after the first open slot. */
const firstSlotOnly: typeof highestReported = (promises, first) =>
  highestReported(promises, first).filter(({ slot }) => slot === first);

/**
 * Returns the proposals of the one acceptor whose log ends with the highest ballot. The longer log wins a
 * tie.
 */
function mostRecentLog(promises: LeaderState['promises'], first: Slot): SlotProposal[] {
  const lastProposal = ({ accepted }: Reported) => accepted.at(-1);
  const logs = Object.entries(promises).sort(
    ([, a], [, b]) =>
      compareBallots(lastProposal(b)?.ballot ?? null, lastProposal(a)?.ballot ?? null) ||
      (lastProposal(b)?.slot ?? 0) - (lastProposal(a)?.slot ?? 0),
  );
  return highestReported(Object.fromEntries(logs.slice(0, 1)), first);
}

/** Returns the lowest-numbered reported proposal in each slot, from the first open slot on. */
function lowestReported(promises: LeaderState['promises'], first: Slot): SlotProposal[] {
  const reported = Object.values(promises).flatMap(({ accepted }) => accepted);
  const sorted = reported.filter(({ slot }) => slot >= first).sort(compareSlotProposals);
  return sorted.filter(({ slot }, index) => slot !== sorted[index - 1]?.slot);
}

const oneOfEach = { acceptors: 1, leaders: 1, replicas: 1 };
const twoLeaders = { acceptors: 1, leaders: 2 };

/** Bugs in phases 1 and 2, in durability, and in applying commands. */
export const phaseMutants: readonly LogMutant[] = [
  {
    name: 'phase-1-skipped',
    breaks: 'A new leader skips phase 1, and starts proposing at once.',
    who: 'Implementations in which a leader that is elected by a lock, a timer or another service simply continues the log.',
    roles: (roles) => withLeader(roles, { '1a': leadsAtOnce }),
    smallest: { ...twoLeaders, slots: 1 },
  },
  {
    name: 'phase-1-for-one-slot',
    breaks: 'A new leader runs phase 1 for the first slot only, and assumes that all later slots are empty.',
    who: 'Implementations that run phase 1 only for the instances that they know to be open, and not for all later instances.',
    roles: (roles) => withPhase2a(roles, { selectReported: firstSlotOnly }),
    smallest: twoLeaders,
  },
  {
    name: 'promise-reports-one-slot',
    breaks: 'A promise reports only the last slot in which something was accepted.',
    who: 'Implementations that reuse a single-decree acceptor, and add a slot number to its one accepted proposal.',
    roles: (roles) => withAcceptor(roles, { '1b': reportsLastSlot }),
    smallest: twoLeaders,
  },
  {
    name: 'promise-per-slot',
    breaks:
      'An acceptor compares an accept request only with its last vote in that slot, and not with its promise.',
    who: 'Implementations with a table of instances, in which each instance is created on first use and has its own ballot.',
    roles: (roles) => withAcceptor(roles, { '2b': comparesPerSlot }),
    smallest: { ...twoLeaders, slots: 1 },
  },
  {
    name: 'log-of-one-acceptor',
    breaks:
      'A new leader takes the whole log of the acceptor whose log ends with the highest ballot, instead of choosing slot by slot.',
    who: 'Implementations modelled on Raft, where logs have no holes and the most recent log can be copied.',
    roles: (roles) => withPhase2a(roles, { selectReported: mostRecentLog }),
    smallest: { acceptors: 3, leaders: 2 },
  },
  {
    name: 'lowest-reported-in-each-slot',
    breaks: 'A new leader takes, in each slot, the lowest-numbered proposal that is reported to it.',
    who: 'Implementations that sort the reported proposals and take the first, or compare ballots the wrong way round.',
    roles: (roles) => withPhase2a(roles, { selectReported: lowestReported }),
    // The acceptor a1 is in no quorum, so it can report an outdated proposal. Three ballots and three
    // acceptors with majority quorums show the bug as well, but need more states.
    smallest: {
      ...twoLeaders,
      acceptors: 2,
      slots: 1,
      ballots: [2, 1],
      quorums: { phase1: [['a2']], phase2: [['a2']] },
    },
  },
  {
    name: 'hole-filled-with-nothing',
    breaks: 'A new leader fills a hole with an empty value that is neither a command nor the no-op.',
    who: 'Implementations in languages where reading an unassigned array element returns a default value.',
    roles: (roles) => withHoleFiller(roles, () => 'undefined'),
    smallest: twoLeaders,
  },
  {
    name: 'hole-filled-with-commands',
    breaks: 'A new leader fills a hole with a command of its clients instead of a no-op.',
    who: 'The paper mentions it: "The leader could take the next two commands requested by clients to be commands 136 and 137."',
    harmless:
      'After phase 1, any value may be proposed in a hole. However, the commands of one client may be reordered, and a hole stays open until a client sends a command.',
    roles: (roles, topology) =>
      withHoleFiller(roles, (leader, slot) => topology.asked(leader, slot)[0] as string),
    smallest: { acceptors: 2, leaders: 2, replicas: 1 },
  },
  {
    name: 'log-promise-not-durable',
    breaks: 'An acceptor that restarts has forgotten its promise; it remembers only what it accepted.',
    who: 'Implementations that save the log and keep the other protocol state in memory.',
    roles: (roles) => withVolatileField(roles, 'acceptor', 'promised'),
    smallest: { ...twoLeaders, slots: 1, crashes: 1 },
  },
  {
    name: 'leader-ballot-reused',
    breaks:
      'A leader that restarts has forgotten its ballot, leads in that ballot again with the old promises, and proposes in the same slot again.',
    who: 'Implementations that keep the ballot counter only in memory.',
    roles: (roles) => withVolatileField(roles, 'leader', 'ballot'),
    smallest: { acceptors: 1, leaders: 1, slots: 1, requests: 'any', crashes: 1 },
  },
  {
    name: 'believes-one',
    breaks: 'A replica treats the first vote that it receives in a slot as the decision.',
    who: 'Implementations that mistake the vote of one acceptor for the votes of a quorum.',
    roles: (roles) => withReplica(roles, { learn: believesOne }),
    smallest: { acceptors: 2, leaders: 1, replicas: 1, slots: 1 },
  },
  {
    name: 'gap-applied',
    breaks:
      'A replica applies a command as soon as the command is decided, even if an earlier slot is undecided.',
    who: 'Implementations that apply decisions in the order of arrival, which is the order of the log as long as nothing fails.',
    roles: (roles) => withDecide(roles, applyOverGaps),
    smallest: oneOfEach,
  },
  {
    name: 'applied-twice',
    breaks: 'A replica keeps no client sessions, so it applies a retried command a second time.',
    who: 'Implementations whose clients retry a request after a timeout.',
    roles: (roles) => withDecide(roles, applyWithoutSessions),
    smallest: { ...oneOfEach, commands: 1 },
  },
  {
    name: 'sessions-not-durable',
    breaks:
      'A replica that restarts keeps the state of its state machine, but forgets which commands that state includes.',
    who: 'Implementations whose table of sessions is a cache, or is missing from the snapshot.',
    roles: (roles) => withVolatileField(roles, 'replica', 'sessions'),
    smallest: { ...oneOfEach, commands: 1, crashes: 1 },
  },
  {
    name: 'machine-not-durable',
    breaks:
      'A replica that restarts knows how far it has applied the log, but has lost the state of its state machine.',
    who: 'Implementations that store the log and the applied index separately from the state machine.',
    roles: (roles) => withVolatileField(roles, 'replica', 'machine'),
    smallest: { ...oneOfEach, slots: 1, crashes: 1 },
  },
];
