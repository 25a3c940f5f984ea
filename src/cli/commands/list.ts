/** `synod list`: prints the names of the built-in systems, and of their properties, rules and mutants. */

import { colors as pc } from '../../report/colors.ts';
import { print, printJson } from '../../report/terminal.ts';
import { InputError, previewValue } from '../../support/input-error.ts';
import { findMatchingName, listNamesWithSuggestion } from '../../support/names.ts';
import { systems as allSystems, type NamedSystem } from '../../systems/registry.ts';

/** Collects everything that can be named on the command line. `--json` prints the result as it is. */
function buildCatalogue(systems: readonly NamedSystem[]) {
  // Properties and rules exist only on a built system, so build each system in its default configuration.
  const defaultSystems = systems.map(({ name, configuration, build }) => ({
    name,
    system: build(configuration.parse({})),
  }));
  return {
    systems: systems.map(({ name, summary, configuration }) => ({
      name,
      summary,
      options: Object.keys(configuration.shape),
    })),
    properties: defaultSystems.flatMap(({ name: systemName, system }) =>
      system.properties.map(({ name, kind, statement }) => ({ system: systemName, name, kind, statement })),
    ),
    rules: defaultSystems.flatMap(({ name: systemName, system }) =>
      (system.rules ?? []).map((name) => ({ system: systemName, name })),
    ),
    mutants: systems.flatMap(({ name: systemName, mutants }) =>
      mutants.map(({ name, breaks, who, harmless }) => ({
        system: systemName,
        name,
        breaks,
        who,
        harmless: harmless ?? null,
      })),
    ),
  };
}

/** Runs `synod list`, and returns the exit status. */
export function runList(name: string | undefined, { json = false }: { json?: boolean }): number {
  const system = name === undefined ? undefined : selectSystem(name);
  if (json) printJson(buildCatalogue(system ? [system] : allSystems));
  else if (system) print(formatCatalogue(system));
  else
    print(
      formatSection('systems', [...allSystems], ({ summary }) => summary),
      'For the properties, rules and mutants of a system, name it: synod list paxos',
    );
  return 0;
}

function selectSystem(input: string): NamedSystem {
  const names = allSystems.map(({ name }) => name);
  const system = allSystems.find(({ name }) => name === findMatchingName(input, names));
  if (system) return system;
  throw new InputError(
    `system: ${previewValue(input)}: expected one of ${listNamesWithSuggestion(input, names)}`,
  );
}

function formatCatalogue(system: NamedSystem): string[] {
  const { properties, rules, mutants } = buildCatalogue([system]);
  const describeMutant = ({ breaks, harmless }: (typeof mutants)[number]) =>
    breaks + (harmless ? pc.dim(' (harmless)') : '');
  return [
    ...formatSection(`properties of ${system.name}`, properties, ({ statement }) => statement),
    pc.bold(`rules of ${system.name}`),
    `  ${rules.map(({ name }) => name).join(', ')}`,
    '',
    ...(mutants.length > 0 ? formatSection(`mutants of ${system.name}`, mutants, describeMutant) : []),
  ];
}

/** Returns a title, two aligned columns with the name and description of each item, and a blank line. */
function formatSection<T extends { name: string }>(title: string, items: T[], describe: (item: T) => string) {
  const nameWidth = Math.max(...items.map(({ name }) => name.length));
  return [pc.bold(title), ...items.map((item) => `  ${item.name.padEnd(nameWidth)}  ${describe(item)}`), ''];
}
