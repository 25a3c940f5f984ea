/**
 * The facts that the properties of single-decree Paxos read, such as the votes cast and the proposals chosen.
 * A fact takes a `view` of each actor that is listed in `of`, and `combine` computes its value from those
 * views.
 */

import type { Fact, Local } from '../../model-check/index.ts';
import type { AcceptorState } from '../acceptor.ts';
import { type ActorId, type Ballot, compareBallots } from '../ballot.ts';
import { asCache } from '../cache.ts';
import type { LearnerState } from '../learner.ts';
import type { Message } from '../message.ts';
import { highest, type Proposal } from '../proposal.ts';
import type { ProposerState } from '../proposer.ts';
import { includesQuorum, type QuorumSystem } from '../quorum.ts';
import type { Topology } from './configuration.ts';

/** The local state of any role. */
export type RoleState = AcceptorState | ProposerState | LearnerState;
export type RoleLocal = Local<RoleState, Message>;
export type PaxosFact<Value = unknown> = Fact<RoleState, Message, Value>;

/** The part of a local state that records the messages sent. */
type Sender<M> = Omit<Local<unknown, M>, 'state'>;
interface HasType {
  readonly type: string;
}

/** Returns the function that selects the messages of one type. The checker needs the same function each time. */
const selectorOfType = (type: string) => {
  const select =
    selectorsByType.get(type) ?? ((message: HasType) => (message.type === type ? message : undefined));
  selectorsByType.set(type, select);
  return select;
};
const selectorsByType = asCache(new Map<string, (message: HasType) => HasType | undefined>());

/**
 * Returns the distinct strings or numbers that `select` returns for an actor's sent messages, in no particular
 * order. A search that forgets dead messages keeps only these values, so `select` should return as little as it can.
 */
export function sentValues<M, T extends string | number>(
  local: Sender<M>,
  select: (message: M) => T | undefined,
): T[] {
  if (local.selectSent) return [...local.selectSent(select)];
  const values: T[] = [];
  for (let index = 0; index < local.sent.length; index++) {
    const value = select(local.sent[index] as M);
    if (value !== undefined && !values.includes(value)) values.push(value);
  }
  return values;
}

const selectAny = () => 'sent';

/** Returns the messages of one type that an actor has ever sent. */
export function sent<M extends HasType, T extends M['type']>(local: Sender<M>, type: T) {
  // A search that forgets dead messages must be told what is read, or it has to keep every message.
  if (local.selectSent) return [...local.selectSent(selectorOfType(type))] as Extract<M, { type: T }>[];
  // `filter` is slow on the checker's frozen arrays, and properties call this function millions of times.
  const found: Extract<M, { type: T }>[] = [];
  for (let index = 0; index < local.sent.length; index++)
    if (local.sent[index]?.type === type) found.push(local.sent[index] as Extract<M, { type: T }>);
  return found;
}

/** Returns the messages of one type that an actor sent for the first time in a step. */
export function newlySent<M extends HasType, T extends M['type']>(
  before: Sender<M>,
  after: Sender<M>,
  type: T,
) {
  // The set of sent messages only grows, so equal sizes mean that nothing was added.
  if (!after.selectSent && after.sent.length === before.sent.length) return [];
  const earlier = sent(before, type);
  const all = sent(after, type);
  if (all.length === earlier.length) return [];
  const earlierKeys = new Set(earlier.map((message) => JSON.stringify(message)));
  return all.filter((message) => !earlierKeys.has(JSON.stringify(message)));
}

/** An acceptor's state with respect to one ballot. */
export interface AcceptorAtBallot {
  readonly acceptor: ActorId;
  /** Whether the acceptor has promised the ballot. */
  readonly promised: boolean;
  /** The values for which the acceptor has voted in the ballot. A correct run has at most one. */
  readonly votes: readonly string[];
  /** The highest-numbered proposal below the ballot that the acceptor has accepted. */
  readonly below: Proposal | null;
}

const compareProposals = (a: Proposal, b: Proposal) =>
  compareBallots(a.ballot, b.ballot) || (a.value < b.value ? -1 : 1);

const toSortedProposals = (messages: readonly Proposal[]): Proposal[] =>
  messages.map(({ ballot, value }) => ({ ballot, value })).sort(compareProposals);

/** Returns a predicate that tests whether a message or a proposal belongs to `ballot`. */
export const belongsToBallot = (ballot: Ballot) => (message: { readonly ballot: Ballot }) =>
  compareBallots(message.ballot, ballot) === 0;

export const isSameProposal = (a: Proposal | null, b: Proposal | null) =>
  a === b || (a !== null && b !== null && compareBallots(a.ballot, b.ballot) === 0 && a.value === b.value);

/** Returns the proposals for which a phase 2 quorum has voted, sorted by ballot. */
export function findChosenProposals(
  quorums: QuorumSystem,
  votes: readonly { readonly acceptor: ActorId; readonly votes: readonly Proposal[] }[],
): Proposal[] {
  // `votesOfQuorum` would do the same, but it builds a string for every vote, and the checker calls this function often.
  const chosen: Proposal[] = [];
  for (const { votes: cast } of votes)
    for (let index = 0; index < cast.length; index++) {
      const proposal = cast[index] as Proposal;
      if (includesProposal(chosen, proposal)) continue;
      const voters: ActorId[] = [];
      for (const voter of votes) if (includesProposal(voter.votes, proposal)) voters.push(voter.acceptor);
      if (includesQuorum(quorums.phase2, voters)) chosen.push(proposal);
    }
  return chosen.length < 2 ? chosen : chosen.sort(compareProposals);
}

