/** Generates the tables of a gallery's page from the results of `npm run gallery`. */

import { plural } from '../spec/model/configuration.ts';
import { logMutantTopics } from '../spec/multi-paxos/mutants/index.ts';
import { gallerySections } from '../spec/mutants/index.ts';
import { toFlagName } from '../src/cli/options.ts';
import { formatInteger } from '../src/support/words.ts';
import type { NamedMutant, NamedSystem } from '../src/systems/registry.ts';
import type { Configuration, GalleryEntry, GalleryResult, ViolatedProperty } from './gallery-entry.ts';
import { type Cells, regenerateTables, renderTable } from './markdown.ts';

/** Returns the README of a gallery with current tables. The site has all runs, and the repository only the first. */
export function fillGalleryPage(
  readme: string,
  system: NamedSystem,
  entries: readonly GalleryEntry[],
  { hasAllRuns = true } = {},
): string {
  return regenerateTables(readme, {
    rooms: () => gallerySections.map((room) => renderSection(system, room, entries)).join('\n\n'),
    'section-2-2': () => renderInterpretationsTable(system, entries),
    others: () => renderOtherConfigurationsTable(system, entries),
    smaller: () => renderSmallerTable(system, entries),
    mutants: () => renderMutants(system, entries, hasAllRuns),
    topics: () =>
      logMutantTopics
        .map(({ title, introduction, mutants }) => {
          const ofTopic = entries.filter(({ name }) => mutants.some((mutant) => mutant.name === name));
          return `### ${title}\n\n${introduction}\n\n${renderMutants(system, ofTopic, hasAllRuns)}`;
        })
        .join('\n\n'),
    properties: () => renderPropertiesTable(system, entries),
    smallest: () => renderReducedTable(system, entries),
    stories: () =>
      (hasAllRuns ? entries : entries.slice(0, 1))
        .map((entry) => renderMutantDetails(system, entry))
        .join('\n\n'),
  });
}

