/**
 * Searches small bounds exhaustively, if the servers report their state. A search relies on that state being complete,
 * which can be tested but not proved. It therefore only adds to a sample, and a walk must confirm each violation.
 */

import type {
  Counterexample,
  DraftReport,
  Progress,
  SimulationOptions,
  Warning,
} from '../../../model-check/internal.ts';
import { sumOf, withoutUndefined } from '../../support/collections.ts';
import { formatCount } from '../../support/words.ts';
import { exploreWithinLimits, watchPrograms } from '../programs/check.ts';
import { ChildProgram } from '../programs/child.ts';
import { type CheckLimits, createCheckLimits } from '../programs/limits.ts';
import type { LocalState } from '../programs/local-state.ts';
import type { ScopePart, SearchScope } from '../programs/plan/scope.ts';
import type { Evidence } from '../programs/plan/stage.ts';
import { Repetitions } from '../programs/repetition.ts';
import type { ExternalRole } from '../programs/role.ts';
import { type ProgramLimits, withPrograms } from '../programs/system.ts';
import { type ServerPrograms, withRunningServers } from '../raft/programs.ts';
import { createUnboundedScenario } from '../raft/scenarios.ts';
import { followSteps } from '../servers/follow.ts';
import { FRESH_READS } from '../servers/reads.ts';
import { type SearchedServer, ServerAdapter } from './adapter.ts';
import { isLemma } from './lemmas.ts';
import { ADAPTED_PROTOCOL } from './protocol.ts';
import { RECOVERS } from './recovery.ts';
import { createServerSystem } from './system.ts';
import { type LogServerPrograms, walkCluster } from './walks.ts';

/** What may happen in one run of a search. A list has a number for each of the first servers, and the others get 0. */
interface SearchBounds {
  readonly elections: readonly number[];
  readonly commands: readonly number[];
  /** How often each server fires timers other than `election`. */
  readonly timers: number;
  /** The further timers of each server that gets a command. A batch or an election by ticks needs them. */
  readonly extraTimers?: number;
  /** If there are any, only these timers fire besides `election`. */
  readonly timerNames?: readonly string[];
  readonly crashes: number;
}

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
const MAX_EXTRA_TIMERS = 12;
/** Timers multiply the states, so a search with extra timers has no crashes, and cuts the limits to this share. */
const EXTRA_TIMERS_SHARE = 0.6;

const isSearched = (property: string): boolean =>
  property !== RECOVERS.name && property !== FRESH_READS.name && !isLemma(property);
const countTimers = ({ timers, commands, extraTimers = 0 }: SearchBounds, server: number): number =>
  timers + (commands[server] ? extraTimers : 0);
const decides = ({ reached }: DraftReport): boolean => reached.every((goal) => goal.reached);

/** @param scale multiplies the limits on the work */
export function searchLogServers(
  programs: LogServerPrograms,
  options: SimulationOptions,
  scale: number,
): Promise<Evidence> {
  if (options.properties?.some(isSearched) === false) return Promise.resolve({});
  const { commands, callOptions } = programs;
  const adapted: ServerPrograms = {
    commands,
    callOptions,
    checkOptions: {},
    adaptedProtocol: ADAPTED_PROTOCOL,
    connect: (command) =>
      new ServerAdapter(new ChildProgram(command, callOptions.timeout, callOptions.onStderr)),
  };
  return withRunningServers(adapted, async (servers): Promise<Evidence> => {
    const roles = servers.getRoles(createUnboundedScenario(SEARCHED_SERVERS));
    const initial = roles.flatMap((role) =>
      role.actors.map((actor) => (role.getInitialState(actor).state as { state: SearchedServer }).state),
    );
    if (initial.some(({ inputs }) => inputs !== '')) return {};
    if (roles.some(({ hello }) => hello.freshProcess)) return { scope: [NO_SEARCH] };

    const limits = createCheckLimits(options);
    const repetitions = new Repetitions(limits, MAX_ALTERNATIVE_PATHS);
    const plan = initial.some(({ timers }) => timers.includes('election')) ? ELECTION_BOUNDS : TICK_BOUNDS;
    const canCrash = programs.crashes !== 0 && roles.some(({ hello }) => hello.restart);
    const finished: ScopePart[] = [];
    let stopped = limits.getStopReason();
    let share = 1;
    for (const planned of plan) {
      let bounds = canCrash ? planned : { ...planned, crashes: 0 };
      let { report, isFinished } = await explore(roles, bounds, options, limits, scale * share);
      for (
        let extraTimers = 1;
        extraTimers <= MAX_EXTRA_TIMERS && isFinished && !decides(report);
        extraTimers++
      ) {
        bounds = {
          ...bounds,
          extraTimers,
          timerNames: bounds.timers > 0 ? [] : listFlushTimers(roles),
          crashes: 0,
        };
        share = EXTRA_TIMERS_SHARE;
        ({ report, isFinished } = await explore(roles, bounds, options, limits, scale * share));
      }
      const { counterexample } = report;
      const violation = counterexample && (await confirm(counterexample, programs, options));
      if (violation) return violation;
      if (isFinished) await repetitions.repeatNewCalls(roles);

      stopped = report.stopped?.kind === 'time-limit' ? report.stopped : limits.getStopReason();
      if (stopped) break;
      const doubt = roles.flatMap(({ findings }) => findings)[0]?.text ?? counterexample?.facts;
      if (doubt !== undefined) return { warnings: [warnOfIncompleteState(doubt)] };
      if (!isFinished) break;
      finished.push(decides(report) ? describeSearch(bounds, report, roles) : NO_DECISION);
    }
    const searches = plan.map(
      (_, index): ScopePart => finished[index] ?? { kind: 'search', isFinished: false },
    );
    const hasEvidence = finished.some((part) => part !== NO_DECISION);
    return { scope: [...searches, ...(hasEvidence ? [COMPLETE_STATE] : [])], stopped };
  });
}

