/** `synod-store/cli`: declares the commands of the store. The `synod` executable hands their arguments to `main`. */
import type { Command } from 'commander';
import type { LazyAction } from '../../../src/cli/action.ts';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { RUNTIME_MUTANTS } from '../simulation/mutant-names.ts';

/** The text that follows the options in each command's help. */
const EXAMPLES = {
  node: `
Example:
  synod node --config n1.json

Exit status: 0 stopped by SIGTERM or SIGINT, 1 failed, 2 bad input or damaged data.`,
  cluster: `
Example:
  synod cluster --nodes 3

Exit status: 0 stopped, 1 a node failed or was killed, 2 bad input.`,
  status: `
Example:
  synod status --config synod-cluster/n1.json

Exit status: 0 all nodes respond, belong to one cluster and agree on the leader, and the voters are connected, 1 otherwise (the store may still be available), 2 bad input.`,
  reconfigure: `
Examples:
  synod reconfigure remove n2 --config n1.json
  synod reconfigure add n4=10.0.0.4:7101,10.0.0.4:7001,10.0.0.4:7201 --config n1.json

Add or remove one node at a time. Remove a lost node before you add its replacement. Start a new node with --first-start before you add it; it votes once it has caught up. Names cannot be reused.
Exit status: 0 done, 1 refused, 2 bad input, 3 incomplete (run the same command again to continue).`,
  backup: `
Example:
  synod backup store.backup --config n1.json

An earlier backup with other content is kept as store.backup.1, or under the next free number.
Exit status: 0 written, 1 no node could provide every acknowledged write, 2 bad input.`,
  restore: `
Example:
  synod restore store.backup --config n1.json

The store must be empty, and refuses clients until the restore has finished. Run the command again to continue after an interruption.
Exit status: 0 restored, 1 not or only partly restored, 2 bad input.`,
  simulate: `
Examples:
  synod simulate --seed 7
  synod simulate --seed 1 --seeds 200
  synod simulate --seeds 50 --mutant reads-without-a-quorum --html history.html

Mutants: ${RUNTIME_MUTANTS.join(', ')}.
Exit status: 0 no failure, 1 failure, 2 bad input, 3 interrupted, or a history could not be decided.`,
};

/** Runs the command in `args`. Returns the exit status, and never throws. */
export function main(args: readonly string[]): Promise<number> {
  return runCommandLine(args, addStoreCommands);
}

function addStoreCommands(synod: Command, lazy: LazyAction): void {
  synod
    .command('cluster')
    .description('start a replicated key-value store with the Redis protocol on this machine')
    .option('--nodes <number>', 'number of nodes', '3')
    .option('--folder <folder>', 'folder for configurations, data and logs', 'synod-cluster')
    .option(
      '--port <number>',
      'first client port; peer ports start 100 higher, and HTTP ports 200 higher',
      '7001',
    )
    .option('--trace', 'record a trace of each node in the cluster folder (for synod trace check)')
    .addHelpText('after', EXAMPLES.cluster)
    .action(lazy(() => import('./commands/cluster.ts'), 'runCluster'));

  synod
    .command('node')
    .description('run one node of the store')
    .requiredOption('--config <file>', 'configuration of the node (store/docs/node.md)')
    .option('--first-start', 'allow an empty data folder; use only for a node that has never been started')
    .option('--trace <file>', 'append a trace to this file (for synod trace check)')
    .addHelpText('after', EXAMPLES.node)
    .action(lazy(() => import('./commands/node.ts'), 'runNodeCommand'));

  synod
    .command('status')
    .description('show the status of all nodes, and whether the store is available')
    .requiredOption('--config <file>', 'configuration of any node')
    .option('--json', 'print one JSON object')
    .addHelpText('after', EXAMPLES.status)
    .action(lazy(() => import('./commands/status.ts'), 'runStatus'));

  const reconfigure = synod
    .command('reconfigure')
    .description('add or remove a node of a running cluster')
    .addHelpText('after', EXAMPLES.reconfigure);
  for (const [name, argumentHelp] of [
    [
      'add',
      'name of the node (n4), with its addresses if the configuration lacks them (n4=PEER,CLIENT,HTTP)',
    ],
    ['remove', 'name of the node'],
  ] as const)
    reconfigure
      .command(name)
      .description(`${name} a node`)
      .argument('<node>', argumentHelp)
      .requiredOption('--config <file>', 'configuration of any node')
      .option('--timeout <seconds>', 'time to wait for the change', '60')
      .option('--json', 'print one JSON object')
      .option('--quiet', 'print no progress')
      .action(lazy(() => import('./commands/reconfigure.ts'), name === 'add' ? 'runAdd' : 'runRemove'));

  synod
    .command('backup')
    .description('write a consistent snapshot of a running store to a file')
    .argument('<file>', 'output file')
    .requiredOption('--config <file>', 'configuration of any node')
    .option('--replace', 'overwrite an earlier backup, instead of keeping it under the next free number')
    .option('--without-majority', 'if no majority runs, accept a backup that may lack acknowledged writes')
    .option('--json', 'print one JSON object')
    .option('--quiet', 'print no progress')
    .addHelpText('after', EXAMPLES.backup)
    .action(lazy(() => import('./commands/backup.ts'), 'runBackup'));

  synod
    .command('restore')
    .description('load a backup into a new cluster')
    .argument('<file>', 'backup file')
    .requiredOption('--config <file>', 'configuration of any node')
    .option('--merge', 'add the keys to a store that has other data; brings back deleted keys')
    .option('--json', 'print one JSON object')
    .option('--quiet', 'print no progress')
    .addHelpText('after', EXAMPLES.restore)
    .action(lazy(() => import('./commands/restore.ts'), 'runRestore'));

  synod
    .command('simulate')
    .description(
      'run a simulated cluster with random clock, network and disk faults, reproducible from a seed',
    )
    .option('--seed <n>', 'first seed', '1')
    .option('--seeds <n>', 'number of seeds to run; stops at the first failure', '1')
    .option('--nodes <n>', 'number of nodes (default: 3, or 5 in every fourth seed)')
    .option('--operations <n>', 'client operations for each seed', '100')
    .option('--mutant <name>', 'simulate a deliberately broken implementation of the node')
    .option('--no-shrink', 'do not shrink a failing simulation to a smaller one')
    .option('--history <file>', 'write the history of the failing simulation, after shrinking')
    .option('--html <file>', 'write a page that shows why the history is not linearizable')
    .option('--json', 'print one JSON object')
    .option('--quiet', 'print no progress')
    .addHelpText('after', EXAMPLES.simulate)
    .action(lazy(() => import('./commands/simulate.ts'), 'runSimulate'));
}
