/** Generates the tables in the README.md of a gallery from the results of `npm run gallery`. */
import { plural } from '../spec/configuration.ts';
import { rooms } from '../spec/mutants/index.ts';
import type { NamedMutant, NamedSystem } from '../src/systems/registry.ts';
import { digits } from '../src/words.ts';
import type { Broken, Configuration, Entry, Run } from './gallery-entry.ts';
import { type Cells, table, withTables } from './markdown.ts';

/** The README of a gallery with its tables regenerated. */
export function fill(readme: string, system: NamedSystem, entries: readonly Entry[]): string {
  return withTables(readme, {
    rooms: () => rooms.map((room) => roomOf(system, room, entries)).join('\n\n'),
    'section-2-2': () => readingsTable(system, entries),
    others: () => othersTable(system, entries),
    smaller: () => smallerTable(system, entries),
    mutants: () =>
      table(
        HEAD,
        entries.map((entry) => [`[\`${entry.name}\`](#${entry.name})`, ...cellsOf(system, entry)]),
      ),
    properties: () => propertiesTable(system, entries),
    smallest: () => reducedTable(system, entries),
    stories: () => entries.map((entry) => storyOf(system, entry)).join('\n\n'),
  });
}

/** The bounds that are printed as counts, with their singular nouns. */
const COUNTED = {
  acceptors: 'acceptor',
  servers: 'server',
  proposers: 'proposer',
  leaders: 'leader',
  learners: 'learner',
  replicas: 'replica',
  slots: 'slot',
  commands: 'command',
  entries: 'entry',
  crashes: 'crash',
};

/** The name of an attempt (a ballot, a campaign) for each kind of proposer. */
const TRIES: Readonly<Record<string, string>> = {
  proposers: 'ballots',
  leaders: 'ballots',
  servers: 'campaigns',
};

/** A short description of a configuration: `1 acceptor, 2 leaders with 1 ballot each, 2 slots, 2 commands, 1 crash, snapshots true`. */
export function described({ configuration: schema }: NamedSystem, written: Configuration): string {
  const [configuration, plain] = [schema.parse(written), schema.parse({})];
  const counted = Object.entries(COUNTED).flatMap(([name, one]) => {
    const count = configuration[name] as number | undefined;
    if (!count) return [];
    const tries = TRIES[name];
    const each = tries ? ` with ${eachOf(configuration[tries], count, tries)}` : '';
    return [`${count} ${count === 1 ? one : name}${each}`];
  });
  const others = Object.entries(configuration).flatMap(([name, value]) =>
    name in COUNTED ||
    Object.values(TRIES).includes(name) ||
    JSON.stringify(value) === JSON.stringify(plain[name])
      ? []
      : [`${name} ${typeof value === 'object' ? JSON.stringify(value) : String(value)}`],
  );
  return [...counted, ...others].join(', ');
}

/** How often each proposer may try: `2 and 1 ballots`, or `1 ballot each` if all have the same number. */
function eachOf(limits: unknown, proposers: number, tries: string): string {
  const each = [limits].flat();
  if (new Set(each).size > 1) return `${each.slice(0, -1).join(', ')} and ${each.at(-1)} ${tries}`;
  return `${each[0]} ${each[0] === 1 ? tries.slice(0, -1) : tries}${proposers > 1 ? ' each' : ''}`;
}

/** A short verdict on the requirements. */
export function verdictOf({ requirements, ended, runs, steps }: Run): string {
  const atMost = runs === 'all' ? '' : 'at most ';
  if (requirements.length > 0)
    return requirements.map(({ name, length }) => `${name}: ${atMost}${length}`).join('; ');
  return ended === 'all explored' ? 'safe' : `nothing broken in ${steps} steps; ended by ${ended}`;
}

/** The violated lemmas, each with the length of its counterexample. */
export function lemmasOf({ lemmas }: Run): string {
  if (lemmas === 'not checked') return lemmas;
  return lemmas.map(({ name, length }) => `${name} ${length}`).join(', ') || 'none';
}

const mutantOf = ({ mutants }: NamedSystem, { name }: Entry) =>
  mutants.find((mutant) => mutant.name === name) as NamedMutant;

const HEAD = [
  'mutant',
  'what it does instead',
  'who',
  'configuration',
  'breaks, in steps',
  'lemmas, in steps',
];

/** The cells of a mutant's row, after its name. */
function cellsOf(system: NamedSystem, entry: Entry): Cells {
  const { harmless, smallest, large } = entry;
  const { breaks, who } = mutantOf(system, entry);
  const where = described(system, smallest.configuration);
  const complete = large.find(({ configuration }) => described(system, configuration) === where);
  const verdict = verdictOf(complete ?? smallest);
  const lemmas = lemmasOf(smallest);
  return [
    breaks,
    who,
    where,
    harmless ? `${verdict}; harmless` : verdict,
    smallest.runs === 'all' ? lemmas : `${lemmas} (at most)`,
  ];
}

