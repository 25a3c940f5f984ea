/**
 * Loads a module in the fresh realm as Vitest does. Vitest has no loader that a child process could inherit, so the
 * realm runs Vite itself, and asks the test's process to resolve each import with the project's aliases and plugins.
 */
import type { ChildProcess } from 'node:child_process';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

interface ImportQuestion {
  readonly number: number;
  readonly specifier: string;
  readonly importer: string | undefined;
}

interface ImportAnswer {
  readonly number: number;
  readonly id: string | undefined;
}

type Resolve = (
  specifier: string,
  importer: string | undefined,
  environment: 'ssr',
) => Promise<{ id: string } | null>;

/** Runs in the test's process. */
export function answerImportQuestions(realm: ChildProcess): void {
  realm.on('message', async (message: { readonly importQuestion?: ImportQuestion }) => {
    const question = message?.importQuestion;
    if (!question) return;
    const answer: ImportAnswer = { number: question.number, id: await resolveWithVitest(question) };
    if (realm.connected) realm.send(answer);
  });
}

/** Vitest does not document its worker's state. Without an answer, Vite resolves the import by its default rules. */
async function resolveWithVitest({ specifier, importer }: ImportQuestion): Promise<string | undefined> {
  try {
    const { rpc } = Reflect.get(globalThis, '__vitest_worker__') as { rpc: { resolve: Resolve } };
    return (await rpc.resolve(specifier, importer, 'ssr'))?.id;
  } catch {
    return undefined;
  }
}

/** Returns the path of Vite, if Vitest is running and the module's project has installed it. */
export function findViteOfTest(url: string): string | undefined {
  if (!process.env['VITEST']) return undefined;
  try {
    return createRequire(createRequire(url).resolve('vitest/package.json')).resolve('vite');
  } catch {
    return undefined;
  }
}

/** Runs in the realm's process. */
export async function importWithVite(vite: string, url: string): Promise<Record<string, unknown>> {
  const waiting: ((id: string | undefined) => void)[] = [];
  process.on('message', ({ number, id }: ImportAnswer) => waiting[number]?.(id));
  const plugin = {
    name: 'synod',
    enforce: 'pre',
    // `runnerImport` would leave every name that looks like a package to Node, including an alias such as `@/rules`.
    configEnvironment(_name: string, config: { resolve?: object }) {
      config.resolve = { ...config.resolve, external: ['synod'] };
    },
    resolveId: (specifier: string, importer: string | undefined) =>
      new Promise((resolve) => {
        const importQuestion: ImportQuestion = { number: waiting.push(resolve) - 1, specifier, importer };
        process.send?.({ importQuestion });
      }),
  };
  const { runnerImport } = await import(pathToFileURL(vite).href);
  return (await runnerImport(fileURLToPath(url), { plugins: [plugin] })).module;
}
