/**
 * The lemmas from which agreement follows (section 2.2 of "Paxos Made Simple"), stated for each slot. A
 * broken rule usually violates a lemma some steps before it violates a requirement.
 */
import { type Ballot, compareBallots, showBallot } from '../../ballot.ts';
import { type AcceptorAtBallot, newlySent, sent } from '../../model/facts.ts';
import { agrees, createBallotDecreaseCheck } from '../../model/properties.ts';
import { clause } from '../../shared/clause.ts';
import { type Slot, showSlotProposal } from '../entry.ts';
import type { LogTopology } from './configuration.ts';
import { type IssuedTo, type LogClause, type LogFacts, type LogProperty, quorumsOf } from './facts.ts';

/** Returns P1a, P2c and their supporting lemmas. */
export function logLemmas(topology: LogTopology, facts: LogFacts): LogProperty[] {
  const forEachSlotAndBallot = (createClause: (slot: Slot, ballot: Ballot) => LogClause) =>
    topology.slots.flatMap((slot) => topology.ballots.map((ballot) => createClause(slot, ballot)));
  return [
    {
      name: 'P1a',
      kind: 'lemma',
      statement:
        'An acceptor accepts a proposal numbered n, in any slot, only if it has not promised a ballot greater than n.',
      step: ({ actor, before, after }) => {
        for (const vote of newlySent(before, after, 'accepted')) {
          const higherPromise = sent(before, 'promise').find(
            (promise) => compareBallots(promise.ballot, vote.ballot) > 0,
          );
          if (higherPromise)
            return `${actor} accepts ${showSlotProposal(vote)} though it has promised ${showBallot(higherPromise.ballot)}`;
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
      clauses: forEachSlotAndBallot((slot, ballot) => p2cClause(topology, facts, slot, ballot)),
    },
    {
      name: 'one-value-per-ballot',
      kind: 'lemma',
      statement: 'All proposals that are issued or accepted in the same slot and ballot have the same value.',
      clauses: forEachSlotAndBallot((slot, ballot) => oneValueClause(facts, slot, ballot)),
    },
    onlyGrow,
  ];
}

/**
 * Returns the clause of P2c for one slot and ballot. With reconfiguration, the quorums are those of the
 * acceptors to which the proposal was sent.
 */
function p2cClause(
  topology: LogTopology,
  { issuedAt, issuedTo, acceptorsAt }: LogFacts,
  slot: Slot,
  ballot: Ballot,
): LogClause {
  const check = (values: string[], acceptors: AcceptorAtBallot[], issued: IssuedTo[] = []) => {
    const recipients = issued.find((proposal) => compareBallots(proposal.ballot, ballot) === 0)?.to;
    const { phase1 } = recipients ? quorumsOf(topology, recipients) : topology.quorums;
    const unsafeValue = values.find((value) => !phase1.some((quorum) => agrees(quorum, acceptors, value)));
    return (
      unsafeValue &&
      `${showSlotProposal({ slot, ballot, value: unsafeValue })} is issued, but no phase 1 quorum allows that value`
    );
  };
  const facts = [issuedAt(slot, ballot), acceptorsAt(slot, ballot)] as const;
  return topology.changed ? clause([...facts, issuedTo(slot)], check) : clause(facts, check);
}

/** Returns the clause that at most one value is issued or accepted in one slot and ballot. */
function oneValueClause({ issuedAt, acceptorsAt }: LogFacts, slot: Slot, ballot: Ballot): LogClause {
  const check = (issued: string[], acceptors: AcceptorAtBallot[]) => {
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
    "An acceptor's promised ballot, its accepted ballot in each slot, a leader's ballot and a replica's last applied slot never decrease. An acceptor stores at most one proposal per slot.",
  step: ({ actor, before, after }) => {
    const oldState = before.state;
    const newState = after.state;
    const checkNotLower = createBallotDecreaseCheck(actor);

    if ('promised' in oldState && 'promised' in newState) {
      const kept = oldState.accepted.filter(({ slot }) => slot > newState.truncated);
      const loweredVotes = kept.map(({ slot, ballot }) =>
        checkNotLower(
          `accepted ballot in slot ${slot}`,
          ballot,
          newState.accepted.find((proposal) => proposal.slot === slot)?.ballot ?? null,
        ),
      );
      const duplicate = newState.accepted.find(
        ({ slot }, index) => newState.accepted[index + 1]?.slot === slot,
      );
      const duplicateViolation =
        duplicate && `${actor} remembers several proposals in slot ${duplicate.slot}`;
      return [
        checkNotLower('promise', oldState.promised, newState.promised),
        ...loweredVotes,
        duplicateViolation,
      ].find((violation) => violation !== undefined);
    }

    if ('ballot' in oldState && 'ballot' in newState)
      return checkNotLower('ballot', oldState.ballot, newState.ballot);
    return 'decided' in oldState && 'decided' in newState && newState.applied < oldState.applied
      ? `the last applied slot of ${actor} goes back from ${oldState.applied} to ${newState.applied}`
      : undefined;
  },
};
