/**
 * `synod explore`, and the option `--open` of `check` and `replay`. Both serve the site on this machine. `--open` shows its
 * explorer, in which the user steps through the runs of a built-in system. For a user's module or programs, `--open`
 * serves a page that shows the counterexample instead.
 */
import { spawn } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import type { Counterexample, Report } from '../../../model-check/internal.ts';
import type { AnyReport } from '../../report/rows.ts';
import { print, printToStderr } from '../../report/terminal.ts';
import type { Cause } from '../../runs/link.ts';
import { InputError, previewValue } from '../../support/input-error.ts';
import type { AnySystem, Recipe } from '../../systems/registry.ts';
import { createExplorerLink } from '../explorer/link.ts';
import { siteFolder } from '../explorer/site.ts';
import { isModulePath } from '../module.ts';
import type { CheckRequest } from '../request.ts';

const FRONT_PAGE = 'index.html';
const EXPLORER_PAGE = 'explorer.html';
const RUN_PAGE = 'run.html';

const Port = z.coerce.number().int().min(0).max(65_535);

/** Runs `synod explore`: serves the site until Ctrl-C. Returns the exit status. */
export async function runExplore({ port = '0', open }: { port?: string; open: boolean }): Promise<number> {
  // A blank string would be coerced to 0, which is a valid port.
  const parsedPort = Port.safeParse(port.trim() === '' ? Number.NaN : port);
  if (!parsedPort.success)
    throw new InputError(`--port: ${previewValue(port)}: expected a number from 0 (any free port) to 65535`);

  await servePage(siteFolder(), FRONT_PAGE, parsedPort.data, (url) => {
    print(`${url}  (Ctrl-C to stop)`);
    if (open) openInBrowser(url);
  });
  return 0;
}

/**
 * Rejects `--open` if the explorer could not show the result, so that the user learns this before a check.
 */
export function rejectUnsupportedOpenOption({ run, recipe }: CheckRequest): void {
  // Throws if the explorer's files are missing.
  if (run.open && !isModulePath(recipe.system)) siteFolder();
}

/** If a report has a counterexample, opens it in the browser, and serves the page until Ctrl-C. */
export async function openInExplorer(report: AnyReport, system: AnySystem, recipe: Recipe): Promise<void> {
  const { counterexample } = report;
  if (!counterexample) return printToStderr('--open: there is no counterexample to open');
  if (isModulePath(recipe.system)) await openRunPage(report, counterexample, system);
  else await openBuiltInRun(counterexample, system, recipe, listCauses(report));
}

/** Opens a counterexample of a built-in system in the site's explorer, which rebuilds the system from the recipe. */
export async function openBuiltInRun(
  counterexample: Counterexample,
  system: AnySystem,
  recipe: Recipe,
  causes: readonly Cause[],
): Promise<void> {
  const link = createExplorerLink(counterexample, system, recipe, causes);
  await openPage(siteFolder(), `${EXPLORER_PAGE}#${link}`);
}

/** Opens a page that only shows a counterexample, because the explorer cannot run a user's code. */
export async function openRunPage(
  report: AnyReport,
  counterexample: Counterexample,
  system: AnySystem,
): Promise<void> {
  const { renderRunPage } = await import('../../report/page.ts');
  using folder = mkdtempDisposableSync(join(tmpdir(), 'synod-page-'));
  const page = renderRunPage(
    report,
    markCauses(counterexample, report),
    withActorsOf(counterexample, system),
  );
  writeFileSync(join(folder.path, RUN_PAGE), page);
  await openPage(folder.path, RUN_PAGE);
}

export const listCauses = ({ guiltyAnswers }: Pick<Report, 'system' | 'guiltyAnswers'>): Cause[] =>
  (guiltyAnswers?.answers ?? []).map(({ step, text, lines = [text] }) => ({ step, text: lines.join(' ') }));

/** Adds each cause that a report names to the text of its step. */
function markCauses(counterexample: Counterexample, report: AnyReport): Counterexample {
  const causes = ('guiltyAnswers' in report && report.guiltyAnswers?.answers) || [];
  const steps = counterexample.steps.map((step) => {
    const marks = causes.filter((cause) => cause.step === step.number).map(({ text }) => ` ◀ Cause: ${text}`);
    return { ...step, text: step.text + marks.join('') };
  });
  return { ...counterexample, steps };
}

/** A sampled run of external programs may have another cluster than the system that describes its steps. */
function withActorsOf({ steps }: Counterexample, system: AnySystem): AnySystem {
  const names = [...new Set(steps.map(({ actor }) => actor))];
  if (names.every((name) => system.actors.some((actor) => actor.name === name))) return system;
  return { ...system, actors: names.sort().map((name) => ({ ...system.actors[0]!, name })) };
}

function openPage(folder: string, page: string): Promise<void> {
  return servePage(folder, page, /* any free port */ 0, (url) => {
    printToStderr(url, '(Ctrl-C to stop)');
    openInBrowser(url);
  });
}

/** Serves a folder until SIGINT or SIGTERM. Calls `onListening` with the URL of the page. */
async function servePage(
  folder: string,
  page: string,
  port: number,
  onListening: (url: string) => void,
): Promise<void> {
  // The web server is imported lazily, so that an ordinary check does not wait for it to load.
  const { serveFolder } = await import('../explorer/serve.ts');
  const server = await serveFolder(folder, port).catch(({ code }: NodeJS.ErrnoException) => {
    const problem = code === 'EADDRINUSE' ? 'is already in use' : `cannot be used (${code})`;
    throw new InputError(`port ${port} ${problem}: choose a free port with --port`);
  });

  onListening(`${server.url}/${page}`);
  const { promise: stopped, resolve: stop } = Promise.withResolvers<unknown>();
  process.on('SIGINT', stop).on('SIGTERM', stop);
  await stopped;
  process.off('SIGINT', stop).off('SIGTERM', stop);
  await server.close();
}

/** Opens a URL in the user's browser. A failure is ignored, because the URL has already been printed. */
function openInBrowser(url: string): void {
  const commandByPlatform: Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>> = {
    darwin: ['open'],
    win32: ['rundll32', 'url.dll,FileProtocolHandler'],
  };
  const [command, ...args] = commandByPlatform[process.platform] ?? ['xdg-open'];
  spawn(command, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref();
}
