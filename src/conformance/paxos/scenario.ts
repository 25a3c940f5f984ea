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
  /** The only properties to check, as far as they apply. */
  readonly properties?: readonly string[];
  /** Whether the cluster is not the one that the user has fixed, so that a program may refuse to work in it. */
  readonly isOptional?: boolean;
  /** Whether an optional scenario still has all that the user has fixed, so that a refusal gets a warning. */
  readonly keepsFixedBounds?: boolean;
  /** Whether the search looks for a ballot that is used again after an outdated nack. Such a search has a fallback. */
  readonly isNackSearch?: boolean;
  /**
   * The only acceptors that each proposer reaches. A scenario with this field is a *fallback*: it has the user's
   * acceptors, and is searched if the programs do not work with a single acceptor.
   */
  readonly reach?: Readonly<Record<string, readonly string[]>>;
}

/** After a nack, a correct proposer's next round need not correspond to its next round under other labels. */
export const checksLabels = ({ setup, properties }: Scenario): boolean =>
  !setup.labels && !(properties && setup.nacks);

/** The programs that play roles of Paxos or Multi-Paxos, with the options that apply in every scenario. */
export type PaxosPrograms = ProgramsUnderTest<RoleCommands>;
