import type { Report } from '../../../model-check/index.ts';
import type { Mutant } from '../../../spec/mutants/index.ts';
import type { ExternalCheckOptions } from './check.ts';
import type { OpaqueSystem } from './local-state.ts';
import type { Commands } from './open.ts';
import type { CallOptions, ExternalRole } from './role.ts';
import type { Setup } from './setup.ts';

/** A configuration in which programs are checked; with a mutant, in those runs only that demonstrate it. */
export interface Scenario {
  readonly configuration: object;
  readonly setup: Setup;
  readonly mutant?: Mutant;
}

/** A report with its system. */
export interface Checked {
  readonly report: Report;
  readonly system: OpaqueSystem;
  /** The programs of each configuration, which have ended, with their answers. */
  readonly roles: readonly (readonly ExternalRole[])[];
}

/** The programs, and the options of their checks. */
export interface Programs<C = Commands> {
  readonly commands: C;
  readonly callOptions: CallOptions;
  readonly checkOptions: ExternalCheckOptions;
}
