import { type Report, unreached } from '../../../model-check/index.ts';
import { quorumSystemOf } from '../../../spec/index.ts';
import { type Recipe, systems } from '../registry.ts';

/** One line of the suite: what to check, and the expected result. */
export interface SuiteEntry extends Recipe {
  /**
   * - `holds`: every property holds, every applicable coverage goal is reached, and every rule that can fire does.
   * - `safe`: no property is violated. The configuration may be too small for some goals and rules.
   * - `caught`: a requirement is violated.
   * - `harmless`: every requirement holds, whatever becomes of the lemmas.
   */
  readonly expected: 'holds' | 'safe' | 'caught' | 'harmless';
  /** Restricts the correct system to the runs in which each actor receives only these requests. */
  readonly hears?: Readonly<Record<string, readonly string[]>>;
  /** Whether one state of each orbit is explored only. */
  readonly symmetry?: boolean;
}

/**
 * Where the suite gives up, since a changed rule may let a system grow forever: in states, and in seconds. The largest entry has 3.1 million
 * states, in 10 s.
 */
export const LIMITS = { maxStates: 5_000_000, timeLimit: 120 };

const holds = (system: string, configuration: Record<string, unknown>): SuiteEntry => ({
  system,
  configuration,
  mutant: null,
  expected: 'holds',
});

const safe = (system: string, configuration: Record<string, unknown>): SuiteEntry => ({
  ...holds(system, configuration),
  expected: 'safe',
});

