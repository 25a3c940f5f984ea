/**
 * The small configurations in which the lemmas of each role of the log are checked.
 *
 * One actor runs at a time, and its environment may do anything that the lemmas of the other roles allow (see
 * spec/verification/roles/open-actor.ts). A configuration only supplies the names, the slots and the ballots, so the number of
 * other actors does not matter.
 */
import type { z } from 'zod';
import type { ActorId, Ballot } from '../../../ballot.ts';
import { type Decided, NO_OP, type Slot } from '../../../log/entry.ts';
import {
  type LogTopology,
  logTopologyOf,
  type MultiPaxosConfiguration,
} from '../../../log/model/configuration.ts';
import { type LogRoles, logRoles } from '../../../log/model/multi-paxos.ts';
import { encodeChange } from '../../../log/reconfiguration.ts';
import type { Proposal } from '../../../proposal.ts';
import { openAcceptor } from './acceptor.ts';
import { openLeader } from './leader.ts';
import { openReplica } from './replica.ts';

export { checkOpenActors } from '../open-actor.ts';

type Configuration = z.input<typeof MultiPaxosConfiguration>;

/** Three slots, and two leaders with two ballots each. */
export const acceptorDomain: Configuration = {
  acceptors: 1,
  leaders: 2,
  replicas: 1,
  slots: 3,
  ballots: 2,
  clients: 'r,ww',
};

/** Returns the acceptors to check, each with its environment. */
export function openAcceptors(roles: LogRoles = logRoles) {
  const topology = logTopologyOf(acceptorDomain);
  const values = [NO_OP, ...topology.commands.slice(0, 2)];
  // Rotating through three values gives each ballot one value per slot, and some ballots the same value.
  const proposedValue = ({ round, proposer }: Ballot, slot: Slot) =>
    values[(round + topology.leaders.indexOf(proposer) + slot) % values.length] as string;
  return [openAcceptor(topology, (ballot, slot) => [proposedValue(ballot, slot)], roles)];
}

/**
 * The bounds shared by the leader's domains. The leader under test is p3: p1 and p2 have lower ballots, and
 * p4 has a higher ballot.
 */
const leaderBounds = { leaders: 4, replicas: 1, slots: 3, ballots: 1, window: 1 };
const twoBallotsForP3 = [1, 1, 2, 1];

export const leaderDomains: readonly Configuration[] = [
  // Two clients with one read each.
  { ...leaderBounds, acceptors: 1, clients: 'wr,r', slots: 1 },
  // Two reads of one client, which a1 confirms too, although a1 is in no phase 2 quorum.
  {
    ...leaderBounds,
    acceptors: 2,
    clients: 'wrr',
    slots: 1,
    quorums: { phase1: [['a1', 'a2'], ['a2']], phase2: [['a2']] },
  },
  // A write and a read in a log of three slots.
  { ...leaderBounds, acceptors: 1, clients: 'wr' },
  // One acceptor replaces another while a slot is still open.
  { ...leaderBounds, acceptors: 1, clients: 'wr', reconfigure: 'a2', window: 2 },
  // An acceptor is added, and the leader may start a second ballot.
  { ...leaderBounds, acceptors: 1, commands: 1, reconfigure: 'a1,a2', ballots: twoBallotsForP3 },
  // Two acceptors that report different proposals.
  { ...leaderBounds, acceptors: 2, commands: 1 },
];

/** Returns the leaders to check: one for each domain and each final log. */
export const openLeaders = (roles: LogRoles = logRoles) =>
  leaderDomains.flatMap((configuration) => {
    const topology = logTopologyOf(configuration);
    return logsWithReconfigurations(topology).map((log) =>
      openLeader(topology, { log, accepted: createEarlierProposals(topology) }, roles, 'p3'),
    );
  });

/**
 * Returns a function that gives the proposal which an acceptor may have accepted in a slot before p3 starts.
 * The proposals of p1 and p2 alternate by acceptor and by slot, so that two acceptors report different
 * proposals.
 */
function createEarlierProposals({ leaders, commands }: LogTopology) {
  return (acceptor: ActorId, slot: Slot): Proposal[] => {
    const turn = (Number(acceptor.slice(1)) + slot) % 2;
    const value = turn === 0 ? NO_OP : (commands.at(-1) as string);
    return [{ ballot: { round: 1, proposer: leaders[turn] as ActorId }, value }];
  };
}

/**
 * Returns the final logs against which a leader is checked.
 *
 * If the configuration has a reconfiguration, these are the logs in which it takes effect within the slots:
 * as the first entry, as the second entry, or followed by a second change. The second change either names the
 * first as its predecessor and counts, or is outdated and has no effect. Without a reconfiguration any one
 * log is enough, because a leader does not apply the log.
 */
function logsWithReconfigurations({ changed, slots, window, commands }: LogTopology): Decided[][] {
  const change = commands[0] as string;
  const command = commands.at(-1) as string;
  const twoChanges = [encodeChange(['a2'], { after: 1 }), encodeChange(['a2'])].map((next) => [change, next]);
  const prefixes = changed ? [[change], [command, change], ...twoChanges] : [[]];
  return prefixes
    .filter(({ length }) => length + window <= slots.length)
    .map((prefix) => slots.map((slot, index) => ({ slot, value: prefix[index] ?? command })));
}

/**
 * Configurations that cover each way of learning: from other replicas, from votes, and across a
 * reconfiguration.
 */
export const replicaDomains: readonly Configuration[] = [
  { acceptors: 1, leaders: 1, replicas: 2, slots: 3, learning: 'distinguished', clients: 'ww,wr' },
  { acceptors: 2, leaders: 3, replicas: 1, slots: 2, clients: 'w' },
  {
    acceptors: 1,
    leaders: 2,
    replicas: 2,
    slots: 3,
    window: 1,
    learning: 'distinguished',
    clients: 'w',
    reconfigure: 'a1,a2',
  },
];

/** Returns the replicas to check: each replica of each domain, once for every possible log. */
export const openReplicas = (roles: LogRoles = logRoles) =>
  replicaDomains.flatMap((configuration) => {
    const topology = logTopologyOf(configuration);
    return allLogs(topology).flatMap((log) =>
      topology.replicas.map((id) => openReplica(topology, log, roles, id)),
    );
  });

/** Returns every log that can be built from the configuration's commands, reconfigurations and the no-op. */
const allLogs = ({ slots, commands }: LogTopology) =>
  slots.reduce<Decided[][]>(
    (logs, slot) => logs.flatMap((log) => [...commands, NO_OP].map((value) => [...log, { slot, value }])),
    [[]],
  );
