import type { MultiPaxosConfiguration, PaxosConfiguration } from '../../../spec/index.ts';
import type { Mutant } from '../../../spec/mutants/index.ts';
import type { ProgramsUnderTest } from '../programs/plan/stage.ts';
import { createLogSetup, createPaxosSetup, type Setup } from './setup/setup.ts';
import type { RoleCommands } from './startup.ts';
import type { ClusterOptions } from './walks/cluster.ts';

export type Configuration = PaxosConfiguration | MultiPaxosConfiguration;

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
  /** The only properties to check, as far as they apply. */
  readonly properties?: readonly string[];
  /** What the user has fixed, which the searches under other labels must keep too. */
  readonly within?: ClusterOptions;
  /** The only acceptors that each of these proposers reaches. A proposer that reaches none starts no ballot. */
  readonly reach?: Readonly<Record<string, readonly string[]>>;
}

export function createScenario(configuration: Configuration): Scenario {
  const setup = 'leaders' in configuration ? createLogSetup(configuration) : createPaxosSetup(configuration);
  return { configuration, setup };
}

/** After a nack, a correct proposer's next round need not correspond to its next round under other labels. */
export const checksLabels = ({ setup, properties }: Scenario): boolean =>
  !setup.labels && !(properties && setup.nacks);

/** The programs that play roles of Paxos or Multi-Paxos, with the options that apply in every scenario. */
export type PaxosPrograms = ProgramsUnderTest<RoleCommands>;
