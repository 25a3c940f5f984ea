/**
 * `synod explore` and `synod check --open`. Both serve the site on this machine. `--open` shows its explorer, in
 * which the user steps through the runs of a built-in system. For a user's module, `--open` serves a page that shows the
 * counterexample instead.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { canonical, type Report } from '../../../model-check/internal.ts';
import type { AnyReport } from '../../report/rows.ts';
import { print, printToStderr } from '../../report/terminal.ts';
import { formatLink, type Link } from '../../runs/link.ts';
import { encodeRun, replay } from '../../runs/stepping.ts';
import { InputError, previewValue } from '../../support/input-error.ts';
import type { AnySystem, Recipe } from '../../systems/registry.ts';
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
  const open = (folder: string, page: string, fragment = '') =>
    servePage(folder, page, /* any free port */ 0, (url) => {
      printToStderr(url + fragment, '(Ctrl-C to stop)');
      openInBrowser(url + fragment);
    });
  if (!isModulePath(recipe.system)) {
    const link = formatLink(createLink(counterexample.steps, system, recipe));
    return await open(siteFolder(), EXPLORER_PAGE, `#${link}`);
  }

  const { renderRunPage } = await import('../../report/page.ts');
  const folder = mkdtempSync(join(tmpdir(), 'synod-page-'));
  try {
    writeFileSync(join(folder, RUN_PAGE), renderRunPage(report, counterexample, system));
    await open(folder, RUN_PAGE);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Creates the link from which the explorer rebuilds a system and replays the steps of a counterexample. */
function createLink(
  steps: NonNullable<Report['counterexample']>['steps'],
  system: AnySystem,
  { system: name, configuration, mutant, demonstration = false }: Recipe,
): Link {
  // `replay` identifies a step by its actor and the canonical JSON of its event. It stops at a step that the
  // explorer does not offer.
  const events = steps.map(({ actor, event }) => ({ actor, event: canonical(event) }));
  // A link encodes each step as its index among the steps that the explorer offers in that state.
  const { run, choiceIndices: stepIndexes } = replay(system, events);
  if (stepIndexes.length < steps.length)
    throw new Error(`the explorer does not offer step ${stepIndexes.length + 1} of the counterexample`);

  return {
    check: {
      system: name,
      ...(mutant === null ? {} : { mutant }),
      // Without a configuration, the explorer builds the mutant's demonstration.
      ...(demonstration ? {} : { configuration }),
    },
    run: encodeRun(run, stepIndexes),
  };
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
  await new Promise<void>((resolve) => {
    const stop = () => {
      process.off('SIGINT', stop).off('SIGTERM', stop);
      resolve();
    };
    process.on('SIGINT', stop).on('SIGTERM', stop);
  });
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
