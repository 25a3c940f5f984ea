import { isDeepStrictEqual } from 'node:util';
import type { Counterexample } from '../../../model-check/internal.ts';
import type { CheckSpec } from '../../runs/check-spec.ts';
import { type Cause, formatLink } from '../../runs/link.ts';
import { linkToRun } from '../../runs/linked-run.ts';
import { type AnySystem, findMutant, findSystem, type Recipe } from '../../systems/registry.ts';

/** Creates the link from which the explorer rebuilds a built-in system, replays a counterexample, and selects its first cause. */
export function createExplorerLink(
  counterexample: Counterexample,
  system: AnySystem,
  recipe: Recipe,
  causes: readonly Cause[] = [],
): string {
  const run = linkToRun(system, counterexample);
  return formatLink({ check: toCheckSpec(recipe), ...run, causes, step: causes[0]?.step });
}

function toCheckSpec({ system, configuration, mutant, demonstration }: Recipe): CheckSpec {
  const check = { system, ...(mutant === null ? {} : { mutant }) };
  // Without a configuration, the explorer builds the mutant's demonstration.
  if (demonstration) return check;
  // A saved report lists every setting. The first one always stays, so that the configuration is not empty.
  const defaults: Record<string, unknown> = {
    ...findSystem(system, String).configuration.parse({}),
    ...findMutant(system, mutant)?.smallest,
  };
  const settings = Object.entries(configuration).filter(
    ([name, value], index) => index === 0 || !isDeepStrictEqual(value, defaults[name]),
  );
  return { ...check, configuration: Object.fromEntries(settings) };
}
