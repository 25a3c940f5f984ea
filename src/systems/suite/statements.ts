/**
 * Statements about why Paxos, the log, Raft and locks are safe. Each is decided on the rules that ship, within the
 * bounds that it names. See docs/why-it-is-safe.md.
 */
import { check, eventually, inductive, refines, type Verdict } from '../../../model-check/index.ts';
import { AbstractConfiguration } from '../../../spec/abstract/bounds.ts';
import {
  consensus,
  lamportPaxos,
  logTopologyOf,
  multiPaxos,
  type PaxosSystem,
  paxos,
  paxosRoles,
  type Topology,
  topologyOf,
  voting,
} from '../../../spec/index.ts';
import {
  CLIENT_BOUNDS,
  LONG_RUN_BOUNDS,
  NODE_BOUNDS,
  openClients,
  openNodes,
  runManyLeases,
} from '../../../spec/log/locks/proof/domains.ts';
import {
  acceptorDomain,
  leaderDomains,
  openAcceptors,
  openLeaders,
  openReplicas,
  replicaDomains,
} from '../../../spec/log/proof/domains.ts';
import type { Bounds } from '../../../spec/mutants/index.ts';
import { type Decision, decide } from '../../../spec/open-actor.ts';
import { conceivable, invariantOf, leadersAndAcceptors } from '../../../spec/proof/induction.ts';
import {
  lamportPaxosAsVoting,
  rolesAsLamportPaxos,
  votingAsConsensus,
} from '../../../spec/proof/mappings.ts';
import { applied } from '../../../spec/proof/termination.ts';
import { raftAsPaxos } from '../../../spec/raft/as-paxos.ts';
import { openServers, serverDomains, showDomain } from '../../../spec/raft/proof/domains.ts';
import {
  CHANGE_BOUNDS,
  LONG_LOG_BOUNDS,
  offerEveryChange,
  runLongLogs,
} from '../../../spec/raft/proof/scripts.ts';
import { WALK_BOUNDS, walkServers } from '../../../spec/raft/proof/walks.ts';

export interface Decided {
  readonly verdict: Verdict;
  readonly distinctStates: number;
  /** What is wrong, in a sentence, if the statement has one for it. */
  readonly wrong?: string;
}

export interface Statement {
  readonly name: string;
  /** One line for each configuration in which the statement is decided. Nothing is claimed beyond these bounds. */
  readonly bounds: readonly string[];
  decide(): Decided | Promise<Decided>;
}

/** Describes a configuration: `acceptors 3, ballots [2,1], nacks`. */
export function showBounds(configuration: object): string {
  return Object.entries(configuration)
    .filter(([, value]) => value !== false)
    .map(([name, value]) => {
      if (value === true) return name;
      return `${name} ${typeof value === 'object' ? JSON.stringify(value).replaceAll('"', '') : value}`;
    })
    .join(', ');
}

/** Whether a system of roles refines Lamport's Paxos in the same bounds. */
export function asLamportPaxos(bounds: Bounds, system: PaxosSystem) {
  const topology = topologyOf(bounds);
  const values = new Set(Object.values(topology.values)).size;
  const level = lamportPaxos({
    acceptors: topology.acceptors.length,
    ballots: topology.ballots.length,
    values,
  });
  return refines(system, level, rolesAsLamportPaxos(topology));
}

/** One acceptor decides, and another may accept what it has never promised. */
export const inductionBounds = {
  ...{ acceptors: 2, proposers: 2 },
  quorums: { phase1: [['a1']], phase2: [['a1', 'a2']] },
};
export const invariantHolds = (topology: Topology, roles = paxosRoles) =>
  inductive(leadersAndAcceptors(topology, roles), conceivable(topology), invariantOf(topology));

/** Reports whether a role has kept its lemmas in each local step. */
function locally({ states, broken }: Decision): Decided {
  if (!broken) return { verdict: 'holds', distinctStates: states };
  return { verdict: 'violated', distinctStates: states, wrong: `${broken.lemma}: ${broken.wrong}` };
}