/** The unbroken systems, in configurations that are each there for a reason. */
export const soundEntries: readonly SuiteEntry[] = [
  holds('consensus', { values: 2 }),
  holds('voting', { acceptors: 3, values: 2, ballots: 3 }),
  holds('lamport-paxos', { acceptors: 3, values: 2, ballots: 2 }),
  holds('lamport-paxos', { acceptors: 3, values: 2, ballots: 3 }),
  // One acceptor, and the smallest even number: majorities are all of them.
  holds('paxos', { acceptors: 1, proposers: 2, learners: 1, ballots: 2, crashes: 1 }),
  holds('paxos', { acceptors: 2, proposers: 2, learners: 1, ballots: [2, 1], crashes: 1 }),
  holds('paxos', { acceptors: 3, proposers: 2, learners: 1, ballots: 1, crashes: 1 }),
  holds('paxos', { acceptors: 3, proposers: 2, learners: 2, ballots: 1, learning: 'distinguished' }),
  holds('paxos', { acceptors: 3, proposers: 2, ballots: 1, crashes: 2 }),
  holds('paxos', { acceptors: 3, proposers: 2, ballots: 1, crashes: 1, nacks: true }),
  holds('paxos', { acceptors: 1, proposers: 2, ballots: 2, crashes: 1, nacks: true }),
  holds('paxos', { acceptors: 3, proposers: 2, ballots: [2, 1] }),
  // With one distinguished proposer a value is chosen, and learned, in every fair run.
  holds('paxos', {
    ...{ acceptors: 1, proposers: 2, learners: 1, ballots: [2, 1] },
    ...{ nacks: true, distinguishedProposer: true },
  }),
  holds('paxos', { acceptors: 3, proposers: 3, ballots: 1 }),
  holds('paxos', { acceptors: 4, proposers: 2, ballots: 1 }),
  // Phase 2 quorums smaller than a majority, paid for by phase 1 quorums of all.
  holds('paxos', {
    acceptors: 3,
    proposers: 2,
    ballots: 1,
    quorums: { phase1: [['a1', 'a2', 'a3']], phase2: [['a1'], ['a2'], ['a3']] },
  }),
  // A grid of two rows and two columns; an acceptor that counts for two.
  holds('paxos', {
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
  holds('multi-paxos', {
    acceptors: 3,
    leaders: 2,
    slots: 1,
    quorums: quorumSystemOf({ weights: { a1: 2, a2: 1, a3: 1 }, phase2: 2 }),
  }),
  holds('paxos', { acceptors: 4, proposers: 2, learners: 1, ballots: 1, crashes: 1 }),
  // The log: two leaders and a crash; a replica; a window that moves, and leaders that learn that they are deposed.
  holds('multi-paxos', { acceptors: 3, leaders: 2, slots: 2, crashes: 1 }),
  holds('multi-paxos', { acceptors: 2, leaders: 2, replicas: 1, slots: 2 }),
  holds('multi-paxos', {
    acceptors: 1,
    leaders: 2,
    replicas: 2,
    slots: 2,
    window: 1,
    learning: 'distinguished',
    nacks: true,
    crashes: 1,
  }),
  // Two slots reported from different ballots.
  holds('multi-paxos', { acceptors: 1, leaders: 2, slots: 2, ballots: [2, 1] }),
  // A leader that is asked for the command of one client again after that of another.
  holds('multi-paxos', { acceptors: 1, leaders: 1, replicas: 1, slots: 3 }),
  // Three ballots: in the last, two acceptors report different proposals.
  holds('multi-paxos', { acceptors: 3, leaders: 2, slots: 1, ballots: [2, 1] }),
  // Clients that wait for answers, and histories that have to be linearizable: reads by index, and by the log.
  holds('multi-paxos', { acceptors: 1, replicas: 2, slots: 2, clients: 'wr,w' }),
  holds('multi-paxos', { acceptors: 1, replicas: 2, slots: 1, clients: 'w,r', crashes: 1, nacks: true }),
  holds('multi-paxos', { acceptors: 1, replicas: 2, slots: 2, clients: 'w,r', crashes: 1, reads: 'log' }),
  // A command that is chosen again after the next one of its client.
  holds('multi-paxos', { acceptors: 1, replicas: 1, slots: 3, clients: 'ww' }),
  // Leaders that need more than one acceptor to confirm them.
  holds('multi-paxos', {
    acceptors: 2,
    replicas: 1,
    slots: 1,
    clients: 'w,r',
    quorums: { phase1: [['a1'], ['a2']], phase2: [['a1', 'a2']] },
  }),
  // And one of them in particular: the other has no vote.
  holds('multi-paxos', {
    acceptors: 2,
    replicas: 2,
    slots: 1,
    clients: 'w,r',
    quorums: { phase1: [['a1', 'a2'], ['a2']], phase2: [['a2']] },
  }),
  // Reads of a leader that was deposed, and leads again; of two clients; and two of one client.
  holds('multi-paxos', { acceptors: 1, replicas: 2, slots: 1, clients: 'w,r', ballots: [2, 1] }),
  holds('multi-paxos', {
    ...{ acceptors: 2, leaders: 1, replicas: 1, slots: 1, clients: 'w,r,r' },
    quorums: { phase1: [['a1'], ['a2']], phase2: [['a1', 'a2']] },
  }),
  holds('multi-paxos', { acceptors: 1, replicas: 2, slots: 1, clients: 'w,rr' }),
  // A read while a new leader has yet to propose again what lies beyond its window.
  holds('multi-paxos', {
    ...{ acceptors: 1, replicas: 2, slots: 2, window: 1 },
    ...{ clients: 'wwr', learning: 'distinguished' },
  }),
  // A log that is truncated: with replicas that are behind, with a crash where one acceptor decides, with clients.
  holds('multi-paxos', { acceptors: 1, replicas: 2, slots: 2, snapshots: true }),
  holds('multi-paxos', { acceptors: 1, leaders: 1, replicas: 1, slots: 3, snapshots: true }),
  holds('multi-paxos', { acceptors: 3, replicas: 1, slots: 1, snapshots: true }),
  holds('multi-paxos', {
    acceptors: 2,
    replicas: 1,
    slots: 2,
    snapshots: true,
    crashes: 1,
    quorums: { phase1: [['a1', 'a2']], phase2: [['a1'], ['a2']] },
  }),
  holds('multi-paxos', { acceptors: 1, replicas: 2, slots: 1, snapshots: true, clients: 'w,r' }),
  // Who leads, by heartbeats and time-outs; and replicas that get from one another what they lack.
  holds('multi-paxos', {
    acceptors: 1,
    slots: 1,
    ballots: [2, 1],
    crashes: 1,
    nacks: true,
    election: 'timely',
  }),
  holds('multi-paxos', {
    acceptors: 1,
    replicas: 1,
    slots: 2,
    learning: 'distinguished',
    nacks: true,
    election: 'asynchronous',
  }),
  holds('multi-paxos', { acceptors: 1, leaders: 1, replicas: 2, slots: 2, snapshots: true, catchUp: true }),
  // Acceptors that change: all of them and with a leader that forgets it, and begins another ballot; one of two; in a log that is truncated.
  ...[
    { acceptors: 1, slots: 3, window: 2, reconfigure: 'a2', crashes: 1, nacks: true },
    { acceptors: 1, slots: 2, window: 1, reconfigure: 'a2', crashes: 1, ballots: [2, 1] },
    { acceptors: 2, slots: 2, window: 1, reconfigure: 'a2,a3' },
    { acceptors: 1, slots: 2, window: 1, reconfigure: 'a2', crashes: 1, snapshots: true },
  ].map((bounds) => holds('multi-paxos', { replicas: 1, commands: 1, learning: 'distinguished', ...bounds })),
  // Replicas that hold votes for slots whose acceptors they do not know yet, and learn of the change from one another.
  holds('multi-paxos', {
    ...{ acceptors: 1, leaders: 1, ballots: 2, replicas: 2, slots: 3, window: 1, commands: 1 },
    ...{ reconfigure: 'a2', catchUp: true },
  }),
  // The same while clients write and read.
  holds('multi-paxos', {
    ...{ acceptors: 1, leaders: 1, ballots: 2, replicas: 1, slots: 2, window: 2 },
    ...{ clients: 'w,r', learning: 'distinguished', reconfigure: 'a2' },
  }),
  holds('multi-paxos', {
    acceptors: 1,
    replicas: 2,
    slots: 2,
    window: 1,
    clients: 'w,r',
    learning: 'distinguished',
    reconfigure: 'a2',
  }),
  // As nodes are connected (src/store/node/roles.ts): each replica counts votes, and informs the leader next to it.
  holds('multi-paxos', {
    acceptors: 1,
    replicas: 2,
    slots: 2,
    window: 1,
    commands: 1,
    reconfigure: 'a1,a2',
    snapshots: true,
    crashes: 1,
  }),
  // Locks that expire: clocks of different rates, and a client that renews its lease, or asks again.
  holds('locks', {}),
  holds('locks', { attempts: [2, 1], time: 1 }),
  // Other lease lengths, so that the client's safety margin is rounded in each of the three ways.
  holds('locks', { lease: 2, time: 1 }),
  holds('locks', { lease: 4 }),
  holds('locks', { lease: 6 }),
  // Raft: all servers stand for election; one does twice, and one crashes; four elections, as in the paper's Figure 8; logs of two entries;
  // a majority of three. And a leader that is elected, and commits.
  holds('raft', {}),
  holds('raft', { campaigns: [2, 1, 0], crashes: 1 }),
  holds('raft', { campaigns: [2, 2, 0] }),
  { ...holds('raft', { campaigns: [1, 1, 0], entries: 2 }), symmetry: true },
  holds('raft', { servers: 5, campaigns: [1, 1, 0, 0, 0] }),
  holds('raft', { servers: 2, campaigns: 2, entries: 2, crashes: 1, election: 'timely' }),
  // An even cluster, in which two halves must not both elect a leader.
  holds('raft', { servers: 4, campaigns: [1, 1, 0, 0] }),
  // Its extensions, just large enough for each rule: test/spec/raft/extensions.nightly.test.ts has more.
  holds('raft', { campaigns: [1, 0, 0], entries: 2, memberships: 's1,s2,s3/s2,s3' }),
  holds('raft', { campaigns: [2, 0, 0], snapshots: true, crashes: 1 }),
  holds('raft', { servers: 2, preVote: true, queries: 1 }),
  // Rival candidates next to a server that is not a member, and rival candidates that ask for pre-votes.
  safe('raft', { servers: 4, campaigns: [1, 1, 0, 0], memberships: 's1,s2,s3/s1,s2,s3,s4' }),
  holds('raft', { preVote: true, entries: 0 }),
  // The same log over whatever decides; what a single server cannot do, Paxos can: continue without a process that never comes back.
  holds('replicated-log', { decider: 'single-server', replicas: 2, crashes: 1 }),
  holds('replicated-log', { decider: 'single-decree', acceptors: 1, replicas: 1, crashes: 1 }),
  holds('replicated-log', { decider: 'multi-paxos', acceptors: 2, replicas: 1, crashes: 1 }),
  ...(['single-decree', 'multi-paxos'] as const).map((decider) => ({
    ...holds('replicated-log', {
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

/** The broken variants, each in its smallest configuration. */
export const mutantEntries: readonly SuiteEntry[] = systems.flatMap(({ name: system, mutants }) =>
  mutants.map(({ name, harmless, smallest }) => ({
    system,
    configuration: smallest,
    mutant: name,
    demonstration: true,
    expected: harmless === undefined ? 'caught' : 'harmless',
  })),
);

/** No rule of it is broken, but one crash that is never repaired ends it. */
export const foilEntries: readonly SuiteEntry[] = [
  {
    ...holds('replicated-log', { decider: 'single-server', replicas: 1, crashes: 1, unrepaired: true }),
    expected: 'caught',
  },
];

/** What is wrong with the outcome of an entry; nothing if all is as expected. */
export function failures({ expected, hears }: SuiteEntry, report: Report): string[] {
  const requirements = report.properties.filter(({ kind }) => kind === 'requirement');
  const broken = report.properties.filter(({ verdict }) => verdict === 'violated');
  if (expected === 'caught') {
    const caught = requirements.some(({ verdict }) => verdict === 'violated');
    return caught ? [] : ['no requirement is found violated: the checker would not notice this mistake'];
  }
  const wrong = expected === 'harmless' ? broken.filter(({ kind }) => kind === 'requirement') : broken;
  // A harmless mutant may break a lemma, so that its verdict does not say whether the other states were explored.
  // A report on restricted runs always counts as stopped. Its search is finished if no state is left to expand.
  const isFinished = hears ? report.frontier === 0 : report.stopped === null;
  const undecided = !isFinished && wrong.length === 0 ? [`not finished: ended by ${report.stopped}`] : [];
  const missed = expected === 'holds' ? unreached(report) : [];
  return [...undecided, ...wrong.map(({ name }) => `${name} is violated`), ...missed];
}
