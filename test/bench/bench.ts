/**
 * npm run bench: measures the checker in one run on one machine (docs/benchmark.md). The part `same-space` compares it
 * with Spin, a search in C++ and a bare hash table, `same-question` measures `--reduce`, `paxos-in-tlc`, `large-records`
 * and `gather` compare it with TLC if the variable TLC holds its class path, and `walks` compares walks with a bare loop
 * of calls. For `gather`, TLC also needs the variable TLA_EXAMPLES, which holds the path of a clone of tlaplus/Examples.
 * `large-records` also measures everystate, a native checker of TLA+, if the variable EVERYSTATE holds its path.
 * Exits with 1 if a count or a verdict is wrong.
 *
 *   --full        also the largest searches, which take minutes
 *   --smallest    only see that it works, on spaces of a few thousand states
 *   --only NAME   only this part, or this system of a part; repeatable
 *   --times N     run each row N times and take the median; 3 by default
 *   --json FILE   write the run
 *   --svg FILE    draw it
 *   --docs        write it to docs/benchmark.json, .svg and .md, and the part large-records to benchmark-records.json
 *   --from FILE   do all that with a run that was written, and measure nothing
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { describeThrownValue, InputError, toSingleLine } from '../../src/support/input-error.ts';
import { picture } from './picture.ts';
import { questions, smallestQuestions } from './questions.ts';
import { type Run, readRun } from './results.ts';
import { runBenchmark } from './run.ts';
import { selectMeasurements } from './select.ts';
import { smallestSpaces, spaces } from './spaces.ts';
import { document, filled, selectTimings } from './table.ts';
import { smallestWalkSamples, walkSamples } from './walks.ts';

const DOCS = new URL('../../docs/', import.meta.url);

const options = {
  full: { type: 'boolean', default: false },
  smallest: { type: 'boolean', default: false },
  only: { type: 'string', multiple: true },
  times: { type: 'string', default: '3' },
  json: { type: 'string' },
  svg: { type: 'string' },
  docs: { type: 'boolean', default: false },
  from: { type: 'string', multiple: true },
} as const;

async function main(args: readonly string[]) {
  const { full, smallest, only, times, json, svg, docs, from } = parse(args);
  const all = smallest
    ? { spaces: smallestSpaces, questions: smallestQuestions, walkSamples: smallestWalkSamples }
    : { spaces, questions, walkSamples };
  const selected = selectMeasurements(all, { full, only });
  const run = from
    ? readRun(from.map((path) => ({ path, text: read(path) })))
    : await runBenchmark(selected, smallest ? 1 : timesOf(times), (line) =>
        process.stderr.write(`${line}\n`),
      );
  process.stdout.write(`${document(run)}\n`);
  if (json !== undefined) writeFileSync(json, jsonOf(run));
  const hasRecords = selectTimings(run, /* areRecords */ true).length > 0;
  if ((svg !== undefined || (docs && !hasRecords)) && run.rows.length === 0)
    throw new InputError('--svg and --docs need the part same-space, which this run has not measured');
  if (svg !== undefined) writeFileSync(svg, picture(run));
  if (docs) writeDocs(run);
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], options }).values;
  } catch (error) {
    throw new InputError(toSingleLine(describeThrownValue(error)));
  }
}

function timesOf(text: string): number {
  const times = Number(text);
  if (Number.isInteger(times) && times >= 1 && times <= 100) return times;
  throw new InputError(`--times: ${text}: expected a whole number from 1 to 100`);
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new InputError(
      `--from: ${toSingleLine(describeThrownValue(error))}: expected a file that --json wrote`,
    );
  }
}

function jsonOf(run: Run): string {
  return `${JSON.stringify(run, null, 2)}\n`;
}

function writeDocs(run: Run) {
  const write = (name: string, text: string) => writeFileSync(new URL(name, DOCS), text);
  const readDoc = (name: string) => readFileSync(new URL(name, DOCS), 'utf8');
  const readStored = (path: string) => readRun([{ path, text: readDoc(path) }]);
  if (run.rows.length > 0) {
    write('benchmark.json', jsonOf({ ...run, timings: selectTimings(run, /* areRecords */ false) }));
    write('benchmark.svg', picture(run));
  }
  const timings = selectTimings(run, /* areRecords */ true);
  if (timings.length > 0)
    write(
      'benchmark-records.json',
      jsonOf({
        ...run,
        skipped: run.skipped.filter((what) => /^(TLC|everystate):/.test(what)),
        rows: [],
        timings,
        walks: [],
      }),
    );
  write(
    'benchmark.md',
    filled(readDoc('benchmark.md'), readStored('benchmark.json'), readStored('benchmark-records.json')),
  );
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`npm run bench: ${toSingleLine(describeThrownValue(error))}\n`);
  process.exitCode = error instanceof InputError ? 2 : 1;
}
