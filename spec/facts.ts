import type { Fact, Local } from '../model-check/index.ts';
import type { AcceptorState } from './acceptor.ts';
import { type ActorId, type Ballot, compareBallots, showBallot } from './ballot.ts';
import type { Topology } from './configuration.ts';
import type { LearnerState } from './learner.ts';
import type { Message } from './message.ts';
import { highest, type Proposal } from './proposal.ts';
import type { ProposerState } from './proposer.ts';
import { type QuorumSystem, votesOfQuorum } from './quorum.ts';

/** The local state of any role. */
export type RoleState = AcceptorState | ProposerState | LearnerState;
export type RoleLocal = Local<RoleState, Message>;
export type PaxosFact<Value = unknown> = Fact<RoleState, Message, Value>;

/** The part of a local state that records the messages sent. */
interface Sender<M> {
  readonly sent: readonly M[];
}
interface Typed {
  readonly type: string;
}

/** The messages of one type that an actor has ever sent. */
export function sent<M extends Typed, T extends M['type']>(local: Sender<M>, type: T) {
  // Not by `filter`, which is slow on the checker's frozen arrays: properties call this millions of times.
  const found: Extract<M, { type: T }>[] = [];
  for (let at = 0; at < local.sent.length; at++)
    if (local.sent[at]?.type === type) found.push(local.sent[at] as Extract<M, { type: T }>);
  return found;
}

/** The messages of one type that a step added to those its actor had sent. */
export function newlySent<M extends Typed, T extends M['type']>(
  before: Sender<M>,
  after: Sender<M>,
  type: T,
) {
  // Nothing that was sent is ever forgotten.
  if (after.sent.length === before.sent.length) return [];
  const [earlier, all] = [sent(before, type), sent(after, type)];
  if (all.length === earlier.length) return [];
  const had = new Set(earlier.map((message) => JSON.stringify(message)));
  return all.filter((message) => !had.has(JSON.stringify(message)));
}

/** An acceptor's state with respect to one ballot. */
export interface AcceptorAt {
  readonly acceptor: ActorId;
  /** Whether it has promised the ballot. */
  readonly promised: boolean;
  /** The values for which it has voted in the ballot: at most one in a correct run. */
  readonly votes: readonly string[];
  /** The highest-numbered proposal below the ballot that it has accepted. */
  readonly below: Proposal | null;
}

const byBallot = (a: Proposal, b: Proposal) =>
  compareBallots(a.ballot, b.ballot) || (a.value < b.value ? -1 : 1);

const proposals = (messages: readonly Proposal[]): Proposal[] =>
  messages.map(({ ballot, value }) => ({ ballot, value })).sort(byBallot);

export const isAt = (ballot: Ballot) => (message: { readonly ballot: Ballot }) =>
  compareBallots(message.ballot, ballot) === 0;

export const isSameProposal = (a: Proposal | null, b: Proposal | null) =>
  a === b || (a !== null && b !== null && compareBallots(a.ballot, b.ballot) === 0 && a.value === b.value);

/** The proposals for which a phase 2 quorum has voted. */
export function chosenIn(
  quorums: QuorumSystem,
  votes: readonly { readonly acceptor: ActorId; readonly votes: readonly Proposal[] }[],
): Proposal[] {
  const key = ({ ballot, value }: Proposal) => `${showBallot(ballot)} ${value}`;
  return votesOfQuorum(quorums.phase2, votes, key).sort(byBallot);
}

/** What an acceptor has promised and accepted, with respect to a ballot. */
export function acceptorAt(
  acceptor: ActorId,
  ballot: Ballot,
  promises: readonly { readonly ballot: Ballot }[],
  votes: readonly Proposal[],
): AcceptorAt {
  return {
    acceptor,
    promised: promises.some(isAt(ballot)),
    votes: votes.filter(isAt(ballot)).map(({ value }) => value),
    below: highest(votes.filter((vote) => compareBallots(vote.ballot, ballot) < 0)),
  };
}

/** Memoizes a function by key, because facts are compared by identity. */
export function once<K extends readonly unknown[], Made>(make: (...key: K) => Made): (...key: K) => Made {
  const made = new Map<string, Made>();
  return (...key) => {
    const text = JSON.stringify(key);
    const known = made.get(text) ?? make(...key);
    made.set(text, known);
    return known;
  };
}

/** One fact for each ballot. */
const forEachBallot: <Value>(
  make: (ballot: Ballot) => PaxosFact<Value>,
) => (ballot: Ballot) => PaxosFact<Value> = once;

/**
 * The facts that properties read. Except for the values learned, they are derived from the messages sent, not from state:
 * a mutant or an external acceptor may forget anything, but a vote once sent stays sent.
 */
export function factsOf(topology: Topology) {
  const { acceptors, proposers, learners, quorums } = topology;
  const announcers = [...proposers, ...learners];

  /** Every vote cast: by acceptor, the proposals it has accepted. */
  const votes: PaxosFact<{ acceptor: ActorId; votes: Proposal[] }[]> = {
    name: 'votes',
    of: acceptors,
    view: (local) => proposals(sent(local, 'accepted')),
    combine: (views) => acceptors.map((acceptor, at) => ({ acceptor, votes: views[at] as Proposal[] })),
  };

  /** The chosen proposals: a value is chosen when a phase 2 quorum has accepted it in one ballot. */
  const chosen: PaxosFact<Proposal[]> = {
    ...votes,
    name: 'chosen',
    combine: (views) => chosenIn(quorums, votes.combine(views)),
  };

  /** The proposals issued: an accept request was sent. */
  const issued: PaxosFact<Proposal[]> = {
    name: 'issued',
    of: proposers,
    view: (local) => proposals(sent(local, 'accept')),
    combine: (views) => (views as Proposal[][]).flat().sort(byBallot),
  };

  /** The values that were proposed: those of the proposers that have started. */
  const inputs: PaxosFact<string[]> = {
    name: 'inputs',
    of: proposers,
    view: (local, id) => (local.sent.length === 0 ? [] : [topology.values[id]]),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  };

  /**
   * By learner, the value it has learned or null. A distinguished learner announces it by decisions, perhaps to
   * several.
   */
  const learned: PaxosFact<{ learner: ActorId; value: string | null }[]> = {
    name: 'learned',
    of: learners,
    view: (local) =>
      'learned' in local.state ? [local.state.learned] : sent(local, 'decision').map(({ value }) => value),
    combine: (views) =>
      learners.flatMap((learner, at) => {
        const values = views[at] as readonly (string | null)[];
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

  /** The state of all acceptors with respect to a ballot: see `AcceptorAt`. */
  const acceptorsAt = forEachBallot((ballot) => ({
    name: 'acceptors at a ballot',
    of: acceptors,
    view: (local, acceptor) =>
      acceptorAt(acceptor, ballot, sent(local, 'promise'), proposals(sent(local, 'accepted'))),
    combine: (views) => views as AcceptorAt[],
  }));

  /** The values proposed in a ballot. */
  const issuedAt = forEachBallot((ballot) => ({
    name: 'issued in a ballot',
    of: proposers,
    view: (local) =>
      sent(local, 'accept')
        .filter(isAt(ballot))
        .map(({ value }) => value),
    combine: (views) => [...new Set((views as string[][]).flat())].sort(),
  }));

  return { votes, chosen, issued, inputs, learned, announced, acceptorsAt, issuedAt };
}

export type PaxosFacts = ReturnType<typeof factsOf>;
