/**
 * npm run gallery: checks the mutants of Paxos, Multi-Paxos and Raft, and writes what was found to the gallery.json of each, and to the
 * tables of its README.md.
 *
 *   NAME...  only these mutants
 *   --check  write nothing; exit with 1 if a file is stale
 *   --all    also the runs that take minutes: the `large` configurations, and the search of smaller ones. Without it their results
 *            are reused from gallery.json.
 */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { type NamedMutant, type NamedSystem, systems } from '../src/systems/registry.ts';
import type { Configuration, Entry, Run } from './gallery-entry.ts';
import { fill } from './gallery-readme.ts';
import type { Job } from './gallery-worker.ts';
import { existing, writeOrCheck } from './generated.ts';

const FOLDERS: Readonly<Record<string, string>> = {
  paxos: 'spec/mutants',
  'multi-paxos': 'spec/log/mutants',
  raft: 'spec/raft/mutants',
};

const words = process.argv.slice(2);
const names = words.filter((word) => !word.startsWith('--'));
const all = words.includes('--all');
const galleries = systems.filter(({ name }) => name in FOLDERS);

const known = galleries.flatMap(({ mutants }) => mutants.map(({ name }) => name));
const unknown = words.find((word) => !['--check', '--all', ...known].includes(word));
if (unknown !== undefined) {
  process.stderr.write(`npm run gallery: ${unknown}: expected --check, --all or the name of a mutant\n`);
  process.exit(2);
}

const idle = Array.from(
  { length: Math.min(2, availableParallelism()) },
  () => new Worker(new URL('./gallery-worker.ts', import.meta.url)),
);
const waiting: ((worker: Worker) => void)[] = [];

/** Runs a job on the next idle worker. */
async function dispatch(job: Job): Promise<unknown> {
  const worker = idle.pop() ?? (await new Promise<Worker>((resolve) => waiting.push(resolve)));
  worker.postMessage(job);
  const [result] = await once(worker, 'message');
  const next = waiting.shift();
  if (next) next(worker);
  else idle.push(worker);
  return result;
}

/** Computes the entry of a mutant. Results that take minutes are reused from `old` if their configuration is unchanged. */
async function entryOf(system: NamedSystem, mutant: NamedMutant, old: Entry | undefined): Promise<Entry> {
  const { name, harmless, smallest, hears, also = [], large = [] } = mutant;
  const find = (part: Job['part'], configuration: Configuration) =>
    dispatch({ system: system.name, mutant: name, part, configuration });
  const known = (configuration: Configuration) => (run: Run) =>
    JSON.stringify(run.configuration) === JSON.stringify(configuration);
  const search = system.name === 'paxos' ? 'smaller' : 'reduced';
  const searched = old && known(smallest)(old.smallest) ? old[search] : undefined;
  return {
    name,
    harmless: harmless !== undefined,
    smallest: (await find('smallest', smallest)) as Run,
    ...(hears ? { hears } : {}),
    also: (await Promise.all(also.map((each) => find('also', each)))) as Run[],
    large: (await Promise.all(
      large.map((each) => old?.large.find(known(each)) ?? find('large', each)),
    )) as Run[],
    ...(harmless === undefined ? { [search]: searched ?? (await find(search, smallest)) } : {}),
  };
}

for (const system of galleries) {
  const [data, readme] = [`${FOLDERS[system.name]}/gallery.json`, `${FOLDERS[system.name]}/README.md`];
  const before: readonly Entry[] = JSON.parse(existing(data) || '{"mutants":[]}').mutants;
  const oldOf = (name: string) => before.find((entry) => entry.name === name);
  const entries = await Promise.all(
    system.mutants.map((mutant) => {
      const old = oldOf(mutant.name);
      const isSelected = names.length === 0 || names.includes(mutant.name);
      return old && !isSelected ? old : entryOf(system, mutant, all ? undefined : old);
    }),
  );
  const changed = entries.find((entry) => JSON.stringify(entry) !== JSON.stringify(oldOf(entry.name)));
  const detail = changed ? ` (first difference: ${changed.name})` : '';
  const json = JSON.stringify({ format: 'synod-gallery/2', mutants: entries }, null, 2);
  writeOrCheck(data, `${json}\n`, 'gallery', detail);
  writeOrCheck(readme, fill(existing(readme), system, entries), 'gallery', detail);
}
await Promise.all(idle.map((worker) => worker.terminate()));
