import { type Ballot, compareBallots, showBallot } from '../ballot.ts';
import { clause } from '../clause.ts';
import { type AcceptorAt, newlySent, sent } from '../facts.ts';
import { agrees, fallsOf } from '../properties.ts';
import type { LogTopology } from './configuration.ts';
import { type Slot, showSlotProposal } from './entry.ts';
import { type IssuedTo, type LogClause, type LogFacts, type LogProperty, quorumsOf } from './facts.ts';

/** P1a, P2c and their supporting lemmas, in each slot. */
export function logLemmas(topology: LogTopology, facts: LogFacts): LogProperty[] {
  const everywhere = (clause: (slot: Slot, ballot: Ballot) => LogClause) =>
    topology.slots.flatMap((slot) => topology.ballots.map((ballot) => clause(slot, ballot)));
  return [
    {
      name: 'P1a',
      kind: 'lemma',
      statement:
        'An acceptor accepts a proposal numbered n, in any slot, only if it has not promised a ballot greater than n.',
      step: ({ actor, before, after }) => {
        for (const vote of newlySent(before, after, 'accepted')) {
          const above = sent(before, 'promise').find(
            (promise) => compareBallots(promise.ballot, vote.ballot) > 0,
          );
          if (above)
            return `${actor} accepts ${showSlotProposal(vote)} though it has promised ${showBallot(above.ballot)}`;
        }
        return undefined;
      },
    },
    {
      name: 'P2c',
      kind: 'lemma',
      statement:
        'If a proposal numbered n with value v is issued in a slot, then there is a phase 1 quorum S such that either no acceptor ' +
        'in S has accepted any proposal numbered less than n in that slot, or v is the value of the highest-numbered of those accepted there.',
      clauses: everywhere((slot, ballot) => p2c(topology, facts, slot, ballot)),
    },
    {
      name: 'one-value-per-ballot',
      kind: 'lemma',
      statement: 'Proposals that are issued or accepted in one slot in one ballot have one value.',
      clauses: everywhere((slot, ballot) => oneValue(facts, slot, ballot)),
    },
    onlyGrow,
  ];
}

function p2c(
  topology: LogTopology,
  { issuedAt, issuedTo, acceptorsAt }: LogFacts,
  slot: Slot,
  ballot: Ballot,
): LogClause {
  const check = (values: string[], acceptors: AcceptorAt[], issued: IssuedTo[] = []) => {
    const to = issued.find((each) => compareBallots(each.ballot, ballot) === 0)?.to;
    const { phase1 } = to ? quorumsOf(topology, to) : topology.quorums;
    const wrong = values.find((value) => !phase1.some((quorum) => agrees(quorum, acceptors, value)));
    return (
      wrong &&
      `${showSlotProposal({ slot, ballot, value: wrong })} is issued, and no phase 1 quorum allows that value`
    );
  };
  const facts = [issuedAt(slot, ballot), acceptorsAt(slot, ballot)] as const;
  return topology.changed ? clause([...facts, issuedTo(slot)], check) : clause(facts, check);
}

function oneValue({ issuedAt, acceptorsAt }: LogFacts, slot: Slot, ballot: Ballot): LogClause {
  const check = (issued: string[], acceptors: AcceptorAt[]) => {
    const values = [...new Set([...issued, ...acceptors.flatMap(({ votes }) => votes)])];
    return values.length > 1
      ? `slot ${slot} has the values ${values.join(' and ')} in ballot ${showBallot(ballot)}`
      : undefined;
  };
  return clause([issuedAt(slot, ballot), acceptorsAt(slot, ballot)], check);
}

/** Promises, votes, ballots and the applied log only grow, even across crashes. */
const onlyGrow: LogProperty = {
  name: 'only-grow',
  kind: 'lemma',
  statement:
    "An acceptor's promise, the ballot of what it has accepted in a slot, a leader's ballot, and how far a replica has applied never get lower. An acceptor remembers one proposal in a slot.",
  step: ({ actor, before, after }) => {
    const [was, is] = [before.state, after.state];
    const falls = fallsOf(actor);
    if ('promised' in was && 'promised' in is) {
      const kept = was.accepted.filter(({ slot }) => slot > is.truncated);
      const lower = kept.map(({ slot, ballot }) =>
        falls(
          `accepted ballot in slot ${slot}`,
          ballot,
          is.accepted.find((each) => each.slot === slot)?.ballot ?? null,
        ),
      );
      const twice = is.accepted.find(({ slot }, at) => is.accepted[at + 1]?.slot === slot);
      const several = twice && `${actor} remembers several proposals in slot ${twice.slot}`;
      return [falls('promise', was.promised, is.promised), ...lower, several].find(
        (wrong) => wrong !== undefined,
      );
    }
    if ('ballot' in was && 'ballot' in is) return falls('ballot', was.ballot, is.ballot);
    return 'decided' in was && 'decided' in is && is.applied < was.applied
      ? `${actor} had applied slot ${was.applied}, and now only slot ${is.applied}`
      : undefined;
  },
};
