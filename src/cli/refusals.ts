/** Options that are refused, since they make no sense together or for what is checked. */
import { InputError, type Place, preview } from '../input-error.ts';
import { flagName } from './options.ts';
import {
  type Context,
  programRoles,
  type RunOption,
  type RunOptionName,
  type RunOptions,
  runOptions,
  SYSTEMS_WITH_ROLE,
} from './run-options.ts';

/** What options may require or conflict with. `by`: the option that has enabled it, if any. `expected`: how to enable it. */
type Contexts = Partial<Record<Context, { readonly by: string | undefined; readonly expected: string }>>;

/** @param isModule whether it is known only when a module is loaded if external programs play in it */
export function contextsOf(run: RunOptions, isModule: boolean): Contexts {
  const given = (name: RunOptionName, text = flagName(name)) => (isGiven(run[name]) ? text : undefined);
  const program = programRoles.find((role) => run[role] !== undefined);
  return {
    randomWalks: { by: given('randomWalks'), expected: '--random-walks' },
    checkpoint: { by: given('checkpoint') ?? given('resume'), expected: '--checkpoint' },
    deriveReceiveOnly: { by: given('deriveReceiveOnly', '--derive-receive-only on'), expected: '' },
    spark: { by: run.engine === 'spark' ? '--engine spark' : undefined, expected: '' },
    ...(isModule
      ? {}
      : {
          externalProgram: {
            by: program && flagName(program),
            expected: `an external program (${programRoles.map(flagName).join(', ')})`,
          },
        }),
  };
}

const isGiven = (value: unknown) => value !== undefined && value !== false && value !== 'off';

/** Refuses options that cannot be combined, and those that lack another. `given` is as it was written. */
export function refuseConflicts(
  contexts: Contexts,
  run: RunOptions,
  given: Record<string, unknown>,
  place: Place,
): void {
  for (const [name, { requires, conflicts = {} }] of Object.entries<RunOption>(runOptions)) {
    const value = run[name as RunOptionName];
    // These values are what there is without the option.
    const isOneThread = name === 'workers' && value === 1 && run.engine !== 'spark';
    if (!isGiven(value) || isOneThread || (name === 'engine' && value === 'built-in')) continue;
    const refuse = (why: string): never => {
      throw new InputError(`${place([name])}: ${preview(given[name])}: ${why}`);
    };
    const needed = requires && contexts[requires];
    if (needed && !needed.by) refuse(`expected ${needed.expected} with it`);
    for (const [context, reason] of Object.entries(conflicts)) {
      const by = contexts[context as Context]?.by;
      if (by) refuse(`cannot be combined with ${by}: ${reason}`);
    }
  }
}

/** Refuses external programs for roles that the system does not have, and next to a mutant. */
export function refuseExternalPrograms(
  run: RunOptions,
  system: unknown,
  mutant: unknown,
  place: Place,
): void {
  for (const program of programRoles.filter((role) => run[role] !== undefined)) {
    const text = `${place([program])}: ${preview(run[program]?.[0])}`;
    const systems: readonly unknown[] = SYSTEMS_WITH_ROLE[program];
    if (!systems.includes(system))
      throw new InputError(`${text}: expected the system ${systems.join(' or ')}, not ${preview(system)}`);
    if (mutant !== undefined)
      throw new InputError(
        `${text}: cannot be combined with --mutant ${preview(mutant)}: a mutant is a role of Synod`,
      );
  }
}

/** A saved run has its own bounds. */
export function refuseWithResume(asked: Record<string, unknown>, place: Place): void {
  const resuming = Object.keys(runOptions).filter((name) => 'resumes' in runOptions[name as RunOptionName]);
  const stray = Object.keys(asked).find((name) => !resuming.includes(name));
  if (stray === undefined) return;
  const allowed = resuming.filter((name) => name !== 'resume').map(flagName);
  throw new InputError(
    `${place([stray])}: ${preview(asked[stray])}: the saved run has its own: expected with --resume only ${allowed.join(', ')}`,
  );
}
