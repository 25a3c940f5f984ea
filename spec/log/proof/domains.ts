/**
 * Where the lemmas of each role are decided: in small configurations, whose other actors may do anything that their lemmas allow. A
 * configuration gives the names, the slots and the ballots; how many others there are does not matter.
 */
import type { z } from 'zod';
import type { ActorId, Ballot } from '../../ballot.ts';
import type { Proposal } from '../../proposal.ts';
import { type LogTopology, logTopologyOf, type MultiPaxosConfiguration } from '../configuration.ts';
import { type Decided, NO_OP, type Slot } from '../entry.ts';
import { type LogRoles, logRoles } from '../multi-paxos.ts';
import { encodeChange } from '../reconfiguration.ts';
import { openAcceptor } from './acceptor.ts';
import { openLeader } from './leader.ts';
import { openReplica } from './replica.ts';

export { decide } from '../../open-actor.ts';

type Configuration = z.input<typeof MultiPaxosConfiguration>;

/** Three slots, and four ballots of two leaders; some propose the same value. */
export const acceptorDomain: Configuration = {
  ...{ acceptors: 1, leaders: 2, replicas: 1, slots: 3, ballots: 2, clients: 'r,ww' },
};

export function openAcceptors(roles: LogRoles = logRoles) {
  const topology = logTopologyOf(acceptorDomain);
  const values = [NO_OP, ...topology.commands.slice(0, 2)];
  const value = ({ round, proposer }: Ballot, slot: Slot) =>
    values[(round + topology.leaders.indexOf(proposer) + slot) % values.length] as string;
  return [openAcceptor(topology, (ballot, slot) => [value(ballot, slot)], roles)];
}

/** The leader is p3: p1 and p2 have had lower ballots, and p4 has a higher one. */
const leading = { leaders: 4, replicas: 1, slots: 3, ballots: 1, window: 1 };
const twice = [1, 1, 2, 1];

export const leaderDomains: readonly Configuration[] = [
  // Reads of two clients; and two of one, which an acceptor without a vote confirms as well.
  { ...leading, acceptors: 1, clients: 'wr,r', slots: 1 },
  {
    ...{ ...leading, acceptors: 2, clients: 'wrr', slots: 1 },
    quorums: { phase1: [['a1', 'a2'], ['a2']], phase2: [['a2']] },
  },
  { ...leading, acceptors: 1, clients: 'wr' },
  // One acceptor in the place of another, while a slot is open; one more, to a leader that may begin another ballot.
  { ...leading, acceptors: 1, clients: 'wr', reconfigure: 'a2', window: 2 },
  { ...leading, acceptors: 1, commands: 1, reconfigure: 'a1,a2', ballots: twice },
  // Two acceptors that report different proposals.
  { ...leading, acceptors: 2, commands: 1 },
];

export const openLeaders = (roles: LogRoles = logRoles) =>
  leaderDomains.flatMap((configuration) => {
    const topology = logTopologyOf(configuration);
    return changedLogs(topology).map((log) =>
      openLeader(topology, { log, accepted: acceptedBefore(topology) }, roles, 'p3'),
    );
  });

/** Of two acceptors, one has accepted the proposal of p1 in a slot, if any, and the other that of p2: by turns. */
function acceptedBefore({ leaders, commands }: LogTopology) {
  return (acceptor: ActorId, slot: Slot): Proposal[] => {
    const turn = (Number(acceptor.slice(1)) + slot) % 2;
    const value = turn === 0 ? NO_OP : (commands.at(-1) as string);
    return [{ ballot: { round: 1, proposer: leaders[turn] as ActorId }, value }];
  };
}

/**
 * The logs in which the acceptors of some slot change: once, or once more, by a change that counts or by one that comes too late. Any one log
 * where they never do, since a leader does not apply it.
 */
function changedLogs({ changed, slots, window, commands }: LogTopology): Decided[][] {
  const [change, command] = [commands[0] as string, commands.at(-1) as string];
  const again = [encodeChange(['a2'], { after: 1 }), encodeChange(['a2'])].map((next) => [change, next]);
  const beginnings = changed ? [[change], [command, change], ...again] : [[]];
  return beginnings
    .filter(({ length }) => length + window <= slots.length)
    .map((beginning) => slots.map((slot, at) => ({ slot, value: beginning[at] ?? command })));
}

/** Replicas that learn in each way: from votes, from one another, while acceptors change. */
export const replicaDomains: readonly Configuration[] = [
  { acceptors: 1, leaders: 1, replicas: 2, slots: 3, learning: 'distinguished', clients: 'ww,wr' },
  { acceptors: 2, leaders: 3, replicas: 1, slots: 2, clients: 'w' },
  {
    ...{ acceptors: 1, leaders: 2, replicas: 2, slots: 3, window: 1 },
    ...{ learning: 'distinguished', clients: 'w', reconfigure: 'a1,a2' },
  },
];

export const openReplicas = (roles: LogRoles = logRoles) =>
  replicaDomains.flatMap((configuration) => {
    const topology = logTopologyOf(configuration);
    return logsOf(topology).flatMap((log) =>
      topology.replicas.map((id) => openReplica(topology, log, roles, id)),
    );
  });

/** Every log of these commands, changes of the acceptors and no-ops. */
const logsOf = ({ slots, commands }: LogTopology) =>
  slots.reduce<Decided[][]>(
    (all, slot) => all.flatMap((log) => [...commands, NO_OP].map((value) => [...log, { slot, value }])),
    [[]],
  );
