/** Implements `assertService`, and `assertFixed` for its reports. */
import { z } from 'zod';
import { InputError, LimitError, type PlaceFormatter, parseInput } from '../support/input-error.ts';
import { withLoopWatchdog } from '../support/loop-watchdog.ts';
import { formatCount } from '../support/words.ts';
import { Calm, LATER_PROPERTIES } from './calm.ts';
import { Cluster, type Operation } from './cluster.ts';
import { MAX_UNKNOWN_WRITES } from './judge.ts';
import { parseService, type Subject } from './options.ts';
import { drawPlan, type Plan } from './plan.ts';
import { formatFailure, formatSample, SavedRun, type ServiceReport } from './report.ts';
import { type Failure, type Outcome, run, type Scenario } from './run.ts';
import { shrinkFailure } from './shrink.ts';
import { MAX_STEPS_PER_RUN } from './world.ts';

/** The seeds of a check are this far apart, so that the seeds 1 and 2 give different runs. */
const SEED_STRIDE = 1_000_003;
const PILOT_RUNS = 11;
/** A pilot run that stalls is long. */
const MAX_PILOT_STALLS = 5;
/** A pilot run waits this many times the shortest failover time for a reply, which is two minutes. */
const PILOT_PATIENCE = 1200;
const MIN_FAILOVER_MS = 100;
/** This many runs are taken twice, to notice a service that is not deterministic. */
const REPEATED_RUNS = 10;
const RUNS_AROUND_A_FIX = 200;

const NOT_DETERMINISTIC =
  'the same seed gives different runs; expected the servers to take time and random numbers only from their hosts, and to share no variable';
const NO_REAL_WAITS = 'if a server awaits a real timer or real I/O, use its host instead';

/** A check listens to the whole process's unhandled rejections, so checks take turns. */
let latestCheck: Promise<unknown> = Promise.resolve();
function inTurn<T>(check: () => Promise<T>): Promise<T> {
  const result = latestCheck.then(() => withLoopWatchdog({}, check));
  latestCheck = result.catch(() => {});
  return result;
}

/** Measures the service in runs without faults. `failoverMs` is undefined if the service never answers. */
async function pilot(
  subject: Subject,
): Promise<{ failoverMs?: number; canChangeMembers: boolean; exception?: Failure; stall?: string }> {
  const members = subject.servers.includes(3) ? 3 : Math.max(...subject.servers);
  const longest: number[] = [];
  let canChangeMembers = false;
  let stall = 'its messages never end';
  for (let seed = 0, stalls = 0; seed < PILOT_RUNS && stalls < MAX_PILOT_STALLS; seed++) {
    const failoverMs = subject.failoverMs ?? MIN_FAILOVER_MS;
    const cluster = new Cluster(subject, { seed, members, spares: 0, failoverMs });
    await cluster.watch(async () => {
      const durations = await new Calm(cluster, PILOT_PATIENCE).measureFailovers();
      if (durations.length > 0) longest.push(Math.max(...durations, MIN_FAILOVER_MS));
    });
    const { violation, setup, steps: script } = cluster;
    if (violation?.property === 'well-behaved')
      return {
        canChangeMembers,
        exception: { ...violation, length: script.length, scenario: { setup, script } },
      };
    if (cluster.hasEnded) stalls += 1;
    stall = violation?.message ?? stall;
    canChangeMembers ||= cluster.machines.values().some(({ server }) => server?.changeMembers !== undefined);
  }
  if (longest.length === 0)
    return { canChangeMembers, stall: `a new cluster does not serve: ${stall}; ${NO_REAL_WAITS}` };
  const median = longest.sort((a, b) => a - b)[longest.length >> 1]!;
  return { failoverMs: subject.failoverMs ?? Number(median.toPrecision(2)), canChangeMembers };
}

function selectCalm({ skip }: Subject, wanted: NonNullable<Scenario['calm']>): Scenario['calm'] {
  if (skip.includes('recovers')) return undefined;
  return skip.includes(wanted) ? 'recovers' : wanted;
}

