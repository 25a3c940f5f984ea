import { groupBy } from '../../collections.ts';
import { systems } from '../../systems/registry.ts';
import { colors as pc } from '../report/colors.ts';
import { print, printJson } from '../report/terminal.ts';

/** Everything that can be named on the command line. */
function catalogue() {
  const built = systems.map(({ name, configuration, build }) => ({
    name,
    system: build(configuration.parse({})),
  }));
  return {
    systems: systems.map(({ name, summary, configuration }) => ({
      name,
      summary,
      options: Object.keys(configuration.shape),
    })),
    properties: built.flatMap(({ name: of, system }) =>
      system.properties.map(({ name, kind, statement }) => ({ system: of, name, kind, statement })),
    ),
    rules: built.flatMap(({ name: of, system }) =>
      (system.rules ?? []).map((name) => ({ system: of, name })),
    ),
    mutants: systems.flatMap(({ name: of, mutants }) =>
      mutants.map(({ name, breaks, who, harmless }) => ({
        system: of,
        name,
        breaks,
        who,
        harmless: harmless ?? null,
      })),
    ),
  };
}

/** `synod list`. */
export function runList({ json = false }: { json?: boolean }): number {
  const list = catalogue();
  if (json) printJson(list);
  else print(printed(list));
  return 0;
}

function printed(list: ReturnType<typeof catalogue>): string[] {
  const bySystem = <T extends { system: string }>(all: T[]) => groupBy(all, ({ system }) => system);
  const rules = bySystem(list.rules);
  return [
    ...section('systems', list.systems, ({ summary }) => summary),
    ...[...bySystem(list.properties)].flatMap(([system, properties]) => [
      ...section(`properties of ${system}`, properties, ({ statement }) => statement),
      pc.bold(`rules of ${system}`),
      `  ${(rules.get(system) ?? []).map(({ name }) => name).join(', ')}`,
      '',
    ]),
    ...[...bySystem(list.mutants)].flatMap(([system, mutants]) =>
      section(
        `mutants of ${system}`,
        mutants,
        (each) => each.breaks + (each.harmless ? pc.dim(' (harmless)') : ''),
      ),
    ),
  ];
}

function section<T extends { name: string }>(title: string, items: T[], describe: (item: T) => string) {
  const width = Math.max(...items.map(({ name }) => name.length));
  return [pc.bold(title), ...items.map((item) => `  ${item.name.padEnd(width)}  ${describe(item)}`), ''];
}
