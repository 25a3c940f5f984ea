/**
 * Refinement mappings: the roles refine Lamport's Paxos, which refines voting, which refines consensus. Each mapping
 * defines the local state of every actor of the more abstract level.
 */
import type { Fact, System } from '../../model-check/index.ts';
import type { AbstractConfiguration, Vote } from '../abstract/bounds.ts';
import { boundsOf, chosenFact } from '../abstract/bounds.ts';
import type { lamportPaxos } from '../abstract/lamport-paxos.ts';
import type { voting } from '../abstract/voting.ts';
import type { AcceptorState } from '../acceptor.ts';
import { type Ballot, compareBallots } from '../ballot.ts';
import { viewOf } from '../clause.ts';
import type { Topology } from '../configuration.ts';
import { type PaxosFact, sent } from '../facts.ts';

type FactOf<T> = T extends System<infer S, infer M, infer _> ? Fact<S, M> : never;

/** The roles as Lamport's Paxos. There, ballots are numbered from 0, and each has a leader that only sends. */
export function rolesAsLamportPaxos(topology: Topology): PaxosFact[] {
  const number = (ballot: Ballot | null) =>
    topology.ballots.findIndex((each) => compareBallots(each, ballot) === 0);
  const acceptor = (name: string): PaxosFact =>
    viewOf(name, name, (local) => {
      const { promised, accepted } = local.state as AcceptorState;
      const vote = (last: AcceptorState['accepted']) => ({
        maxVBal: number(last?.ballot ?? null),
        maxVal: last?.value ?? null,
      });
      const message = (type: string, ballot: Ballot) => ({
        type,
        from: name,
        to: [],
        ballot: number(ballot),
      });
      return {
        state: { maxBal: number(promised), ...vote(accepted) },
        sent: [
          ...sent(local, 'promise').map((each) => ({
            ...message('1b', each.ballot),
            ...vote(each.accepted),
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
      const inBallot = (each: { ballot: Ballot }) => number(each.ballot) === ballot;
      return [
        ...sent(local, 'prepare')
          .filter(inBallot)
          .map(() => message('1a')),
        ...sent(local, 'accept')
          .filter(inBallot)
          .map(({ value }) => ({ ...message('2a'), value })),
      ];
    },
    combine: (views) => ({ state: {}, sent: views.flat() }),
  });
  return [...topology.acceptors.map(acceptor), ...topology.ballots.map(leader)];
}

/** Lamport's Paxos as voting: a vote is a 2b message. */
export function lamportPaxosAsVoting(configuration: AbstractConfiguration) {
  const voter = (name: string): FactOf<ReturnType<typeof lamportPaxos>> =>
    viewOf(name, name, ({ state, sent }) => ({
      state: { maxBal: 'maxBal' in state ? state.maxBal : -1, votes: votesIn(sent) },
      sent: [],
    }));
  return boundsOf(configuration).acceptors.map(voter);
}

function votesIn(sent: readonly object[]): Vote[] {
  const votes = (sent as (Vote & { type: string })[]).filter(({ type }) => type === '2b');
  return votes.map(({ ballot, value }) => ({ ballot, value })).sort((a, b) => a.ballot - b.ballot);
}

/** Voting as consensus: the values for which a quorum has voted in one ballot. */
export function votingAsConsensus(configuration: AbstractConfiguration): FactOf<ReturnType<typeof voting>>[] {
  const { acceptors, quorums } = boundsOf(configuration);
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
