/** Keeps the addresses of merged and renamed pages working, because released versions of Synod print them. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { pageOf } from './paths.ts';

/** The former path of each page in the repository, with the page and the heading that now have its content. */
export const MOVED_PAGES: Readonly<Record<string, string>> = {
  'docs/what-holds-means.md': 'docs/reading-a-report.md#what-holds-means',
  'docs/how-far.md': 'docs/long-runs.md',
  'docs/guilty-answers.md': 'docs/is-my-code-paxos.md#which-response-is-wrong',
  'docs/mixed-versions.md': 'docs/is-my-code-paxos.md#mixed-versions',
  'docs/reading/problem.md': 'docs/reading/argument.md',
  'docs/reading/learning.md': 'docs/reading/argument.md#learning-a-chosen-value',
  'docs/reading/acceptors.md': 'docs/reading/index.md#why-a-majority',
  'docs/reading/p2.md': 'docs/reading/index.md#what-may-a-latecomer-propose',
  'docs/reading/phases.md': 'docs/reading/index.md#the-whole-algorithm',
  'docs/reading/progress.md': 'docs/reading/index.md#why-a-leader',
  'docs/architecture.md': 'model-check/architecture.md',
  'docs/reductions.md': 'model-check/reductions.md',
  'docs/store-design.md': 'src/store/README.md',
  'docs/reading/since-2001.md': 'examples/protocols/since-2001/README.md',
  'docs/lock-file.md': 'docs/port-check.md#options',
  'docs/random-walks.md': 'docs/long-runs.md#random-walks',
  'docs/locks.md': 'docs/node.md#locks-and-leases',
  'docs/raft.md': 'spec/verification/README.md#the-built-in-raft-server',
  'docs/reading/database.md': 'docs/reading/log.md#the-network-splits',
  'docs/reading/machine.md': 'docs/reading/log.md#implementing-a-state-machine',
  'docs/reading/answers.md': 'docs/reading/questions.md#test-yourself',
  'docs/guides.md': 'model-check/architecture.md',
  'docs/how-it-works.md': 'model-check/architecture.md',
  'docs/why-it-is-safe.md': 'docs/verified.md#safe-at-any-size',
  'docs/simulation.md': 'docs/verified.md#simulation',
  'docs/recovery.md': 'docs/upgrades.md#when-the-majority-is-lost',
  'docs/your-own-state-machine.md': 'docs/your-own-server.md#your-state-machine',
  'docs/node-benchmark.md': 'docs/benchmark.md#the-store',
  'examples/protocols/public/README.md': 'examples/protocols/README.md#liveness',
  'spec/log/mutants/README.md': 'spec/multi-paxos/mutants/README.md',
  'docs/decisions/0001-tabulation.md': 'model-check/architecture.md#tabulation',
  'docs/decisions/0002-what-is-explored.md': 'model-check/architecture.md#what-is-explored',
  'docs/decisions/0003-facts-and-looks.md': 'model-check/architecture.md#facts',
  'docs/decisions/0004-levels-below-the-roles.md': 'model-check/architecture.md#lamports-levels',
  'docs/decisions/0005-symmetry.md': 'model-check/reductions.md#symmetry',
  'docs/decisions/0006-passive-actors.md': 'model-check/reductions.md#receive-only-actors',
  'docs/decisions/0007-sleep-sets.md': 'model-check/reductions.md#sleep-sets',
  'docs/decisions/0008-checkpoints.md': 'model-check/architecture.md#checkpoints',
  'docs/decisions/0009-always-reachable.md': 'model-check/architecture.md#always-reachable',
  'docs/decisions/0010-workers.md': 'model-check/architecture.md#threads',
  'docs/decisions/0011-foreign-roles.md': 'model-check/architecture.md#external-programs',
  'docs/decisions/0012-site.md': 'model-check/architecture.md#the-site',
  'docs/decisions/0013-traces.md': 'model-check/architecture.md#traces',
  'docs/decisions/0014-election-and-catch-up.md': 'src/store/README.md#election-and-catch-up',
  'docs/decisions/0015-reconfiguration.md': 'src/store/README.md#reconfiguration',
  'docs/decisions/0016-node.md': 'src/store/README.md#the-event-loop',
  'docs/decisions/0017-simulation.md': 'src/store/README.md#histories-and-simulation',
  'docs/decisions/0018-journal.md': 'src/store/README.md#the-journal',
  'docs/decisions/0019-members.md': 'src/store/README.md#membership',
  'docs/decisions/0020-kernel.md': 'model-check/architecture.md#the-kernel',
  'docs/decisions/0021-path.md': 'src/store/README.md#the-event-loop',
  'docs/decisions/0022-actions-and-links.md': 'model-check/architecture.md#actions-initial-states-and-links',
  'docs/decisions/0023-states.md': 'model-check/architecture.md#packed-states',
  'docs/decisions/0024-lease-clock.md': 'src/store/README.md#the-lease-clock',
  'docs/decisions/0025-dead-messages.md': 'model-check/reductions.md#dead-messages',
  'docs/decisions/0026-covering.md': 'model-check/reductions.md#covering',
};

function addressOf(link: string): string {
  const [file = '', anchor] = link.split('#');
  return `/${pageOf(file).replace(/\.md$/, '.html')}${anchor === undefined ? '' : `#${anchor}`}`;
}

/** Writes a page that redirects the browser at each former address of the built site. An address keeps its own anchor. */
export function writeRedirects(siteFolder: string): void {
  for (const [from, to] of Object.entries(MOVED_PAGES)) {
    const file = join(siteFolder, addressOf(from));
    // The address is relative, because the site may be served below a path.
    const target = posix.relative(posix.dirname(addressOf(from)), addressOf(to));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(
      file,
      `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Moved | Synod</title>
<meta name="description" content="${from} has moved.">
<script>if (location.hash) location.replace('${target.replace(/#.*/, '')}' + location.hash)</script>
<meta http-equiv="refresh" content="0; url=${target}">
<p>This page has moved to <a href="${target}">${to}</a>.</p>
`,
    );
  }
}
