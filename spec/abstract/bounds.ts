/**
 * What the abstract systems `voting` and `lamport-paxos` share: their configuration, the definition of a
 * chosen value, and agreement.
 */
import { z } from 'zod';
import type { Fact, Local } from '../../model-check/index.ts';
import { numberedNames } from '../model/configuration.ts';
import { majorities, QuorumSystem, quorumProblem, votesOfQuorum } from '../quorum.ts';
import { clause, predicate } from '../shared/clause.ts';

/**
 * The configuration of `voting` and `lamport-paxos`. As in Lamport's modules, their ballots are plain numbers
 * 0, 1, ..., and `ballots` is the total number of ballots.
 */
export const AbstractConfiguration = z
  .strictObject({
    acceptors: z.int().min(1).max(9).default(3).describe('number of acceptors'),
    values: z.int().min(1).max(9).default(2).describe('number of values'),
    ballots: z.int().min(1).max(9).default(2).describe('number of ballots'),
    quorums: QuorumSystem.optional().describe('the quorum system, written as for the system paxos'),
    allowDisjointQuorums: z
      .boolean()
      .default(false)
      .describe('accept quorums without a common acceptor, to see what goes wrong'),
  })
  .check(({ value, issues }) => {
    if (issues.length > 0) return;
    const { quorums, acceptors, allowDisjointQuorums } = value;
    const quorumIssue =
      quorums && quorumProblem(quorums, numberedNames('a', acceptors), allowDisjointQuorums);
    if (quorumIssue) issues.push({ code: 'custom', ...quorumIssue, path: ['quorums', ...quorumIssue.path] });
  });
export type AbstractConfiguration = z.infer<typeof AbstractConfiguration>;

/** Returns the acceptors, values, ballots and quorums of a configuration. */
export function expandAbstractConfiguration({ acceptors, values, ballots, quorums }: AbstractConfiguration) {
  const members = numberedNames('a', acceptors);
  return {
    acceptors: members,
    values: numberedNames('v', values),
    ballots: Array.from({ length: ballots }, (_, ballot) => ballot),
    quorums: quorums ?? majorities(members),
  };
}

/** A vote: a ballot and a value. */
export const Vote = z.strictObject({ ballot: z.int().min(0), value: z.string() });
export type Vote = z.infer<typeof Vote>;

/**
 * Returns the fact that lists the chosen proposals: those for which every member of a phase 2 quorum has
 * voted. `votes` extracts the votes of one acceptor.
 */
export function chosenFact<S, M>(
  acceptors: readonly string[],
  quorums: QuorumSystem,
  votes: (local: Local<S, M>) => readonly Vote[],
): Fact<S, M, Vote[]> {
  return {
    name: 'chosen',
    of: acceptors,
    view: votes,
    combine: (views) =>
      votesOfQuorum(
        quorums.phase2,
        acceptors.map((acceptor, index) => ({ acceptor, votes: views[index] as Vote[] })),
        ({ ballot, value }) => `${ballot} ${value}`,
      ),
  };
}

/** Describes the violation if more than one value is chosen. */
function findDisagreement(chosen: readonly Vote[]): string | undefined {
  const other = chosen.find(({ value }) => value !== chosen[0]?.value);
  const show = (vote: Vote | undefined) => `${vote?.value} in ballot ${vote?.ballot}`;
  return other && `${show(chosen[0])} and ${show(other)} are both chosen`;
}

/** Returns the requirement that at most one value is chosen. */
export const agreementRequirement = <S, M>(chosen: Fact<S, M, Vote[]>) => ({
  name: 'agreement',
  kind: 'requirement' as const,
  statement: 'At most one value is chosen.',
  clauses: [clause<S, M, [Vote[]]>([chosen], findDisagreement)],
});

/** Returns the coverage goal that a value is chosen. */
export const chosenCoverageGoal = <S, M>(chosen: Fact<S, M, Vote[]>) => ({
  name: 'chosen',
  statement: 'a value is chosen',
  state: predicate<S, M, [Vote[]]>([chosen], (votes) => votes.length > 0),
});