const raftBounds = { servers: 3, campaigns: [2, 1, 0], entries: 1, crashes: 1 };

/** Whether servers of Raft, read as acceptors of one instance for each index of the log, vote as in Paxos. */
async function raftIsPaxos(): Promise<Decided> {
  const { verdict, distinctStates, counterexample } = await check(raftAsPaxos(raftBounds), {
    maxStates: 1_000_000,
  });
  const wrong = counterexample && `${counterexample.property}: ${counterexample.facts}`;
  return { verdict, distinctStates, ...(wrong && { wrong }) };
}

const roles = { acceptors: 3, proposers: 2, ballots: 1 };
const levels = AbstractConfiguration.parse({ acceptors: 3, values: 2, ballots: 2 });
const log = { acceptors: 3, leaders: 1, replicas: 1, slots: 2, commands: 2 };

export const statements: readonly Statement[] = [
  {
    name: "the shipped roles refine Lamport's Paxos",
    bounds: [showBounds(roles)],
    decide: () => asLamportPaxos(roles, paxos(roles)),
  },
  {
    name: "Lamport's Paxos refines voting",
    bounds: [showBounds(levels)],
    decide: () => refines(lamportPaxos(levels), voting(levels), lamportPaxosAsVoting(levels)),
  },
  {
    name: 'voting refines consensus',
    bounds: [showBounds(levels)],
    decide: () => refines(voting(levels), consensus({ values: 2 }), votingAsConsensus(levels)),
  },
  {
    name: 'the invariant is inductive, and implies agreement',
    bounds: [showBounds(inductionBounds)],
    decide: () => invariantHolds(topologyOf(inductionBounds)),
  },
  {
    name: "in each slot of the log, an acceptor takes steps of Lamport's Paxos only",
    bounds: [showBounds(acceptorDomain)],
    decide: () => locally(decide(openAcceptors())),
  },
  {
    name: "in each slot of the log, a leader proposes what Lamport's Paxos allows, and reads miss no decision",
    bounds: leaderDomains.map(showBounds),
    decide: () => locally(decide(openLeaders())),
  },
  {
    name: 'a replica applies the log that is chosen, each command once, and passes on all that others need',
    bounds: replicaDomains.map(showBounds),
    decide: () => locally(decide(openReplicas())),
  },
  {
    name: 'in the log, a stable leader decides each command',
    bounds: [showBounds(log)],
    decide: () => eventually(multiPaxos(log), applied(logTopologyOf(log)), ({ rule }) => rule !== 'crash'),
  },
  {
    name: 'in Raft, each index of the log is an instance of Paxos',
    bounds: [showBounds(raftBounds)],
    decide: raftIsPaxos,
  },
  {
    name: 'a Raft server keeps its lemmas in each step, whatever the other servers may send',
    bounds: serverDomains.map(showDomain),
    decide: () => locally(decide(openServers())),
  },
  {
    name: 'a Raft server keeps its lemmas in a sample of random walks through larger environments',
    bounds: [`at most: ${showBounds(WALK_BOUNDS)}`],
    decide: () => locally(walkServers()),
  },
  {
    name: 'a Raft leader accepts only changes of one member, whichever change it is asked for',
    bounds: [CHANGE_BOUNDS],
    decide: () => locally(offerEveryChange()),
  },
  {
    name: 'a Raft server keeps its lemmas in scripted runs with long logs and high terms',
    bounds: [LONG_LOG_BOUNDS],
    decide: () => locally(runLongLogs()),
  },
  {
    name: 'a node grants the lock to one client at a time, and ends no lease early',
    bounds: [NODE_BOUNDS],
    decide: () => locally(decide(openNodes())),
  },
  {
    name: 'a client relies on the lock only while its lease cannot have ended',
    bounds: [CLIENT_BOUNDS],
    decide: () => locally(decide(openClients())),
  },
  {
    name: 'a node and a client keep their lemmas in scripted runs with many leases',
    bounds: [LONG_RUN_BOUNDS],
    decide: () => locally(runManyLeases()),
  },
];