/** The bounds that are printed as counts, with their singular nouns. */
const SINGULAR_BY_BOUND = {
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

/** The bound that limits the attempts (ballots or campaigns) of each kind of proposing actor. */
const ATTEMPT_BOUND_BY_ROLE: Readonly<Record<string, string>> = {
  proposers: 'ballots',
  leaders: 'ballots',
  servers: 'campaigns',
};

/**
 * Describes a configuration briefly, leaving out settings that have their default value. For example: `1
 * acceptor, 2 leaders with 1 ballot each, 2 slots, 2 commands, 1 crash, snapshots`.
 */
export function describeGalleryConfiguration(
  { configuration: schema }: NamedSystem,
  partialConfiguration: Configuration,
): string {
  const configuration = schema.parse(partialConfiguration);
  const defaults = schema.parse({});
  const counts = Object.entries(SINGULAR_BY_BOUND).flatMap(([name, singular]) => {
    const count = configuration[name] as number | undefined;
    if (!count) return [];
    const attemptBound = ATTEMPT_BOUND_BY_ROLE[name];
    const attempts = attemptBound
      ? ` with ${describeAttempts(configuration[attemptBound], count, attemptBound)}`
      : '';
    return [`${count} ${count === 1 ? singular : name}${attempts}`];
  });
  const otherSettings = Object.entries(configuration).flatMap(([name, value]) => {
    const isAlreadyDescribed =
      name in SINGULAR_BY_BOUND || Object.values(ATTEMPT_BOUND_BY_ROLE).includes(name);
    if (isAlreadyDescribed || JSON.stringify(value) === JSON.stringify(defaults[name])) return [];
    if (value === true) return [toFlagName(name).slice('--'.length)];
    return [`${name} ${typeof value === 'object' ? JSON.stringify(value) : String(value)}`];
  });
  return [...counts, ...otherSettings].join(', ');
}

/**
 * Describes how often each proposer may try: `2 and 1 ballots`, or `1 ballot each` if the limits are equal.
 */
function describeAttempts(limits: unknown, proposers: number, attemptBound: string): string {
  const limitList = [limits].flat();
  if (new Set(limitList).size > 1)
    return `${limitList.slice(0, -1).join(', ')} and ${limitList.at(-1)} ${attemptBound}`;
  return `${limitList[0]} ${limitList[0] === 1 ? attemptBound.slice(0, -1) : attemptBound}${proposers > 1 ? ' each' : ''}`;
}

/**
 * Lists the violated requirements with the lengths of their counterexamples, or says that none was violated.
 * If only some runs were searched, a length is an upper bound.
 */
function formatGalleryVerdict({ requirements, ended, runs, steps }: GalleryResult): string {
  const atMost = runs === 'all' ? '' : 'at most ';
  if (requirements.length > 0)
    return requirements.map(({ name, length }) => `${name}: ${atMost}${length}`).join('; ');
  return ended === 'all explored' ? 'safe' : `nothing broken in ${steps} steps; ended by ${ended}`;
}

/** Lists the violated lemmas, each with the length of its counterexample. */
function formatViolatedLemmas({ lemmas }: GalleryResult): string {
  if (lemmas === 'not checked') return lemmas;
  return lemmas.map(({ name, length }) => `${name} ${length}`).join(', ') || 'none';
}

const getMutant = ({ mutants }: NamedSystem, { name }: GalleryEntry) =>
  mutants.find((mutant) => mutant.name === name) as NamedMutant;

const MUTANT_TABLE_HEAD = [
  'mutant',
  'mistake',
  'who makes it',
  'configuration',
  'violated requirements, with steps',
  'violated lemmas, with steps',
];

/** Renders a table of mutants. A row links to the mutant's section, or else has the notes of that section. */
function renderMutants(system: NamedSystem, entries: readonly GalleryEntry[], hasSections: boolean): string {
  const rows = entries.map((entry) => {
    const { name, harmless, source } = getMutant(system, entry);
    const cells = renderMutantCells(system, entry);
    if (hasSections) return [`[\`${name}\`](#${name})`, ...cells];
    const [mistake, who, ...results] = cells;
    return [
      `\`${name}\``,
      `${mistake}${harmless ? ` *Why it is harmless:* ${harmless}` : ''}`,
      `${who}${source ? ` ([source](${source}))` : ''}`,
      ...results,
    ];
  });
  return renderTable(MUTANT_TABLE_HEAD, rows);
}

/** Returns the cells of a mutant's row that follow its name. */
function renderMutantCells(system: NamedSystem, entry: GalleryEntry): Cells {
  const { harmless, smallest, large } = entry;
  const { breaks, who } = getMutant(system, entry);
  const description = describeGalleryConfiguration(system, smallest.configuration);
  const unrestrictedRun = large.find(
    ({ configuration }) => describeGalleryConfiguration(system, configuration) === description,
  );
  const verdict = formatGalleryVerdict(unrestrictedRun ?? smallest);
  const lemmas = formatViolatedLemmas(smallest);
  return [
    breaks,
    who,
    description,
    harmless ? `${verdict}; harmless` : verdict,
    smallest.runs === 'all' || lemmas === 'none' ? lemmas : `${lemmas} (at most)`,
  ];
}

/**
 * Renders one section ("room") of the gallery of single-decree Paxos: a table of its mutants, the reasons why
 * some are harmless, and their sources.
 */
function renderSection(
  system: NamedSystem,
  { title, mutants }: (typeof gallerySections)[number],
  entries: readonly GalleryEntry[],
): string {
  const rows = entries
    .filter(({ name }) => mutants.some((mutant) => mutant.name === name))
    .map((entry) => [`\`${entry.name}\``, ...renderMutantCells(system, entry)]);
  const harmless = mutants.flatMap((mutant) =>
    mutant.harmless ? [`- Why \`${mutant.name}\` is harmless: ${mutant.harmless}`] : [],
  );
  const sources = [...new Set(mutants.flatMap(({ source }) => source ?? []))].map((source) => {
    const citingMutants = mutants.filter((mutant) => mutant.source === source);
    return `- Source of ${citingMutants.map(({ name }) => `\`${name}\``).join(', ')}: ${source}.`;
  });
  const notes = [...harmless, ...sources].join('\n');
  return [`### ${title}`, renderTable(MUTANT_TABLE_HEAD, rows), ...(notes ? [notes] : [])].join('\n\n');
}

/** Renders all results of the first section's mutants, which interpret section 2.2 of "Paxos Made Simple". */
function renderInterpretationsTable(system: NamedSystem, entries: readonly GalleryEntry[]): string {
  const interpretations = entries.filter(({ name }) =>
    gallerySections[0]?.mutants.some((mutant) => mutant.name === name),
  );
  const rows = interpretations.flatMap(({ name, smallest, also, large }) =>
    [smallest, ...also, ...large].map((run) => renderRunCells(system, name, run)),
  );
  return renderTable(['mutant', 'configuration', 'distinct states', 'verdict'], rows);
}

/** Renders the results in each mutant's additional and large configurations. */
function renderOtherConfigurationsTable(system: NamedSystem, entries: readonly GalleryEntry[]): string {
  const rows = entries.flatMap(({ name, also, large }) =>
    [...also, ...large].map((run) => [...renderRunCells(system, name, run), formatViolatedLemmas(run)]),
  );
  return renderTable(
    [
      'mutant',
      'configuration',
      'distinct states',
      'violated requirements, with steps',
      'violated lemmas, with steps',
    ],
    rows,
  );
}

const renderRunCells = (system: NamedSystem, name: string, run: GalleryResult): Cells => [
  `\`${name}\``,
  describeGalleryConfiguration(system, run.configuration),
  formatInteger(run.distinctStates),
  formatGalleryVerdict(run),
];

/** Renders the evidence that each mutant's configuration is minimal, for single-decree Paxos. */
function renderSmallerTable(system: NamedSystem, entries: readonly GalleryEntry[]): string {
  const rows = entries.flatMap(({ name, smallest, smaller }) => {
    if (!smaller) return [];
    const safe = `${smaller.safe}, with ${formatInteger(smaller.distinctStates)} states`;
    const undecided =
      smaller.undecided
        .map((configuration) => describeGalleryConfiguration(system, configuration))
        .join('; ') || 'none';
    return [
      [
        `\`${name}\``,
        describeGalleryConfiguration(system, smallest.configuration),
        smaller.which,
        safe,
        undecided,
      ],
    ];
  });
  return renderTable(['mutant', 'smallest', 'searched', 'safe', 'too large to be explored'], rows);
}

/** Renders each mutant's reduced configuration, for Multi-Paxos and Raft. */
function renderReducedTable(system: NamedSystem, entries: readonly GalleryEntry[]): string {
  const rows = entries.flatMap(({ name, reduced }) => {
    if (!reduced) return [];
    const { configuration, undecided } = reduced;
    const safe = reduced.safe.join(', ') || (undecided.length > 0 ? 'none' : 'none can be lowered');
    return [
      [
        `\`${name}\``,
        describeGalleryConfiguration(system, configuration),
        safe,
        undecided.join(', ') || 'none',
      ],
    ];
  });
  return renderTable(
    ['mutant', 'smallest configuration', 'bounds that cannot be lowered', 'too large to try'],
    rows,
  );
}

/**
 * Renders, for each property, how many mutants violate it and which of them has the shortest counterexample.
 */
function renderPropertiesTable(system: NamedSystem, entries: readonly GalleryEntry[]): string {
  const violations = entries.flatMap(({ name, smallest: { requirements, lemmas } }) =>
    [requirements, lemmas].flat().map((violation) => ({ ...(violation as ViolatedProperty), by: name })),
  );
  const rows = system.build({}).properties.map(({ name, kind, statement }) => {
    const runs = violations
      .filter((violation) => violation.name === name)
      .sort((a, b) => a.length - b.length);
    return [
      name,
      `${statement} (${kind})`,
      `${runs.length}`,
      runs[0] ? `\`${runs[0].by}\`, ${plural(runs[0].length, 'step')}` : 'none',
    ];
  });
  return renderTable(['property', 'what it says', 'mutants that break it', 'the shortest run'], rows);
}

/**
 * Renders the section about one mutant: its mistake, its counterexample and the command that reproduces it.
 */
function renderMutantDetails(system: NamedSystem, entry: GalleryEntry): string {
  const { name, smallest } = entry;
  const { breaks, who, source, harmless, buildDemonstration } = getMutant(system, entry);
  const { configuration, distinctStates, story, requirements, runs } = smallest;
  // A restricted search may miss shorter runs, unless an unrestricted large search found the same length.
  const isShortest = [smallest, ...entry.large].some(
    ({ runs, requirements }, index) =>
      runs === 'all' &&
      (index === 0 ||
        requirements.some(({ name, length }) => name === story?.property && length === story.steps.length)),
  );
  const minimalityNote = isShortest
    ? 'no run is shorter'
    : 'only the runs in which certain requests arrive were searched';
  const violated = buildDemonstration().properties.find((property) => property.name === story?.property);
  const narrative = story && [
    `The ${violated?.kind} \`${story.property}\` says: ${violated?.statement}`,
    `The following run violates it in ${plural(story.steps.length, 'step')}; ${minimalityNote}.`,
    story.steps
      .map((text, index) => `${index + 1}. ${story.faultySteps.includes(index + 1) ? `**${text}**` : text}`)
      .join('\n'),
    `So ${story.facts}.`,
  ];
  const otherRequirements = requirements
    .filter((other) => other.name !== story?.property)
    .map((other) => `\`${other.name}\``)
    .join(', ');
  return [
    `### ${name}`,
    `${breaks} *Who:* ${who}${source ? ` *Source:* <${source}>` : ''}`,
    `${describeGalleryConfiguration(system, configuration)}: ${formatInteger(distinctStates)} states${runs === 'all' ? '' : ', in a search of only some runs'}.`,
    ...(harmless === undefined ? [] : [`This mutant is harmless: it violates no requirement. ${harmless}`]),
    ...(narrative ?? []),
    ...(otherRequirements
      ? [
          `The mistake also violates ${otherRequirements}. To see such a run, give that name to \`--property\`.`,
        ]
      : []),
    `\`synod check ${system.name} --mutant ${name}${story ? ` --property ${story.property}` : ''}\``,
  ].join('\n\n');
}