function includesProposal(proposals: readonly Proposal[], wanted: Proposal): boolean {
  for (let index = 0; index < proposals.length; index++)
    if (isSameProposal(proposals[index] as Proposal, wanted)) return true;
  return false;
}

/** Summarizes an acceptor's promises and votes with respect to one ballot. */
export function summarizeAcceptorAtBallot(
  acceptor: ActorId,
  ballot: Ballot,
  promises: readonly { readonly ballot: Ballot }[],
  votes: readonly Proposal[],
): AcceptorAtBallot {
  return {
    acceptor,
    promised: promises.some(belongsToBallot(ballot)),
    votes: votes.filter(belongsToBallot(ballot)).map(({ value }) => value),
    below: highest(votes.filter((vote) => compareBallots(vote.ballot, ballot) < 0)),
  };
}

/**
 * Memoizes a function by the JSON text of its arguments. The checker compares facts by identity, so equal
 * arguments must give the same fact object.
 */
export function memoizeByArguments<K extends readonly unknown[], Result>(
  make: (...key: K) => Result,
): (...key: K) => Result {
  const cache = asCache(new Map<string, Result>());
  return (...key) => {
    const text = JSON.stringify(key);
    const result = cache.get(text) ?? make(...key);
    cache.set(text, result);
    return result;
  };
}

/** Memoizes a function that creates one fact per ballot. */
const memoizeByBallot: <Value>(
  make: (ballot: Ballot) => PaxosFact<Value>,
) => (ballot: Ballot) => PaxosFact<Value> = memoizeByArguments;

/**
 * Creates the facts for a topology. Except for the learned values, the facts are derived from the messages
 * sent and not from the actors' variables: a mutant or an external acceptor may forget anything, but a vote
 * once sent stays sent.
 */
export function createPaxosFacts(topology: Topology) {
  const { acceptors, proposers, learners, quorums } = topology;
  const announcers = [...proposers, ...learners];

  /** Every vote cast: each acceptor with the proposals that it has accepted. */
  const votes: PaxosFact<{ acceptor: ActorId; votes: Proposal[] }[]> = {
    name: 'votes',
    of: acceptors,
    view: (local) => toSortedProposals(sent(local, 'accepted')),
    combine: (views) => acceptors.map((acceptor, index) => ({ acceptor, votes: views[index] as Proposal[] })),
  };

  /** The chosen proposals: a value is chosen when a phase 2 quorum has accepted it in one ballot. */
  const chosen: PaxosFact<Proposal[]> = {
    ...votes,
    name: 'chosen',
    combine: (views) => findChosenProposals(quorums, votes.combine(views)),
  };

  /** The proposals for which a proposer has sent an accept request. */
  const issued: PaxosFact<Proposal[]> = {
    name: 'issued',
    of: proposers,
    view: (local) => toSortedProposals(sent(local, 'accept')),
    combine: (views) => (views as Proposal[][]).flat().sort(compareProposals),
  };

  /** The input values of the proposers that have started a ballot. */
  const inputs: PaxosFact<string[]> = {
    name: 'inputs',
    of: proposers,
    view: (local, id) => (sentValues(local, selectAny).length === 0 ? [] : [topology.values[id]]),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  };

  /**
   * Each learner with the value that it has learned, or with null. If a learner's state has no `learned`
   * field, the values are read from the decisions that it has sent, so the learner may be listed more than
   * once.
   */
  const learned: PaxosFact<{ learner: ActorId; value: string | null }[]> = {
    name: 'learned',
    of: learners,
    view: (local) =>
      'learned' in local.state ? [local.state.learned] : sent(local, 'decision').map(({ value }) => value),
    combine: (views) =>
      learners.flatMap((learner, index) => {
        const values = views[index] as readonly (string | null)[];
        return (values.length === 0 ? [null] : values).map((value) => ({ learner, value }));
      }),
  };

  /** The values that a proposer or a learner has announced as chosen. */
  const announced: PaxosFact<string[]> = {
    name: 'announced',
    of: announcers,
    view: (local) => sent(local, 'decision').map(({ value }) => value),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  };

  /** The state of all acceptors with respect to a ballot: see `AcceptorAtBallot`. */
  const acceptorsAt = memoizeByBallot((ballot) => ({
    name: 'acceptors at a ballot',
    of: acceptors,
    view: (local, acceptor) =>
      summarizeAcceptorAtBallot(
        acceptor,
        ballot,
        sent(local, 'promise'),
        toSortedProposals(sent(local, 'accepted')),
      ),
    combine: (views) => views as AcceptorAtBallot[],
  }));

  /** The values proposed in a ballot. */
  const issuedAt = memoizeByBallot((ballot) => ({
    name: 'issued in a ballot',
    of: proposers,
    view: (local) =>
      sent(local, 'accept')
        .filter(belongsToBallot(ballot))
        .map(({ value }) => value),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  }));

  return { votes, chosen, issued, inputs, learned, announced, acceptorsAt, issuedAt };
}

export type PaxosFacts = ReturnType<typeof createPaxosFacts>;
