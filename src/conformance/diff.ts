/** Gives the same inputs to external programs and to Synod's own Paxos roles, for `synod diff`. */
import type { PaxosConfiguration } from '../../spec/index.ts';
import { type Comparison, compareWithOurRole } from './paxos/diff.ts';
import { describeLabelDifferences } from './paxos/label-check.ts';
import { createPaxosSetup } from './paxos/setup/setup.ts';
import { type RoleCommands, withStartedRoles } from './paxos/startup.ts';
import { buildMealyMachines } from './paxos/vectors/machine.ts';
import type { CallOptions } from './programs/limits.ts';
import type { ExternalRole } from './programs/role.ts';

export type { Comparison, Difference, DifferenceKind } from './paxos/diff.ts';
export { showAnyMessage, showInput } from './programs/show.ts';

/** The result of comparing one external program with Synod's role. `--json` prints these objects. */
export interface ProgramComparison {
  readonly role: ExternalRole['name'];
  /** The command line that starts the program. */
  readonly command: string;
  /** One comparison for each actor that the program plays. */
  readonly actors: readonly Comparison[];
  /**
   * Descriptions of the responses that depend on the labels that the check happens to use. Each of these
   * responses changes if other labels are used.
   */
  readonly labels: readonly string[];
}

export async function comparePrograms(
  configuration: PaxosConfiguration,
  commands: RoleCommands,
  callOptions: CallOptions,
): Promise<ProgramComparison[]> {
  // For each actor, a table of the states of Synod's role, and of the messages that it sends for each input.
  const referenceMachines = await buildMealyMachines(configuration);
  const setup = createPaxosSetup(configuration);
  const compareProgram = (role: ExternalRole): ProgramComparison => ({
    role: role.name,
    command: role.options.command,
    actors: referenceMachines
      .filter(({ self }) => role.actors.includes(self.id))
      .map((machine) => compareWithOurRole(machine, role, configuration.crashes)),
    labels: describeLabelDifferences(role, setup),
  });
  return await withStartedRoles(setup, commands, callOptions, async (roles) => roles.map(compareProgram));
}
