/**
 * The entries of `synod suite`. Each entry is one search: a system, a configuration and the expected result.
 * This file lists the correct systems and the mutants. controls.ts derives further entries from the mutants.
 */
import { quorumSystemOf } from '../../spec/index.ts';
import { systems } from '../systems/registry.ts';
import type { SuiteEntry } from './entry.ts';

const expectHolds = (system: string, configuration: Record<string, unknown>): SuiteEntry => ({
  system,
  configuration,
  mutant: null,
  expected: 'holds',
});

const expectSafe = (system: string, configuration: Record<string, unknown>): SuiteEntry => ({
  ...expectHolds(system, configuration),
  expected: 'safe',
});

const expectHoldsReduced = (system: string, configuration: Record<string, unknown>): SuiteEntry => ({
  ...expectHolds(system, configuration),
  reduce: true,
});

/**
 * The correct systems, in configurations that each exercise a particular behaviour. Some options are terse:
 *
 * - `ballots: [2, 1]` and `campaigns: [2, 1, 0]` give the number of ballots or elections that each actor
 *   starts.
 * - `clients: 'wr,w'` means two clients, of which the first writes and then reads, and the second writes.
 * - `reconfigure: 'a2,a3'` names the acceptors after a reconfiguration.
 * - `memberships: 's1,s2,s3/s2,s3'` lists the successive sets of Raft servers.
 * - `window` is how far a leader may get ahead of the decided prefix of the log.
 * - `learning: 'distinguished'` means that acceptors send their votes to some learners or replicas only,
 *   which inform the others.
 * - `unrepaired` means that a crashed process never restarts.
 * - `election` is `timely` if timeouts are assumed to be accurate, and `asynchronous` if they may fire at any
 *   time.
 * - For locks, `attempts` says how often each client requests or renews a lease, `lease` is the length of a
 *   lease in clock ticks, and `time` the length of a run, in units of 2 or 3 ticks.
 */