/** Returns the timers that commands have started so far. A server with batches needs one of them to propose. */
function listFlushTimers(roles: readonly ExternalRole[]): string[] {
  const timersOf = ({ state }: LocalState) => (state as { state: SearchedServer }).state.timers;
  const started = roles
    .flatMap((role) => role.successfulTransitions())
    .flatMap(({ localState, transition: { input, result } }) =>
      Object(input).type === 'command' && result.kind === 'valid'
        ? timersOf(result.nextState).filter((name) => !timersOf(localState).includes(name))
        : [],
    );
  return [...new Set(started)];
}

const NO_SEARCH: ScopePart = {
  kind: 'remark',
  heading: 'notChecked',
  text: 'every order of small runs, since nearly every call of a search would need a new process',
  line: 'no search, since nearly every call would need a new process',
};
const NO_DECISION: ScopePart = {
  kind: 'remark',
  heading: 'notChecked',
  text: 'some searches, whose bounds are too small for a decision',
  line: 'not checked: some searches, whose bounds are too small for a decision',
};
const COMPLETE_STATE: ScopePart = {
  kind: 'remark',
  heading: 'assumed',
  text: 'in the searches, the behaviour of a server is a function of its reported state',
};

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
    role.isGrowthCheckDisabled = true;
    // The search goes on with the recorded responses, because the point at which a signal ends it depends on the clock.
    const { shouldStop } = role;
    role.shouldStop = () => shouldStop() || isSpent();
  }
  const options = {
    ...withoutUndefined({
      timeLimit,
      signal,
      properties: properties?.filter(isSearched),
    }),
    reduce: true,
    onProgress: ({ states }: Progress) => roles[0]?.options.status?.update(formatCount(states, 'state')),
    maxStates: Math.ceil(scale * MAX_STATES_PER_SEARCH),
  };
  const servers = roles.flatMap(({ actors }) => actors).sort();
  const toLimits = (index: number): ProgramLimits => ({
    budgets: {
      election: bounds.elections[index] ?? 0,
      command: bounds.commands[index] ?? 0,
      timer: countTimers(bounds, index),
      start: Infinity,
    },
  });
  const host = {
    system: createServerSystem(servers, roles, bounds.crashes, bounds.timerNames),
    limits: new Map(servers.map((name, index) => [name, toLimits(index)])),
  };
  const report = await exploreWithinLimits(withPrograms(host, roles), options, limits, [stopSignal]);
  return { report, isFinished: report.verdict === 'holds' && !isSpent() };
}

/** Takes the run as a walk through new processes, which trusts no state, and shortens it. */
async function confirm(
  counterexample: Counterexample,
  { commands, callOptions, crashes, skippedLemmas }: LogServerPrograms,
  options: SimulationOptions,
): Promise<Evidence | undefined> {
  const { report: sample, system } = await followSteps(
    counterexample,
    (_, hooks) =>
      walkCluster(
        SEARCHED_SERVERS,
        { commands, callOptions, crashes, skippedLemmas },
        { ...options, walks: 1, episodes: true },
        hooks,
      ),
    /* isShortened */ true,
  );
  return sample.counterexample && { sample, system };
}

const warnOfIncompleteState = (doubt: string): Warning => ({
  name: 'incomplete-state',
  text: `the searches do not count, because either the reported state omits something, or the server is not deterministic. To take only walks, report no state. What could not be repeated: ${doubt}`,
});

function describeSearch(
  bounds: SearchBounds,
  report: DraftReport,
  roles: readonly ExternalRole[],
): SearchScope {
  const { elections, commands, crashes } = bounds;
  const listByServer = (counts: readonly number[]) =>
    Array.from({ length: SEARCHED_SERVERS }, (_, index) => counts[index] ?? 0).join(',');
  const timers = listByServer(
    Array.from({ length: SEARCHED_SERVERS }, (_, index) => countTimers(bounds, index)),
  );
  return {
    kind: 'search',
    isFinished: true,
    sizes: {
      servers: SEARCHED_SERVERS,
      elections: sumOf(elections, Number),
      commands: sumOf(commands, Number),
    },
    features: crashes > 0 ? ['crashes'] : [],
    hasOrderedLinks: roles.some(({ hello }) => hello.orderedLinks),
    line: `a full search of ${SEARCHED_SERVERS} servers, if their reported state is complete: elections ${listByServer(elections)}; commands ${listByServer(commands)}; ${bounds.timerNames?.join(' or ') || 'other timers'} ${timers}; crashes ${crashes} (${formatCount(report.distinctStates, 'state')})`,
  };
}
