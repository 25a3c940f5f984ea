/**
 * The facts on which the properties of Multi-Paxos are stated. A fact takes a `view` of each actor named in
 * `of`, and `combine`s the views into one value, such as the proposals chosen in a slot.
 */
import type { Clause, CoverageGoal, Fact, Local, LocalStep, Property } from '../../../model-check/index.ts';
import { type ActorId, type Ballot, compareBallots, showBallot } from '../../ballot.ts';
import {
  type AcceptorAtBallot,
  belongsToBallot,
  findChosenProposals,
  isSameProposal,
  memoizeByArguments,
  sent,
  summarizeAcceptorAtBallot,
} from '../../model/facts.ts';
import type { Proposal } from '../../proposal.ts';
import { majorities, type QuorumSystem } from '../../quorum.ts';
import { compareSlotProposals, type Decided, type Slot, type SlotProposal } from '../entry.ts';
import type {
  ClientEvent,
  ClientState,
  LeaderEvent,
  LeaderState,
  LogAcceptorState,
  ReplicaEvent,
  ReplicaState,
} from '../full/states.ts';
import type { LogMessage } from '../message.ts';
import { encodeChange } from '../reconfiguration.ts';
import type { Replicated } from '../state-machine.ts';
import type { LogTopology } from './configuration.ts';
import type { History } from './linearizability.ts';

/** The local state of any role. */
export type LogRoleState = LogAcceptorState | LeaderState | ReplicaState | ClientState;
export type LogLocal = Local<LogRoleState, LogMessage>;
export type LogClause = Clause<LogRoleState, LogMessage>;
export type LogFact<Value = unknown> = Fact<LogRoleState, LogMessage, Value>;
/** An event of any role of the log. */
export type LogEvent = LeaderEvent | ReplicaEvent | ClientEvent;
export type LogProperty = Property<LogRoleState, LogMessage, LogEvent>;
export type LogCoverageGoal = CoverageGoal<LogRoleState, LogMessage, LogEvent>;
export type LogStep = LocalStep<LogRoleState, LogMessage, LogEvent>;

/** The name of the observer that records the clients' invocations and replies. */
export const HISTORY_OBSERVER_NAME = 'history';

/** The part of a replica's state that the properties read. See `Replicated` for the fields. */
export interface ReplicaView {
  readonly replica: ActorId;
  readonly decided: Replicated['decided'];
  readonly applied: number;
  readonly truncated: number;
  /** The state of the checker's state machine: one letter for each applied write, in order. */
  readonly journal: string;
  readonly sessions: Replicated['sessions'];
}

/** Returns the proposals that the messages carry for one slot, in ballot order. */
const proposalsInSlot = (messages: readonly SlotProposal[], slot: Slot): Proposal[] =>
  messages
    .filter((message) => message.slot === slot)
    .sort(compareSlotProposals)
    .map(({ ballot, value }) => ({ ballot, value }));

/** A proposal, and the recipients of its accept request. */
export interface IssuedTo extends Proposal {
  readonly to: readonly ActorId[];
}

/**
 * Returns the quorums of a set of acceptors: the configured ones for the initial set, majorities for any
 * other.
 */
export function quorumsOf(
  { first, quorums }: Pick<LogTopology, 'first' | 'quorums'>,
  members: readonly ActorId[],
): QuorumSystem {
  return members.join() === first.join() ? quorums : majorities(members);
}

/**
 * Returns the acceptors of a slot according to the decided entries: the initial acceptors, unless the
 * reconfiguration is decided at least one window before the slot.
 */
export function acceptorsAccordingToLog(
  { first, changed, window }: LogTopology,
  decided: readonly Decided[],
  slot: Slot,
): readonly ActorId[] {
  const isInForce = (entry: Decided) =>
    changed !== undefined && entry.slot + window <= slot && entry.value === encodeChange(changed);
  return changed && decided.some(isInForce) ? changed : first;
}

/**
 * Memoizes a function that creates facts, so that all properties share one fact for each list of arguments.
 */
const memoizeFact: <K extends readonly unknown[], Value>(
  make: (...key: K) => LogFact<Value>,
) => (...key: K) => LogFact<Value> = memoizeByArguments;

/**
 * Creates the facts for a topology. Most facts concern a single slot, because such a fact has few distinct
 * values to tabulate, whereas a fact about the whole log has nearly as many values as there are states. Facts
 * about proposals, votes and replies are derived from the messages sent, not from what the actors remember.
 */
