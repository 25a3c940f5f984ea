/** Checks external Raft servers in one configuration after the other. */
import { type Report, unreached } from '../../../model-check/index.ts';
import { type RaftConfiguration, raftTopologyOf } from '../../../spec/raft/configuration.ts';
import { InputError, preview } from '../../input-error.ts';
import { assignActors } from '../../systems/assignment.ts';
import type { AnySystem } from '../../systems/registry.ts';
import type { ExternalCheckOptions } from '../programs/check.ts';
import { begin, whileRunning } from '../programs/open.ts';
import { checkWithRoles } from '../programs/own-system.ts';
import { ExternalRole } from '../programs/role.ts';
import type { Checked, Programs } from '../programs/scenario.ts';
import { raftServers } from './system.ts';
import { withWrongAnswers } from './wrong-answers.ts';

/** The configurations that expose the common bugs, the quickest first. */
export const USUAL_BOUNDS = [
  { campaigns: [1, 1, 0], entries: 0, crashes: 1 },
  { campaigns: [2, 0, 1], entries: 0 },
  { campaigns: [1, 0, 0], entries: 2 },
  { campaigns: [1, 1, 0], entries: 1, crashes: 1 },
  { servers: 5, campaigns: [1, 0, 0, 0, 0], entries: 1 },
  { campaigns: [2, 1, 0], entries: 1 },
  { campaigns: [1, 1, 0], entries: 2 },
  { campaigns: [2, 2, 0], entries: 1 },
  { campaigns: [2, 1, 0], entries: 2 },
] as const;

const VACUOUS = 'servers that make no progress';

/** The command lines are one for all servers, or `s1=COMMAND` for one. */
export type Servers = Programs<readonly string[]>;

/**
 * Checks servers in several configurations, until a violation or a limit. The report is that of the last one, and says which others were
 * covered.
 */
export async function checkServers(
  configurations: readonly RaftConfiguration[],
  servers: Servers,
): Promise<Checked> {
  const roles: (readonly ExternalRole[])[] = [];
  const covered: string[] = [];
  let last: Checked | undefined;
  let vacuous: Checked | undefined;
  for (const configuration of configurations) {
    last = await withServers(configuration, servers, async (running, system) => {
      roles.push(running);
      const report = await checkRunning(running, system, {
        ...servers.checkOptions,
        configuration: configuration as Report['configuration'],
      });
      return { report: { ...report, covers: [...report.covers, ...covered] }, system, roles };
    });
    const { verdict, stopped, distinctStates, covers } = last.report;
    if (verdict === 'violated') return last;
    if (verdict === 'holds')
      covered.push(`also (${distinctStates.toLocaleString('en-US')} states): ${covers[0]}`);
    // Later bounds may still show a violation.
    else if (stopped?.startsWith(VACUOUS)) vacuous ??= last;
    else break;
  }
  if (!last) throw new Error('no configuration to check');
  return vacuous ?? last;
}

/** Checks running servers in one configuration, up to the first violated lemma. */
export async function checkRunning(
  roles: readonly ExternalRole[],
  system: AnySystem,
  options: ExternalCheckOptions,
): Promise<Report> {
  const report = await checkWithRoles(roles, system, { ...options, enough: () => true });
  return withWrongAnswers(notVacuous(report), roles);
}

/** Starts the servers of a configuration, and ends them after their use. */
export async function withServers<T>(
  configuration: RaftConfiguration,
  { commands, callOptions }: Servers,
  use: (roles: readonly ExternalRole[], system: AnySystem) => Promise<T>,
): Promise<T> {
  const { servers } = raftTopologyOf(configuration);
  const assignment = assignActors('--server', commands, servers);
  const without = servers.filter((id) => ![...assignment.values()].flat().includes(id));
  if (without.length > 0)
    throw new InputError(
      `--server: ${preview(commands[0])}: expected a program for ${without.join(', ')}, too: servers have messages of their own`,
    );
  const system = raftServers(configuration, assignment);
  return await whileRunning(
    [...assignment].map(([command, ids]) => {
      const selves = ids.map((id) => ({ role: 'server' as const, id, servers }));
      return new ExternalRole('server', selves, servers, { ...callOptions, command });
    }),
    (role) => begin(role, '--server'),
    (roles) => use(roles, system),
  );
}

/** Servers that elect nobody, or commit nothing, break no property either. */
function notVacuous(report: Report): Report {
  const [problem] = unreached(report);
  if (report.verdict !== 'holds' || problem === undefined) return report;
  const hint = problem.includes('caught-up') ? ' (does a leader retry after a refused append?)' : '';
  return { ...report, verdict: 'incomplete', stopped: `${VACUOUS}: ${problem}${hint}` };
}
