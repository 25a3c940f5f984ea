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
  if (nacks && ballots.length < 2) unreached.push({ part: 'nacks', needs: '--ballots 2' });
  if (learning === 'distinguished' && voteRecipients.length === learners)
    unreached.push({ part: 'learning from a distinguished learner', needs: `--learners ${learners + 1}` });
  const canLoseBallot = crashes > 0 || (nacks && proposers > 1);
  if (distinguishedProposer && bounds['p1']! > 1 && !canLoseBallot)
    unreached.push({ part: 'a second ballot of p1', needs: proposers > 1 ? '--nacks' : '--crashes 1' });
  return unreached;
}
