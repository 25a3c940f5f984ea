/**
 * Rejects options of `synod check` that conflict with each other or with the system. The rules come from the
 * table in run-options.ts.
 */
import { InputError, type PlaceFormatter, previewValue } from '../support/input-error.ts';
import { isForSingleActor } from '../systems/assignment.ts';
import type { CheckMode, RunOption } from './option-definition.ts';
import { toFlagName } from './options.ts';
import {
  EXTERNAL_PROGRAM_ROLES,
  optionTable,
  type RunOptionName,
  type RunOptions,
  runOptions,
} from './run-options.ts';

/**
 * The state of each mode that options can require or conflict with. A mode is absent if its state is unknown.
 */
type ModeStates = Partial<
  Record<
    CheckMode,
    {
      /** What turned the mode on, usually a flag, or undefined if the mode is off. */
      readonly enabledBy: string | undefined;
      /** Tells the user how to turn the mode on. Empty if no option requires the mode. */
      readonly howToEnable: string;
    }
  >
>;

/**
 * Works out which modes the options turn on.
 *
 * @param isModule true if the system may be a user's module. A module can declare external programs itself,
 *   so the mode `externalProgram` is unknown until the module is loaded.
 */
export function detectCheckModes(run: RunOptions, isModule: boolean, system?: unknown): ModeStates {
  const flagIfSet = (name: RunOptionName, text = toFlagName(name)) => (isSet(run[name]) ? text : undefined);
  const externalRole = EXTERNAL_PROGRAM_ROLES.find((role) => run[role] !== undefined);
  return {
    module: {
      enabledBy: isModule ? 'a module' : undefined,
      howToEnable: 'the path of a module that exports a design',
    },
    randomWalks: { enabledBy: flagIfSet('randomWalks'), howToEnable: '--random-walks' },
    someWalks: {
      enabledBy: flagIfSet('randomWalks') ?? (externalRole && toFlagName(externalRole)),
      howToEnable: '--random-walks',
    },
    onlyWalks: {
      enabledBy: flagIfSet('randomWalks') ?? flagIfSet(system === 'multi-paxos' ? 'server' : 'acceptSampled'),
      howToEnable: '--random-walks',
    },
    role: {
      enabledBy: externalRole && toFlagName(externalRole),
      howToEnable: '--server, or a program for a role, such as --acceptor',
    },
    server: { enabledBy: flagIfSet('server'), howToEnable: '--server' },
    checkpoint: { enabledBy: flagIfSet('checkpoint') ?? flagIfSet('resume'), howToEnable: '--checkpoint' },
    deriveReceiveOnly: {
      enabledBy: flagIfSet('deriveReceiveOnly', '--derive-receive-only on'),
      howToEnable: '',
    },
    spark: { enabledBy: run.engine === 'spark' ? '--engine spark' : undefined, howToEnable: '' },
    ...(isModule
      ? {}
      : {
          externalProgram: {
            enabledBy: externalRole && toFlagName(externalRole),
            howToEnable: `an external program (${EXTERNAL_PROGRAM_ROLES.map(toFlagName).join(', ')})`,
          },
        }),
  };
}

/** Names an option and its value for an error message. A flag such as `--quick` has no value to quote. */
export const formatGivenOption = (name: string, value: unknown, place: PlaceFormatter): string =>
  value === true ? place([name]) : `${place([name])}: ${previewValue(value)}`;

const isSet = (value: unknown) => value !== undefined && value !== false && value !== 'off';

/**
 * Throws an InputError if an option conflicts with a mode that is on, or requires a mode that is off.
 *
 * @param rawOptions the values before validation, which the error message quotes
 */
