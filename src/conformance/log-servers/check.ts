/** The check behind `synod check multi-paxos --server`. */

import { z } from 'zod';
import type { SimulationOptions, SimulationReport, Warning } from '../../../model-check/internal.ts';
import { InputError } from '../../support/input-error.ts';
import { formatCount, formatList } from '../../support/words.ts';
import type { SamplePlan } from '../programs/kind.ts';
import type { SampleResult } from '../programs/plan/report.ts';
import { notChecked, remark, withRemarks } from '../programs/plan/scope.ts';
import { describeSkipped } from '../programs/skipped.ts';
import { WELL_BEHAVED } from '../programs/well-behaved.ts';
import { ANSWERS_READ, FRESH_READS } from '../servers/reads.ts';
import { RECOVERS } from '../servers/recovery.ts';
import { describeWalks, listSampleStages, type SampledClusters, UNSEEN_SERVICE } from '../servers/sample.ts';
import { isLemma, LEMMAS } from './lemmas.ts';
import {
  DECIDES,
  HAS_VOTES,
  IS_RECOVERING,
  LOG_LENGTHS,
  NEEDS_TIMEOUT,
  nameLengthGoal,
  SAFETY_PROPERTIES,
} from './properties.ts';
import { type LogServerPrograms, walkCluster } from './walks.ts';

const PARTS = [
  { servers: 3, walks: 1950 },
  { servers: 4, walks: 80 },
  { servers: 5, walks: 720 },
];
/** A function is several times as fast as a process. */
const FUNCTION_PARTS = [
  { servers: 3, walks: 12_400 },
  { servers: 4, walks: 600 },
  { servers: 5, walks: 2000 },
];
/** The length of the longest swarm walks. */
const MAX_STEPS = 2000;

const FEW_RECOVER = 'a server crashes only while a majority of other servers is not recovering';
const FOLLOWER_TIMES_OUT =
  'a follower starts an election if it hears no leader, or ignores its leader because of a rival ballot, and a leader does so if it has started its own timer election';

const NO_VOTES =
  'the lemmas about votes, which find more bugs; every server must list its own in the field votes';

export const ClusterSize = z.literal([3, 4, 5], { error: 'expected 3, 4 or 5' });

export const NoCrashes = z.literal(0, { error: 'expected 0, since the walks choose the number of crashes' });

export const LOG_SERVER_PROPERTIES = [WELL_BEHAVED, ...SAFETY_PROPERTIES, FRESH_READS, ...LEMMAS, RECOVERS];

/** Plans the walks, or only those with the given number of servers. */
export function planLogSample(
  programs: LogServerPrograms,
  options: SimulationOptions,
  size?: number,
): SamplePlan {
  const isFunction = programs.callOptions.createServer !== undefined;
  const kind: SampledClusters = {
    parts: (isFunction ? FUNCTION_PARTS : PARTS).filter(({ servers }) => servers === (size ?? servers)),
    async walk(servers, walkOptions, totals) {
      // In a small cluster, a single response completes a majority, so a restart may have no count to lose.
      const testsRestart = servers === kind.parts.at(-1)?.servers;
      const result = await walkCluster(
        servers,
        programs,
        walkOptions,
        { goal: DECIDES.name, totals },
        testsRestart,
      );
      const { report: sample, system, roles, stopped } = result;
      const hasReads = roles.some(({ hello }) => hello.reads);
      return {
        sample,
        system,
        stopped,
        conditions: sample.covers,
        crashable: programs.crashes === 0 ? [] : roles,
        scope: [
          describeWalks(result),
          ...describeSkipped(programs.skipped).map(notChecked),
          remark('notChecked', `${hasReads ? '' : 'reads and '}changes of membership`),
          remark('notChecked', 'commands at a server that reports leads: false'),
          UNSEEN_SERVICE,
        ],
        warnings: (sample.namedWarnings ?? []) as Warning[],
      };
    },
  };
  return {
    stages: listSampleStages(kind, { steps: MAX_STEPS, ...options }),
    goal: DECIDES.name,
    summarize: (result) => summarizeGoals(summarizeLemmas(result, options.properties)),
  };
}

const countWalks = ({ reached }: SimulationReport, goal: string): number =>
  reached.find(({ name }) => name === goal)?.walks ?? 0;

/**
 * Says whether the walks have checked the lemmas. Without votes, the report does not list them as properties.
 *
 * @throws InputError if a lemma is selected, but finished walks have found no votes
 */
function summarizeLemmas({ report, system }: SampleResult, selected: readonly string[] = []): SampleResult {
  const lemmas = report.properties.map(({ name }) => name).filter(isLemma);
  if (lemmas.length === 0) return { report, system };
  const isViolated = report.verdict === 'violated';
  if (countWalks(report, HAS_VOTES.name) > 0 || isLemma(report.counterexample?.property ?? '')) {
    const checked = isViolated ? [] : [`the walks check the votes against ${formatList(lemmas)}`];
    return { system, report: withRemarks(report, 'sampled', checked) };
  }
  const withoutLemmas = { ...report, properties: report.properties.filter(({ name }) => !isLemma(name)) };
  if (isViolated || report.walked === 0) return { system, report: withoutLemmas };
  if (selected.some(isLemma) && report.stopped.length === 0)
    throw new InputError(`the lemma ${lemmas[0]} cannot be checked, because not every server reports votes`);
  return { system, report: withRemarks(withoutLemmas, 'notChecked', [NO_VOTES]) };
}

/** Replaces the goals that only count walks by lines on what was sampled and assumed. */
function summarizeGoals({ report, system }: SampleResult): SampleResult {
  const counts = LOG_LENGTHS.map((slots) => countWalks(report, nameLengthGoal(slots)));
  const parts = LOG_LENGTHS.flatMap((slots, index) => {
    const walks = counts[index]!;
    if (walks > 0) return `at least ${slots} slots in ${formatCount(walks, 'walk')}`;
    return counts[index - 1] === 0 ? [] : `never as many as ${slots} slots`;
  });
  const reached = report.reached.filter(({ name }) => name === DECIDES.name || name === ANSWERS_READ.name);
  const sampled = report.walked > 0 ? [`a server decides ${parts.join(', ')}`] : [];
  const assumed = countWalks(report, IS_RECOVERING) > 0 ? [FEW_RECOVER] : [];
  const helpedWalks = countWalks(report, NEEDS_TIMEOUT.name);
  if (helpedWalks > 0)
    assumed.push(`${FOLLOWER_TIMES_OUT}; the recovery of ${formatCount(helpedWalks, 'walk')} needed that`);
  return {
    system,
    report: withRemarks(withRemarks({ ...report, reached }, 'sampled', sampled), 'assumed', assumed),
  };
}
