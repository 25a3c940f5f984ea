import type { Command } from 'commander';
import { DEFAULT_BOUNDS } from '../traces/bounds.ts';
import type { LazyAction } from './action.ts';
import { recordOptions } from './options.ts';

const CHECK_EXAMPLES = `
Examples:
  synod trace check run.jsonl
  synod trace check n1.jsonl n2.jsonl n3.jsonl --bridge 1
  synod trace check server.log.jsonl --map mapping.json --json
  synod trace check raft.ndjson.gz

Exit status: 0 the specification allows the run, 1 it does not, 2 bad input, 3 undecided within the bounds.`;

const RECORD_EXAMPLES = `
Example:
  synod trace record paxos --learners 1 --crashes 1 --seed 7 --steps 40 > run.jsonl

Exit status: 0 written, 2 bad input.`;

/** Adds the commands `synod trace check` and `synod trace record`. */
export function addTraceCommands(synod: Command, lazy: LazyAction): void {
  // The default limits of the search for a run that explains a trace. The options below explain each limit.
  const { bridge, skew, remember, attempts } = DEFAULT_BOUNDS;
  const trace = synod.command('trace').description('check or record traces of runs');

  trace
    .command('check')
    .description('check whether the specification allows a recorded run')
    .argument('<files...>', 'one trace file, or one file for each process; - for standard input')
    .option('--map <file>', 'mapping file that translates another log format into a trace')
    .option(
      '--bridge <n>',
      `maximum number of unrecorded steps between two lines of one actor (default: ${bridge})`,
    )
    .option(
      '--skew <n>',
      `maximum number of lines by which the receipt of a message may precede its sending (default: ${skew})`,
    )
    .option(
      '--remember <n>',
      `number of recent messages and slots to keep in memory; if an older one is needed, the verdict is incomplete (default: ${remember})`,
    )
    .option('--attempts <n>', `maximum number of steps tried to explain a line (default: ${attempts})`)
    .option('--json', 'print one JSON object')
    .option('--quiet', 'print no progress')
    .addHelpText('after', CHECK_EXAMPLES)
    .action(lazy(() => import('./commands/trace.ts'), 'runTraceCheck'));

  const record = trace
    .command('record')
    .description('record a random walk of the specification, or of a mutant')
    .argument('[system]', 'paxos, multi-paxos or raft (default: paxos)')
    .addHelpText('after', RECORD_EXAMPLES)
    .action(lazy(() => import('./commands/trace.ts'), 'runTraceRecord'));
  for (const option of recordOptions) record.addOption(option);
}
