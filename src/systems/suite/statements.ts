/** What makes Paxos safe, and has it finish, decided on the text that ships in small systems: docs/why-it-is-safe.md. */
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
  type Decision,
  decide,
  openAcceptors,
  openLeaders,
  openReplicas,
} from '../../../spec/log/proof/domains.ts';
import type { Bounds } from '../../../spec/mutants/index.ts';
import { conceivable, invariantOf, leadersAndAcceptors } from '../../../spec/proof/induction.ts';
import {
  lamportPaxosAsVoting,
  rolesAsLamportPaxos,
  votingAsConsensus,
} from '../../../spec/proof/mappings.ts';
import { applied } from '../../../spec/proof/termination.ts';
import { raftAsPaxos } from '../../../spec/raft/as-paxos.ts';

export interface Decided {
  readonly verdict: Verdict;
  readonly distinctStates: number;
  /** What is wrong, in a sentence, if the statement has one for it. */
  readonly wrong?: string;
}

export interface Statement {
  readonly name: string;
  decide(): Decided | Promise<Decided>;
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

/** Whether a role of the log keeps its lemmas in each local step: spec/log/proof/. */
function locally({ states, broken }: Decision): Decided {
  if (!broken) return { verdict: 'holds', distinctStates: states };
  return { verdict: 'violated', distinctStates: states, wrong: `${broken.lemma}: ${broken.wrong}` };
}

/** Whether servers of Raft, read as acceptors of one instance for each index of the log, vote as in Paxos. */
async function raftIsPaxos(): Promise<Decided> {
  const { verdict, distinctStates, counterexample } = await check(
    raftAsPaxos({ campaigns: [2, 1, 0], crashes: 1 }),
    { maxStates: 1_000_000 },
  );
  const wrong = counterexample && `${counterexample.property}: ${counterexample.facts}`;
  return { verdict, distinctStates, ...(wrong && { wrong }) };
}

const roles = { acceptors: 3, proposers: 2, ballots: 1 };
const levels = AbstractConfiguration.parse({ acceptors: 3, values: 2, ballots: 2 });
const log = { acceptors: 3, leaders: 1, replicas: 1, slots: 2, commands: 2 };

export const statements: readonly Statement[] = [
  {
    name: "the shipped roles refine Lamport's Paxos",
    decide: () => asLamportPaxos(roles, paxos(roles)),
  },
  {
    name: "Lamport's Paxos refines voting",
    decide: () => refines(lamportPaxos(levels), voting(levels), lamportPaxosAsVoting(levels)),
  },
  {
    name: 'voting refines consensus',
    decide: () => refines(voting(levels), consensus({ values: 2 }), votingAsConsensus(levels)),
  },
  {
    name: 'the invariant is inductive, and implies agreement',
    decide: () => invariantHolds(topologyOf(inductionBounds)),
  },
  {
    name: "in each slot of the log, an acceptor takes steps of Lamport's Paxos only",
    decide: () => locally(decide(openAcceptors())),
  },
  {
    name: "in each slot of the log, a leader proposes what Lamport's Paxos allows, and reads miss no decision",
    decide: () => locally(decide(openLeaders())),
  },
  {
    name: 'a replica applies the log that is chosen, each command once, and passes on all that others need',
    decide: () => locally(decide(openReplicas())),
  },
  {
    name: 'in the log, a stable leader decides each command',
    decide: () => eventually(multiPaxos(log), applied(logTopologyOf(log)), ({ rule }) => rule !== 'crash'),
  },
  {
    name: 'in Raft, each index of the log is an instance of Paxos',
    decide: raftIsPaxos,
  },
];
