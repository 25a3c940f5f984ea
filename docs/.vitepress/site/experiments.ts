import type { CheckSpec } from '../../../src/runs/check-spec.ts';

/** A thing to try on a page: a check, and perhaps the same with one rule taken away. */
export interface Experiment {
  readonly title: string;
  /** With every rule in place; absent where only the broken one is of interest. */
  readonly whole?: CheckSpec;
  readonly broken?: CheckSpec;
  /** What is taken away, as a button says it. */
  readonly without?: string;
}

type Configuration = Record<string, number | number[] | boolean | string>;

const three: Configuration = { acceptors: 3, proposers: 2, ballots: 1 };
const threeWithCrash: Configuration = { ...three, crashes: 1 };
const threeBallots: Configuration = { acceptors: 3, proposers: 2, ballots: [1, 2] };

/** Paxos within these bounds, and the same with a mutant's rule in place of the right one. */
const paxosWithout = (
  mutant: string,
  configuration: Configuration,
): Pick<Experiment, 'whole' | 'broken'> => ({
  whole: { system: 'paxos', configuration },
  broken: { system: 'paxos', configuration, mutant },
});

/** What breaks only where there are too many runs to look at all of them: those that the gallery names. */
const demonstration = (mutant: string): Pick<Experiment, 'broken'> => ({
  broken: { system: 'paxos', mutant },
});

/** The log within the bounds in which a mutant shows, and the mutant there. */
const logWithout = (mutant: string, configuration: Configuration): Pick<Experiment, 'whole' | 'broken'> => ({
  whole: { system: 'multi-paxos', configuration },
  broken: { system: 'multi-paxos', configuration, mutant },
});

const aClientReads: Configuration = { acceptors: 1, leaders: 2, replicas: 2, slots: 1, clients: 'w,r' };
const neverRepaired: Configuration = { slots: 1, crashes: 1, unrepaired: true };

