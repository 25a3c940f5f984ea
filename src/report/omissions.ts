/** Names the properties that the user has asked for, but that the check has skipped. */

import { isDeepStrictEqual } from 'node:util';
import { PaxosConfiguration } from '../../spec/model/configuration.ts';
import { FEATURES_BY_SYSTEM, isFeatureOn } from '../../spec/shared/features.ts';
import { formatList } from '../support/words.ts';
import { RECOMMENDED_PAXOS_BOUNDS } from './recommended.ts';
import type { AnyReport } from './rows.ts';

type Property = AnyReport['properties'][number];

function isExpected({ name, kind }: Property, { system, configuration, scope }: AnyReport): boolean {
  if (kind !== 'requirement') return false;
  const feature = FEATURES_BY_SYSTEM.get(system)?.find(({ requirements }) => requirements.includes(name));
  if (feature) return isFeatureOn(feature, configuration);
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

function formatByReason(omitted: readonly Property[]): string[] {
  return [...Map.groupBy(omitted, ({ notApplicable }) => notApplicable)].map(
    ([reason, group]) => `not checked: ${formatList(group.map(({ name }) => name))} (${reason})`,
  );
}

/** Only a user whose bounds have their defaults gets a whole command, which would discard the bounds of any other user. */
function recommendBounds({ system, configuration, mutant, verdict, scope }: AnyReport): string[] {
  if (system !== 'paxos' || mutant !== null || scope || verdict !== 'holds') return [];
  if (!isDeepStrictEqual(configuration, PaxosConfiguration.parse({}))) return [];
  return [`to check all three invariants: synod check paxos ${RECOMMENDED_PAXOS_BOUNDS}`];
}