export function assertNoOptionConflicts(
  modes: ModeStates,
  run: RunOptions,
  rawOptions: Record<string, unknown>,
  place: PlaceFormatter,
): void {
  for (const [name, { requires, hint, conflicts = {} }] of Object.entries<RunOption>(runOptions)) {
    const value = run[name as RunOptionName];
    // `--workers 1` (except on Spark) and `--engine built-in` ask for nothing special, so they never
    // conflict.
    const isOneThread = name === 'workers' && value === 1 && run.engine !== 'spark';
    if (!isSet(value) || isOneThread || (name === 'engine' && value === 'built-in')) continue;

    const refuse = (problem: string): never => {
      throw new InputError(`${formatGivenOption(name, rawOptions[name], place)}: ${problem}`);
    };
    const requiredMode = requires && modes[requires];
    if (requiredMode && !requiredMode.enabledBy)
      refuse(`requires ${requiredMode.howToEnable}${hint ? `; ${hint}` : ''}`);
    for (const [mode, reason] of Object.entries(conflicts)) {
      const enabledBy = modes[mode as CheckMode]?.enabledBy;
      if (enabledBy) refuse(`cannot be combined with ${enabledBy}: ${reason}`);
    }
  }
}

/**
 * Throws an InputError if an external program plays a role that the system lacks, or is used with a mutant.
 */
export function assertExternalProgramsAllowed(
  run: RunOptions,
  system: unknown,
  mutant: unknown,
  place: PlaceFormatter,
): void {
  for (const role of EXTERNAL_PROGRAM_ROLES.filter((name) => run[name] !== undefined)) {
    const errorPrefix = `${place([role])}: ${previewValue(run[role]?.[0])}`;
    const systems: readonly unknown[] = runOptions[role].roleOf;
    if (!systems.includes(system))
      throw new InputError(
        `${errorPrefix}: requires the system ${systems.join(' or ')}, not ${previewValue(system)}`,
      );
    if (role === 'roles') assertOneProgramForAll(run, errorPrefix);
    if (mutant !== undefined)
      throw new InputError(
        `${errorPrefix}: cannot be combined with --mutant ${previewValue(mutant)}: mutants apply only to Synod's own roles`,
      );
  }
}

function assertOneProgramForAll(run: RunOptions, errorPrefix: string): void {
  const other = EXTERNAL_PROGRAM_ROLES.find((role) => role !== 'roles' && run[role] !== undefined);
  if (other)
    throw new InputError(
      `${errorPrefix}: cannot be combined with ${toFlagName(other)}: one program plays every role`,
    );
  if (run.roles?.length !== 1 || run.roles.some(isForSingleActor))
    throw new InputError(
      `${errorPrefix}: expected one command for all actors; to replace a single actor, use the option of its role`,
    );
}

/**
 * Throws an InputError for an option that cannot be given with `--resume`, because its value comes from the
 * checkpoint.
 */
export function assertAllowedWithResume(options: Record<string, unknown>, place: PlaceFormatter): void {
  // An option is allowed with `--resume` if its definition in run-options.ts has the field `resumes`.
  const resumableOptions = Object.keys(runOptions).filter(
    (name) => 'resumes' in runOptions[name as RunOptionName],
  );
  const forbiddenOption = Object.keys(options).find((name) => !resumableOptions.includes(name));
  if (forbiddenOption === undefined) return;
  const allowedFlags = resumableOptions.filter((name) => name !== 'resume').map(toFlagName);
  throw new InputError(
    `${formatGivenOption(forbiddenOption, options[forbiddenOption], place)}: cannot be combined with --resume, which takes this setting from the checkpoint; the allowed options are ${allowedFlags.join(', ')}`,
  );
}

/** Throws an InputError for an option that concerns a single check, and so cannot be given with `--variants`. */
export function assertAllowedWithVariants(options: Record<string, unknown>, place: PlaceFormatter): void {
  for (const [name, { isForSingleCheck }] of Object.entries(optionTable))
    if (isForSingleCheck && options[name] !== undefined && options[name] !== false)
      throw new InputError(
        `${place([name])} cannot be combined with ${place(['variants'])}: check a single variant with --mutant instead`,
      );
}

/** Throws an InputError for a bound or an option that a sample of external servers would ignore. */
export function assertOnlySampleOptions(
  options: Record<string, unknown>,
  enabledBy: string,
  place: PlaceFormatter,
): void {
  for (const [name, value] of Object.entries(options))
    if (isSet(value) && !optionTable[name]?.samples)
      throw new InputError(
        `${place([name])} cannot be combined with ${enabledBy}, which takes a fixed plan of walks through whole servers`,
      );
}
