import { z } from 'zod';
import type { ActorId, Ballot } from './ballot.ts';
import { majorities, QuorumSystem, quorumProblem } from './quorum.ts';

const many = (what: string) => `${what}s`.replace(/shs$/, 'shes').replace(/ys$/, 'ies');

/** A count with its noun: `1 crash`, `2 crashes`. */
export function plural(count: number, what: string): string {
  return `${count} ${count === 1 ? what : many(what)}`;
}

/** An integer number of `what`, within bounds. */
export const count = (what: string, least: number, most: number) =>
  z
    .int({ error: `expected a whole number of ${many(what)}` })
    .min(least, { error: `expected at least ${plural(least, what)}` })
    .max(most, { error: `expected at most ${plural(most, what)}` });

/** A bounded configuration of single-decree Paxos: the number of actors in each role, and the faults allowed. */
export const PaxosConfiguration = z
  .strictObject({
    acceptors: count('acceptor', 1, 9).default(3).describe('number of acceptors'),
    proposers: count('proposer', 1, 9).default(2).describe('number of proposers'),
    learners: count('learner', 0, 9).default(0).describe('number of learners'),
    ballots: z
      .union([count('ballot', 1, 99), z.array(count('ballot', 1, 99))], {
        error: 'expected a whole number of ballots, or one for each proposer',
      })
      .default(1)
      .describe('ballots of each proposer: one limit for all (2), or one for each (2,1)'),
    values: count('value', 1, 9)
      .optional()
      .describe('number of values; proposer i proposes value i mod n (default: one for each proposer)'),
    crashes: count('crash', 0, 9).default(0).describe('crashes in one run, of any process'),
    quorums: QuorumSystem.optional().describe(
      'JSON file: {"phase1": [["a1", "a2"], ...], "phase2": [...]}, {"grid": [["a1", "a2"], ...]} or {"weights": {"a1": 2, ...}} (default: majorities)',
    ),
    allowDisjointQuorums: z
      .boolean()
      .default(false)
      .describe('accept phase 1 and phase 2 quorums without a common acceptor, to see what goes wrong'),
    learning: z
      .enum(['all', 'distinguished'])
      .default('all')
      .describe('which learners receive the votes; distinguished ones inform the others'),
    distinguished: count('distinguished learner', 1, 9)
      .optional()
      .describe('number of distinguished learners (default: 1)'),
    nacks: z.boolean().default(false).describe('acceptors answer requests that they refuse'),
    distinguishedProposer: z
      .boolean()
      .optional()
      .describe(
        'p1 begins a ballot only when it has none in progress; also checks that a value is chosen eventually',
      ),
  })
  .check(({ value, issues }) => {
    // Intersection cannot be checked on malformed quorums.
    if (issues.length > 0) return;
    const problem = (path: (string | number)[], input: unknown, message: string) =>
      issues.push({ code: 'custom', path, input, message });
    if (Array.isArray(value.ballots) && value.ballots.length !== value.proposers) {
      problem(['ballots'], value.ballots, `expected one number for each of the ${value.proposers} proposers`);
    }
    if (value.learning === 'all' && value.distinguished !== undefined) {
      problem(
        ['distinguished'],
        value.distinguished,
        'expected none, since learning is "all": learners are distinguished where learning is "distinguished"',
      );
    }
    const distinguished = value.distinguished ?? 1;
    if (value.learning === 'distinguished' && distinguished > value.learners) {
      problem(
        ['learners'],
        value.learners,
        `expected at least ${plural(distinguished, 'learner')}, as many as are distinguished`,
      );
    }
    const { quorums, acceptors, allowDisjointQuorums } = value;
    const wrong = quorums && quorumProblem(quorums, names('a', acceptors), allowDisjointQuorums);
    if (wrong) problem(['quorums', ...wrong.path], wrong.input, wrong.message);
  });
export type PaxosConfiguration = z.infer<typeof PaxosConfiguration>;

/** A configuration in explicit form: the names of the actors, and the value of each proposer. */
export interface Topology {
  readonly acceptors: readonly ActorId[];
  readonly proposers: readonly ActorId[];
  readonly learners: readonly ActorId[];
  readonly quorums: QuorumSystem;
  /** The learners that acceptors send their votes to. */
  readonly voteRecipients: readonly ActorId[];
  /** By proposer: the value it would like to have chosen, and the highest round in which it may start a ballot. */
  readonly values: Readonly<Record<ActorId, string>>;
  readonly bounds: Readonly<Record<ActorId, number>>;
  /** Every ballot that may be started, from the lowest. */
  readonly ballots: readonly Ballot[];
  /** The number of crashes in one run, at most. */
  readonly crashes: number;
  /** Whether acceptors answer requests that they refuse. */
  readonly nacks: boolean;
}

/** The actors of a configuration: a1, a2, ...; p1, p2, ...; l1, l2, ...; values v1, v2, ... */
export function topologyOf(written: z.input<typeof PaxosConfiguration>): Topology {
  const configuration = PaxosConfiguration.parse(written);
  const acceptors = names('a', configuration.acceptors);
  const proposers = names('p', configuration.proposers);
  const learners = names('l', configuration.learners);
  const values = configuration.values ?? configuration.proposers;
  return {
    acceptors,
    proposers,
    learners,
    quorums: configuration.quorums ?? majorities(acceptors),
    voteRecipients:
      configuration.learning === 'all' ? learners : learners.slice(0, configuration.distinguished ?? 1),
    values: Object.fromEntries(proposers.map((id, at) => [id, `v${(at % values) + 1}`])),
    ...ballotsOf(proposers, configuration.ballots),
    crashes: configuration.crashes,
    nacks: configuration.nacks,
  };
}

/** The ballots that proposers may start, and the bound of each proposer, given one bound for all or one for each. */
export function ballotsOf(
  proposers: readonly ActorId[],
  written: number | readonly number[],
): Pick<Topology, 'bounds' | 'ballots'> {
  const bound = (at: number) => (typeof written === 'number' ? written : (written[at] ?? 0));
  const rounds = Math.max(...proposers.map((_, at) => bound(at)));
  return {
    bounds: Object.fromEntries(proposers.map((id, at) => [id, bound(at)])),
    ballots: Array.from({ length: rounds }, (_, at) => at + 1).flatMap((round) =>
      proposers.filter((_, at) => round <= bound(at)).map((proposer) => ({ round, proposer })),
    ),
  };
}

/** The recipients of a learner's announcement: the other learners if it is the distinguished one, else nobody. */
export function announcesTo(
  { learners, voteRecipients }: Pick<Topology, 'learners' | 'voteRecipients'>,
  id: ActorId,
): ActorId[] {
  return voteRecipients.includes(id) ? learners.filter((other) => !voteRecipients.includes(other)) : [];
}

/** @deprecated Use `Topology`. */
export type Cast = ReturnType<typeof castOf>;

/** @deprecated Use `topologyOf`, in which `toldOfVotes` is `voteRecipients`. */
export function castOf(configuration: PaxosConfiguration) {
  const topology = topologyOf(configuration);
  return { ...topology, toldOfVotes: topology.voteRecipients };
}

/** `count` names: a1, a2, ... */
export function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, at) => `${prefix}${at + 1}`);
}
