import type { AcceptorRule } from '../acceptor.ts';
import { compareBallots } from '../ballot.ts';
import type { Roles } from '../model/system.ts';
import { highest, type Proposal } from '../proposal.ts';
import { withRewrittenMessages } from '../shared/mutant.ts';
import { type Mutant, withAcceptor, withPhase2a } from './mutant.ts';

/**
 * Replaces phase 2b with the paper's literal rule, in which accepting does not raise the promise. `remember`
 * decides which proposal the acceptor keeps.
 */
function withLiteralPhase2b(
  roles: Roles,
  remember: (before: Proposal | null, accepted: Proposal) => Proposal | null,
): Roles {
  const phase2b: AcceptorRule = ({ id, tells }, state, { message }) => {
    if (message.type !== 'accept' || compareBallots(message.ballot, state.promised) < 0) return undefined;
    const { ballot, value } = message;
    const vote = { type: 'accepted' as const, from: id, to: tells, ballot, value };
    return { state: { ...state, accepted: remember(state.accepted, { ballot, value }) }, send: [vote] };
  };
  return withAcceptor(roles, { '2b': phase2b });
}

const keepLast = (_before: Proposal | null, accepted: Proposal) => accepted;
const keepHighest = (before: Proposal | null, accepted: Proposal) => highest([before, accepted]);

const AMBIGUITY_SOURCES =
  'Stack Overflow, "Contradiction in Lamport\'s Paxos Made Simple paper"; M. Brooker, "The Bug in Paxos Made Simple" (2021), https://brooker.co.za/blog/2021/11/16/paxos.html';

const threeBallots = { acceptors: 3, proposers: 2, ballots: [1, 2] };
const threeProposers = { acceptors: 3, proposers: 3, ballots: 1 };
const learnerAndCrash = { acceptors: 3, proposers: 2, learners: 1, ballots: 1, crashes: 1 };

/**
 * Mutants that follow section 2.2 to the letter. An acceptor "accepts the proposal unless it has already
 * responded to a prepare request having a number greater than n", and the paper does not say that accepting n
 * also promises n. Whether that matters depends on what the acceptor remembers, and on which acceptors
 * receive the accept requests.
 */
export const literalPaperMutants: readonly Mutant[] = [
  {
    name: 'accepting-is-no-promise',
    breaks:
      'An acceptor that accepts a proposal does not promise its ballot, and remembers only the proposal that it accepted last. Since accept requests go to all acceptors, a late request can then replace a higher vote.',
    who: 'Implementations of section 2.2 of the paper with a register that each accept request overwrites; the paper has "the highest-numbered proposal that it has ever accepted".',
    source: AMBIGUITY_SOURCES,
    roles: (roles) => withLiteralPhase2b(roles, keepLast),
    smallest: threeBallots,
    also: [threeProposers],
  },
  {
    name: 'accepting-is-no-promise-highest',
    breaks:
      'Accepting a proposal does not promise its ballot, accept requests go to all acceptors, and an acceptor remembers the highest-numbered proposal that it accepted.',
    who: 'A literal reading of section 2.2 of the paper, which says "the highest-numbered proposal (if any) that it has accepted".',
    source: AMBIGUITY_SOURCES,
    harmless:
      'A late vote in a low ballot does not overwrite a higher vote, and does not outrank a higher vote when it is reported. An acceptor may accept a lower ballot after a higher one, which does no harm, since it has not promised otherwise.',
    roles: (roles) => withLiteralPhase2b(roles, keepHighest),
    smallest: threeBallots,
    also: [threeProposers, learnerAndCrash],
    large: [{ acceptors: 3, proposers: 2, ballots: 2 }],
  },
  {
    name: 'accepting-is-no-promise-to-promisers',
    breaks:
      'Accepting a proposal does not promise its ballot, an acceptor remembers the proposal that it accepted last, and accept requests go only to the acceptors whose promises the proposer has.',
    who: 'The other reading of section 2.2, "to each of those acceptors".',
    source: AMBIGUITY_SOURCES,
    harmless:
      'An acceptor is asked to accept only ballots that it has promised, so each proposal that it accepts is numbered higher than the one before, and the last is the highest. The cost is progress: the other acceptors are not asked.',
    roles: (roles) =>
      withPhase2a(withLiteralPhase2b(roles, keepLast), { to: (promises) => Object.keys(promises).sort() }),
    smallest: threeBallots,
    also: [threeProposers, learnerAndCrash, { acceptors: 3, proposers: 2, ballots: 2 }],
  },
  {
    name: 'accepting-is-no-promise-below',
    breaks:
      'Accepting a proposal does not promise its ballot, accept requests go to all acceptors, and an acceptor remembers the highest-numbered proposal that it accepted, but reports it only if it is numbered lower than the promise.',
    who: 'A reading of section 2.2 that takes "the proposal with the highest number less than n that it has accepted" from its explanation, and keeps one register.',
    roles: (roles) => {
      const phase1b = withRewrittenMessages(roles.acceptor.rules['1b'], (message) =>
        message.type === 'promise' && compareBallots(message.accepted?.ballot ?? null, message.ballot) > 0
          ? { ...message, accepted: null }
          : message,
      );
      return withAcceptor(withLiteralPhase2b(roles, keepHighest), { '1b': phase1b });
    },
    smallest: { acceptors: 5, proposers: 2, ballots: 2 },
    hears: {
      a1: ['prepare 1.p1', 'accept 1.p1', 'prepare 2.p1', 'prepare 2.p2', 'accept 2.p2'],
      a2: ['prepare 1.p1', 'accept 1.p1', 'prepare 2.p1'],
      a3: ['prepare 1.p2', 'prepare 2.p1', 'prepare 2.p2', 'accept 2.p2'],
      a4: ['prepare 1.p1', 'accept 1.p1', 'accept 2.p1', 'prepare 1.p2'],
      a5: ['prepare 1.p2', 'accept 1.p2', 'prepare 2.p2', 'accept 2.p2'],
    },
    also: [threeBallots, threeProposers],
    large: [{ acceptors: 3, proposers: 2, ballots: 2 }],
  },
];
