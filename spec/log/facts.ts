import type { Clause, CoverageGoal, Fact, Local, LocalStep, Property } from '../../model-check/index.ts';
import { type ActorId, type Ballot, compareBallots, showBallot } from '../ballot.ts';
import { type AcceptorAt, acceptorAt, chosenIn, isAt, isSameProposal, once, sent } from '../facts.ts';
import type { Proposal } from '../proposal.ts';
import { majorities, type QuorumSystem } from '../quorum.ts';
import type { LogTopology } from './configuration.ts';
import { bySlot, type Decided, type Slot, type SlotProposal } from './entry.ts';
import type { History } from './linearizability.ts';
import type { LogMessage } from './message.ts';
import { encodeChange } from './reconfiguration.ts';
import type { Replicated } from './state-machine.ts';
import type {
  ClientEvent,
  ClientState,
  LeaderEvent,
  LeaderState,
  LogAcceptorState,
  ReplicaEvent,
  ReplicaState,
} from './states.ts';

/** The local state of any role. */
export type LogRoleState = LogAcceptorState | LeaderState | ReplicaState | ClientState;
export type LogLocal = Local<LogRoleState, LogMessage>;
export type LogClause = Clause<LogRoleState, LogMessage>;
export type LogFact<Value = unknown> = Fact<LogRoleState, LogMessage, Value>;
export type LogEvent = LeaderEvent | ReplicaEvent | ClientEvent;
export type LogProperty = Property<LogRoleState, LogMessage, LogEvent>;
export type LogCoverageGoal = CoverageGoal<LogRoleState, LogMessage, LogEvent>;
export type LogStep = LocalStep<LogRoleState, LogMessage, LogEvent>;

/** The observer that records the clients' history of invocations and responses. */
export const HISTORY = 'history';

/** The view of a replica for properties. */
export interface ReplicaView {
  readonly replica: ActorId;
  readonly decided: Replicated['decided'];
  readonly applied: number;
  readonly truncated: number;
  /** The operations applied, in order: the state of the checker's machine. */
  readonly journal: string;
  readonly sessions: Replicated['sessions'];
}

const proposals = (messages: readonly SlotProposal[], slot: Slot): Proposal[] =>
  messages
    .filter((message) => message.slot === slot)
    .sort(bySlot)
    .map(({ ballot, value }) => ({ ballot, value }));

/** A proposal, and the recipients of its accept request. */
export interface IssuedTo extends Proposal {
  readonly to: readonly ActorId[];
}

/** The quorums of a set of acceptors: the configured ones for the initial set, majorities for any other. */
export function quorumsOf({ first, quorums }: LogTopology, members: readonly ActorId[]): QuorumSystem {
  return members.join() === first.join() ? quorums : majorities(members);
}

/** The acceptors that the log names for a slot: the initial ones, unless a reconfiguration is decided at least a window before it. */
export function acceptorsNamed(
  { first, changed, window }: LogTopology,
  decided: readonly Decided[],
  slot: Slot,
): readonly ActorId[] {
  const isInForce = (entry: Decided) =>
    changed !== undefined && entry.slot + window <= slot && entry.value === encodeChange(changed);
  return changed && decided.some(isInForce) ? changed : first;
}

/** One fact for each key. */
const each: <K extends readonly unknown[], Value>(
  make: (...key: K) => LogFact<Value>,
) => (...key: K) => LogFact<Value> = once;

/**
 * The facts of the properties, slot by slot: a fact about one slot has few values, one about the whole log nearly as many as there
 * are states. All but the replicas' states are derived from the messages sent.
 */
