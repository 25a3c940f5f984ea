/**
 * Other names for the actors, values and ballots of a configuration, in the same order. The protocol is a function of this order; a program
 * that depends on anything else has a mistake in how it represents them.
 */
import type { Ballot, Topology } from '../../../spec/index.ts';
import type { LogTopology } from '../../../spec/log/configuration.ts';
import { decodeCommand, encodeCommand } from '../../../spec/log/state-machine.ts';

export interface Labels {
  /** What is different, in words. */
  readonly about: string;
  /** Names of actors, and values, by their usual ones. */
  readonly texts: ReadonlyMap<string, string>;
  round(usual: Ballot): number;
  /** The ballots that proposers begin, more than any configuration explores: those of the first rounds. */
  readonly beginnings: readonly Ballot[];
  /** The number of these rounds. */
  readonly rounds: number;
}

/** Rounds that a proposer may need beyond the bounds, to show that it makes progress. */
const MORE_ROUNDS = 8;

/** The usual names, by kind: proposers or leaders, acceptors, learners or replicas, clients, and values. */
export interface Names {
  readonly proposers: readonly string[];
  readonly acceptors: readonly string[];
  readonly learners: readonly string[];
  readonly values: readonly string[];
  /** The highest round of a ballot that is explored. */
  readonly highest: number;
  /** Whether ballots of one round keep one round: a leader that obeys another begins in the next. */
  readonly election?: boolean;
}

/** A value with other labels in it, wherever they are: also as the names of fields. */
export function relabelled<T>(value: T, labels: Pick<Labels, 'texts' | 'round'>): T {
  const { texts } = labels;
  const rename = (part: unknown): unknown => {
    if (typeof part === 'string') return texts.get(part) ?? part;
    if (Array.isArray(part)) return part.map(rename);
    if (typeof part !== 'object' || part === null) return part;
    const fields = Object.entries(part).map(([name, each]) => [texts.get(name) ?? name, rename(each)]);
    const renamed = Object.fromEntries(fields);
    return 'round' in part && 'proposer' in part
      ? { ...renamed, round: labels.round(part as unknown as Ballot) }
      : renamed;
  };
  return rename(value) as T;
}

/** Rounds whose order as text is the reverse, whatever their number of digits is padded to. */
const REVERSED_AS_TEXT = [9, 80, 700, 6000, 50_000];
/** A multiple of 2^31, 1000 and 3, below 2^40: clocks count milliseconds in this range. */
const LARGE = 2 ** 31 * 375;
/** Rounds whose order is the reverse modulo 2^32, a smaller power of 2, 1000, 100, 60 or 10, and in signed integers of 32 bits. */
const REVERSED_AS_REMAINDERS = [LARGE - 1, 2 * LARGE + 5, 4 * LARGE];

/** Values that may be mistaken for none, or for one another. */
const VALUES = [
  ['', '0', '00', '0.0'],
  ['null', 'false', 'undefined', 'None'],
  ['__proto__', 'constructor', 'é', 'e\u0301'],
];
/** Keys that every object of JavaScript inherits, and others; sorted. (No actor of ours can have the name __proto__.) */
const INHERITED = [
  ...['constructor', 'hasOwnProperty', 'isPrototypeOf', 'propertyIsEnumerable', 'toLocaleString'],
  ...['toString', 'valueOf', 'été', 'être'],
];

/**
 * The labels with which programs are tried.
 *
 * @param counting whether a program chooses rounds itself: it is to reach them by beginning ballots
 */
