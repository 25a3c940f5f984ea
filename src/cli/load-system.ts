import type { SystemUnderCheck } from '../check/check-system.ts';
import { filterProgramActors } from '../conformance/index.ts';
import { InputError, parseInput } from '../support/input-error.ts';
import { type AnySystem, type BuiltSystem, buildSystem } from '../systems/registry.ts';
import { isModulePath, loadModule, RecordedParameters } from './module.ts';
import { assertNoOptionConflicts } from './refusals.ts';
import { type CheckRequest, rejectUnknownOptions } from './request.ts';

export type LoadedSystem = BuiltSystem & Pick<SystemUnderCheck, 'source'>;

/** Builds the built-in system that a request names, or loads the system from the user's module. */
export async function loadRequestedSystem(request: CheckRequest): Promise<LoadedSystem> {
  const { system: name, configuration, mutant } = request.recipe;
  if (isModulePath(name)) {
    const { parameters: recorded, ...bounds } = configuration;
    const [optionName] = Object.keys(bounds);
    if (optionName !== undefined) {
      throw new InputError(
        `${request.place([optionName])} cannot be used with ${name}: a module sets its own bounds; ${optionName === 'crashes' ? 'to add crashes, pass "crashes: 1" to system() in the module' : 'edit the module, or set a parameter of its design with --param'}`,
      );
    }
    const { param } = request.run;
    const { system, parameters, source } = await loadModule(
      name,
      {
        mutant,
        parameters: parseInput(RecordedParameters, recorded, (path) =>
          request.place(['parameters', ...path]),
        ),
      },
      param && { texts: param, place: request.place(['param']) },
    );
    rejectUnsupportedModuleOptions(request, system);
    return { system, source, configuration: { module: name, ...(parameters && { parameters }) } };
  }

  rejectUnknownOptions(request);
  return { ...buildSystem(request.recipe, request.place), source: 'built-in' };
}

/** Rejects the options that do not apply to a user's module, which depend on whether any actor is an external program. */
function rejectUnsupportedModuleOptions({ run, place }: CheckRequest, { actors }: AnySystem): void {
  const [firstProgram] = filterProgramActors(actors);
  // This describes the mode `externalProgram` of refusals.ts, which is off if `enabledBy` is undefined.
  const externalProgram = {
    enabledBy: firstProgram && `the program ${firstProgram.name}`,
    howToEnable: 'an actor that is an external program',
  };
  assertNoOptionConflicts({ externalProgram }, run, /* rawOptions */ run, place);
}
