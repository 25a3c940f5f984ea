/** How to run a check: one entry for each option, with all that is known about it. The bounds of a system are options of its own schema. */
import { z } from 'zod';
import { MOST_SHARDS, type Shard } from '../../model-check/internal.ts';
import { bytes } from './quantities.ts';

/** What other options an option needs, or cannot be combined with. */
export type Context = 'randomWalks' | 'externalProgram' | 'checkpoint' | 'deriveReceiveOnly' | 'spark';

export interface RunOption {
  /** Its heading in the help. */
  readonly group: string;
  /** The placeholder for its value in the help; none for a switch. */
  readonly value?: string | undefined;
  readonly help: string;
  readonly schema: z.ZodType;
  readonly isRepeatable?: true;
  /** A released name that still works. */
  readonly alias?: string;
  readonly requires?: Context;
  /** Why it cannot be combined with others. */
  readonly conflicts?: Partial<Record<Context, string>>;
  /** Whether it can be given again when a saved run continues. */
  readonly resumes?: true;
}

/** Threads that may explore together. */
const MOST_WORKERS = 64;

const positive = (what: string) =>
  z.number({ error: `expected ${what}` }).positive({ error: `expected ${what}, more than 0` });
const time = () => positive('a time such as 90s, 5m or 1h30m').optional();
const integer = (what: string) => z.int({ error: `expected ${what}` });
const file = () => z.string().optional();
const onOff = () => z.enum(['on', 'off']).default('off');
const flag = () => z.boolean({ error: 'expected true or false' }).default(false);

const names = z.array(z.string()).min(1, { error: 'expected the name of a property' });

const SHARD = `expected i/n, i from 0 to n - 1 and n at most ${MOST_SHARDS}, such as 0/8`;
const SIZE = 'expected a size such as 500MB or 4GB';

function parseSize(text: string, context: z.RefinementCtx): number {
  const size = bytes(text);
  if (size !== undefined && size > 0) return size;
  context.issues.push({ code: 'custom', input: text, message: SIZE });
  return z.NEVER;
}

function parseShard(text: string, context: z.RefinementCtx): Shard {
  const [index = Number.NaN, of = Number.NaN] = /^\d+\/\d+$/.test(text) ? text.split('/').map(Number) : [];
  if (index < of && of <= MOST_SHARDS) return { index, of };
  context.issues.push({ code: 'custom', input: text, message: SHARD });
  return z.NEVER;
}

const commandLine = z
  .string({ error: 'expected a command line' })
  .refine((text) => text.trim() !== '' && !/^\d+$/.test(text), {
    error:
      'expected a command line (their number is an option of its own: --acceptors, --proposers, --learners, --leaders, --replicas, --servers)',
  });

/** An external program for a role, or several, each for one of its actors. */
const program = <R extends string>(role: R, first: string) => ({
  group: 'External programs (docs/your-own-implementation.md):',
  value: 'command',
  help: `external program for all ${role}s, or, as ${first}=<command>, for one`,
  isRepeatable: true as const,
  schema: z.preprocess(
    (given) => (given === undefined ? given : [given].flat()),
    z.array(commandLine).min(1, { error: 'expected a command line' }).optional(),
  ),
});

const outputFile = (help: string) =>
  ({ group: 'Output:', value: 'file', help, schema: file(), resumes: true }) as const;

const noStates = 'random walks keep no states';
const opaque = 'the states of an external program are opaque';
const builtInOnly = 'only the built-in engine supports it';
const notSaved = 'answers of external programs are not saved';

