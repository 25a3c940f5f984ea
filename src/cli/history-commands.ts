import type { Command } from 'commander';
import { DEFAULT_MAX_CONFIGURATIONS } from '../histories/format.ts';
import { formatInteger } from '../support/words.ts';
import type { LazyAction } from './action.ts';

const EXAMPLES = `
Examples:
  synod history check history.jsonl
  synod history check history.jsonl --html history.html
  synod history check history.jsonl --json

Each line records the invocation or the completion of an operation:
  {"type":"invoke","client":"c1","command":{"op":"set","key":"x","value":"1"}}
  {"type":"return","client":"c1","reply":{"value":"1"}}

Exit status: 0 holds, 1 violated, 2 bad input, 3 incomplete.`;

/** Adds the command `synod history check`. */
export function addHistoryCommands(synod: Command, lazy: LazyAction): void {
  synod
    .command('history')
    .description('check histories of client operations')
    .command('check')
    .description('check whether a history is linearizable')
    .argument('<file>', 'JSON Lines, or a Jepsen history.edn or log; - for standard input')
    .option('--initial <value>', 'initial value of every key (default: absent)')
    .option('--ignore-fields <names>', 'unknown fields that cannot change the verdict, separated by commas')
    .option('--html <file>', 'write a page that shows where the history is not linearizable')
    .option(
      '--max-configurations <n>',
      `stop after trying this many configurations, with the verdict incomplete (default: ${formatInteger(DEFAULT_MAX_CONFIGURATIONS)})`,
    )
    .option('--json', 'print one JSON object')
    .option('--quiet', 'print no progress')
    .addHelpText('after', EXAMPLES)
    .action(lazy(() => import('./commands/history.ts'), 'runHistoryCheck'));
}
