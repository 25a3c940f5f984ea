/** The property `recovers` (../shared/recovery.ts) of single-decree Paxos. The only timer is a proposer's `start`. */
import type { Actor } from '../../model-check/index.ts';
import type { LearnerState } from '../learner.ts';
import type { Message } from '../message.ts';
import { listWorkingSets, type Member, recoveryClause, recoveryProperty } from '../shared/recovery.ts';
import type { Topology } from './configuration.ts';
import type { RoleState } from './facts.ts';
import type { PaxosEvent, PaxosProperty } from './properties.ts';

export function paxosRecovery(
  topology: Topology,
  actors: readonly Actor<RoleState, Message, PaxosEvent>[],
): PaxosProperty {
  const { proposers, learners, quorums } = topology;
  // Without nacks, a proposer passes the highest round of the others by counting.
  const maxStarts = Math.max(...Object.values(topology.bounds)) + 1;
  return recoveryProperty(
    'a proposer that keeps starting ballots with any quorum of acceptors makes every learner learn a value.',
    proposers.flatMap((proposer) =>
      listWorkingSets(quorums).map((connected) => {
        const members = actors
          .filter(({ name }) => [proposer, ...connected, ...learners].includes(name))
          .map(
            ({ name, transition }): Member<Message> => ({
              id: name,
              take: (state, event) => transition(state as RoleState, event as PaxosEvent),
            }),
          );
        return recoveryClause(members, (cluster) => {
          const findWaiting = () => learners.find((id) => cluster.stateOf<LearnerState>(id).learned === null);
          for (let count = 0; count < maxStarts && findWaiting(); count++)
            cluster.trigger(proposer, { type: 'start', value: topology.values[proposer] });
          const waiting = findWaiting();
          return waiting && `${waiting} learns nothing in ${maxStarts} further ballots`;
        });
      }),
    ),
  );
}
