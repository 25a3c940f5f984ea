/** Takes the large runs of the default check. The work is counted in calls, so every machine gets the same result. */
import { type StopReason, type Warning, yieldToEventLoop } from '../../../model-check/internal.ts';
import { selectByType } from '../../../spec/verification/random/run.ts';
import { assignActors, commandOf } from '../../systems/assignment.ts';
import { type CheckLimits, createCheckLimits } from '../programs/limits.ts';
import type { BuiltInRoleName } from '../programs/protocol.ts';
import type { LargeRuns } from '../programs/scope.ts';
import type { Cluster, ClusterOptions } from './runs/cluster.ts';
import { Episode, type EpisodeOptions, type Failure } from './runs/episode.ts';
import { FEATURE_BY_INPUT, type ProbedProgram, probeProgram } from './runs/features.ts';
import { Processes } from './runs/processes.ts';
import type { PortRun } from './runs/run.ts';
import { listReceived, listSent } from './runs/step.ts';
import type { PaxosPrograms } from './scenario.ts';

/** The calls for each role that programs play. */
const CALLS_PER_ROLE = 50_000;
/** Limits the work of Synod's own roles, if a program plays few actors. */
const MAX_RUNS = 1200;
const MAX_SHORTENING_CALLS = 40_000;

export interface Sample {
  readonly reached: LargeRuns;
  readonly failure?: Failure;
  readonly warnings?: readonly Warning[];
  readonly stopped: StopReason | null;
}

async function withProcesses<T>(
  { callOptions }: PaxosPrograms,
  isSerial: boolean,
  use: (processes: Processes) => T | Promise<T>,
): Promise<T> {
  const processes = new Processes(callOptions, { isSerial });
  try {
    return await use(processes);
  } finally {
    await processes.stop();
  }
}

const listCommands = ({ commands }: PaxosPrograms) =>
  Object.entries(commands).map(([role, values]) => ({
    role: role as BuiltInRoleName,
    values: [values].flat(),
  }));

export function probePrograms(programs: PaxosPrograms, options: ClusterOptions): Promise<ProbedProgram[]> {
  return withProcesses(programs, /* isSerial */ true, (processes) =>
    listCommands(programs).flatMap(({ role, values }) =>
      [...new Set(values.map(commandOf))].map((command) => probeProgram(role, command, options, processes)),
    ),
  );
}

export async function takeLargeRuns(
  programs: PaxosPrograms,
  probed: readonly ProbedProgram[],
  clusterOptions: ClusterOptions,
  callsPerRole = CALLS_PER_ROLE,
): Promise<Sample> {
  const limits = createCheckLimits(programs.checkOptions);
  const hasTimers = ({ role, lacks }: ProbedProgram) =>
    role === 'leader' && !(lacks.includes('heartbeats') && lacks.includes('resends'));
  const options: EpisodeOptions = {
    ...clusterOptions,
    hasElection: clusterOptions.hasElection || probed.some(hasTimers),
    properties: programs.checkOptions.properties,
    assignPrograms: (cluster) => assignPrograms(programs, probed, cluster),
  };
  const budget = callsPerRole * listCommands(programs).length;
  const sample = (isSerial: boolean) =>
    withProcesses(programs, isSerial, (processes) => playEpisodes(processes, options, budget, limits));

  const fast = await sample(/* isSerial */ false);
  const { failure, episode } = fast;
  if (!failure || !episode) return fast;
  const { property } = failure.violation.breach;
  const recurs = (isSerial: boolean) =>
    withProcesses(
      programs,
      isSerial,
      (fresh) => episode.replay(fresh, failure).violation?.breach.property === property,
    );
  if (await recurs(/* isSerial */ true)) return fast;
  // Processes that share a file may fail through no fault of the program's logic, but then they fail again.
  const text = `a large run violated ${property}, but not when it was repeated in a new process; the program is not deterministic, or keeps something across a reset`;
  const warnings: Warning[] = (await recurs(/* isSerial */ false)) ? [] : [{ name: 'unrepeated-walk', text }];
  return { ...(await sample(/* isSerial */ true)), warnings };
}

function assignPrograms(programs: PaxosPrograms, probed: readonly ProbedProgram[], { selves }: Cluster) {
  const assignment = new Map<string, ProbedProgram>();
  for (const { role, values } of listCommands(programs)) {
    const actors = selves.filter((self) => self.role === role).map(({ id }) => id);
    for (const [command, ids] of assignActors(role, values, actors))
      for (const id of ids)
        assignment.set(id, probed.find((each) => each.role === role && each.command === command)!);
  }
  return assignment;
}

async function playEpisodes(
  processes: Processes,
  options: EpisodeOptions,
  budget: number,
  limits: CheckLimits,
): Promise<Sample & { readonly episode?: Episode }> {
  const isOver = async (maxCost: number) => {
    await yieldToEventLoop();
    return processes.cost >= maxCost || limits.getStopReason() !== null;
  };
  let reached: LargeRuns = { runs: 0, acceptors: [], rounds: 0, slots: 0, features: [] };
  while (reached.runs < MAX_RUNS && !(await isOver(budget))) {
    const episode = new Episode(reached.runs, options);
    const { run, violation } = episode.play(processes);
    reached = withRun(reached, run);
    if (!violation) continue;
    const found = { run, violation };
    const maxCost = processes.cost + Math.min(budget, MAX_SHORTENING_CALLS);
    // Each repetition of a hang would take the whole timeout.
    const failure =
      violation.finding?.kind === 'hang'
        ? found
        : await episode.shorten(processes, found, () => isOver(maxCost));
    return { reached, failure, episode, stopped: null };
  }
  return { reached, stopped: limits.getStopReason() };
}

/** Adds what the programs have met in a run, so that the verdict claims no more than that. */
function withRun(reached: LargeRuns, { steps, ledger, settings, recovery }: PortRun): LargeRuns {
  const { cluster, programs } = settings;
  const own = steps.filter(({ actor }) => programs.has(actor));
  const types = new Set(
    [...own.map(({ event }) => event), ...listReceived(own), ...listSent(own)].map(({ type }) => type),
  );
  const features = [...types].flatMap((type) =>
    type === 'crash' ? 'crashes' : (FEATURE_BY_INPUT[type] ?? []),
  );
  return {
    runs: reached.runs + 1,
    acceptors: [...new Set([...reached.acceptors, cluster.acceptors.length])].sort(),
    rounds: Math.max(
      reached.rounds,
      ...selectByType(listSent(steps), 'accept').map(({ ballot }) => ballot.round),
    ),
    slots: Math.max(reached.slots, cluster.isLog ? ledger.chosenUpTo : 0),
    features: [
      ...new Set([...reached.features, ...features, ...(recovery ? ['progress with a bare quorum'] : [])]),
    ].sort(),
  };
}
