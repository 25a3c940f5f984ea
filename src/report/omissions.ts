/** Names the properties that the user has asked for, but that the check has skipped. */
import { isDeepStrictEqual } from 'node:util';
import { PaxosConfiguration } from '../../spec/model/configuration.ts';
import { groupBy } from '../support/collections.ts';
import { formatList } from '../support/words.ts';
import { RECOMMENDED_PAXOS_BOUNDS } from './recommended.ts';
import type { AnyReport } from './rows.ts';

type Property = AnyReport['properties'][number];

/** An optional part of a built-in system. A user asks for its requirements by switching it on. */
interface Feature {
  readonly isOn: (configuration: AnyReport['configuration']) => unknown;
  readonly requirements: readonly string[];
}

const LOG_FEATURES: readonly Feature[] = [
  { isOn: ({ nacks }) => nacks, requirements: ['above-refusal', 'refusal-justified', 'refusal-deposes'] },
  {
    isOn: ({ window }) => window,
    requirements: ['within-window', 'known-is-chosen', 'decisions-known', 'decisions-announced'],
  },
  { isOn: ({ catchUp }) => catchUp, requirements: ['answer-suffices', 'applied-in-reach'] },
  { isOn: ({ clients }) => clients, requirements: ['one-reply', 'linearizable'] },
  { isOn: hasIndexReads, requirements: ['reads-served', 'reads-remembered'] },
  { isOn: ({ election }) => election, requirements: ['follows-highest', 'clock-heeded', 'wait-bounded'] },
  { isOn: ({ election }) => election === 'timely', requirements: ['decision-in-reach'] },
  { isOn: ({ reconfigure }) => reconfigure, requirements: ['removed-cannot-disturb', 'read-after-change'] },
];

function hasIndexReads({ clients, reads }: AnyReport['configuration']): boolean {
  return reads === 'index' && typeof clients === 'string' && clients.includes('r');
}

const FEATURES_BY_SYSTEM = new Map<string, readonly Feature[]>([
  [
    'paxos',
    [{ isOn: ({ distinguishedProposer }) => distinguishedProposer, requirements: ['eventually-chosen'] }],
  ],
  ['multi-paxos', LOG_FEATURES],
  ['plain-multi-paxos', LOG_FEATURES],
  [
    'raft',
    [
      { isOn: ({ election }) => election === 'timely', requirements: ['eventually-committed'] },
      { isOn: ({ preVote }) => preVote, requirements: ['term-pre-voted'] },
      { isOn: ({ queries }) => queries, requirements: ['fresh-reads'] },
    ],
  ],
]);

function isExpected({ name, kind }: Property, { system, configuration, scope }: AnyReport): boolean {
  if (kind !== 'requirement') return false;
  const feature = FEATURES_BY_SYSTEM.get(system)?.find(({ requirements }) => requirements.includes(name));
  if (feature) return Boolean(feature.isOn(configuration));
  // In a check of programs, the requirement may concern another role, or apply in another of the searches.
  return !scope;
}

/** @param selected the names that the user has given with `--property` */
export function formatOmissions(report: AnyReport, selected: readonly string[]): string[] {
  const properties: readonly Property[] = report.properties;
  const omitted = properties.filter(
    (property) =>
      property.notApplicable && (selected.includes(property.name) || isExpected(property, report)),
  );
  const lines = formatByReason(omitted);
  return omitted.some(({ name }) => name === 'learned-is-chosen')
    ? [...lines, ...recommendBounds(report)]
    : lines;
}

/** An assertion that passes prints no report, so it names only the skipped properties that the test has selected. */
export function formatSelectedOmissions(report: AnyReport, selected: readonly string[] = []): string[] {
  const properties: readonly Property[] = report.properties;
  return formatByReason(
    properties.filter(({ name, notApplicable }) => notApplicable && selected.includes(name)),
  );
}

function formatByReason(omitted: readonly Property[]): string[] {
  return [...groupBy(omitted, ({ notApplicable }) => notApplicable)].map(
    ([reason, group]) => `not checked: ${formatList(group.map(({ name }) => name))} (${reason})`,
  );
}

/** Only a user who has chosen no bounds gets a whole command, which would discard the bounds of any other user. */
function recommendBounds({ system, configuration, mutant, verdict, scope }: AnyReport): string[] {
  if (system !== 'paxos' || mutant !== null || scope || verdict !== 'holds') return [];
  if (!isDeepStrictEqual(configuration, PaxosConfiguration.parse({}))) return [];
  return [`to check all three invariants: synod check paxos ${RECOMMENDED_PAXOS_BOUNDS}`];
}
