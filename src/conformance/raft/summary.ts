/** Combines the searches of several scenarios into one report. */

import { type DraftReport, findCoverageGaps, type Report } from '../../../model-check/internal.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import { sumOf } from '../../support/collections.ts';
import { formatInteger } from '../../support/words.ts';
import type { OpaqueSystem } from '../programs/local-state.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import { remark, type ScopePart, type SearchScope } from '../programs/plan/scope.ts';
import type { HelloResponse } from '../programs/protocol.ts';
import type { ExternalRole } from '../programs/role.ts';
import { describeSkipped } from '../programs/skipped.ts';
import type { ConformanceDraft } from '../programs/stop-reason.ts';
import { GOALS_OF_EVERY_CONFIGURATION, HINT_BY_GOAL, UNSENT_EVENTS } from './coverage.ts';
import { listLostKinds } from './lost-messages.ts';
import type { ServerScenario } from './scenarios.ts';

/** The search of one scenario, before any call is repeated. */
export interface SearchResult {
  readonly report: DraftReport;
  readonly system: OpaqueSystem;
  readonly roles: readonly ExternalRole[];
  /** The description of the scenario's bounds. */
  readonly bounds: string;
}

export const describeSize = ({ distinctStates, deadMessages, covering }: DraftReport): string =>
  `${formatInteger(distinctStates)} ${deadMessages || covering ? 'reduced states' : 'states'}`;

/** @param isShown whether the report is that of this search, so that it needs no line of its own */
export function describeSearch(
  scenario: ServerScenario,
  result: SearchResult | undefined,
  isShown: boolean,
): SearchScope {
  if (result?.report.verdict !== 'holds') return { kind: 'search', isFinished: false };
  const { servers, campaigns, entries, crashes } = raftTopologyOf(scenario.configuration);
  const isAnnounced = (name: keyof HelloResponse) => result.roles.some(({ hello }) => hello[name]);
  return {
    kind: 'search',
    isFinished: true,
    sizes: { servers: servers.length, elections: sumOf(Object.values(campaigns), Number), entries },
    features: [
      ...(crashes > 0 && isAnnounced('restart') ? ['crashes'] : []),
      ...(scenario.timers > 0 && isAnnounced('timers') ? ['timers'] : []),
      ...(scenario.failedCalls > 0 && isAnnounced('failingCalls') ? ['failed calls'] : []),
      ...(scenario.compactions > 0 && isAnnounced('snapshots') ? ['snapshots'] : []),
    ],
    hasOrderedLinks: isAnnounced('orderedLinks'),
    ...(!isShown && { line: `also (${describeSize(result.report)}): ${result.bounds}` }),
  };
}

const UNFIRED_TIMERS = remark('notChecked', 'timers other than the election timeout');
const ANNOUNCED_QUORUMS = remark('assumed', 'the quorums that the servers announce');

/** Returns the limits that the lines of the scenarios' systems state in full. */
export function listRemarks(
  scenarios: readonly ServerScenario[],
  roles: readonly StartedProgram[],
): ScopePart[] {
  const lostKinds = new Set(scenarios.flatMap(listLostKinds).map(({ name }) => name));
  const searchers = scenarios.length > 1 ? 'some searches never deliver' : 'the search never delivers';
  return [
    ...(lostKinds.size > 0
      ? [remark('searched', `except that ${searchers} ${[...lostKinds].join('; ')}`)]
      : []),
    ...(roles.some(({ hello }) => hello.timers) ? [] : [UNFIRED_TIMERS]),
    ...[UNSENT_EVENTS, ...describeSkipped(scenarios[0]?.skipped)].map((text) => remark('notChecked', text)),
    ...(roles.some(({ hello }) => hello.quorums) ? [ANNOUNCED_QUORUMS] : []),
  ];
}

/** Returns the report of one search, with the totals and the coverage of all searches. */
export function combineReports(main: SearchResult, results: readonly SearchResult[]): DraftReport {
  const reports = results.map(({ report }) => report);
  const shown = main.report;
  const goalsByName = Map.groupBy(
    reports.flatMap(({ reached }) => reached),
    ({ name }) => name,
  );
  // The default check reduces only its large scenarios, and the report must say if it has reduced any.
  const { reductions, deadMessages, covering } =
    reports.findLast((report) => report.deadMessages ?? report.covering) ?? shown;
  return {
    ...shown,
    ...(reductions && deadMessages && { reductions, deadMessages }),
    ...(reductions && covering && { reductions, covering }),
    distinctStates: sumOf(reports, ({ distinctStates }) => distinctStates),
    transitions: sumOf(reports, ({ transitions }) => transitions),
    questions: sumOf(reports, ({ questions }) => questions),
    diameter:
      shown.verdict === 'holds' ? Math.max(...reports.map(({ diameter }) => diameter)) : shown.diameter,
    reached: [...goalsByName.values()].flatMap(
      (goals) =>
        goals.find(({ reached }) => reached) ??
        goals.find(({ notApplicable }) => notApplicable === undefined) ??
        goals.slice(0, 1),
    ),
  };
}

/**
 * Turns the verdict `holds` into `incomplete` if the searches left a *gap*, such as a missed coverage goal.
 * Otherwise servers that never elect a leader, or never commit an entry, would pass, since they violate no
 * property.
 */
export function markIncompleteIfVacuous(
  report: ConformanceDraft,
  results: readonly SearchResult[],
): ConformanceDraft {
  if (report.verdict !== 'holds') return report;
  const gapsOfOneScenario = results.flatMap((result) =>
    findCoverageGaps(result.report)
      .filter(({ name }) => GOALS_OF_EVERY_CONFIGURATION.includes(name))
      .map((gap) => ({ gap, hint: results.length > 1 ? `with ${result.bounds}` : undefined })),
  );
  const gapsOfAll = findCoverageGaps(report).map((gap) => ({ gap, hint: HINT_BY_GOAL[gap.name] }));
  const [first] = [...gapsOfOneScenario, ...gapsOfAll];
  return first ? { ...report, verdict: 'incomplete', stopped: { kind: 'vacuous', ...first } } : report;
}

type ProgramReports = NonNullable<Report['foreign']>;

/** Adds up the figures of each command, which runs once for each size of cluster. */
export function mergeProgramReports(programs: ProgramReports): ProgramReports {
  return [...Map.groupBy(programs, ({ command }) => command).values()].map((runs) => ({
    ...runs[0]!,
    actors: [...new Set(runs.flatMap(({ actors }) => actors))],
    questions: sumOf(runs, ({ questions }) => questions),
    lines: sumOf(runs, ({ lines }) => lines),
    repeated: sumOf(runs, ({ repeated }) => repeated),
    ...(runs.some(({ otherWays }) => otherWays) && {
      otherWays: {
        asked: sumOf(runs, ({ otherWays }) => otherWays?.asked ?? 0),
        of: sumOf(runs, ({ otherWays }) => otherWays?.of ?? 0),
      },
    }),
    findings: runs.flatMap(({ findings }) => findings),
  }));
}