export const runOptions = {
  property: {
    group: 'Search:',
    value: 'name',
    help: 'check only this property (repeatable)',
    isRepeatable: true,
    schema: z.union([names, z.string().transform((name) => [name])]).optional(),
  },
  maxStates: {
    group: 'Limits:',
    value: 'n',
    help: 'stop after this number of distinct states (5000, 10k, 2M), with the verdict incomplete',
    schema: positive('a whole number of states')
      .int({ error: 'expected a whole number of states' })
      .optional(),
    conflicts: { randomWalks: 'random walks count no states (limit them by --walks or --time-limit)' },
    resumes: true,
  },
  timeLimit: {
    group: 'Limits:',
    value: 'time',
    help: 'stop after this time (90s, 5m, 1h30m), with the verdict incomplete',
    schema: time(),
    resumes: true,
  },
  memory: {
    group: 'Limits:',
    value: 'size',
    help: 'memory limit of the process (500MB, 4GB); near it, the search continues on disk',
    schema: z.string({ error: SIZE }).transform(parseSize).optional(),
    conflicts: {
      randomWalks: noStates,
      spark: 'Spark has its own settings (spark.driver.memory, spark.executor.memory)',
    },
    resumes: true,
  },
  symmetry: {
    group: 'Search:',
    value: 'on|off',
    help: 'explore one state of each orbit under permutations of acceptors, learners and values',
    schema: onOff(),
    conflicts: {
      randomWalks: 'random walks do not use symmetry',
      externalProgram: opaque,
      spark: builtInOnly,
    },
  },
  workers: {
    group: 'Search:',
    value: 'n',
    help: 'number of threads (default: several for large state spaces); the report does not depend on it',
    schema: integer('a whole number of threads')
      .min(1, { error: 'expected at least 1 thread' })
      .max(MOST_WORKERS, { error: `expected at most ${MOST_WORKERS} threads` })
      .optional(),
    conflicts: {
      randomWalks: 'random walks are divided among processes (--shard)',
      checkpoint: 'only a run of one thread can be saved',
      spark: 'Spark has its own setting (spark.master)',
    },
  },
  deriveReceiveOnly: {
    group: 'Search:',
    value: 'on|off',
    help: 'derive the states of actors that only receive, instead of exploring them',
    schema: onOff(),
    alias: 'passive',
    conflicts: { randomWalks: 'random walks take the steps of every actor', spark: builtInOnly },
  },
  engine: {
    group: 'Search:',
    value: 'built-in|spark',
    help: 'search in this process (default), or as a job on Apache Spark (docs/long-runs.md)',
    schema: z.enum(['built-in', 'spark']).optional(),
    conflicts: { randomWalks: noStates, externalProgram: 'only the built-in engine calls external programs' },
    resumes: true,
  },
  checkpoint: {
    group: 'Limits:',
    value: 'file',
    help: 'save the run to this file at intervals, and when a limit stops it',
    schema: file(),
    conflicts: {
      randomWalks: noStates,
      externalProgram: notSaved,
      deriveReceiveOnly: 'derived states are not saved',
    },
    resumes: true,
  },
  checkpointInterval: {
    group: 'Limits:',
    value: 'time',
    help: 'time between two checkpoints (default: 5m)',
    schema: time(),
    alias: 'every',
    requires: 'checkpoint',
    conflicts: { randomWalks: noStates, spark: 'a checkpoint is written after each level' },
    resumes: true,
  },
  resume: {
    group: 'Limits:',
    value: 'file',
    help: 'continue a saved run, and save it to the same file unless --checkpoint names another',
    schema: file(),
    conflicts: { randomWalks: noStates, externalProgram: notSaved },
    resumes: true,
  },
  randomWalks: {
    group: 'Random walks:',
    help: 'take random walks instead of exploring every interleaving: finds violations, never says "holds"',
    schema: flag(),
    alias: 'simulate',
    conflicts: { externalProgram: 'external programs are always checked in every interleaving' },
  },
  seed: {
    group: 'Random walks:',
    value: 'n',
    help: 'the same seed gives the same walks (default: 1)',
    schema: integer('a whole number').min(0, { error: 'expected 0 or more' }).optional(),
    requires: 'randomWalks',
  },
  walks: {
    group: 'Random walks:',
    value: 'n',
    help: 'number of walks, of all shards together (default: 10000)',
    schema: integer('a whole number of walks').min(1, { error: 'expected at least 1 walk' }).optional(),
    requires: 'randomWalks',
  },
  steps: {
    group: 'Random walks:',
    value: 'n',
    help: 'maximal length of a walk (default: 1000)',
    schema: integer('a whole number of steps').min(1, { error: 'expected at least 1 step' }).optional(),
    requires: 'randomWalks',
  },
  shard: {
    group: 'Random walks:',
    value: 'i/n',
    help: 'part i of n of the walks, from 0/n to n-1/n (synod merge joins the reports)',
    schema: z.string({ error: SHARD }).transform(parseShard).optional(),
    requires: 'randomWalks',
  },
  acceptor: program('acceptor', 'a1'),
  proposer: program('proposer', 'p1'),
  learner: program('learner', 'l1'),
  leader: program('leader', 'p1'),
  replica: program('replica', 'r1'),
  server: program('Raft server', 's1'),
  timeout: {
    group: 'External programs (docs/your-own-implementation.md):',
    value: 'time',
    help: 'time limit for each answer of an external program (default: 10s)',
    schema: time(),
    alias: 'patience',
    requires: 'externalProgram',
  },
  maxDeliveries: {
    group: 'External programs (docs/your-own-implementation.md):',
    value: 'n',
    help: 'maximal number of messages to each actor of a program that does not report its state (default: 4)',
    schema: integer('a whole number of deliveries')
      .min(1, { error: 'expected at least 1 delivery' })
      .optional(),
    requires: 'externalProgram',
  },
  lock: {
    group: 'External programs (docs/your-own-implementation.md):',
    value: 'file',
    help: 'keep the answers of external programs and the verdict in this file, and explore again only if an answer changes',
    schema: file(),
    requires: 'externalProgram',
  },
  diagram: outputFile('write the counterexample as a Mermaid sequence diagram'),
  itf: {
    ...outputFile('write the counterexample in the Informal Trace Format (Apalache, Quint)'),
    conflicts: { externalProgram: opaque },
  },
  vector: outputFile('write the wrong answers behind the counterexample as test vectors (docs/vectors.md)'),
  junit: outputFile('write the properties as JUnit test results'),
  markdown: outputFile('append a summary in Markdown to this file (such as $GITHUB_STEP_SUMMARY)'),
  open: {
    group: 'Output:',
    help: 'open the counterexample in the explorer, and serve it until Ctrl-C',
    schema: flag(),
    conflicts: { externalProgram: 'the explorer knows only the roles of Synod' },
    resumes: true,
  },
  json: { group: 'Output:', help: 'print one JSON object', schema: flag(), resumes: true },
  verbose: {
    group: 'Output:',
    help: 'also print how many states took the fast path, and why others did not',
    schema: flag(),
    conflicts: { randomWalks: noStates, spark: builtInOnly },
    resumes: true,
  },
  quiet: { group: 'Output:', help: 'print no progress', schema: flag(), resumes: true },
} as const satisfies Record<string, RunOption>;

type Table = typeof runOptions;
export type RunOptionName = keyof Table;

const shape = Object.fromEntries(Object.entries(runOptions).map(([name, { schema }]) => [name, schema]));

/** The options of a run, checked. */
export const RunOptions = z.object(shape as { [Name in RunOptionName]: Table[Name]['schema'] });
export type RunOptions = z.infer<typeof RunOptions>;

/** The options that give a role to an external program, each with the systems that have such a role. */
export const SYSTEMS_WITH_ROLE = {
  acceptor: ['paxos', 'multi-paxos'],
  proposer: ['paxos'],
  learner: ['paxos'],
  leader: ['multi-paxos'],
  replica: ['multi-paxos'],
  server: ['raft'],
} as const;
export const programRoles = Object.keys(SYSTEMS_WITH_ROLE) as readonly (keyof typeof SYSTEMS_WITH_ROLE)[];
