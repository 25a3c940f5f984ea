/** Finds what the bounds of Paxos keep even correct roles from doing, and the options that remove each obstacle. */
import type { Unreached } from '../shared/unreached.ts';
import { type PaxosConfiguration, plural, topologyOf } from './configuration.ts';

export function listUnreachedOfPaxos(configuration: PaxosConfiguration): Unreached[] {
  const {
    proposers,
    values = proposers,
    learners,
    learning,
    nacks,
    crashes,
    distinguishedProposer,
  } = configuration;
  const { ballots, bounds, voteRecipients } = topologyOf(configuration);
  const unreached: Unreached[] = [];
  if (values > proposers) {
    // A list of ballots must have one number for each proposer.
    const needs = `--proposers ${values}${Array.isArray(configuration.ballots) ? ' --ballots 1' : ''}`;
    unreached.push({ part: `more than ${plural(proposers, 'value')}`, needs });
  }
  // A distinguished proposer starts another ballot only after a crash or a nack.
  const canRetry = !distinguishedProposer || crashes > 0 || (nacks && proposers > 1);
  if (nacks && (ballots.length < 2 || !canRetry))
    unreached.push({ part: 'nacks', needs: canRetry ? '--ballots 2' : '--ballots 2 --crashes 1' });
  if (learning === 'distinguished' && voteRecipients.length === learners)
    unreached.push({ part: 'learning from a distinguished learner', needs: `--learners ${learners + 1}` });
  if (bounds['p1']! > 1 && !canRetry)
    unreached.push({ part: 'a second ballot of p1', needs: proposers > 1 ? '--nacks' : '--crashes 1' });
  return unreached;
}
