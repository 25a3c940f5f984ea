/** The actors of a trace, each with its role and its context. */

import { canonical, type LocalStep, type Outcome } from '../../../model-check/index.ts';
import {
  type ActorId,
  acceptor,
  durablePart,
  keyValue,
  type LogMessage,
  leader,
  learner,
  logAcceptor,
  type Message,
  majorities,
  proposer,
  type QuorumSystem,
  type Role,
  replicaOf,
  restart,
  type StateMachine,
  step,
} from '../../../spec/index.ts';
import { journal } from '../../../spec/log/journal.ts';
import { showLog } from '../../../spec/log/show.ts';
import { tellLog } from '../../../spec/log/tell.ts';
import type { Identity } from '../../../spec/role.ts';
import { show } from '../../../spec/show.ts';
import { tell } from '../../../spec/tell.ts';
import { getOrAdd, memoize } from '../../collections.ts';
import { store } from '../../systems/store/machine.ts';
import { learnersOf, proposersOf, type TraceHeader } from '../../systems/trace-format.ts';

export type AnyMessage = Message | LogMessage;
/** The state of any role. */
export type State = Readonly<Record<string, unknown>>;
/** An event of any role. */
export type Event = { readonly type: string } & Readonly<Record<string, unknown>>;

/** An actor of a trace with the functions of its role, for which states and events are opaque. */
export interface Participant {
  readonly actor: ActorId;
  readonly node: string;
  /** The name of its role: acceptor, proposer, learner, leader or replica. */
  readonly role: string;
  readonly initial: State;
  /** One transition; memoized for each event in each state that is in use. */
  transition(state: State, event: Event): Outcome<State, AnyMessage>;
  restart(durable: State): State;
  durable(state: State): State;
}

const MACHINES: Readonly<Record<string, unknown>> = { 'key-value': keyValue, journal, store };

/** The actors of a trace, and descriptions of their steps and values. */
export interface Participants {
  readonly header: TraceHeader;
  readonly quorums: QuorumSystem;
  readonly byName: ReadonlyMap<ActorId, Participant>;
  /** Describes a step in the words of the paper. */
  describe(participant: Participant, before: State, event: Event): string;
  show(value: unknown): string;
}

export function participantsOf(header: TraceHeader): Participants {
  const first = (header.system === 'multi-paxos' && header.first) || header.acceptors;
  const quorums = header.quorums ?? majorities(first);
  const nodes = new Map(
    Object.entries(header.nodes ?? {}).flatMap(([node, actors]) => actors.map((id) => [id, node])),
  );
  const byName = new Map<ActorId, Participant>();
  const add = <C extends Identity>(ids: readonly ActorId[], role: object, context: (id: ActorId) => C) => {
    for (const id of ids) byName.set(id, participant(role as AnyRole, context(id), nodes.get(id) ?? id));
  };
  const learners = learnersOf(header);
  const { acceptors, nacks } = header;
  const tells = header.tells ?? learners;
  const announces = (id: ActorId) =>
    Object.hasOwn(header.announcesTo, id) ? (header.announcesTo[id] ?? []) : [];
  if (header.system === 'paxos') {
    add(proposersOf(header), proposer, (id) => ({ id, acceptors, quorums }));
    add(acceptors, acceptor, (id) => ({ id, tells, nacks }));
    add(learners, learner, (id) => ({ id, quorums, announcesTo: announces(id) }));
  } else {
    const { window, replies, changesAfter, election } = header;
    const replica = replicaOf(MACHINES[header.machine] as StateMachine);
    add(proposersOf(header), leader, (id) => {
      const peers = header.leaders.filter((other) => other !== id);
      const follows = election && { ...election, peers };
      return { id, acceptors: first, quorums, changesAfter, replicas: learners, window, election: follows };
    });
    add(acceptors, logAcceptor, (id) => ({ id, tells, nacks }));
    add(learners, replica, (id) => {
      const peers = learners.filter((other) => other !== id);
      return { id, quorums, changesAfter, announcesTo: announces(id), replies, peers, acceptors };
    });
  }
  const log = header.system === 'multi-paxos';
  return {
    header,
    quorums,
    byName,
    show: log ? showLog : show,
    describe: ({ actor, role, transition }, state, event) => {
      const { rule, state: after, send } = transition(state, event);
      const taken = {
        actor,
        role,
        event,
        rule,
        before: { state, sent: [] },
        after: { state: after, sent: send },
      };
      return (log ? tellLog : tell)(taken as unknown as LocalStep<never, never, never>);
    },
  };
}

type AnyRole = Role<Identity, State, Event, AnyMessage>;

/** Transitions memoized for one state: a search takes the same steps again and again. */
const MOST_TRANSITIONS = 1000;

const textOf = memoize<Event, string>(canonical);

function participant(role: AnyRole, context: Identity, node: string): Participant {
  // An outcome holds the next state, which holds its own outcomes: all are released with the state that they begin from.
  const outcomesIn = memoize((_: State) => new Map<string, Outcome<State, AnyMessage>>());
  return {
    actor: context.id,
    node,
    role: role.name,
    initial: role.initial,
    transition(state, event) {
      const outcomes = outcomesIn(state);
      if (outcomes.size >= MOST_TRANSITIONS) outcomes.clear();
      return getOrAdd(outcomes, textOf(event), () => {
        const next = step(role, context, state, event);
        // An unchanged state remains the same object, by which its outcomes are found.
        return next.rule === null ? { ...next, state } : next;
      });
    },
    restart: (durable) => restart(role, { ...role.initial, ...durable }),
    durable: (state) => durablePart(role, state),
  };
}
