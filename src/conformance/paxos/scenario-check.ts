import type { Report } from '../../../model-check/index.ts';
import type { PaxosSystem } from '../../../spec/index.ts';
import { restrictToDemonstration } from '../../../spec/mutants/index.ts';
import type { OpaqueSystem } from '../programs/local-state.ts';
import type { ConformanceResultDraft } from '../programs/result.ts';
import { withPrograms } from '../programs/system.ts';
import { checkPaxosPrograms } from './check.ts';
import { withWrongResponses } from './faults/versions.ts';
import { checkUnderOtherLabels } from './other-labels.ts';
import { withCause } from './runs/cause.ts';
import type { PaxosPrograms, Scenario } from './scenario.ts';
import { PROGRESS_PROPERTY } from './setup/progress-goal.ts';
import { withStartedRoles } from './startup.ts';

/**
 * Starts the programs, and checks them in one scenario. A counterexample is annotated with the wrong
 * responses. If the check holds, the calls are repeated under other labels, which may call this function
 * again.
 */
export function checkScenario(scenario: Scenario, programs: PaxosPrograms): Promise<ConformanceResultDraft> {
  const { configuration, setup, mutant } = scenario;
  const { callOptions, checkOptions } = programs;
  const properties = selectProperties(scenario, checkOptions.properties);
  // Allows only the deliveries that the mutant lists in `hears`, if it lists any. The mutant is not run.
  const restrictRuns = (system: OpaqueSystem) => {
    const paxosSystem = system as unknown as PaxosSystem;
    return mutant ? restrictToDemonstration(paxosSystem, mutant) : paxosSystem;
  };
  return withStartedRoles(setup, programs.commands, callOptions, async (roles) => {
    // `ours` has Synod's correct roles, and `theirs` has the programs.
    const ours = restrictRuns(setup.system);
    const theirs = restrictRuns(withPrograms(setup, roles));
    // A system marked as `restricted` never gets the verdict `holds`. Here the restriction is intended, so
    // the mark is removed for the check, and added to the report afterwards.
    const { restricted, ...system } = theirs as unknown as OpaqueSystem;
    const draft = await checkPaxosPrograms(setup, roles, {
      ...checkOptions,
      ...(properties && { properties }),
      configuration: configuration as Report['configuration'],
      system,
    });

    // Responses can be compared with those of our roles only for single-decree Paxos under the usual labels.
    const shouldFindWrongResponses = draft.system === 'paxos' && !setup.labels;
    // `specification` is the system that supplies the properties.
    const report = shouldFindWrongResponses
      ? await withWrongResponses(draft, { ours, theirs, specification: ours })
      : draft;

    const fullReport = {
      ...withCause(report, setup, roles),
      ...(restricted === undefined ? {} : { restricted }),
    };
    const result = { report: fullReport, system, roles: [roles] };
    return report.verdict === 'holds' && !setup.labels && !scenario.properties
      ? await checkUnderOtherLabels(result, scenario, programs, checkScenario)
      : result;
  });
}

/** Returns the properties to check, or undefined for all. A selected property need not apply in every scenario. */
function selectProperties({ setup, properties }: Scenario, selected: readonly string[] | undefined) {
  const applies = (name: string) =>
    name === PROGRESS_PROPERTY ||
    setup.system.properties.some((property) => property.name === name && !property.notApplicable);
  return (selected ?? properties)?.filter(applies);
}