export function labelsFor(names: Names, counting: boolean): Labels[] {
  const { proposers } = names;
  /** The index of a ballot in their order, from 0. */
  const place = ({ round, proposer }: Ballot) =>
    names.election ? round - 1 : (round - 1) * proposers.length + proposers.indexOf(proposer);
  const among = (rounds: readonly number[]) => (ballot: Ballot) => {
    const at = place(ballot);
    return rounds[at] ?? (rounds.at(-1) as number) + at;
  };
  const texts = (values: readonly string[], acceptors: readonly string[]) =>
    new Map([
      ...byPlace(proposers, longerFirst(proposers)),
      ...byPlace(names.acceptors, acceptors),
      ...byPlace(names.learners, longerFirst(names.learners)),
      ...byPlace(names.values, values),
    ]);
  const [empty = [], words = [], keys = []] = VALUES;
  const rounds = Array.from({ length: names.highest + MORE_ROUNDS }, (_, at) => at + 1);
  const ballots = rounds.flatMap((round) => proposers.map((proposer) => ({ round, proposer })));
  const labels: Omit<Labels, 'beginnings' | 'rounds'>[] = [
    {
      about: counting ? 'rounds from 9 to 10' : 'rounds of 1 to 4 digits',
      texts: texts(empty, longerFirst(names.acceptors)),
      round: among(counting ? [9] : REVERSED_AS_TEXT),
    },
    {
      about: 'names of several lengths',
      texts: texts(words, INHERITED),
      round: ({ round }) => round + 8,
    },
    {
      about: 'rounds above 2^32',
      texts: texts(keys, longerFirst(names.acceptors)),
      round: among(REVERSED_AS_REMAINDERS),
    },
  ];
  return labels.map((each) => ({ ...each, beginnings: relabelled(ballots, each), rounds: rounds.length }));
}

const byPlace = (usual: readonly string[], others: readonly string[]) =>
  usual.flatMap((name, at): [string, string][] => {
    const other = others[at];
    return other === undefined ? [] : [[name, other]];
  });

/** Names in the same order as text, and in the reverse order by length and by number: p100, p20, p3. */
const longerFirst = (usual: readonly string[]) =>
  usual.map((name, at) => `${name}${'0'.repeat(usual.length - 1 - at)}`);

/** The labels for the log. Its values are commands where replicas read them. */
export function logLabelsFor(topology: LogTopology, counting: boolean): Labels[] {
  const { leaders, acceptors, replicas, commands, changed } = topology;
  const highest = highestOf(topology);
  const election = topology.election !== undefined;
  // A change names acceptors in the text of a command.
  const names = {
    proposers: leaders,
    acceptors: changed ? [] : acceptors,
    learners: replicas,
    highest,
    election,
  };
  if (replicas.length === 0) return labelsFor({ ...names, values: commands }, counting);
  return labelsFor({ ...names, values: [] }, counting).map((labels, at) => {
    const clients = [...new Set(commands.flatMap((value) => decodeCommand(value)?.client ?? []))];
    const others = new Map(byPlace(clients, at === 1 ? INHERITED : longerFirst(clients)));
    const renamed = commands.flatMap((value): [string, string][] => {
      const command = decodeCommand(value);
      return command
        ? [[value, encodeCommand({ ...command, client: others.get(command.client) as string })]]
        : [];
    });
    return { ...labels, texts: new Map([...labels.texts, ...others, ...renamed]) };
  });
}

export const highestOf = ({ ballots }: Pick<Topology, 'ballots'>) =>
  Math.max(...ballots.map(({ round }) => round));

/** A configuration spelled out, under other labels. */
export function topologyUnder<T extends Pick<Topology, 'ballots' | 'bounds'>>(labels: Labels, usual: T): T {
  const topology = relabelled(usual, labels);
  const highest = (id: string) =>
    Math.max(...topology.ballots.filter(({ proposer }) => proposer === id).map(({ round }) => round));
  return {
    ...topology,
    bounds: Object.fromEntries(Object.keys(topology.bounds).map((id) => [id, highest(id)])),
  };
}

export function logTopologyUnder(labels: Labels, usual: LogTopology): LogTopology {
  const topology = topologyUnder(labels, usual);
  const leader = (id: string) => usual.leaders[topology.leaders.indexOf(id)] as string;
  return { ...topology, asked: (id, slot) => relabelled(usual.asked(leader(id), slot), labels) };
}
