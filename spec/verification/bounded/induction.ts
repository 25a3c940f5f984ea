/**
 * An inductive invariant of Paxos: every step from a state that satisfies the invariant, reachable or not,
 * preserves it. The acceptors are the real role. Each proposer is replaced by a stateless leader, which
 * passes the promises of a quorum to the real proposer role in one step and sends the output.
 */

import type { Actor, JointStep, Local, Property, System } from '../../../model-check/index.ts';
import type { AcceptorState } from '../../acceptor.ts';
import { type ActorId, type Ballot, compareBallots } from '../../ballot.ts';
import type { Message, PromiseMessage } from '../../message.ts';
import type { Topology } from '../../model/configuration.ts';
import {
  type AcceptorAtBallot,
  createPaxosFacts,
  isSameProposal,
  type RoleState,
  sent,
} from '../../model/facts.ts';
import { createPaxosProperties } from '../../model/properties.ts';
import { showProposal } from '../../model/show.ts';
import { paxosRoles, type Roles } from '../../model/system.ts';
import { highest, type Proposal } from '../../proposal.ts';
import type { Start } from '../../proposer.ts';
import { powerSet } from '../../quorum.ts';
import { actorOf, stepInAnyContext } from '../../role.ts';
import { clause, viewOf } from '../../shared/clause.ts';

/** The event in which a leader proposes, given the promises of a quorum. */
interface Propose {
  readonly type: 'propose';
  readonly value: string;
  readonly promises: readonly PromiseMessage[];
}
type Event = Start | Propose;
type Conjunct = Property<RoleState, Message, Event>;
type LeaderSystem = System<RoleState, Message, Event>;

/**
 * Builds the system for the induction: the acceptors, and for each proposer a leader of that proposer's first
 * ballot.
 */
export function leadersAndAcceptors(topology: Topology, roles: Roles = paxosRoles): LeaderSystem {
  const agreement = createPaxosProperties(topology, createPaxosFacts(topology)).filter(
    ({ name }) => name === 'agreement',
  );
  return {
    name: 'leaders and acceptors',
    covers: [],
    actors: [
      ...topology.proposers.map((id) => leader(topology, roles, id)),
      ...topology.acceptors.map((id) => actorOf(roles.acceptor, { id, tells: [], nacks: false })),
    ],
    jointSteps: topology.proposers.map((id) => proposeStep(topology, id)),
    crashes: { budget: 1 },
    properties: agreement as Conjunct[],
  };
}

/**
 * Returns a stateless leader. Each transition runs the real proposer from its initial state, sends the last
 * messages that the proposer produces, and discards the proposer's state.
 */
function leader(
  { acceptors, quorums, values }: Topology,
  { proposer: role }: Roles,
  id: ActorId,
): Actor<RoleState, Message, Event> {
  const context = { id, acceptors, quorums };
  const start = (value: string) => stepInAnyContext(role, context, role.initial, { type: 'start', value });
  return {
    name: id,
    role: 'leader',
    initial: role.initial,
    internal: () => [{ type: 'start', value: values[id] as string }],
    transition: (state, event) => {
      if (event.type === 'receive') return { rule: null, state, send: [] };
      const started = start(event.value);
      if (event.type === 'start') return { ...started, state };
      const last = event.promises.reduce(
        (outcome, message) => stepInAnyContext(role, context, outcome.state, { type: 'receive', message }),
        started,
      );
      return { ...last, state };
    },
  };
}

/**
 * Returns the joint step in which a leader proposes, at most once in its ballot. There is an event for each
 * quorum of promises and each value, since the leader may propose any value if no promise reports a proposal.
 */
function proposeStep(topology: Topology, actor: ActorId): JointStep<RoleState, Message, Event> {
  const ballot = { round: 1, proposer: actor };
  return {
    name: `Phase 2a of ${actor}`,
    actor,
    of: topology.acceptors,
    when: (self) => sent(self, 'accept').length === 0,
    view: (local) =>
      sent(local, 'promise').find((promise) => compareBallots(promise.ballot, ballot) === 0) ?? null,
    events: (_self, views) => {
      const promises = views.filter((view) => view !== null) as PromiseMessage[];
      const quorums = topology.quorums.phase1
        .map((quorum) => promises.filter(({ from }) => quorum.includes(from)))
        .filter((received, index) => received.length === topology.quorums.phase1[index]?.length);
      const values = [...new Set(Object.values(topology.values))];
      return quorums.flatMap((received) =>
        values.map((value) => ({ type: 'propose', value, promises: received })),
      );
    },
  };
}