export function logFactsOf(topology: LogTopology) {
  const { acceptors, leaders, replicas, quorums } = topology;

  /** The proposals issued in a slot, with those who were asked to accept them: the acceptors of the slot, as the leader sees it. */
  const issuedTo = each((slot: Slot) => ({
    name: `issued in slot ${slot}, and to whom`,
    of: leaders,
    view: (local) =>
      sent(local, 'accept')
        .filter((accept) => accept.slot === slot)
        .map(({ ballot, value, to }): IssuedTo => ({ ballot, value, to })),
    combine: (views) => (views as IssuedTo[][]).flat().sort((a, b) => compareBallots(a.ballot, b.ballot)),
  }));

  /** The proposals chosen in a slot. Where acceptors change, by a quorum of those who were asked to accept them. */
  const chosen = each((slot: Slot): LogFact<Proposal[]> => {
    const votesOf = (views: readonly unknown[]) =>
      acceptors.map((acceptor, at) => ({ acceptor, votes: views[at] as Proposal[] }));
    const votes = {
      name: `chosen in slot ${slot}`,
      of: acceptors,
      view: (local: LogLocal) => proposals(sent(local, 'accepted'), slot),
    };
    if (!topology.changed) return { ...votes, combine: (views) => chosenIn(quorums, votesOf(views)) };
    const { view: issuedBy, combine: issuedIn } = issuedTo(slot);
    return {
      name: votes.name,
      of: [...acceptors, ...leaders],
      view: (local, actor) => (acceptors.includes(actor) ? votes.view(local) : issuedBy(local, actor)),
      combine: (views) => {
        const issued = issuedIn(views.slice(acceptors.length));
        return issued.flatMap(({ to, ...proposal }) =>
          chosenIn(quorumsOf(topology, to), votesOf(views)).filter((each) => isSameProposal(each, proposal)),
        );
      },
    };
  });

  /** The proposals issued in a slot: an accept request was sent. */
  const issued = each((slot: Slot) => ({
    name: `issued in slot ${slot}`,
    of: leaders,
    view: (local) => proposals(sent(local, 'accept'), slot),
    combine: (views) => (views as Proposal[][]).flat().sort((a, b) => compareBallots(a.ballot, b.ballot)),
  }));

  /** The values issued in a slot in one ballot. */
  const issuedAt = each((slot: Slot, ballot: Ballot) => ({
    name: `issued in slot ${slot} in ballot ${showBallot(ballot)}`,
    of: leaders,
    view: (local) =>
      proposals(sent(local, 'accept'), slot)
        .filter(isAt(ballot))
        .map(({ value }) => value),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  }));

  /** The acceptors as a ballot sees them in a slot. */
  const acceptorsAt = each((slot: Slot, ballot: Ballot) => ({
    name: `acceptors in slot ${slot} at ballot ${showBallot(ballot)}`,
    of: acceptors,
    view: (local, acceptor) =>
      acceptorAt(acceptor, ballot, sent(local, 'promise'), proposals(sent(local, 'accepted'), slot)),
    combine: (views) => views as AcceptorAt[],
  }));

  /** By replica: its decision for a slot, or null. */
  const learned = each((slot: Slot) => ({
    name: `learned in slot ${slot}`,
    of: replicas,
    view: ({ state }) =>
      'decided' in state ? (state.decided.find((known) => known.slot === slot)?.value ?? null) : null,
    combine: (views) => replicas.map((replica, at) => ({ replica, value: views[at] as string | null })),
  }));

  /** The leaders that consider a slot decided. */
  const takenForDecided = each((slot: Slot) => ({
    name: `slot ${slot} taken for decided`,
    of: leaders,
    view: ({ state }) => 'chosenUpTo' in state && (slot <= state.chosenUpTo || state.chosen.includes(slot)),
    combine: (views) => leaders.filter((_, at) => views[at]),
  }));

  /** The leaders that consider a slot decided, and know of no change of the acceptors there. */
  const knownUnchanged = each((slot: Slot) => ({
    name: `slot ${slot} taken for decided without a change`,
    of: leaders,
    view: ({ state }) =>
      'chosenUpTo' in state &&
      (slot <= state.chosenUpTo || state.chosen.includes(slot)) &&
      !state.changes.some((change) => change.slot === slot),
    combine: (views) => leaders.filter((_, at) => views[at]),
  }));

  /** By replica: its applied commands. */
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

  /** The different replies of replicas to a client's request of this number. */
  const replies = each((client: ActorId, number: number) => ({
    name: `replies to ${client}, number ${number}`,
    of: replicas,
    view: (local) =>
      sent(local, 'reply')
        .filter((reply) => reply.to.includes(client) && reply.number === number)
        .map(({ reply }) => reply),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  }));

  /** The violation of linearizability in the clients' history, or null. */
  const history: LogFact<string | null> = {
    name: 'history',
    of: topology.clients.length > 0 ? [HISTORY] : [],
    view: ({ state }) => (state as unknown as History).wrong,
    combine: ([wrong]) => (wrong as string | null | undefined) ?? null,
  };

  /** By client, whether it waits for an answer. */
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