/** A section of the gallery of single-decree Paxos: its mutants, why some are harmless, and sources. */
function roomOf(
  system: NamedSystem,
  { title, mutants }: (typeof rooms)[number],
  entries: readonly Entry[],
): string {
  const rows = entries
    .filter(({ name }) => mutants.some((mutant) => mutant.name === name))
    .map((entry) => [`\`${entry.name}\``, ...cellsOf(system, entry)]);
  const harmless = mutants.flatMap((mutant) =>
    mutant.harmless ? [`- Why \`${mutant.name}\` is harmless: ${mutant.harmless}`] : [],
  );
  const sources = [...new Set(mutants.flatMap(({ source }) => source ?? []))].map((source) => {
    const known = mutants.filter((mutant) => mutant.source === source);
    return `- Source of ${known.map(({ name }) => `\`${name}\``).join(', ')}: ${source}.`;
  });
  const notes = [...harmless, ...sources].join('\n');
  return [`### ${title}`, table(HEAD, rows), ...(notes ? [notes] : [])].join('\n\n');
}

function readingsTable(system: NamedSystem, entries: readonly Entry[]): string {
  const readings = entries.filter(({ name }) => rooms[0]?.mutants.some((mutant) => mutant.name === name));
  const rows = readings.flatMap(({ name, smallest, also, large }) =>
    [smallest, ...also, ...large].map((run) => runCells(system, name, run)),
  );
  return table(['reading', 'configuration', 'distinct states', 'verdict'], rows);
}

function othersTable(system: NamedSystem, entries: readonly Entry[]): string {
  const rows = entries.flatMap(({ name, also, large }) =>
    [...also, ...large].map((run) => [...runCells(system, name, run), lemmasOf(run)]),
  );
  return table(['mutant', 'configuration', 'distinct states', 'breaks, in steps', 'lemmas, in steps'], rows);
}

const runCells = (system: NamedSystem, name: string, run: Run): Cells => [
  `\`${name}\``,
  described(system, run.configuration),
  digits(run.distinctStates),
  verdictOf(run),
];

function smallerTable(system: NamedSystem, entries: readonly Entry[]): string {
  const rows = entries.flatMap(({ name, smallest, smaller }) => {
    if (!smaller) return [];
    const safe = `${smaller.safe}, with ${digits(smaller.distinctStates)} states`;
    const undecided = smaller.undecided.map((each) => described(system, each)).join('; ') || 'none';
    return [[`\`${name}\``, described(system, smallest.configuration), smaller.which, safe, undecided]];
  });
  return table(['mutant', 'smallest', 'searched', 'safe', 'too large to be explored'], rows);
}

function reducedTable(system: NamedSystem, entries: readonly Entry[]): string {
  const rows = entries.flatMap(({ name, reduced }) => {
    if (!reduced) return [];
    const { configuration, undecided } = reduced;
    const safe = reduced.safe.join(', ') || (undecided.length > 0 ? 'none' : 'nothing is left to take away');
    return [[`\`${name}\``, described(system, configuration), safe, undecided.join(', ') || 'none']];
  });
  return table(['mutant', 'smallest configuration', 'safe with one less of', 'not decided'], rows);
}

function propertiesTable(system: NamedSystem, entries: readonly Entry[]): string {
  const broken = entries.flatMap(({ name, smallest: { requirements, lemmas } }) =>
    [requirements, lemmas].flat().map((each) => ({ ...(each as Broken), by: name })),
  );
  const rows = system.build({}).properties.map(({ name }) => {
    const runs = broken.filter((each) => each.name === name).sort((a, b) => a.length - b.length);
    return [
      name,
      `${runs.length}`,
      runs[0] ? `\`${runs[0].by}\`, ${plural(runs[0].length, 'step')}` : 'none',
    ];
  });
  return table(['property', 'mutants that break it', 'the shortest run'], rows);
}

function storyOf(system: NamedSystem, entry: Entry): string {
  const { name, smallest } = entry;
  const { breaks, who, source, harmless } = mutantOf(system, entry);
  const { configuration, distinctStates, story } = smallest;
  const isShortest = [smallest, ...entry.large].some(
    ({ runs, requirements }, at) =>
      runs === 'all' && (at === 0 || requirements[0]?.length === story?.steps.length),
  );
  const shorter = isShortest
    ? 'no run is shorter'
    : 'only the runs in which certain requests arrive were searched';
  const narrative = story && [
    `\`${story.property}\` is violated in ${plural(story.steps.length, 'step')}; ${shorter}.`,
    story.steps.map((text, at) => `${at + 1}. ${text}`).join('\n'),
    `So ${story.facts}.`,
  ];
  return [
    `### ${name}`,
    `${breaks} *Who:* ${who}${source ? ` *Source:* <${source}>` : ''}`,
    `${described(system, configuration)}: ${digits(distinctStates)} states.`,
    ...(harmless === undefined ? [] : [`Harmless. ${harmless}`]),
    ...(narrative ?? []),
    `\`npm run -s synod -- check ${system.name} --mutant ${name}\``,
  ].join('\n\n');
}
