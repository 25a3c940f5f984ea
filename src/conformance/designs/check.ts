/**
 * Checks a user-defined system in which some actors are external programs, declared with `program()`.
 *
 * An `ExternalRole` (`role` below) stands for one program: it calls the program's process, and records the
 * responses.
 */

import type { Report } from '../../../model-check/index.ts';
import { linksOf } from '../../../model-check/internal.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { type ExploreSystem, searchAndRepeat } from '../programs/check.ts';
import type { CallOptions, ExternalCheckOptions } from '../programs/limits.ts';
import type { OpaqueSystem } from '../programs/local-state.ts';
import type { Stage } from '../programs/plan/stage.ts';
import { filterProgramActors } from '../programs/program.ts';
import { ExternalRole } from '../programs/role.ts';
import { startProgram, startUseAndStop } from '../programs/startup.ts';
import type { ConformanceDraft } from '../programs/stop-reason.ts';
import { countFailures, type HostSystem, withPrograms } from '../programs/system.ts';

/** The safeguards for the actors and properties beside the programs. They are called while the programs run. */
export interface HostSafeguards {
  /** Returns the system to explore. */
  readonly prepare: (system: AnySystem, roles: readonly ExternalRole[]) => AnySystem;
  readonly findGrowth: (system: AnySystem) => NonNullable<Report['growing']>;
  /** Adds what the safeguards have seen to the report of a search. */
  readonly addResultTo: (report: Report) => Report;
}

export const NO_SAFEGUARDS: HostSafeguards = {
  prepare: (system) => system,
  findGrowth: () => [],
  addResultTo: (report) => report,
};

/** Returns the stage that starts the programs of a system, searches the system, and stops the programs. */
export const createDesignStage = (
  system: AnySystem,
  callOptions: CallOptions,
  safeguards: HostSafeguards,
): Stage => ({
  run: (options) =>
    startUseAndStop(createRoles(system, callOptions), start, async (roles) => {
      const search = await checkWithStartedRoles(roles, system, options, safeguards);
      return { system, search, stopped: search.stopped, crashable: system.crashes?.budget ? roles : [] };
    }),
});

/** Starts the programs of a system, calls `use` with the system that contains them, and stops the programs. */
export function withDesignPrograms<T>(
  system: AnySystem,
  callOptions: CallOptions,
  use: (system: OpaqueSystem, roles: readonly ExternalRole[]) => Promise<T>,
  { prepare }: HostSafeguards = NO_SAFEGUARDS,
): Promise<T> {
  return startUseAndStop(createRoles(system, callOptions), start, (roles) =>
    use(withPrograms(createHost(prepare(system, roles)), roles), roles),
  );
}

const start = (role: ExternalRole) => startProgram(role, /* origin, for errors */ role.actors.join(', '));

const createHost = (system: AnySystem): HostSystem => ({
  system,
  limits: new Map(filterProgramActors(system.actors).map((program) => [program.name, program])),
});

/**
 * Creates one `ExternalRole` for each distinct command, so that actors with the same command share a process.
 */
function createRoles(system: AnySystem, callOptions: CallOptions): ExternalRole[] {
  const { actors } = system;
  const allActorIds = actors.map(({ name }) => name);
  const programsByCommand = Map.groupBy(filterProgramActors(actors), ({ command }) => command);
  return [...programsByCommand].map(([command, programs]) => {
    // A `self` tells the program which actor it plays. All user-defined actors have the role `actor`.
    const selves = programs.map(({ name: id }) => ({ role: 'actor' as const, id }));
    return new ExternalRole('actor', selves, allActorIds, {
      ...callOptions,
      command,
      links: linksOf(system),
    });
  });
}

/**
 * Checks a system whose programs are already running. Only requirements and selected properties decide the
 * verdict of programs. So all properties are selected by default, which makes lemmas count as they do in a
 * system without programs.
 */
export async function checkWithStartedRoles(
  roles: readonly ExternalRole[],
  system: AnySystem,
  options: ExternalCheckOptions = {},
  { prepare, findGrowth }: HostSafeguards = NO_SAFEGUARDS,
): Promise<ConformanceDraft> {
  const properties = options.properties ?? system.properties.map(({ name }) => name);
  const host = createHost(prepare(system, roles));
  const runSearch = async (explore: ExploreSystem) => {
    const failuresBefore = countFailures(roles);
    const report = await explore(withPrograms(host, roles));
    // If a program failed during the search, liveness and reachability properties cannot be decided. Build
    // the system again, which marks those properties as not applicable, and repeat the search.
    return countFailures(roles) > failuresBefore ? await explore(withPrograms(host, roles)) : report;
  };
  const report = await searchAndRepeat(roles, runSearch, { ...options, properties });
  // A finding, or a program without a state, already explains an incomplete check.
  const isExplained = roles.some(({ findings, kind }) => findings.length > 0 || kind === 'history');
  if (report.verdict !== 'incomplete' || report.growing || isExplained) return report;
  // The walks have a time limit of their own. After an interrupt or a failure, they use only recorded responses.
  for (const role of roles) role.shouldStop = () => !!options.signal?.aborted || countFailures(roles) > 0;
  const growing = findGrowth(withPrograms(host, roles) as AnySystem);
  return growing.length === 0 ? report : { ...report, growing };
}
