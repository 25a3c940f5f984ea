/** Generates the entries of the gallery. Each group of mutants is folded, so that the page is a short list of groups. */
import { readFileSync } from 'node:fs';
import { GALLERY_FOLDERS, type GalleryEntry, type GalleryResult } from '../../../scripts/gallery-entry.ts';
import { describeGalleryConfiguration } from '../../../scripts/gallery-page.ts';
import { logMutantTopics } from '../../../spec/multi-paxos/mutants/index.ts';
import { gallerySections } from '../../../spec/mutants/index.ts';
import { electionMutants } from '../../../spec/raft/mutants/elections.ts';
import { membershipMutants } from '../../../spec/raft/mutants/membership.ts';
import { preVoteMutants } from '../../../spec/raft/mutants/pre-vote.ts';
import { readMutants } from '../../../spec/raft/mutants/reads.ts';
import { replicationMutants } from '../../../spec/raft/mutants/replication.ts';
import { snapshotMutants } from '../../../spec/raft/mutants/snapshots.ts';
import type { MutantOf } from '../../../spec/shared/mutant.ts';
import { formatCount } from '../../../src/support/words.ts';
import { findSystem, type NamedSystem } from '../../../src/systems/registry.ts';
import { listed } from '../site/words.ts';
import { root } from './paths.ts';

interface Gallery {
  readonly heading: string;
  readonly system: string;
  readonly groups: readonly { readonly title: string; readonly mutants: readonly MutantOf<unknown>[] }[];
}

const GALLERIES: readonly Gallery[] = [
  { heading: 'Single-decree Paxos', system: 'paxos', groups: gallerySections },
  {
    heading: 'Multi-Paxos',
    system: 'multi-paxos',
    groups: logMutantTopics,
  },
  {
    heading: 'Raft',
    system: 'raft',
    groups: [
      { title: 'Elections and restarts', mutants: electionMutants },
      { title: 'Replicating and committing', mutants: replicationMutants },
      { title: 'Membership changes', mutants: membershipMutants },
      { title: 'Snapshots', mutants: snapshotMutants },
      { title: 'Pre-Vote', mutants: preVoteMutants },
      { title: 'Read-only queries', mutants: readMutants },
    ],
  },
];

/** These links are not in gallery.md, because their headings do not exist there. */
const START =
  'Other good places to start are [a stale leader](#read-not-confirmed), [a reused epoch or term](#leader-ballot-reused), ' +
  '[lost progress](#waits-for-all) that FLP does not excuse, and [a Raft vote that is not saved](#vote-not-durable).';

/** Returns every mutant as Markdown: its mistake, who makes the mistake, the checker's result, and a box to run the check. */
export function galleryText(): string {
  return [START, ...GALLERIES.flatMap(renderGallery)].join('\n\n');
}

/** Returns the gallery as plain Markdown: the names in each group, and links to the tables that describe them. */
export function renderGalleryIndex(): string {
  return GALLERIES.flatMap(({ heading, system, groups }) => [
    `## ${heading}`,
    `[The table of these mutants](../${GALLERY_FOLDERS[system]}/README.md#the-mutants) describes each mistake, and \`synod check ${system} --mutant NAME\` checks it.`,
    groups
      .map(({ title, mutants }) => `- **${title}:** ${mutants.map(({ name }) => `\`${name}\``).join(', ')}.`)
      .join('\n'),
  ]).join('\n\n');
}

function renderGallery({ heading, system: name, groups }: Gallery): string[] {
  const system = findSystem(name, String);
  const entries: GalleryEntry[] = JSON.parse(
    readFileSync(`${root}${GALLERY_FOLDERS[name]}/gallery.json`, 'utf8'),
  ).mutants;
  const renderMutant = (mutant: MutantOf<unknown>) => [
    `### ${mutant.name}`,
    `**${mutant.breaks}**`,
    `*Who makes this mistake:* ${mutant.who}${mutant.source ? ` *Source:* ${mutant.source}.` : ''}`,
    describeResult(system, entries.find((entry) => entry.name === mutant.name)!.smallest),
    ...(mutant.harmless ? [`*Why it is harmless:* ${mutant.harmless}`] : []),
    `<TryMutant system="${name}" name="${mutant.name}" />`,
  ];
  return [
    `## ${heading}`,
    ...groups.flatMap(({ title, mutants }) => [
      `<details class="fold"><summary>${title} <small>${formatCount(mutants.length, 'mutant')}</small></summary>`,
      ...mutants.flatMap(renderMutant),
      '</details>',
    ]),
  ];
}

/** Says in a sentence what the checker finds in a mutant's smallest configuration. */
function describeResult(system: NamedSystem, result: GalleryResult): string {
  const { configuration, requirements, lemmas, ended, gaps } = result;
  const [requirement] = requirements;
  const bounds = `*Bounds:* ${describeGalleryConfiguration(system, configuration)}.`;
  if (requirement)
    return `The requirement \`${requirement.name}\` is violated after ${formatCount(requirement.length, 'step')}. ${bounds}`;
  if (gaps)
    return `No property is violated, but the verdict is \`incomplete\`, because ${listed(gaps.map((gap) => `the ${gap}`))}. ${bounds}`;
  const verdict =
    ended === 'all explored' ? 'Every requirement holds' : 'No run that was explored violates a requirement';
  const names = lemmas === 'not checked' ? [] : lemmas.map(({ name }) => `\`${name}\``);
  const violatedLemmas = names.length > 1 ? `lemmas ${listed(names)} are` : `lemma ${names[0]} is`;
  return `${verdict}${names.length > 0 ? `, but the ${violatedLemmas} violated` : ''}. ${bounds}`;
}
