/** Builds released versions from the history of the repository. */
import { execFileSync, execSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, renameSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../../../../test/cli/run.ts';

export const RELEASES = {
  /** 0.12.0, next to whose nodes today's nodes must work. */
  previous: 'e20fe9d7',
  /** 0.4.0, the last release whose nodes are refused. */
  outdated: '1b0eff8',
} as const;

/** False in a shallow clone or an unpacked archive. */
export const hasHistory: boolean = Object.values(RELEASES).every(
  (commit) => spawnSync('git', ['-C', root, 'cat-file', '-e', `${commit}^{commit}`]).status === 0,
);

/**
 * Bundles the command line of a commit with its own dependencies, and returns its main file. All tests of a run share
 * the build, which is removed with the run's temporary folder (test/before-all.ts).
 */
export function buildRelease(commit: string): string {
  const folder = join(tmpdir(), `release-${commit}`);
  if (!existsSync(folder)) {
    const draft = mkdtempSync(`${folder}-`);
    bundleCommit(commit, draft);
    try {
      renameSync(draft, folder);
    } catch (error) {
      // Another worker may have finished the same build first.
      if (!existsSync(folder)) throw error;
    }
  }
  return join(folder, 'dist/cli/main.js');
}

function bundleCommit(commit: string, folder: string): void {
  const archive = join(folder, 'sources.tar');
  const paths = [
    'src',
    'spec',
    'model-check',
    'scripts',
    'package.json',
    'package-lock.json',
    'register.mjs',
    'tsconfig.json',
  ];
  execFileSync('git', ['-C', root, 'archive', '--output', archive, commit, ...paths]);
  execFileSync('tar', ['-xf', archive, '-C', folder]);
  execSync('npm ci --ignore-scripts --prefer-offline --no-audit', { cwd: folder });
  const script = "await (await import('./scripts/bundle.ts')).bundle(process.argv[1])";
  execFileSync(
    process.execPath,
    ['--import', './register.mjs', '--input-type=module', '--eval', script, 'dist'],
    {
      cwd: folder,
    },
  );
}