/** Every experiment of the site, by the name that its page calls it by. */
export const experiments = {
  paxos: {
    title: 'Paxos: three acceptors, two proposers, one ballot each',
    whole: { system: 'paxos', configuration: three },
  },
  everything: {
    title: 'Paxos with a learner and a crash',
    whole: { system: 'paxos', configuration: { ...three, learners: 1, crashes: 1 } },
  },
  'one-acceptor': {
    title: 'One acceptor, which may stop',
    broken: { system: 'docs/reading/one-acceptor.ts' },
  },
  'first-come': {
    title: 'Three acceptors, each votes once; one may stop',
    broken: { system: 'docs/reading/first-come.ts' },
  },
  'every-proposal': {
    title: 'Three acceptors that vote for every proposal; one may stop',
    broken: { system: 'docs/reading/every-proposal.ts' },
  },
  halves: {
    title: 'What makes a quorum: two acceptors',
    without: 'Half is a quorum',
    ...paxosWithout('half-is-a-quorum', { acceptors: 2, proposers: 2, ballots: 1 }),
  },
  apart: {
    title: 'Must the quorums of the two phases meet?',
    without: 'The quorums need not meet',
    ...paxosWithout('quorums-apart', three),
  },
  unasked: { title: 'Numbers, and nobody is asked first', broken: { system: 'docs/reading/unasked.ts' } },
  'own-value': {
    title: 'The proposer takes the value that is reported',
    without: 'Bo ignores the reports',
    ...paxosWithout('own-value', three),
  },
  'highest-value': {
    title: 'Of several values reported, that of the highest ballot',
    without: 'The first report wins',
    ...paxosWithout('first-reported', threeBallots),
  },
  'most-often': { title: 'The value that is reported most often', ...demonstration('most-often-reported') },
  'keeps-promise': {
    title: 'An acceptor accepts nothing below its promise',
    without: 'Servers break their promises',
    ...paxosWithout('accepts-lower', three),
  },
  'promise-durable': {
    title: 'A promise survives a crash',
    without: 'The promise is forgotten',
    ...paxosWithout('promise-not-durable', threeWithCrash),
  },
  'accepted-durable': {
    title: 'What was accepted survives a crash',
    without: 'The vote is forgotten',
    ...paxosWithout('accepted-not-durable', threeWithCrash),
  },
  'write-first': {
    title: 'First to the disk, then to the network',
    without: 'The reply comes first',
    ...paxosWithout('send-before-write', threeWithCrash),
  },
  'ballot-reused': {
    title: 'A proposer never uses a ballot twice',
    without: 'The ballot is forgotten',
    ...paxosWithout('ballot-reused', threeWithCrash),
  },
  'shared-ballots': {
    title: 'A ballot belongs to one proposer',
    without: 'Two share a ballot',
    ...paxosWithout('shared-ballots', three),
  },
  'counted-twice': {
    title: 'The proposer counts acceptors',
    without: 'Messages are counted',
    ...paxosWithout('promise-counted-twice', three),
  },
  'old-promises': {
    title: 'Promises count for the ballot that they were given to',
    without: 'Old promises count',
    ...paxosWithout('old-promises-kept', { acceptors: 3, proposers: 2, ballots: [2, 1] }),
  },
  literal: {
    title: 'Accepting a ballot also promises it',
    without: 'Accepting promises nothing',
    ...paxosWithout('accepting-is-no-promise', threeBallots),
  },
  'literal-highest': {
    title: 'Accepting promises nothing, and the highest-numbered proposal is remembered',
    broken: { system: 'paxos', configuration: threeBallots, mutant: 'accepting-is-no-promise-highest' },
  },
  'believes-one': {
    title: 'A learner waits for a quorum of votes',
    without: 'One vote suffices',
    ...paxosWithout('learner-believes-one', { acceptors: 3, proposers: 2, learners: 1, ballots: 1 }),
  },
  'one-ballot': {
    title: 'A learner adds up votes of one ballot',
    without: 'Votes of any ballots add up',
    ...paxosWithout('learner-counts-values', { acceptors: 3, proposers: 2, learners: 1, ballots: 1 }),
  },
  announced: {
    title: 'A value is announced when it is chosen',
    without: 'Announced after phase 1',
    ...paxosWithout('announced-after-phase-1', { acceptors: 3, proposers: 1, learners: 1, ballots: 1 }),
  },
  duel: { title: 'Two proposers, two ballots each', broken: { system: 'docs/reading/duel.ts' } },
  log: {
    title: 'A log of two slots, two leaders, two commands',
    whole: { system: 'multi-paxos', configuration: { acceptors: 3, leaders: 2, slots: 2, commands: 2 } },
  },
  'phase-1-once': {
    title: 'A new leader asks before it proposes',
    without: 'Phase 1 is skipped',
    ...logWithout('phase-1-skipped', { acceptors: 3, leaders: 2, slots: 2, commands: 2 }),
  },
  gaps: {
    title: 'Commands are applied without gaps',
    without: 'Gaps are skipped',
    ...logWithout('gap-applied', { acceptors: 1, leaders: 1, replicas: 1, slots: 2, commands: 2 }),
  },
  twice: {
    title: 'A command takes effect once',
    without: 'Each copy is applied',
    ...logWithout('applied-twice', { acceptors: 1, leaders: 1, replicas: 1, slots: 2, commands: 1 }),
  },
  'read-confirmed': {
    title: 'A leader asks whether it has been deposed before it serves a read',
    without: 'The leader trusts itself',
    whole: { system: 'multi-paxos', configuration: aClientReads },
    // What a client sees of it; the leader's own record is wrong sooner.
    broken: {
      system: 'multi-paxos',
      configuration: aClientReads,
      mutant: 'read-not-confirmed',
      properties: ['linearizable'],
    },
  },
  'read-applied': {
    title: 'A replica answers a read when it has applied the log that far',
    without: 'The replica answers at once',
    ...logWithout('read-at-any-replica', aClientReads),
  },
  truncated: {
    title: 'An acceptor that has forgotten slots says so',
    without: 'It says "nothing accepted"',
    ...logWithout('truncated-as-new', { acceptors: 1, leaders: 2, replicas: 1, slots: 1, snapshots: true }),
  },
  'change-at-once': {
    title: 'A change of the acceptors is in force a window later',
    without: 'The change applies at once',
    ...logWithout('change-at-once', {
      acceptors: 1,
      leaders: 2,
      replicas: 1,
      slots: 3,
      window: 2,
      commands: 1,
      reconfigure: 'a2',
      learning: 'distinguished',
    }),
  },
  'decision-in-reach': {
    title: 'A crash that is never repaired: can something still be decided?',
    without: 'One server decides',
    whole: { system: 'replicated-log', configuration: { decider: 'multi-paxos', ...neverRepaired } },
    broken: { system: 'replicated-log', configuration: { decider: 'single-server', ...neverRepaired } },
  },
  'two-phase-commit': {
    title: 'Two-phase commit with a coordinator that may crash, and comes back',
    without: 'It never comes back',
    whole: { system: 'docs/examples/two-phase-commit.ts' },
    broken: { system: 'docs/examples/two-phase-commit-unrepaired.ts' },
  },
} satisfies Record<string, Experiment>;