function toScenario(subject: Subject, plan: Plan): Scenario {
  return {
    setup: plan,
    plan,
    calm: selectCalm(subject, LATER_PROPERTIES[plan.seed % LATER_PROPERTIES.length]!),
  };
}

/** Takes the failing run again to describe it. */
async function describeFailure(subject: Subject, failure: Failure, advice: string): Promise<Error> {
  const outcome = await run(subject, { ...failure.scenario, isExplained: true });
  if (outcome.failure?.property !== failure.property)
    return new InputError(`${NOT_DETERMINISTIC}. One run has failed with: ${failure.message}`);
  const { cause } = outcome.failure;
  return new Error(formatFailure(outcome, outcome.failure, advice), cause === undefined ? {} : { cause });
}

type Shrink = typeof shrinkFailure;

/** @param shrink is replaced by the tests that need only the first failing run */
export function assertService(service: unknown, shrink: Shrink = shrinkFailure): Promise<ServiceReport> {
  return inTurn(async () => {
    const subject = await parseService('assertService', service);
    const { failoverMs, canChangeMembers, exception, stall } = await pilot(subject);
    const report: ServiceReport = {
      system: 'service',
      verdict: 'incomplete',
      seed: subject.seed,
      failoverMs: failoverMs ?? MIN_FAILOVER_MS,
      runs: 0,
      sizes: [],
      steps: 0,
      replies: 0,
      uncheckedReplies: 0,
      restarts: 0,
      memberChanges: 0,
      reached: {},
      gaps: [],
    };
    if (exception) {
      const plan = drawPlan(subject, subject.seed, report.failoverMs, canChangeMembers);
      throw await reportViolation(subject, report, plan, await shrink(subject, plan, exception));
    }
    if (stall) report.gaps.push(stall);
    else await sample(subject, report, canChangeMembers, shrink);

    if (report.gaps.length > 0)
      throw Object.assign(new Error(formatSample(subject, report, canChangeMembers)), { report });
    report.verdict = 'sampled';
    if (!subject.quiet) console.log(formatSample(subject, report, canChangeMembers));
    return report;
  });
}

/** Takes the runs, and fills in the report. Throws at a violation. */
async function sample(
  subject: Subject,
  report: ServiceReport,
  canChangeMembers: boolean,
  shrink: Shrink,
): Promise<void> {
  const undecidedSeeds: number[] = [];
  let runsWithFewReplies = 0;
  for (let index = 0; index < subject.runs; index++) {
    const plan = drawPlan(subject, subject.seed + index * SEED_STRIDE, report.failoverMs, canChangeMembers);
    const scenario = toScenario(subject, plan);
    const outcome = await run(subject, scenario);
    const repliesBefore = report.replies;
    addRun(report, outcome);
    if (outcome.failure)
      throw await reportViolation(subject, report, plan, await shrink(subject, plan, outcome.failure));
    if (outcome.cluster.isTooLong) {
      const limit = formatCount(MAX_STEPS_PER_RUN, 'step');
      report.gaps.push(`the run of seed ${plan.seed} needs more than ${limit}; messages may be multiplying`);
      return;
    }
    if (outcome.judgement.verdict === 'undecided') undecidedSeeds.push(plan.seed);
    if (report.replies === repliesBefore) runsWithFewReplies += 1;
    if (index < REPEATED_RUNS && summarize(await run(subject, scenario)) !== summarize(outcome))
      throw new InputError(`assertService: ${NOT_DETERMINISTIC}`);
  }

  const missed = subject.goals.filter((goal) => !Object.hasOwn(report.reached, goal));
  report.gaps.push(...missed.map((goal) => `no run has reached "${goal}"`));
  if (undecidedSeeds.length > 0)
    report.gaps.push(
      `${formatCount(undecidedSeeds.length, 'history', 'histories')} had too many possible orders (seed ${undecidedSeeds[0]}); let writes reply with a counter`,
    );
  if (2 * runsWithFewReplies > report.runs)
    report.gaps.push(
      `most runs have no reply before more than ${MAX_UNKNOWN_WRITES} writes have an unknown outcome; let servers call refuse`,
    );
}

