/**
 * Compiles a lab solution with the adapter. The build never writes to the student's folder: Go's option
 * `-overlay` supplies the files that are missing or have to differ.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { printToStderr } from '../../report/terminal.ts';
import { InputError } from '../../support/input-error.ts';
import { ADAPTER_FOLDER, isInstalled, listChangedFiles, renderAdapter } from './adapter.ts';
import { adaptSources, enableDebugOutput } from './edits.ts';
import type { Solution } from './solution.ts';

/** The package testing/synctest, whose fake clock the adapter needs, came with Go 1.25. */
const MIN_GO_MINOR_VERSION = 25;
export const MAX_SHOWN_LINES = 20;
/** The name of the compiled program in the build folder. */
export const PROGRAM = 'raft.test';

/** The texts of files by their paths in the solution's folder. */
type Files = ReadonlyMap<string, string>;

export function assertRecentGo({ goFolder }: Solution): void {
  const needed = `Go 1.${MIN_GO_MINOR_VERSION} or later (https://go.dev/dl/)`;
  const { error, stdout, stderr } = spawnSync('go', ['version'], { cwd: goFolder, encoding: 'utf8' });
  if (error) throw new InputError(`cannot run go: install ${needed}, and add it to the PATH`);
  const [version, minor] = /\bgo1\.(\d+)\S*/.exec(stdout) ?? [];
  if (version === undefined) throw new InputError(`go version failed: ${stderr.trim() || stdout.trim()}`);
  if (Number(minor) < MIN_GO_MINOR_VERSION)
    throw new InputError(
      `the go on the PATH is ${version}: expected ${needed}, for the fake clock of testing/synctest. Your go.mod can stay as it is`,
    );
}

/**
 * Writes `PROGRAM` into the build folder. The edits of edits.ts match text, and so can break unusual code. Such
 * code is compiled as it is.
 *
 * @throws InputError that says whether the solution, its dependencies or the adapter fail to compile
 */
export function compile(solution: Solution, buildFolder: string, enableDebug: boolean): void {
  const go = new GoCommand(solution, buildFolder);
  const program = join(buildFolder, PROGRAM);
  const compileFrom = (files: Files) =>
    go.run(
      ['test', '-c', '-vet=off', '-ldflags=-w', '-o', program],
      `./${ADAPTER_FOLDER}`,
      new Map([...files].map(([name, text]) => [name, enableDebug ? enableDebugOutput(text) : text])),
    );
  compileFrom(adaptSources(solution));
  if (existsSync(program)) return;
  const { stderr } = compileFrom(solution.sources);
  if (existsSync(program)) return;

  printOutput(stderr);
  const { folder } = solution;
  if (go.run(['list', '-deps'], '.').status !== 0)
    throw new InputError(
      `Go cannot load the packages that ${folder} imports: see its message above. If a download fails, run go mod download while you are online`,
    );
  if (go.run(['build'], '.').status !== 0)
    throw new InputError(`${folder} does not compile: fix the errors above`);
  throw new InputError(
    isInstalled(solution) && (stderr === '' || listChangedFiles(solution).length > 0)
      ? `${folder} compiles, but not with ${join(folder, ADAPTER_FOLDER)}, which is not this version's adapter: move or delete that folder`
      : `${folder} compiles, but Synod cannot build its adapter with it. The errors above are no fault of the solution`,
  );
}

/** Runs the command `go` in the folder of a solution. */
class GoCommand {
  private readonly solution: Solution;
  private readonly buildFolder: string;
  /** The path under which Go sees the solution. */
  private readonly folder: string;

  constructor(solution: Solution, buildFolder: string) {
    this.solution = solution;
    this.buildFolder = buildFolder;
    this.folder = solution.goFolder;
    if (solution.importStyle.kind !== 'gopath') return;
    // A GOPATH needs a folder named src, which a clone of only that folder has lost.
    const source = join(buildFolder, 'gopath', 'src');
    mkdirSync(dirname(source));
    symlinkSync(dirname(solution.goFolder), source);
    this.folder = join(source, basename(solution.goFolder));
  }

  /** @param files what Go sees in addition to the files on disk, or in their place */
  run(args: readonly string[], target: string, files: Files = new Map()) {
    const { buildFolder, folder, solution } = this;
    const replacements = [...files, ...this.listMissingFiles()].map(([name, text], index) => {
      const copy = join(buildFolder, `overlay-${index}.go`);
      writeFileSync(copy, text);
      return [join(folder, name), copy] as const;
    });
    const overlay = join(buildFolder, 'overlay.json');
    writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replacements) }));

    const { kind } = solution.importStyle;
    const mode =
      kind === 'gopath' || kind === 'relative'
        ? // Go refuses relative imports inside a GOPATH, so they get an empty one.
          { GO111MODULE: 'off', GOPATH: join(buildFolder, 'gopath') }
        : { GO111MODULE: 'on' };
    const { status, stderr } = spawnSync('go', [...args, '-overlay', overlay, target], {
      cwd: folder,
      // Go prefers PWD to the working directory, and would miss the overlay under another name of the folder.
      env: { ...process.env, ...mode, PWD: folder },
      encoding: 'utf8',
    });
    // Go names the copy in which it has found an error, but the student knows only the original.
    const withOriginals = replacements.reduce(
      (text, [path, copy]) => text.replaceAll(copy, () => path),
      stderr ?? '',
    );
    return { status, stderr: withOriginals };
  }

  private listMissingFiles(): Files {
    const { solution } = this;
    const { importStyle } = solution;
    const files = new Map<string, string>();
    if (!isInstalled(solution))
      for (const [name, text] of renderAdapter(solution)) files.set(join(ADAPTER_FOLDER, name), text);
    // The lab's own go.mod has this version. From 1.22 on, a loop variable would mean something else.
    if (importStyle.kind === 'missing-module')
      files.set('../go.mod', `module ${JSON.stringify(importStyle.name)}\n\ngo 1.15\n`);
    return files;
  }
}

export function printOutput(text: string): void {
  const lines = text.trimEnd().replaceAll('\t', '    ').split('\n');
  if (text.trim() !== '') printToStderr(...lines.slice(0, MAX_SHOWN_LINES));
}
