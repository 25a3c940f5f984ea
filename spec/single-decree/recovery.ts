/** The property `recovers` (../shared/recovery.ts) of single-decree Paxos. The only timer is a proposer's `start`. */
import type { LearnerState } from '../learner.ts';
import { listWorkingSets, memberOf, recoveryClause, recoveryProperty } from '../shared/recovery.ts';
import { announcesTo, type Topology } from './configuration.ts';
import type { PaxosProperty } from './properties.ts';
import type { Roles } from './system.ts';

export function paxosRecovery(
  topology: Topology,
  roles: Pick<Roles, 'acceptor' | 'proposer' | 'learner'>,
): PaxosProperty {
  const { acceptors, proposers, learners, quorums, nacks, voteRecipients: tells } = topology;
  // Without nacks, a proposer passes the highest round of the others by counting.
  const maxStarts = Math.max(...Object.values(topology.bounds)) + 1;
  return recoveryProperty(
    'a proposer that keeps starting ballots with any quorum of acceptors makes every learner learn a value.',
    proposers.flatMap((proposer) =>
      listWorkingSets(quorums).map((connected) => {
        const members = [
          memberOf(roles.proposer, { id: proposer, acceptors, quorums }),
          ...connected.map((id) => memberOf(roles.acceptor, { id, tells, nacks })),
          ...learners.map((id) =>
            memberOf(roles.learner, { id, quorums, announcesTo: announcesTo(topology, id) }),
          ),
        ];
        return recoveryClause(members, (actors) => {
          const findWaiting = () => learners.find((id) => actors.stateOf<LearnerState>(id).learned === null);
          for (let count = 0; count < maxStarts && findWaiting(); count++)
            actors.trigger(proposer, { type: 'start', value: topology.values[proposer] });
          const waiting = findWaiting();
          return waiting && `${waiting} learns nothing in ${maxStarts} further ballots`;
        });
      }),
    ),
  );
}
