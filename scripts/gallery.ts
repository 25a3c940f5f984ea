/**
 * npm run gallery: checks the mutants of Paxos, Multi-Paxos and Raft, and writes the results to each system's
 * gallery.json, from which `npm run pages` generates the tables of the gallery.
 *
 *   NAME...  check only these mutants
 *   --check  write nothing; exit with 1 if a file is stale
 *   --all    also repeat the checks that take minutes: the `large` configurations and the search of smaller
 *            configurations. Without this option, their results are reused from gallery.json.
 */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { type NamedMutant, type NamedSystem, systems } from '../src/systems/registry.ts';
import {
  type Configuration,
  GALLERY_FOLDERS,
  type GalleryEntry,
  type GalleryResult,
} from './gallery-entry.ts';
import type { GalleryJob } from './gallery-worker.ts';
import { readGeneratedFile, writeOrCheck } from './generated.ts';

const args = process.argv.slice(2);
const selectedNames = args.filter((argument) => !argument.startsWith('--'));
const recomputesAll = args.includes('--all');
const galleries = systems.filter(({ name }) => name in GALLERY_FOLDERS);

const mutantNames = galleries.flatMap(({ mutants }) => mutants.map(({ name }) => name));
const unknownArgument = args.find((argument) => !['--check', '--all', ...mutantNames].includes(argument));
if (unknownArgument !== undefined) {
  process.stderr.write(
    `npm run gallery: ${unknownArgument}: expected --check, --all or the name of a mutant\n`,
  );
  process.exit(2);
}

const idleWorkers = Array.from(
  { length: Math.min(2, availableParallelism()) },
  () => new Worker(new URL('./gallery-worker.ts', import.meta.url)),
);
/** The callbacks of the jobs that are waiting for a worker, oldest first. */
const workerWaiters: ((worker: Worker) => void)[] = [];

/** An error from a worker keeps its name, but not its class. */
function exitOnBadMutant(error: Error): never {
  if (error.name !== 'InputError') throw error;
  process.stderr.write(`npm run gallery: ${error.message}\n`);
  process.exit(2);
}

/** Runs a job on the next idle worker. */
async function dispatch(job: GalleryJob): Promise<unknown> {
  const worker = idleWorkers.pop() ?? (await new Promise<Worker>((resolve) => workerWaiters.push(resolve)));
  worker.postMessage(job);
  const [result] = await once(worker, 'message').catch(exitOnBadMutant);
  const next = workerWaiters.shift();
  if (next) next(worker);
  else idleWorkers.push(worker);
  return result;
}

/**
 * Computes the gallery entry of a mutant. Results that take minutes are reused from `storedEntry` if their
 * configuration is unchanged.
 */
async function computeEntry(
  system: NamedSystem,
  mutant: NamedMutant,
  storedEntry: GalleryEntry | undefined,
): Promise<GalleryEntry> {
  const { name, harmless, smallest, hears, also = [], large = [] } = mutant;
  const runJob = (part: GalleryJob['part'], configuration: Configuration) =>
    dispatch({ system: system.name, mutant: name, part, configuration });
  const hasConfiguration = (configuration: Configuration) => (run: GalleryResult) =>
    JSON.stringify(run.configuration) === JSON.stringify(configuration);
  const minimalityPart = system.name === 'paxos' ? 'smaller' : 'reduced';
  const storedMinimality =
    storedEntry && hasConfiguration(smallest)(storedEntry.smallest) ? storedEntry[minimalityPart] : undefined;
  return {
    name,
    harmless: harmless !== undefined,
    smallest: (await runJob('smallest', smallest)) as GalleryResult,
    ...(hears ? { hears } : {}),
    also: (await Promise.all(also.map((bounds) => runJob('also', bounds)))) as GalleryResult[],
    large: (await Promise.all(
      large.map((bounds) => storedEntry?.large.find(hasConfiguration(bounds)) ?? runJob('large', bounds)),
    )) as GalleryResult[],
    ...(harmless === undefined
      ? { [minimalityPart]: storedMinimality ?? (await runJob(minimalityPart, smallest)) }
      : {}),
  };
}

for (const system of galleries) {
  const dataPath = `${GALLERY_FOLDERS[system.name]}/gallery.json`;
  const storedEntries: readonly GalleryEntry[] = JSON.parse(
    readGeneratedFile(dataPath) || '{"mutants":[]}',
  ).mutants;
  const findStoredEntry = (name: string) => storedEntries.find((entry) => entry.name === name);
  const entries = await Promise.all(
    system.mutants.map((mutant) => {
      const storedEntry = findStoredEntry(mutant.name);
      const isSelected = selectedNames.length === 0 || selectedNames.includes(mutant.name);
      return storedEntry && !isSelected
        ? storedEntry
        : computeEntry(system, mutant, recomputesAll ? undefined : storedEntry);
    }),
  );

  const changedEntry = entries.find(
    (entry) => JSON.stringify(entry) !== JSON.stringify(findStoredEntry(entry.name)),
  );
  const detail = changedEntry ? ` (first difference: ${changedEntry.name})` : '';
  const json = JSON.stringify({ format: 'synod-gallery/2', mutants: entries }, null, 2);
  writeOrCheck(dataPath, `${json}\n`, 'gallery', detail);
}
await Promise.all(idleWorkers.map((worker) => worker.terminate()));