export const correctEntries: readonly SuiteEntry[] = [
  // Lamport's abstract specifications.
  expectHolds('consensus', { values: 2 }),
  expectHolds('voting', { acceptors: 3, values: 2, ballots: 3 }),
  expectHolds('lamport-paxos', { acceptors: 3, values: 2, ballots: 2 }),
  expectHolds('lamport-paxos', { acceptors: 3, values: 2, ballots: 3 }),
  // With one acceptor or two, the only majority is the set of all acceptors.
  expectHolds('paxos', { acceptors: 1, proposers: 2, learners: 1, ballots: 2, crashes: 1 }),
  expectHolds('paxos', { acceptors: 2, proposers: 2, learners: 1, ballots: [2, 1], crashes: 1 }),
  // Learners, crashes, nacks and repeated ballots.
  expectHolds('paxos', { acceptors: 3, proposers: 2, learners: 1, ballots: 1, crashes: 1 }),
  expectHolds('paxos', { acceptors: 3, proposers: 2, learners: 2, ballots: 1, learning: 'distinguished' }),
  expectHolds('paxos', { acceptors: 3, proposers: 2, ballots: 1, crashes: 2 }),
  expectHolds('paxos', { acceptors: 3, proposers: 2, ballots: 1, crashes: 1, nacks: true }),
  expectHolds('paxos', { acceptors: 1, proposers: 2, ballots: 2, crashes: 1, nacks: true }),
  expectHolds('paxos', { acceptors: 3, proposers: 2, ballots: [2, 1] }),
  // With a distinguished proposer, a value is chosen and learned in every fair run.
  expectHolds('paxos', {
    acceptors: 1,
    proposers: 2,
    learners: 1,
    ballots: [2, 1],
    nacks: true,
    distinguishedProposer: true,
  }),
  // More proposers, and more acceptors.
  expectHolds('paxos', { acceptors: 3, proposers: 3, ballots: 1 }),
  expectHolds('paxos', { acceptors: 4, proposers: 2, ballots: 1 }),
  // Phase 2 quorums may be smaller than a majority if phase 1 needs all acceptors.
  expectHolds('paxos', {
    acceptors: 3,
    proposers: 2,
    ballots: 1,
    quorums: { phase1: [['a1', 'a2', 'a3']], phase2: [['a1'], ['a2'], ['a3']] },
  }),
  // Grid quorums, with two rows and two columns.
  expectHolds('paxos', {
    acceptors: 4,
    proposers: 2,
    ballots: 1,
    quorums: quorumSystemOf({
      grid: [
        ['a1', 'a2'],
        ['a3', 'a4'],
      ],
    }),
  }),
  // Weighted quorums, in which one acceptor counts twice.
  expectHolds('multi-paxos', {
    acceptors: 3,
    leaders: 2,
    slots: 1,
    quorums: quorumSystemOf({ weights: { a1: 2, a2: 1, a3: 1 }, phase2: 2 }),
  }),
  // Four acceptors with a learner and a crash.
  expectHoldsReduced('paxos', { acceptors: 4, proposers: 2, learners: 1, ballots: 1, crashes: 1 }),

  // Multi-Paxos with two leaders, first with a crash and then with a replica.
  expectHoldsReduced('multi-paxos', { acceptors: 3, leaders: 2, slots: 2, crashes: 1 }),
  expectHolds('multi-paxos', { acceptors: 2, leaders: 2, replicas: 1, slots: 2 }),
  // The window of slots advances, and nacks tell a leader that it has been deposed.
  expectHolds('multi-paxos', {
    acceptors: 1,
    leaders: 2,
    replicas: 2,
    slots: 2,
    window: 1,
    learning: 'distinguished',
    nacks: true,
    crashes: 1,
  }),
  // A promise reports proposals for two slots from different ballots.
  expectHolds('multi-paxos', { acceptors: 1, leaders: 2, slots: 2, ballots: [2, 1] }),
  // In the last of three ballots, two acceptors report different proposals.
  expectHolds('multi-paxos', { acceptors: 3, leaders: 2, slots: 1, ballots: [2, 1] }),

  // Clients wait for replies, and their histories must be linearizable. Reads bypass the log with a read
  // index (the slot that a replica must apply before it replies), except with `reads: 'log'`.
  expectHolds('multi-paxos', { acceptors: 1, replicas: 2, slots: 2, clients: 'wr,w' }),
  expectHolds('multi-paxos', {
    acceptors: 1,
    replicas: 2,
    slots: 1,
    clients: 'w,r',
    crashes: 1,
    nacks: true,
  }),
  expectHolds('multi-paxos', {
    acceptors: 1,
    replicas: 2,
    slots: 2,
    clients: 'w,r',
    crashes: 1,
    reads: 'log',
  }),
  // A read arrives at a leader that was deposed and leads again.
  expectHolds('multi-paxos', { acceptors: 1, replicas: 2, slots: 1, clients: 'w,r', ballots: [2, 1] }),
  // A read arrives before a new leader has re-proposed the slots beyond its window.
  expectHolds('multi-paxos', {
    acceptors: 1,
    replicas: 2,
    slots: 2,
    window: 1,
    clients: 'wwr',
    learning: 'distinguished',
  }),

  // Snapshots truncate the log: with three acceptors, with a crash when a single acceptor is a phase 2 quorum,
  // and with clients.
  expectHolds('multi-paxos', { acceptors: 3, replicas: 1, slots: 1, snapshots: true }),
  expectHolds('multi-paxos', {
    acceptors: 2,
    replicas: 1,
    slots: 2,
    snapshots: true,
    crashes: 1,
    quorums: { phase1: [['a1', 'a2']], phase2: [['a1'], ['a2']] },
  }),
  expectHolds('multi-paxos', { acceptors: 1, replicas: 2, slots: 1, snapshots: true, clients: 'w,r' }),

  // Leaders are elected with heartbeats and timeouts.
  expectHolds('multi-paxos', {
    acceptors: 1,
    slots: 1,
    ballots: [2, 1],
    crashes: 1,
    nacks: true,
    election: 'timely',
  }),
  expectHolds('multi-paxos', {
    acceptors: 1,
    replicas: 1,
    slots: 2,
    learning: 'distinguished',
    nacks: true,
    election: 'asynchronous',
  }),
  // Replicas fetch missing decisions from one another.
  expectHolds('multi-paxos', {
    acceptors: 1,
    leaders: 1,
    replicas: 2,
    slots: 2,
    snapshots: true,
    catchUp: true,
  }),

  // Reconfiguration.
  ...[
    // All acceptors are replaced, and a leader forgets the change in a crash. In the second entry, a leader
    // also starts another ballot.
    { acceptors: 1, slots: 3, window: 2, reconfigure: 'a2', crashes: 1, nacks: true },
    { acceptors: 1, slots: 2, window: 1, reconfigure: 'a2', crashes: 1, ballots: [2, 1] },
    // The acceptors change in a log that is truncated.
    { acceptors: 1, slots: 2, window: 1, reconfigure: 'a2', crashes: 1, snapshots: true },
  ].map((bounds) =>
    expectHolds('multi-paxos', { replicas: 1, commands: 1, learning: 'distinguished', ...bounds }),
  ),
  // Replicas hold votes for slots whose acceptors they do not know yet, and learn of the reconfiguration from
  // one another.
  expectHolds('multi-paxos', {
    acceptors: 1,
    leaders: 1,
    ballots: 2,
    replicas: 2,
    slots: 3,
    window: 1,
    commands: 1,
    reconfigure: 'a2',
    catchUp: true,
  }),
  // The acceptors change while clients write and read.
  expectHolds('multi-paxos', {
    acceptors: 1,
    leaders: 1,
    ballots: 2,
    replicas: 1,
    slots: 2,
    window: 2,
    clients: 'w,r',
    learning: 'distinguished',
    reconfigure: 'a2',
  }),
  expectHolds('multi-paxos', {
    acceptors: 1,
    replicas: 2,
    slots: 2,
    window: 1,
    commands: 1,
    clients: 'w,r',
    learning: 'distinguished',
    reconfigure: 'a2',
  }),
  // The roles are connected as in the store (store/src/node/runtime/roles.ts): each replica counts votes, and informs
  // the leader on its own node.
  expectHolds('multi-paxos', {
    acceptors: 1,
    replicas: 2,
    slots: 2,
    window: 1,
    commands: 1,
    reconfigure: 'a1,a2',
    snapshots: true,
    crashes: 1,
  }),

  // Timers alone restore progress if all earlier messages are lost: for single-decree Paxos, and for the log with
  // three acceptors, reads, elections, snapshots and a reconfiguration.
  expectHolds('paxos', { proposers: 1, learners: 2, learning: 'distinguished', crashes: 1, recovery: true }),
  expectHolds('paxos', { acceptors: 2, learners: 1, nacks: true, crashes: 1, recovery: true }),
  ...[
    { acceptors: 3, replicas: 1, slots: 1 },
    { replicas: 2, slots: 1, learning: 'distinguished', clients: 'w,r' },
    { leaders: 2, replicas: 1, slots: 1, nacks: true, election: 'asynchronous' },
    { replicas: 2, nacks: true, election: 'asynchronous', snapshots: true },
    { replicas: 2, window: 1, commands: 1, reconfigure: 'a2', snapshots: true },
  ].map((bounds) =>
    expectSafe('multi-paxos', { acceptors: 1, leaders: 1, crashes: 1, recovery: true, ...bounds }),
  ),

  // The plain roles, whose checks always include that recovery.
  { ...expectHolds('plain-multi-paxos', {}), symmetry: true },
  expectHolds('plain-multi-paxos', { leaders: 1, crashes: 1 }),
  expectHolds('plain-multi-paxos', { acceptors: 1, slots: 2, ballots: [2, 1] }),
  expectHolds('plain-multi-paxos', { acceptors: 1, slots: 2, window: 1, crashes: 1, skip: true }),
  expectHolds('plain-multi-paxos', { acceptors: 1, replicas: 2, skip: true }),
  expectHolds('plain-multi-paxos', {
    acceptors: 1,
    replicas: 2,
    slots: 2,
    window: 1,
    crashes: 1,
    nacks: true,
  }),
  expectHolds('plain-multi-paxos', {
    acceptors: 1,
    leaders: 1,
    replicas: 2,
    slots: 2,
    catchUp: true,
    crashes: 1,
    learning: 'distinguished',
  }),

  // Locks that expire. Clocks run at different rates, and a client renews its lease or requests the lock
  // again.
  expectHolds('locks', {}),
  expectHolds('locks', { attempts: [2, 1], time: 1 }),
  // A client relies on a lease for 2/3 of its length, rounded down. These lengths leave each of the three
  // possible remainders.
  expectHolds('locks', { lease: 2, time: 1 }),
  expectHolds('locks', { lease: 4 }),
  expectHolds('locks', { lease: 6 }),

  // Raft, with every server standing for election.
  expectHolds('raft', {}),
  // One server stands for election twice, and one server crashes.
  expectHolds('raft', { campaigns: [2, 1, 0], crashes: 1 }),
  // Four elections, as in Figure 8 of the Raft paper.
  expectHolds('raft', { campaigns: [2, 2, 0] }),
  // Logs with two entries.
  { ...expectHolds('raft', { campaigns: [1, 1, 0], entries: 2 }), symmetry: true },
  // Five servers, so that a majority is three.
  expectHoldsReduced('raft', { servers: 5, campaigns: [1, 1, 0, 0, 0] }),
  // With timely elections, a leader is eventually elected and commits.
  expectHolds('raft', { servers: 2, campaigns: 2, entries: 2, crashes: 1, election: 'timely' }),
  // With an even number of servers, the two halves must not both elect a leader.
  expectHolds('raft', { servers: 4, campaigns: [1, 1, 0, 0] }),
  // Raft's extensions, in configurations just large enough for each rule to fire. Larger configurations are
  // in test/spec/raft/extensions.slow.test.ts.
  expectHolds('raft', { campaigns: [1, 0, 0], entries: 2, memberships: 's1,s2,s3/s2,s3' }),
  expectHolds('raft', { campaigns: [2, 0, 0], snapshots: true, crashes: 1 }),
  expectHolds('raft', { servers: 2, preVote: true, queries: 1 }),
  // Two candidates compete while one server is not a member.
  expectSafe('raft', { servers: 4, campaigns: [1, 1, 0, 0], memberships: 's1,s2,s3/s1,s2,s3,s4' }),
  // Competing candidates ask for pre-votes.
  expectHolds('raft', { preVote: true, entries: 0 }),

  // One replicated log, with each of the three ways to decide its slots.
  expectHolds('replicated-log', { decider: 'single-server', replicas: 2, crashes: 1 }),
  expectHolds('replicated-log', { decider: 'single-decree', acceptors: 1, replicas: 1, crashes: 1 }),
  expectHolds('replicated-log', { decider: 'multi-paxos', acceptors: 2, replicas: 1, crashes: 1 }),
  // Unlike a single server, Paxos continues when a crashed process never comes back.
  ...(['single-decree', 'multi-paxos'] as const).map((decider) => ({
    ...expectHolds('replicated-log', {
      decider,
      acceptors: 3,
      replicas: 1,
      slots: 1,
      crashes: 1,
      unrepaired: true,
    }),
    symmetry: true,
  })),
];