const summarize = ({ cluster }: Outcome): string =>
  JSON.stringify([cluster.steps, [...cluster.operations.values().map(({ reply }) => reply?.output)]]);

const countReplies = (operations: Iterable<Operation>): number =>
  [...operations].filter(({ returned, refusal }) => returned !== null && !refusal).length;

function addRun(report: ServiceReport, { cluster, judgement }: Outcome): void {
  report.runs += 1;
  if (!report.sizes.includes(cluster.setup.members)) report.sizes.push(cluster.setup.members);
  report.steps += cluster.steps.length;
  const checked = countReplies(judgement.judged);
  report.replies += checked;
  if (judgement.verdict !== 'violated')
    report.uncheckedReplies += countReplies(cluster.operations.values()) - checked;
  for (const { incarnation } of cluster.machines.values()) report.restarts += Math.max(0, incarnation - 1);
  report.memberChanges += cluster.completedChanges;
  for (const label of cluster.labels) report.reached[label] = (report.reached[label] ?? 0) + 1;
}

async function reportViolation(
  subject: Subject,
  report: ServiceReport,
  plan: Plan,
  failure: Failure,
): Promise<Error> {
  const { property, message, length, scenario } = failure;
  report.verdict = 'violated';
  // Parsing drops the functions of timers, and the rest of the plan.
  report.violation = { property, message, seed: plan.seed, steps: length, run: SavedRun.parse(scenario) };
  const optOut =
    scenario.calm && property !== 'recovers'
      ? ` Servers whose states have diverged can stall too. If the service does not promise this property, pass skip: ['${property}'].`
      : '';
  const advice = `To repeat this check, pass seed: ${plan.seed} and runs: 1.${optOut}`;
  return Object.assign(await describeFailure(subject, failure, advice), { report });
}

/**
 * Takes a saved run again. A bug may have moved by a few steps, so seeded runs then branch off from all parts of the
 * saved run.
 */
export function assertServiceFixed(
  saved: unknown,
  service: unknown,
  place: PlaceFormatter,
): Promise<{ replayed: number; skipped: number }> {
  return inTurn(async () => {
    const Saved = z.object({ violation: z.object({ seed: z.int().min(0), run: SavedRun }) });
    const { seed, run: scenario } = parseInput(Saved, saved, place).violation;
    const { script } = scenario;
    const subject = await parseService('assertFixed', service);
    const { failoverMs, canChangeMembers, exception, stall } = await pilot(subject);
    const advice = `${place([])}: the service still fails.`;
    if (exception) throw await describeFailure(subject, exception, advice);
    if (failoverMs === undefined) throw new Error(`${place([])}: ${stall}`);
    // A fix may have made the failover slower.
    const setup = { ...scenario.setup, failoverMs: Math.max(failoverMs, scenario.setup.failoverMs) };
    const expectNoFailure = async (next: Scenario) => {
      const { cluster, judgement, failure } = await run(subject, next);
      if (failure) throw await describeFailure(subject, failure, advice);
      if (cluster.isTooLong || judgement.verdict === 'undecided')
        throw new LimitError(`${place([])}: no verdict, because a run has too many steps or possible orders`);
      return cluster.steps.length;
    };

    const replayed = await expectNoFailure({ setup, script, isLoose: true });
    await expectNoFailure({
      setup,
      script,
      isLoose: true,
      calm: selectCalm(subject, scenario.calm ?? 'recovers'),
    });
    await expectNoFailure(toScenario(subject, drawPlan(subject, seed, setup.failoverMs, canChangeMembers)));
    for (let index = 1; index <= RUNS_AROUND_A_FIX; index++) {
      const plan = drawPlan(subject, seed + index, setup.failoverMs, canChangeMembers);
      const prefix = script.slice(0, Math.ceil((script.length * index) / RUNS_AROUND_A_FIX));
      await expectNoFailure({ ...toScenario(subject, plan), setup, script: prefix, isLoose: true });
    }
    return { replayed, skipped: script.length - replayed };
  });
}
