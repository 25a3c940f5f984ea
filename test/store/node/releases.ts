/** Builds released versions from the history of the repository. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../cli/run.ts';

/** The released commits, by the node protocol that they speak. `embedded` is the first with `startNode`. */
export const RELEASES = {
  protocol2: '0c6d19c',
  protocol3: '53038f0',
  protocol4: '0bf596a',
  embedded: '03144a9',
  protocol5: '1b0eff8',
  protocol6: 'e6a2ce4',
  /** 0.9.0, the last release whose nodes accept a membership change that stops the cluster. */
  uncheckedChanges: 'b889eaf',
} as const;

/** False in a shallow clone or an unpacked archive. */
export const hasHistory: boolean = Object.values(RELEASES).every(
  (commit) => spawnSync('git', ['-C', root, 'cat-file', '-e', `${commit}^{commit}`]).status === 0,
);

/** Bundles the command line of a commit below `parent`, with today's dependencies. Returns its main file. */
export function buildRelease(commit: string, parent: string): string {
  const folder = join(parent, commit);
  mkdirSync(folder);
  const archive = join(parent, `${commit}.tar`);
  const paths = ['src', 'spec', 'model-check', 'scripts', 'package.json', 'register.mjs', 'tsconfig.json'];
  execFileSync('git', ['-C', root, 'archive', '--output', archive, commit, ...paths]);
  execFileSync('tar', ['-xf', archive, '-C', folder]);
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction');
  const script = "await (await import('./scripts/bundle.ts')).bundle(process.argv[1])";
  // The earlier releases bundle only the command line.
  const output = commit === RELEASES.protocol2 || commit === RELEASES.protocol3 ? 'dist/cli' : 'dist';
  execFileSync(
    process.execPath,
    ['--import', './register.mjs', '--input-type=module', '--eval', script, output],
    {
      cwd: folder,
    },
  );
  return join(folder, 'dist/cli/main.js');
}