/** Correct systems in configurations whose full search would take too long. Mutation testing omits them. */
export const largeEntries: readonly SuiteEntry[] = [
  // Five acceptors, as in many deployed clusters, with a learner and a crash.
  expectHoldsReduced('paxos', { acceptors: 5, proposers: 2, learners: 1, ballots: 1, crashes: 1 }),
  // All three servers stand for election, logs have two entries, and one server crashes.
  expectHoldsReduced('raft', { campaigns: [1, 1, 1], entries: 2, crashes: 1 }),
  // Two leaders compete for three acceptors, while two clients write.
  expectHoldsReduced('multi-paxos', {
    acceptors: 3,
    leaders: 2,
    replicas: 1,
    slots: 1,
    clients: 'w,w',
    reads: 'log',
    learning: 'distinguished',
  }),
  // A leader of three acceptors receives one client's command again, and the log is truncated.
  expectHoldsReduced('multi-paxos', { acceptors: 3, leaders: 1, replicas: 1, slots: 3, snapshots: true }),
  // One of three acceptors is replaced.
  expectHoldsReduced('multi-paxos', {
    acceptors: 3,
    replicas: 1,
    slots: 2,
    window: 1,
    commands: 1,
    learning: 'distinguished',
    reconfigure: 'a2,a3,a4',
  }),

  // Five acceptors, with two ballots and a learner.
  expectHoldsReduced('paxos', { acceptors: 5, proposers: 2, learners: 1, ballots: 1 }),
  // In the last of three ballots, a proposer must find the highest of three reports. The lemmas read all
  // promises, which would multiply the states.
  {
    ...expectHoldsReduced('paxos', { acceptors: 5, proposers: 2, ballots: [2, 1] }),
    properties: ['validity', 'agreement'],
  },
  // A majority of five acceptors confirms the leader before it answers a read.
  expectHoldsReduced('multi-paxos', { acceptors: 5, leaders: 1, replicas: 1, slots: 1, clients: 'w,r' }),
  // A read arrives at a deposed leader that still reaches two of the five acceptors. All runs of two leaders
  // would be too many, so each leader reaches only its own majority, and the majorities share a3.
  {
    ...expectSafe('multi-paxos', { acceptors: 5, leaders: 2, replicas: 2, slots: 1, clients: 'wr' }),
    hears: { a1: ['p1'], a2: ['p1'], a3: ['p1', 'p2'], a4: ['p2'], a5: ['p2'] },
    reduce: true,
  },
];

/**
 * Every mutant, in its smallest configuration. A mutant must be caught, unless its field `harmless` explains
 * why it violates no requirement. `demonstration` restricts the runs, if the mutant defines such a
 * restriction.
 */
export const mutantEntries: readonly SuiteEntry[] = systems.flatMap(({ name: system, mutants }) =>
  mutants.map(({ name, harmless, smallest }) => ({
    system,
    configuration: smallest,
    mutant: name,
    demonstration: true,
    expected: harmless === undefined ? 'caught' : 'harmless',
  })),
);

/**
 * A replicated log on a single server, as a contrast to Paxos. It is not a mutant, since all of its rules are
 * correct, but it must be caught: one crash that is never repaired stops the log for good.
 */
export const singleServerEntries: readonly SuiteEntry[] = [
  {
    ...expectHolds('replicated-log', { decider: 'single-server', replicas: 1, crashes: 1, unrepaired: true }),
    expected: 'caught',
  },
];
