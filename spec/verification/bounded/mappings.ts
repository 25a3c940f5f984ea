/**
 * Refinement mappings: the roles refine Lamport's Paxos, which refines voting, which refines consensus. Each mapping
 * defines the local state of every actor of the more abstract level.
 */
import type { Fact, System } from '../../../model-check/index.ts';
import type { AbstractConfiguration, Vote } from '../../abstract/bounds.ts';
import { chosenFact, expandAbstractConfiguration } from '../../abstract/bounds.ts';
import type { lamportPaxos } from '../../abstract/lamport-paxos.ts';
import type { voting } from '../../abstract/voting.ts';
import type { AcceptorState } from '../../acceptor.ts';
import { type Ballot, compareBallots } from '../../ballot.ts';
import type { Topology } from '../../model/configuration.ts';
import { type PaxosFact, sent } from '../../model/facts.ts';
import { viewOf } from '../../shared/clause.ts';

type FactOf<T> = T extends System<infer S, infer M, infer _> ? Fact<S, M> : never;

/**
 * Maps the roles to Lamport's Paxos. In that system ballots are numbered from 0, -1 stands for no ballot, and
 * each ballot has a stateless leader. Returns one fact per actor of that system, whose value is the actor's
 * local state.
 */
export function rolesAsLamportPaxos(topology: Topology): PaxosFact[] {
  const ballotIndex = (ballot: Ballot | null) =>
    topology.ballots.findIndex((candidate) => compareBallots(candidate, ballot) === 0);
  const acceptor = (name: string): PaxosFact =>
    viewOf(name, name, (local) => {
      const { promised, accepted } = local.state as AcceptorState;
      const voteFields = (last: AcceptorState['accepted']) => ({
        maxVBal: ballotIndex(last?.ballot ?? null),
        maxVal: last?.value ?? null,
      });
      const message = (type: string, ballot: Ballot) => ({
        type,
        from: name,
        to: [],
        ballot: ballotIndex(ballot),
      });
      return {
        state: { maxBal: ballotIndex(promised), ...voteFields(accepted) },
        sent: [
          ...sent(local, 'promise').map((promise) => ({
            ...message('1b', promise.ballot),
            ...voteFields(promise.accepted),
          })),
          ...sent(local, 'accepted').map(({ ballot, value }) => ({ ...message('2b', ballot), value })),
        ],
      };
    });
  const leader = (_: Ballot, ballot: number): PaxosFact => ({
    name: `b${ballot}`,
    of: topology.proposers,
    view: (local) => {
      const message = (type: string) => ({ type, from: `b${ballot}`, to: topology.acceptors, ballot });
      const isInBallot = (request: { ballot: Ballot }) => ballotIndex(request.ballot) === ballot;
      return [
        ...sent(local, 'prepare')
          .filter(isInBallot)
          .map(() => message('1a')),
        ...sent(local, 'accept')
          .filter(isInBallot)
          .map(({ value }) => ({ ...message('2a'), value })),
      ];
    },
    combine: (views) => ({ state: {}, sent: views.flat() }),
  });
  return [...topology.acceptors.map(acceptor), ...topology.ballots.map(leader)];
}

/** Maps Lamport's Paxos to voting. An acceptor's votes are the 2b messages that it has sent. */
export function lamportPaxosAsVoting(configuration: AbstractConfiguration) {
  const voter = (name: string): FactOf<ReturnType<typeof lamportPaxos>> =>
    viewOf(name, name, ({ state, sent }) => ({
      state: { maxBal: 'maxBal' in state ? state.maxBal : -1, votes: extractVotes(sent) },
      sent: [],
    }));
  return expandAbstractConfiguration(configuration).acceptors.map(voter);
}

function extractVotes(sent: readonly object[]): Vote[] {
  const votes = (sent as (Vote & { type: string })[]).filter(({ type }) => type === '2b');
  return votes.map(({ ballot, value }) => ({ ballot, value })).sort((a, b) => a.ballot - b.ballot);
}

/** Maps voting to consensus. The chosen values are the values for which a quorum has voted in one ballot. */
export function votingAsConsensus(configuration: AbstractConfiguration): FactOf<ReturnType<typeof voting>>[] {
  const { acceptors, quorums } = expandAbstractConfiguration(configuration);
  const chosen: FactOf<ReturnType<typeof voting>> = chosenFact(
    acceptors,
    quorums,
    ({ state }) => state.votes,
  );
  const values = (views: readonly unknown[]) => (chosen.combine(views) as Vote[]).map(({ value }) => value);
  return [
    {
      ...chosen,
      name: 'consensus',
      combine: (views) => ({ state: { chosen: [...new Set(values(views))] }, sent: [] }),
    },
  ];
}
