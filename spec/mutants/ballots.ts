import type { AcceptorRule } from '../acceptor.ts';
import { compareBallots } from '../ballot.ts';
import type { Topology } from '../model/configuration.ts';
import type { Roles } from '../model/system.ts';
import { nextRound, type ProposerRule } from '../proposer.ts';
import { withRewrittenMessages } from '../shared/mutant.ts';
import { type Mutant, withAcceptor, withProposer } from './mutant.ts';

/** A phase 1b that also responds to a prepare request whose ballot equals the promise. */
const promisesAgain: AcceptorRule = ({ id }, state, { message }) => {
  if (message.type !== 'prepare' || compareBallots(message.ballot, state.promised) < 0) return undefined;
  const { ballot, from } = message;
  const promise = { type: 'promise' as const, from: id, to: [from], ballot, accepted: state.accepted };
  return { state: { ...state, promised: ballot }, send: [promise] };
};

/**
 * Models ballots that are plain numbers: every proposer uses the ballots of the proposer that owns the
 * highest ballot.
 */
function withSharedBallots(roles: Roles, { ballots }: Topology): Roles {
  const owner = ballots.at(-1)?.proposer ?? '';
  const phase1a: ProposerRule = ({ id, acceptors }, state, event) => {
    if (event.type !== 'start') return undefined;
    const ballot = { round: nextRound(state), proposer: owner };
    return {
      state: { ballot, phase: 'prepare', value: event.value, promises: {}, seenRound: 0 },
      send: [{ type: 'prepare', from: id, to: acceptors, ballot }],
    };
  };
  return withProposer(roles, { '1a': phase1a });
}

/** Keeps the correct phase 1b, but sends the promise to `to(sender of the prepare request)`. */
function withPromiseRecipients(roles: Roles, to: (from: string) => readonly string[]): Roles {
  const phase1b: AcceptorRule = (context, state, event) => {
    const readdressed = withRewrittenMessages(roles.acceptor.rules['1b'], (promise) => ({
      ...promise,
      to: to(event.message.from),
    }));
    return readdressed(context, state, event);
  };
  return withAcceptor(roles, { '1b': phase1b });
}

/** Bugs in choosing and comparing ballots. */
export const ballotMutants: readonly Mutant[] = [
  {
    name: 'shared-ballots',
    breaks:
      'Two proposers use the same ballots, so each also counts the promises that were given to the other.',
    who: 'Ballots as bare counters, without the proposer in them, and promises that are broadcast.',
    roles: (roles, topology) =>
      withPromiseRecipients(withSharedBallots(roles, topology), () => topology.proposers),
    smallest: { acceptors: 1, proposers: 2, ballots: 1 },
    also: [{ acceptors: 3, proposers: 2, ballots: 1 }],
  },
  {
    name: 'shared-ballots-promised-again',
    breaks:
      'This combines two mistakes: two proposers use the same ballots, and an acceptor promises the same ballot again. Both proposers can then collect a quorum, although each promise goes only to the one that asked.',
    who: 'Ballots as bare counters together with >= for >: with majorities, each alone is harmless, but the two together are not.',
    roles: (roles, topology) => withAcceptor(withSharedBallots(roles, topology), { '1b': promisesAgain }),
    smallest: { acceptors: 1, proposers: 2, ballots: 1 },
    also: [{ acceptors: 3, proposers: 2, ballots: 1 }],
  },
  {
    name: 'shared-ballots-addressed',
    breaks:
      'In a cluster with majority quorums, two proposers use the same ballots, but each promise goes only to the one that asked.',
    who: 'Ballots as bare counters, in a request-response protocol.',
    harmless:
      'An acceptor promises a ballot only once, to one proposer. Two majorities have an acceptor in common, so only one proposer can collect a majority of promises for a ballot, and in effect it owns the ballot. This is unsafe with flexible quorums in which two phase 1 quorums do not overlap. The cost is progress: two proposers that start together split the promises between them.',
    roles: (roles, topology) => withPromiseRecipients(withSharedBallots(roles, topology), (from) => [from]),
    smallest: { acceptors: 3, proposers: 2, ballots: 2 },
    also: [{ acceptors: 3, proposers: 2, learners: 1, ballots: 1, crashes: 1 }],
  },
  {
    name: 'promises-again',
    breaks:
      'An acceptor promises again for a ballot equal to its promise (>= where the paper has "greater than").',
    who: 'Anyone who has to choose between > and >=. Many choose >= on purpose, to respond to a retransmitted request.',
    harmless:
      'As long as no ballot is shared, or is used again after a crash, a ballot has only one value, however often its owner asks for promises. The second promise may report a proposal that was accepted in the same ballot, but that proposal has the value that the ballot has anyway. The cost is extra messages.',
    roles: (roles) => withAcceptor(roles, { '1b': promisesAgain }),
    smallest: { acceptors: 3, proposers: 2, ballots: [2, 1] },
    also: [{ acceptors: 3, proposers: 2, learners: 1, ballots: 1, crashes: 1 }],
  },
  {
    name: 'accepts-lower',
    breaks: 'An acceptor accepts whatever it is asked to accept, though it has promised a higher ballot.',
    who: 'Implementations that check ballots in phase 1 and forget to check them again in phase 2.',
    roles: (roles) =>
      withAcceptor(roles, {
        '2b': (context, state, event) =>
          roles.acceptor.rules['2b']?.(context, { ...state, promised: null }, event),
      }),
    smallest: { acceptors: 1, proposers: 2, ballots: 1 },
    also: [
      { acceptors: 2, proposers: 2, ballots: 1 },
      { acceptors: 3, proposers: 2, ballots: 1 },
    ],
  },
  {
    name: 'accepts-only-what-it-promised',
    breaks: 'An acceptor accepts a proposal only if it has promised exactly that ballot.',
    who: 'Implementations that keep one session for each ballot, opened by the prepare request.',
    harmless:
      'The acceptor accepts fewer proposals than it could, and a proposal that is not accepted cannot be chosen. The cost is progress: an acceptor that missed the prepare request cannot vote, which violates lemma P1.',
    roles: (roles) =>
      withAcceptor(roles, {
        '2b': (context, state, event) => {
          const { message } = event;
          if (message.type !== 'accept' || compareBallots(message.ballot, state.promised) !== 0)
            return undefined;
          return roles.acceptor.rules['2b']?.(context, state, event);
        },
      }),
    smallest: { acceptors: 3, proposers: 2, ballots: [2, 1] },
    also: [{ acceptors: 3, proposers: 2, learners: 1, ballots: 1, crashes: 1 }],
  },
];
