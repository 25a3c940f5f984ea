/**
 * A design for the benchmark: a job scheduler with leases. It has the same states in two forms: one record with a table
 * of jobs and a table of workers, or one actor for each row of these tables.
 */
import { design, protocol } from 'synod';

const { action, actor, always, choose, system } = protocol();

const MAX_LEASES_PER_JOB = 2;

interface Job {
  status: 'queued' | 'leased' | 'done';
  token: number;
  lease: { holder: string } | null;
  results: { by: string }[];
}

interface Worker {
  phase: 'idle' | 'working' | 'reporting';
  task: { job: string; token: number } | null;
}

const createJob = (): Job => ({ status: 'queued', token: 0, lease: null, results: [] });
const createWorker = (): Worker => ({ phase: 'idle', task: null });

function claim(worker: Worker, workerName: string, job: Job, jobName: string) {
  if (worker.phase !== 'idle' || job.status !== 'queued') return;
  job.status = 'leased';
  job.token += 1;
  job.lease = { holder: workerName };
  worker.phase = 'working';
  worker.task = { job: jobName, token: job.token };
}

function work(worker: Worker) {
  if (worker.phase === 'working') worker.phase = 'reporting';
}

function report(worker: Worker, workerName: string, job: Job, jobName: string) {
  if (worker.phase !== 'reporting' || worker.task?.job !== jobName) return;
  if (job.status === 'leased' && job.token === worker.task.token) {
    job.status = 'done';
    job.lease = null;
    job.results.push({ by: workerName });
  }
  worker.phase = 'idle';
  worker.task = null;
}

function expire(job: Job) {
  if (job.status !== 'leased' || job.token === MAX_LEASES_PER_JOB) return;
  job.status = 'queued';
  job.lease = null;
}

function createRecordForm(jobNames: readonly string[], workerNames: readonly string[]) {
  const world = actor('world', {
    state: {
      jobs: Object.fromEntries(jobNames.map((name) => [name, createJob()])),
      workers: Object.fromEntries(workerNames.map((name) => [name, createWorker()])),
    },
    steps: {
      claim({ jobs, workers }) {
        const [worker, job] = [choose(workerNames), choose(jobNames)];
        claim(workers[worker]!, worker, jobs[job]!, job);
      },
      work: ({ workers }) => work(workers[choose(workerNames)]!),
      report({ jobs, workers }) {
        const worker = choose(workerNames);
        const job = workers[worker]!.task?.job;
        if (job) report(workers[worker]!, worker, jobs[job]!, job);
      },
      expire: ({ jobs }) => expire(jobs[choose(jobNames)]!),
    },
  });
  const hasOneResult = always('one result', [world], ({ jobs }) =>
    jobNames.every((name) => jobs[name]!.results.length <= 1),
  );
  return system('scheduler', { actors: [world], properties: [hasOneResult] });
}

function createRowForm(jobNames: readonly string[], workerNames: readonly string[]) {
  const jobs = jobNames.map((name) => actor(name, { state: createJob(), steps: { expire } }));
  const workers = workerNames.map((name) => actor(name, { state: createWorker(), steps: { work } }));
  const actions = workers.flatMap((worker) =>
    jobs.flatMap((job) =>
      [claim, report].map((change) =>
        action(`${change.name} ${job.name}`, [worker, job], (workerState, jobState) =>
          change(workerState, worker.name, jobState, job.name),
        ),
      ),
    ),
  );
  const hasOneResult = always('one result', jobs, (...states) =>
    states.every(({ results }) => results.length <= 1),
  );
  return system('scheduler', { actors: [...jobs, ...workers], actions, properties: [hasOneResult] });
}

const listNames = (prefix: string, length: number) =>
  Array.from({ length }, (_, index) => `${prefix}${index + 1}`);

export default design({
  parameters: { jobs: 4, workers: 2, form: 'record' },
  allowed: { form: ['record', 'rows'] },
  system: ({ jobs, workers, form }) =>
    (form === 'rows' ? createRowForm : createRecordForm)(listNames('j', jobs), listNames('w', workers)),
});
