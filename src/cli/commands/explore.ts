import { spawn } from 'node:child_process';
import { z } from 'zod';
import { canonical, type Report } from '../../../model-check/index.ts';
import { InputError, preview } from '../../input-error.ts';
import { type Link, linkText } from '../../runs/link.ts';
import { replay, runText } from '../../runs/stepping.ts';
import type { AnySystem, Recipe } from '../../systems/registry.ts';
import { siteFolder } from '../explorer/site.ts';
import { isModulePath } from '../module.ts';
import { note, print } from '../report/terminal.ts';
import type { CheckRequest } from '../request.ts';

const Port = z.coerce.number().int().min(0).max(65_535);

/** `synod explore`: serves the site to this machine until Ctrl-C. Returns the exit status. */
export async function runExplore({ port = '0', open }: { port?: string; open: boolean }): Promise<number> {
  const parsed = Port.safeParse(port.trim() === '' ? Number.NaN : port);
  if (!parsed.success)
    throw new InputError(
      `--port: ${preview(port)}: expected a number from 0 (any port that is free) to 65535`,
    );
  await serveExplorer(parsed.data, (url) => {
    print(`${url}  (Ctrl-C to stop)`);
    if (open) showInBrowser(url);
  });
  return 0;
}

/** Refuses, before a run begins, to open what the explorer could not show. */
export function refuseUnopenable({ run, recipe, place }: CheckRequest): void {
  if (!run.open) return;
  if (isModulePath(recipe.system))
    throw new InputError(
      `${place(['open'])}: ${preview(recipe.system)}: the explorer does not load modules: expected a system of synod list`,
    );
  siteFolder();
}

/** `synod check --open`: opens a counterexample in the explorer, which is served until Ctrl-C. */
export async function openInExplorer(
  { counterexample }: Pick<Report, 'counterexample'>,
  system: AnySystem,
  recipe: Recipe,
): Promise<void> {
  if (!counterexample) return note('--open: there is no counterexample to open');
  const link = linkText(linkTo(counterexample.steps, system, recipe));
  await serveExplorer(0, (url) => {
    note(`${url}#${link}`, '(Ctrl-C to stop)');
    showInBrowser(`${url}#${link}`);
  });
}

/** The link to the run of a report, in the system that a recipe builds. */
function linkTo(
  steps: NonNullable<Report['counterexample']>['steps'],
  system: AnySystem,
  { system: name, configuration, mutant, demonstration = false }: Recipe,
): Link {
  const taken = steps.map(({ actor, event }) => ({ actor, event: canonical(event) }));
  const { run, places } = replay(system, taken);
  if (places.length < steps.length)
    throw new Error(`the explorer does not offer step ${places.length + 1} of the counterexample`);
  return {
    question: {
      system: name,
      ...(mutant === null ? {} : { mutant }),
      // Without bounds, the explorer takes the mutant's own, and the runs that the gallery names.
      ...(demonstration ? {} : { configuration }),
    },
    run: runText(run, places),
  };
}

/** Serves the site until SIGINT or SIGTERM. `started` is called with the URL of the explorer. */
async function serveExplorer(port: number, started: (url: string) => void): Promise<void> {
  const folder = siteFolder();
  // No other command needs a server, nor waits for one to be loaded.
  const { serve } = await import('../explorer/serve.ts');
  const served = await serve(folder, port).catch(({ code }: NodeJS.ErrnoException) => {
    const problem = code === 'EADDRINUSE' ? 'is already in use' : `cannot be used (${code})`;
    throw new InputError(`--port: ${port}: ${problem}: expected a free port`);
  });
  started(`${served.url}/explorer.html`);
  await new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  await served.close();
}

/** Opens a URL in the user's browser. Failure is ignored: the URL has been printed. */
function showInBrowser(url: string): void {
  const openers: Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>> = {
    darwin: ['open'],
    win32: ['rundll32', 'url.dll,FileProtocolHandler'],
  };
  const [opener, ...args] = openers[process.platform] ?? ['xdg-open'];
  spawn(opener, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref();
}
