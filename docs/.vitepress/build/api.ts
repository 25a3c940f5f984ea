import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Application, type ParameterReflection, ReflectionKind, type TypeDocOptions } from 'typedoc';
import type { PluginOptions } from 'typedoc-plugin-markdown';
import { foldExports } from './api-folds.ts';
import { root } from './paths.ts';

/** What the package exports, by the files that export it. What several export is documented at the first. */
const EXPORTS: Readonly<Record<string, string>> = {
  'model-check/index.ts': 'synod/model-check',
  'spec/index.ts': 'synod/spec',
  'src/index.ts': 'synod',
  'src/node/index.ts': 'synod/node',
};

const INTRODUCTION = `These pages list everything that the package exports, by the module that you import it from. If you are new to the API,
start with [API by task](/api.md), which has a complete example for each task.

Most programs need only [\`protocol\`](/api/synod/model-check.md#protocol), which describes a system,
[\`check\`](/api/synod/model-check.md#check), which explores it, and [\`assertHolds\`](/api/synod.md#assertholds), which checks it in a test.
[\`paxos\`](/api/synod/spec.md#paxos) and [\`multiPaxos\`](/api/synod/spec.md#multipaxos) build two of the built-in systems.
[\`startNode\`](/api/synod/node.md#startnode) replicates your own state machine.`;

/**
 * A page for each entry of the package, from the docstrings of what it exports.
 *
 * @throws Error if TypeDoc cannot read the sources
 */
export async function apiPages(): Promise<{ params: { page: string }; content: string }[]> {
  const folder = mkdtempSync(join(tmpdir(), 'synod-api-'));
  try {
    await writeApi(folder);
    return readdirSync(folder, { recursive: true })
      .map(String)
      .filter((path) => path.endsWith('.md'))
      .map((path) => ({ page: path.replace(/\.md$/, ''), text: readFileSync(join(folder, path), 'utf8') }))
      .map(({ page, text }) => ({
        params: { page },
        content: page === 'index' ? text.replace('\n\n', `\n\n${INTRODUCTION}\n\n`) : foldExports(text),
      }));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function writeApi(folder: string): Promise<void> {
  const options: Partial<TypeDocOptions & PluginOptions> = {
    entryPoints: Object.keys(EXPORTS).map((file) => `${root}${file}`),
    tsconfig: `${root}tsconfig.build.json`,
    plugin: ['typedoc-plugin-markdown'],
    outputs: [{ name: 'markdown', path: folder }],
    name: 'API by module',
    readme: 'none',
    logLevel: 'Error',
    disableSources: true,
    excludeExternals: true,
    // The types are checked elsewhere.
    skipErrorChecking: true,
    outputFileStrategy: 'modules',
    entryFileName: 'index.md',
    hidePageHeader: true,
    hideBreadcrumbs: true,
    publicPath: '/api/',
    interfacePropertiesFormat: 'table',
    classPropertiesFormat: 'table',
    typeDeclarationFormat: 'table',
    parametersFormat: 'table',
    groupOrder: ['Functions', 'Variables', 'Classes', 'Interfaces', 'Type Aliases', '*'],
  };
  const app = await Application.bootstrapWithPlugins(options);
  const project = await app.convert();
  if (!project) throw new Error('TypeDoc cannot read the sources');
  for (const module of project.children ?? [])
    module.name = EXPORTS[`${module.name}/index.ts`] ?? module.name;
  // TypeDoc calls every destructured parameter `__namedParameters`.
  for (const parameter of project.getReflectionsByKind(ReflectionKind.Parameter) as ParameterReflection[]) {
    if (parameter.name !== '__namedParameters') continue;
    const typeName = parameter.type?.type === 'reference' ? parameter.type.name : '';
    parameter.name = /^(?!Pick$|Omit$|Partial$|Readonly$)\w+$/.test(typeName)
      ? typeName.replace(/^./, (letter) => letter.toLowerCase())
      : 'options';
  }
  await app.generateOutputs(project);
}
