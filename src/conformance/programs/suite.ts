import type { Report } from '../../../model-check/index.ts';
import type { PaxosConfiguration, PaxosSystem } from '../../../spec/index.ts';
import { demonstrating } from '../../../spec/mutants/index.ts';
import { withWrongAnswers } from '../faults/versions.ts';
import { checkExternal, limitsOf, withTime } from './check.ts';
import { covers, mutantBoundsOf, type PaxosRoleName } from './known-mistakes.ts';
import type { OpaqueSystem } from './local-state.ts';
import { type Commands, withRoles } from './open.ts';
import { underOtherLabels } from './other-labels.ts';
import type { Checked, Programs, Scenario } from './scenario.ts';
import { paxosSetup } from './setup.ts';
import { withPrograms } from './system.ts';

/** The scenarios in which known mistakes of these roles show, without those that a configuration covers. */
export function knownMistakeScenarios(commands: Commands, covered: PaxosConfiguration): Scenario[] {
  return mutantBoundsOf(Object.keys(commands) as PaxosRoleName[])
    .filter(({ configuration, mutant }) => mutant.hears || !covers(covered, configuration))
    .map(({ configuration, mutant }) => {
      const bounds = { ...configuration, nacks: covered.nacks };
      return { configuration: bounds, setup: paxosSetup(bounds), mutant };
    });
}

/**
 * Checks programs in one scenario, and then in others. The report is that of the first violation; without any, it is that of the main
 * scenario, and also says what the others cover.
 */
export async function checkInAll(
  main: Scenario,
  others: readonly Scenario[],
  programs: Programs,
): Promise<Checked> {
  const first = await checkScenario(main, programs);
  if (first.report.verdict === 'violated') return first;
  const limits = limitsOf(programs.checkOptions);
  const covered: string[] = [];
  const roles = [...first.roles];
  let { stopped } = first.report;
  for (const scenario of others) {
    // Programs are not even started when the time is up.
    const checked = limits.ended() === null ? await checkScenario(scenario, programs) : undefined;
    if (checked) roles.push(...checked.roles);
    if (checked?.report.verdict === 'violated')
      return { ...checked, report: withTime(checked.report, limits), roles };
    const early = checked ? checked.report.stopped : limits.ended();
    stopped ??= early && `${early}, in the bounds of known mistakes`;
    if (!checked) break;
    if (early === null) covered.push(boundsOf(checked.report));
  }
  const { report, system } = first;
  const verdict = stopped === null ? report.verdict : 'incomplete';
  const whole = { ...report, verdict, stopped, covers: [...report.covers, ...covered] };
  return { report: withTime(whole, limits), system, roles };
}

function boundsOf({ distinctStates, restricted, covers }: Report): string {
  const runs = restricted === undefined ? '' : `${restricted}, of `;
  return `also (${distinctStates.toLocaleString('en-US')} states): ${runs}${covers[0]}; ${covers[3]}`;
}

function checkScenario(scenario: Scenario, programs: Programs): Promise<Checked> {
  const { configuration, setup, mutant } = scenario;
  const { commands, callOptions, checkOptions } = programs;
  const restrict = (system: OpaqueSystem) => {
    const all = system as unknown as PaxosSystem;
    return mutant ? demonstrating(all, mutant) : all;
  };
  return withRoles(setup, commands, callOptions, async (roles) => {
    const [ours, theirs] = [restrict(setup.system), restrict(withPrograms(setup, roles))];
    const { restricted, ...system } = theirs as unknown as OpaqueSystem;
    const found = await checkExternal(setup, roles, {
      ...checkOptions,
      configuration: configuration as Report['configuration'],
      system,
    });
    // Under other labels the wrong answers are those that depend on labels.
    const isExplained = found.system === 'paxos' && !setup.labels;
    const report = isExplained ? await withWrongAnswers(found, { ours, theirs, specification: ours }) : found;
    const whole = { ...report, ...(restricted === undefined ? {} : { restricted }) };
    const checked = { report: whole, system, roles: [roles] };
    return report.verdict === 'holds' && !setup.labels
      ? await underOtherLabels(checked, scenario, programs, checkScenario)
      : checked;
  });
}
