/**
 * Lemmas about progress: a proposer must react to a nack, and a learner to a decision. Otherwise the proposer
 * might retry forever, and the learner might wait forever.
 */
import { compareBallots, showBallot } from '../ballot.ts';
import { nextRound } from '../proposer.ts';
import { notApplicableUnless } from '../shared/clause.ts';
import type { Topology } from './configuration.ts';
import type { PaxosProperty, PaxosStep } from './properties.ts';

export function progressProperties(topology: Topology): PaxosProperty[] {
  return [
    {
      name: 'refusal-heeded',
      kind: 'lemma',
      notApplicable: notApplicableUnless(
        topology.nacks && topology.proposers.length >= 2,
        'nacks and at least 2 proposers',
      ),
      statement:
        'A proposer whose present ballot is refused, and no other, abandons it, and begins the next above the one that was promised.',
      step: checkNackHandling,
    },
    {
      name: 'announcement-learned',
      kind: 'lemma',
      notApplicable:
        topology.learners.length === topology.voteRecipients.length
          ? 'needs a learner that is informed by another'
          : undefined,
      statement: 'A learner that receives a decision has learned its value.',
      step: ({ actor, event, after: { state } }) =>
        event.type === 'receive' && event.message.type === 'decision' && 'learned' in state && !state.learned
          ? `${actor} is informed that ${event.message.value} is chosen, and has learned nothing`
          : undefined,
    },
  ];
}

/**
 * Checks that a proposer abandons its ballot exactly when a nack refuses the ballot in progress, and that its
 * next round is then higher than the promised round. Returns a description of the violation, if any.
 */
function checkNackHandling({ actor, rule, event, before, after }: PaxosStep): string | undefined {
  const oldState = before.state;
  const newState = after.state;
  if (
    event.type !== 'receive' ||
    event.message.type !== 'nack' ||
    !('seenRound' in oldState && 'seenRound' in newState)
  )
    return undefined;

  const { ballot, promised } = event.message;
  const isRefused = oldState.phase !== 'idle' && compareBallots(ballot, oldState.ballot) === 0;
  if (isRefused !== (rule === 'preempted'))
    return `${actor} ${isRefused ? 'continues in' : 'abandons its ballot because of the refusal of'} ${showBallot(ballot)}`;
  return isRefused && (newState.phase !== 'idle' || nextRound(newState) <= promised.round)
    ? `${actor} is refused because of ${showBallot(promised)}, and begins round ${nextRound(newState)} next`
    : undefined;
}
