import type { Mutant } from '../../../spec/mutants/index.ts';
import type { ProgramsUnderTest } from '../programs/plan/stage.ts';
import type { Setup } from './setup/setup.ts';
import type { RoleCommands } from './startup.ts';

/** One configuration of Paxos or Multi-Paxos in which programs are checked. */
export interface Scenario {
  readonly configuration: object;
  /** The system of this configuration with Synod's own roles, and what is needed to put programs into it. */
  readonly setup: Setup;
  /**
   * The mutant that this scenario is designed to catch. The mutant itself is not run. If it restricts the
   * runs to those that expose it, the programs are explored only in those runs.
   */
  readonly mutant?: Mutant;
  /** The only properties to check, as far as they apply. Such a scenario is not repeated under other labels. */
  readonly properties?: readonly string[];
}

/** The programs that play roles of Paxos or Multi-Paxos, with the options that apply in every scenario. */
export type PaxosPrograms = ProgramsUnderTest<RoleCommands>;
