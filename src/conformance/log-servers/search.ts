/**
 * Searches small bounds exhaustively, if the servers report their state. A search relies on that state being complete,
 * which can be tested but not proved. It therefore only adds to a sample, and a walk must confirm each violation.
 */
import {
  type Counterexample,
  type DraftReport,
  describeStopReason,
  type SimulationOptions,
  type Warning,
} from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../collections.ts';
import { formatCount } from '../../words.ts';
import { exploreWithinLimits, watchPrograms } from '../programs/check.ts';
import { type CheckLimits, createCheckLimits } from '../programs/limits.ts';
import { Repetitions } from '../programs/repetition.ts';
import type { ExternalRole } from '../programs/role.ts';
import type { SampleSearches } from '../programs/sample.ts';
import type { WalkResult } from '../programs/walks.ts';
import type { ObservedServer } from './adapter.ts';
import type { ServerRun } from './group.ts';
import { type LogServerPrograms, withCluster } from './programs.ts';
import { RECOVERS } from './recovery.ts';
import { canCrash, createServerSystem, type SearchBounds } from './system.ts';
import { followSteps, walkCluster } from './walks.ts';

export const SEARCHED_SERVERS = 3;

/** The cheapest come first. */
const ELECTION_BOUNDS: readonly SearchBounds[] = [
  { elections: [1], commands: [1], timers: 1, crashes: 1 },
  { elections: [1, 1], commands: [1, 1], timers: 0, crashes: 1 },
  { elections: [2], commands: [2], timers: 0, crashes: 1 },
  { elections: [2, 1], commands: [1, 1], timers: 0, crashes: 0 },
];
/** Without the timer `election`, a command or another timer starts a ballot. */
const TICK_BOUNDS: readonly SearchBounds[] = [
  { elections: [], commands: [1, 1], timers: 0, crashes: 1 },
  { elections: [], commands: [1, 1, 1], timers: 1, crashes: 1 },
  { elections: [], commands: [1, 1, 1], timers: 3, crashes: 0 },
];

/** The work is limited by counts, so that the result does not depend on the machine. */
const MAX_CALLS = 100_000;
const MAX_STATES_PER_SEARCH = 200_000;
const MAX_ALTERNATIVE_PATHS = 1000;

/** @param scale multiplies the limits on the work */
export function searchLogServers(
  programs: LogServerPrograms,
  options: SimulationOptions,
  scale: number,
): Promise<SampleSearches> {
  if (options.properties?.every((name) => name === RECOVERS.name)) return Promise.resolve({});
  return withCluster(SEARCHED_SERVERS, { ...programs, trustsState: true }, async (roles) => {
    const initial = roles.flatMap((role) =>
      role.actors.map((actor) => (role.getInitialState(actor).state as { state: ObservedServer }).state),
    );
    if (initial.some(({ inputs }) => inputs !== '')) return {};
    if (roles.some(({ hello }) => hello.freshProcess))
      return { covers: ['no search, since nearly every call would need a new process'] };

    const { since, signal, timeLimit } = options;
    const limits = createCheckLimits(withoutUndefined({ since, signal, timeLimit }));
    const repetitions = new Repetitions(limits, MAX_ALTERNATIVE_PATHS);
    const plan = initial.some(({ timers }) => timers.includes('election')) ? ELECTION_BOUNDS : TICK_BOUNDS;
    const covers: string[] = [];
    for (const planned of plan) {
      const bounds = canCrash(roles, programs.crashes) ? planned : { ...planned, crashes: 0 };
      const { report, isFinished } = await explore(roles, bounds, options, limits, scale);
      const { counterexample, distinctStates } = report;
      const violation = counterexample && (await confirm(counterexample, programs, options));
      if (violation) return { violation };
      if (isFinished) await repetitions.repeatNewCalls(roles);

      const stopped = report.stopped?.kind === 'time-limit' ? report.stopped : limits.getStopReason();
      if (stopped) return { covers, stoppedBy: describeStopReason(stopped) };
      const doubt = roles.flatMap(({ findings }) => findings)[0]?.text ?? counterexample?.facts;
      if (doubt !== undefined) return { warning: warnOfIncompleteState(doubt) };
      if (!isFinished)
        return {
          covers: [
            ...covers,
            `not finished within the limit on the work: ${plan.length - covers.length} of ${plan.length} searches`,
          ],
        };
      const decides = report.reached.every(({ reached }) => reached);
      covers.push(
        `a full search of ${SEARCHED_SERVERS} servers, if their reported state is complete: ${describeBounds(bounds)} (${formatCount(distinctStates, 'state')}${decides ? '' : ', none with a decision'})`,
      );
    }
    return { covers };
  });
}

async function explore(
  roles: readonly ExternalRole[],
  bounds: SearchBounds,
  { properties, timeLimit, signal }: SimulationOptions,
  limits: CheckLimits,
  scale: number,
): Promise<{ readonly report: DraftReport; readonly isFinished: boolean }> {
  const stopSignal = watchPrograms(roles, limits);
  const isSpent = () => roles.reduce((sum, { sentLineCount }) => sum + sentLineCount, 0) > scale * MAX_CALLS;
  for (const role of roles) {
    // The limit on the calls replaces the test for growth, which would blame the program.
    role.prepareForSingleRuns();
    // The search goes on with the recorded responses, because the point at which a signal ends it depends on the clock.
    const { shouldStop } = role;
    role.shouldStop = () => shouldStop() || isSpent();
  }
  const options = {
    ...withoutUndefined({
      timeLimit,
      signal,
      properties: properties?.filter((name) => name !== RECOVERS.name),
    }),
    reduce: true,
    maxStates: Math.ceil(scale * MAX_STATES_PER_SEARCH),
  };
  const report = await exploreWithinLimits(
    createServerSystem(roles, bounds.crashes, bounds),
    options,
    limits,
    [stopSignal],
  );
  return { report, isFinished: report.verdict === 'holds' && !isSpent() };
}

/** Takes the run as a walk through new processes, which trusts no state, and shortens it. */
async function confirm(
  { steps }: Counterexample,
  { commands, callOptions, crashes }: LogServerPrograms,
  options: SimulationOptions,
): Promise<WalkResult | undefined> {
  const steer = (run: ServerRun) => followSteps(run, steps) === undefined;
  const result = await walkCluster(
    SEARCHED_SERVERS,
    { commands, callOptions, crashes },
    { ...options, walks: 1, episodes: true },
    { steer, ending: undefined },
  );
  return result.report.counterexample && result;
}

const warnOfIncompleteState = (doubt: string): Warning => ({
  name: 'incomplete-state',
  text: `the searches do not count, because either the reported state omits something, or the server is not deterministic. To take only walks, report no state. What could not be repeated: ${doubt}`,
});

function describeBounds({ elections, commands, timers, crashes }: SearchBounds): string {
  const listByServer = (counts: readonly number[]) =>
    Array.from({ length: SEARCHED_SERVERS }, (_, index) => counts[index] ?? 0).join(',');
  return `elections ${listByServer(elections)}; commands ${listByServer(commands)}; other timers ${timers}; crashes ${crashes}`;
}