/** Returns the conjuncts of the invariant, stated in the paper's words where possible. */
export function createInductiveInvariant(topology: Topology): Conjunct[] {
  const facts = createPaxosFacts(topology);
  const oneValuePerBallot = createPaxosProperties(topology, facts).filter(
    ({ name }) => name === 'one-value-per-ballot',
  );
  return [
    acceptorConjunct(
      'remembers-highest',
      'An acceptor remembers the highest-numbered proposal that it has accepted.',
      topology,
      ({ accepted }, votes) => isSameProposal(accepted, highest(votes)),
    ),
    acceptorConjunct(
      'accepted-is-promised',
      'An acceptor has accepted no proposal numbered higher than its promise.',
      topology,
      ({ promised }, votes) => votes.every(({ ballot }) => compareBallots(ballot, promised) <= 0),
    ),
    acceptorConjunct(
      'promise-binds',
      'An acceptor remembers the highest ballot that it has promised.',
      topology,
      ({ promised }, _votes, promises) =>
        promises.every(({ ballot }) => compareBallots(ballot, promised) <= 0),
    ),
    acceptorConjunct(
      'promise-reports-truly',
      'A promise of n reports the highest-numbered proposal less than n that the acceptor has accepted.',
      topology,
      (_state, votes, promises) =>
        promises.every(({ ballot, accepted }) =>
          isSameProposal(accepted, highest(votes.filter((vote) => compareBallots(vote.ballot, ballot) < 0))),
        ),
    ),
    {
      name: 'accepted-is-issued',
      kind: 'lemma',
      statement: 'Only a proposal that was issued is accepted.',
      clauses: topology.acceptors.map((acceptor) => ({
        facts: [facts.issued, { ...facts.votes, of: [acceptor], combine: ([votes]) => votes }],
        check: (...factValues) => {
          const [issued, votes] = factValues as [Proposal[], Proposal[]];
          const unissued = votes.find((vote) => !issued.some((proposal) => isSameProposal(proposal, vote)));
          return unissued && `${acceptor} has accepted ${showProposal(unissued)}, which was not issued`;
        },
      })),
    },
    {
      name: 'P2c',
      kind: 'lemma',
      statement:
        'If (n, v) is issued, a phase 1 quorum has promised n, and v is the value of the highest-numbered proposal less than n that its members have accepted, if any.',
      clauses: topology.ballots.map((ballot) =>
        clause([facts.issuedAt(ballot), facts.acceptorsAt(ballot)], (issued, acceptors) => {
          const value = issued.find((candidate) => !isSafe(topology, acceptors, candidate));
          return value && `${showProposal({ ballot, value })} is issued, and no quorum of promises allows it`;
        }),
      ),
    },
    ...(oneValuePerBallot as Conjunct[]),
  ];
}

/**
 * Returns whether some phase 1 quorum has promised the ballot that `acceptors` refers to, and the highest
 * lower proposal that its members have accepted, if any, has this value.
 */
function isSafe({ quorums }: Topology, acceptors: readonly AcceptorAtBallot[], value: string): boolean {
  return quorums.phase1.some((quorum) => {
    const members = acceptors.filter(({ acceptor }) => quorum.includes(acceptor));
    const last = highest(members.map(({ below }) => below));
    return members.every(({ promised }) => promised) && (last === null || last.value === value);
  });
}

/** Returns a conjunct which requires that `holds` is true of every acceptor. */
function acceptorConjunct(
  name: string,
  statement: string,
  { acceptors }: Topology,
  holds: (state: AcceptorState, votes: readonly Proposal[], promises: readonly PromiseMessage[]) => boolean,
): Conjunct {
  const holdsLocally = (local: Local<RoleState, Message>) =>
    holds(local.state as AcceptorState, sent(local, 'accepted').map(toProposal), sent(local, 'promise'));
  const clauses = acceptors.map((acceptor) =>
    clause([viewOf(name, acceptor, holdsLocally)], (isTrue) =>
      isTrue ? undefined : `it is not so of ${acceptor}`,
    ),
  );
  return { name, kind: 'lemma', statement, clauses };
}

const toProposal = ({ ballot, value }: Proposal): Proposal => ({ ballot, value });

/**
 * Returns all type-correct local states of the leaders and acceptors, keyed by actor. Most are unreachable.
 */
export function enumerateLocalStates(topology: Topology): Record<ActorId, Local<RoleState, Message>[]> {
  const values = [...new Set(Object.values(topology.values))];
  const proposals = topology.ballots.flatMap((ballot) => values.map((value) => ({ ballot, value })));
  return Object.fromEntries([
    ...topology.proposers.map((id) => [id, leaderStates(topology, id, values)]),
    ...topology.acceptors.map((id) => [id, acceptorStates(id, topology.ballots, proposals)]),
  ]);
}

/** Returns the local states of a leader: one for each subset of the messages that it could send. */
function leaderStates({ acceptors }: Topology, from: ActorId, values: readonly string[]) {
  const message = { from, to: acceptors, ballot: { round: 1, proposer: from } };
  const state = paxosRoles.proposer.initial;
  return powerSet<Message>([
    { type: 'prepare', ...message },
    ...values.map((value) => ({ type: 'accept' as const, ...message, value })),
  ]).map((sent) => ({ state, sent }));
}

/**
 * Returns the local states of an acceptor: every combination of variables, of votes sent, and of promises
 * sent. There is at most one promise per ballot, which reports either nothing or a lower proposal.
 */
function acceptorStates(from: ActorId, ballots: readonly Ballot[], proposals: readonly Proposal[]) {
  const voteSets = powerSet(
    proposals.map((proposal) => ({ type: 'accepted' as const, from, to: [], ...proposal })),
  );
  const promiseSets = ballots.reduce<Message[][]>(
    (sets, ballot) => {
      const promise = { type: 'promise' as const, from, to: [ballot.proposer], ballot };
      const lower = proposals.filter((proposal) => compareBallots(proposal.ballot, ballot) < 0);
      const reports = [null, ...lower].map((accepted) => ({ ...promise, accepted }));
      return sets.flatMap((promises) => [promises, ...reports.map((report) => [...promises, report])]);
    },
    [[]],
  );
  const states = [null, ...ballots].flatMap((promised) =>
    [null, ...proposals].map((accepted) => ({ promised, accepted })),
  );
  return states.flatMap((state) =>
    promiseSets.flatMap((promises) => voteSets.map((votes) => ({ state, sent: [...promises, ...votes] }))),
  );
}
