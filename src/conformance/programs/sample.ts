/** Takes a *sample*: a fixed number of walks through clusters of several sizes, with one report for all of them. */
import type { SimulationOptions, SimulationReport, Warning } from '../../../model-check/internal.ts';
import { groupBy, uniqueBy } from '../../collections.ts';
import { formatCount } from '../../words.ts';
import { warnOfMissingRestart } from './run.ts';
import type { WalkResult } from './walks.ts';

export interface SamplePart {
  readonly servers: number;
  readonly walks: number;
}

export interface SampleOptions extends SimulationOptions {
  /** Whether a finished sample without a violation passes. */
  readonly acceptSampled?: boolean | undefined;
  /** Whether a warning keeps the sample from passing. */
  readonly strict?: boolean | undefined;
  /** Set if the user has ruled out crashes, so that a program need not support `restart`. */
  readonly crashes?: 0 | undefined;
}

/** What searches add to the walks of a sample. */
export interface SampleSearches {
  readonly violation?: WalkResult;
  readonly covers?: readonly string[];
  readonly warning?: Warning;
  /** The time limit or interrupt that has ended the searches. */
  readonly stoppedBy?: string;
}

/** The maximum length of the faults of a planned walk. Longer walks have found no more bugs. */
export const MAX_PLANNED_STEPS = 300;

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** Each part keeps at least one walk. The first part makes up for the rounding of the others. */
function scalePlan(plan: readonly SamplePart[], scale: number): SamplePart[] {
  const others = plan.slice(1).map(({ walks }) => Math.max(1, Math.round(walks * scale)));
  const total = Math.round(sum(plan.map(({ walks }) => walks)) * scale);
  const counts = [Math.max(1, total - sum(others)), ...others];
  return plan.map(({ servers }, index) => ({ servers, walks: counts[index] as number }));
}

/**
 * Takes the walks of a plan, up to the first violation. The option `walks` scales the plan to that total.
 *
 * @param goal the coverage goal that each part must reach, since servers that do nothing violate nothing
 * @param search follows the walks, and gets the factor by which their plan was scaled
 */
export async function sampleClusters(
  plan: readonly SamplePart[],
  goal: string,
  { acceptSampled, strict, crashes, ...options }: SampleOptions,
  walkCluster: (servers: number, options: SimulationOptions) => Promise<WalkResult>,
  search?: (options: SimulationOptions, scale: number) => Promise<SampleSearches>,
): Promise<WalkResult> {
  const planned = sum(plan.map(({ walks }) => walks));
  const scale = (options.walks ?? planned) / planned;
  const shared = { steps: MAX_PLANNED_STEPS, since: performance.now(), ...options, episodes: true };
  const results: WalkResult[] = [];
  for (const { servers, walks } of scalePlan(plan, scale)) {
    const result = await walkCluster(servers, { ...shared, walks });
    if (result.report.verdict === 'violated') return result;
    results.push(result);
    if (result.report.stopped.length > 0) break;
  }

  const reports = results.map(({ report }) => report);
  const isFinished = reports.every(({ stopped, walked, walks }) => stopped.length === 0 && walked === walks);
  const searchedFromMs = performance.now();
  const searches = isFinished && search ? await search(shared, scale) : {};
  const { violation, covers = [], warning, stoppedBy } = searches;
  if (violation) return violation;
  const idle = reports.find(({ reached }) => !reached.some(({ name, walks }) => name === goal && walks > 0));
  const warnings = [
    ...reports.flatMap(({ namedWarnings = [] }) => namedWarnings),
    ...(warning ? [warning] : []),
    ...(crashes === 0 ? [] : warnOfMissingRestart(results.flatMap(({ roles }) => roles))),
  ];
  if (idle && isFinished)
    warnings.push({
      name: 'unreached-goal',
      text: `no command is decided in ${describePart(idle)}, so the sample cannot pass`,
    });
  const walked = addReports(reports);
  const report: SimulationReport = {
    ...walked,
    covers: [...walked.covers, ...covers],
    seconds: walked.seconds + (performance.now() - searchedFromMs) / 1000,
    ...(stoppedBy && { stopped: [{ shard: 0, by: stoppedBy }] }),
    ...(warnings.length > 0 && { namedWarnings: uniqueBy(warnings, ({ name }) => name) }),
  };
  if (acceptSampled && isFinished && !stoppedBy && !idle)
    report[strict && warnings.length > 0 ? 'failedByWarnings' : 'accepted'] = true;
  return { ...(results.at(-1) as WalkResult), report };
}

const describePart = ({ walked, configuration }: SimulationReport): string =>
  `${formatCount(walked, 'walk')} of ${configuration['servers']} servers`;

/** Adds up reports that have no violation. */
function addReports(reports: readonly SimulationReport[]): SimulationReport {
  const last = reports.at(-1) as SimulationReport;
  const total = (field: 'walks' | 'walked' | 'stepsTaken' | 'deadEnds' | 'seconds') =>
    sum(reports.map((report) => report[field]));
  const addByName = <Row extends { name: string; walks: number }>(rows: readonly Row[]): Row[] =>
    [...groupBy(rows, ({ name }) => name).values()].map((same) => ({
      ...(same[0] as Row),
      walks: sum(same.map(({ walks }) => walks)),
    }));
  return {
    ...last,
    configuration: {
      ...last.configuration,
      servers: reports.map(({ configuration }) => configuration['servers'] ?? null),
    },
    // The largest cluster has all the servers, so its description applies to the others, except for its size.
    covers: [
      reports.map(describePart).join(', '),
      ...last.covers.map((line) => line.replace(/^\d+ servers; /, '')),
    ],
    walks: total('walks'),
    walked: total('walked'),
    stepsTaken: total('stepsTaken'),
    deadEnds: total('deadEnds'),
    seconds: total('seconds'),
    stepsPerSecond: Math.round(total('stepsTaken') / Math.max(total('seconds'), 0.001)),
    longest: Math.max(...reports.map(({ longest }) => longest)),
    reached: addByName(reports.flatMap(({ reached }) => reached)),
    rules: addByName(reports.flatMap(({ rules }) => rules)),
  };
}
