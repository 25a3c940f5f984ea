/** Selects one system from the exports of a user's module. The command and its fresh realm must agree on it. */
import { isDeepStrictEqual } from 'node:util';
import type { Design, Selection } from '../../model-check/internal.ts';

export type Parameters = Readonly<Record<string, unknown>>;

export type { Selection };

export function isDesign(value: unknown): value is Design {
  const design = value as Partial<Design> | null | undefined;
  return typeof design?.with === 'function' && !!design.parameters && !!design.variants;
}

/** Returns the export that a name selects, and the parameters of the variant if the name is that of a variant. */
export function findExport(
  moduleExports: Readonly<Record<string, unknown>>,
  mutant: string | null,
): { readonly exported: unknown; readonly variantParameters?: Parameters | undefined } {
  const main = moduleExports['default'] ?? moduleExports['system'];
  if (mutant === null) return { exported: main };
  if (isDesign(main) && Object.hasOwn(main.variants, mutant))
    return { exported: main, variantParameters: main.variants[mutant]?.parameters };
  return { exported: moduleExports[mutant] };
}

/** Returns the selected system, which is not validated. For a design, also returns all its parameters. */
export function selectSystem(
  moduleExports: Readonly<Record<string, unknown>>,
  { mutant, parameters: overrides }: Selection,
): { readonly system: unknown; readonly parameters?: Parameters } {
  const { exported, variantParameters } = findExport(moduleExports, mutant);
  if (!isDesign(exported)) return { system: exported };
  const parameters = { ...exported.parameters, ...variantParameters, ...overrides };
  const isDefault = isDeepStrictEqual(parameters, exported.parameters);
  return { system: isDefault ? exported : exported.with(parameters), parameters };
}
