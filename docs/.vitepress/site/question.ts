import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { InputError, previewValue } from '../../../src/support/input-error.ts';
import type { AnySystem, BuiltSystem, Recipe } from '../../../src/systems/registry.ts';
import { buildSystem, findMutant } from '../../../src/systems/registry.ts';
import twoPhaseCommit from '../../examples/two-phase-commit.ts';
import unrepaired from '../../examples/two-phase-commit-unrepaired.ts';
import duel from '../../reading/duel.ts';
import everyProposal from '../../reading/every-proposal.ts';
import firstCome from '../../reading/first-come.ts';
import oneAcceptor from '../../reading/one-acceptor.ts';
import unasked from '../../reading/unasked.ts';

const modules: Readonly<Record<string, AnySystem>> = {
  'docs/examples/two-phase-commit.ts': twoPhaseCommit,
  'docs/examples/two-phase-commit-unrepaired.ts': unrepaired,
  'docs/reading/duel.ts': duel,
  'docs/reading/every-proposal.ts': everyProposal,
  'docs/reading/first-come.ts': firstCome,
  'docs/reading/one-acceptor.ts': oneAcceptor,
  'docs/reading/unasked.ts': unasked,
};

/** The modules that a page can check by their paths. */
export const modulePaths: readonly string[] = Object.keys(modules);

/**
 * The system that is asked about, as the command line builds it: a mutant alone is checked in its smallest configuration, and
 * there only in the runs that the gallery names, if it names some; whoever gives bounds gets all runs within them.
 *
 * @throws InputError that says what was expected
 */
export function systemOf({ system, configuration = {}, mutant }: CheckSpec): BuiltSystem {
  const loaded = Object.hasOwn(modules, system) ? modules[system] : undefined;
  if (loaded) {
    const [bound] = Object.entries({ ...configuration, ...(mutant === undefined ? {} : { mutant }) });
    if (!bound) return { system: loaded, configuration: { module: system } };
    throw new InputError(
      `${bound[0]}: ${previewValue(bound[1])}: ${system} is a module, which sets its own bounds; expected no others`,
    );
  }
  const recipe: Recipe = {
    system,
    configuration: { ...findMutant(system, mutant)?.smallest, ...configuration },
    mutant: mutant ?? null,
    demonstration: Object.keys(configuration).length === 0,
  };
  return buildSystem(recipe, ([part]) => (part === undefined ? system : String(part)));
}