export function logFactsOf(topology: LogTopology) {
  const { acceptors, leaders, replicas, quorums } = topology;

  /**
   * The proposals issued in a slot, each with its recipients: the acceptors of the slot, as its leader sees
   * them.
   */
  const issuedTo = memoizeFact((slot: Slot) => ({
    name: `issued in slot ${slot}, and to whom`,
    of: leaders,
    view: (local) =>
      sent(local, 'accept')
        .filter((accept) => accept.slot === slot)
        .map(({ ballot, value, to }): IssuedTo => ({ ballot, value, to })),
    combine: (views) => (views as IssuedTo[][]).flat().sort((a, b) => compareBallots(a.ballot, b.ballot)),
  }));

  /**
   * The proposals chosen in a slot. With reconfiguration, the quorum must consist of the proposal's
   * recipients.
   */
  const chosen = memoizeFact((slot: Slot): LogFact<Proposal[]> => {
    const votesOf = (views: readonly unknown[]) =>
      acceptors.map((acceptor, index) => ({ acceptor, votes: views[index] as Proposal[] }));
    const votesFact = {
      name: `chosen in slot ${slot}`,
      of: acceptors,
      view: (local: LogLocal) => proposalsInSlot(sent(local, 'accepted'), slot),
    };
    if (!topology.changed)
      return { ...votesFact, combine: (views) => findChosenProposals(quorums, votesOf(views)) };
    const { view: issuedBy, combine: issuedIn } = issuedTo(slot);
    return {
      name: votesFact.name,
      of: [...acceptors, ...leaders],
      view: (local, actor) => (acceptors.includes(actor) ? votesFact.view(local) : issuedBy(local, actor)),
      combine: (views) => {
        const issued = issuedIn(views.slice(acceptors.length));
        return issued.flatMap(({ to, ...proposal }) =>
          findChosenProposals(quorumsOf(topology, to), votesOf(views)).filter((candidate) =>
            isSameProposal(candidate, proposal),
          ),
        );
      },
    };
  });

  /** The proposals issued in a slot, that is, those for which a leader has sent an accept request. */
  const issued = memoizeFact((slot: Slot) => ({
    name: `issued in slot ${slot}`,
    of: leaders,
    view: (local) => proposalsInSlot(sent(local, 'accept'), slot),
    combine: (views) => (views as Proposal[][]).flat().sort((a, b) => compareBallots(a.ballot, b.ballot)),
  }));

  /** The values issued in a slot in one ballot. */
  const issuedAt = memoizeFact((slot: Slot, ballot: Ballot) => ({
    name: `issued in slot ${slot} in ballot ${showBallot(ballot)}`,
    of: leaders,
    view: (local) =>
      proposalsInSlot(sent(local, 'accept'), slot)
        .filter(belongsToBallot(ballot))
        .map(({ value }) => value),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  }));

  /** Each acceptor's promises and votes in a slot, as far as they matter to one ballot. */
  const acceptorsAt = memoizeFact((slot: Slot, ballot: Ballot) => ({
    name: `acceptors in slot ${slot} at ballot ${showBallot(ballot)}`,
    of: acceptors,
    view: (local, acceptor) =>
      summarizeAcceptorAtBallot(
        acceptor,
        ballot,
        sent(local, 'promise'),
        proposalsInSlot(sent(local, 'accepted'), slot),
      ),
    combine: (views) => views as AcceptorAtBallot[],
  }));

  /** The value that each replica has learned for a slot, or null. */
  const learned = memoizeFact((slot: Slot) => ({
    name: `learned in slot ${slot}`,
    of: replicas,
    view: ({ state }) =>
      'decided' in state ? (state.decided.find((entry) => entry.slot === slot)?.value ?? null) : null,
    combine: (views) => replicas.map((replica, index) => ({ replica, value: views[index] as string | null })),
  }));

  /** The leaders that consider a slot decided. */
  const takenForDecided = memoizeFact((slot: Slot) => ({
    name: `slot ${slot} taken for decided`,
    of: leaders,
    view: ({ state }) => 'chosenUpTo' in state && (slot <= state.chosenUpTo || state.chosen.includes(slot)),
    combine: (views) => leaders.filter((_, index) => views[index]),
  }));

  /** The leaders that consider a slot decided, and know of no change of the acceptors there. */
  const knownUnchanged = memoizeFact((slot: Slot) => ({
    name: `slot ${slot} taken for decided without a change`,
    of: leaders,
    view: ({ state }) =>
      'chosenUpTo' in state &&
      (slot <= state.chosenUpTo || state.chosen.includes(slot)) &&
      !state.changes.some((change) => change.slot === slot),
    combine: (views) => leaders.filter((_, index) => views[index]),
  }));

  /** Each replica's log and state machine. */
  const applied: LogFact<ReplicaView[]> = {
    name: 'applied',
    of: replicas,
    view: ({ state }, replica) => {
      if (!('decided' in state)) return undefined;
      const { decided, applied, truncated, machine, sessions } = state;
      return { replica, decided, applied, truncated, journal: String(machine), sessions };
    },
    combine: (views) => views as ReplicaView[],
  };

  /** The distinct replies that replicas have sent to the client's request with this sequence number. */
  const replies = memoizeFact((client: ActorId, number: number) => ({
    name: `replies to ${client}, number ${number}`,
    of: replicas,
    view: (local) =>
      sent(local, 'reply')
        .filter((reply) => reply.to.includes(client) && reply.number === number)
        .map(({ reply }) => reply),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  }));

  /** A description of how the clients' history violates linearizability, or null if it is linearizable. */
  const history: LogFact<string | null> = {
    name: 'history',
    of: topology.clients.length > 0 ? [HISTORY_OBSERVER_NAME] : [],
    view: ({ state }) => (state as unknown as History).wrong,
    combine: ([violation]) => (violation as string | null | undefined) ?? null,
  };

  /** Whether each client is waiting for a reply. */
  const waiting: LogFact<boolean[]> = {
    name: 'waiting',
    of: topology.clients.map(({ id }) => id),
    view: ({ state }) => 'pending' in state && state.pending !== null,
    combine: (views) => views as boolean[],
  };

  return {
    replies,
    history,
    waiting,
    chosen,
    issued,
    issuedTo,
    issuedAt,
    acceptorsAt,
    learned,
    takenForDecided,
    knownUnchanged,
    applied,
  };
}

export type LogFacts = ReturnType<typeof logFactsOf>;
