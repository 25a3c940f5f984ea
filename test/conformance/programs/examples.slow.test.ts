import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { PaxosConfiguration } from '../../../spec/index.ts';
import { budget } from '../../budget.ts';
import { folderForAll, root, temporaryFolder } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { has } from '../../programs.ts';
import { checked } from './external.ts';

const python = (name: string) => `python3 ${join(root, 'examples/python', `${name}.py`)}`;
const small = { acceptors: 3, proposers: 2, learners: 1, ballots: 1, crashes: 1 };

interface Example {
  readonly right: string;
  readonly broken: string;
  readonly role: 'acceptor' | 'proposer' | 'learner';
  /** The bounds that expose the broken program, the violated property, and the counterexample's length. */
  readonly bounds?: Partial<PaxosConfiguration>;
  readonly property: string;
  readonly length: number;
}

const examples: readonly Example[] = [
  {
    right: 'acceptor',
    broken: 'acceptor_forgets',
    role: 'acceptor',
    bounds: { learners: 0 },
    property: 'agreement',
    length: 15,
  },
  {
    right: 'proposer',
    broken: 'proposer_insists',
    role: 'proposer',
    bounds: { learners: 0, crashes: 0 },
    property: 'agreement',
    length: 14,
  },
  {
    right: 'learner',
    broken: 'learner_adds_up',
    role: 'learner',
    bounds: { acceptors: 2, proposers: 1, ballots: 2, crashes: 0 },
    property: 'learned-is-chosen',
    length: 14,
  },
];

/** In CI, the commands in the documentation cover the other two examples. */
const sample = budget({ ci: examples.filter(({ role }) => role === 'learner'), night: examples });

describe('the Python examples', needsTool('python3'), () => {
  test.each(sample)('the correct $right holds', async ({ right, role }) => {
    const report = await checked(
      PaxosConfiguration.parse(small),
      { [role]: python(right) },
      { maxAlternativePaths: 500 },
    );
    expect([report.verdict, report.foreign?.flatMap(({ findings }) => findings)]).toEqual(['holds', []]);
    expect(report.reached.filter(({ reached, notApplicable }) => !reached && !notApplicable)).toEqual([]);
    expect(report.rules.filter(({ tabulated, idle }) => tabulated === 0 && !idle)).toEqual([]);
  });

  test.each(sample)('$broken is caught', async ({ broken, role, bounds, property, length }) => {
    const configuration = PaxosConfiguration.parse({ ...small, ...bounds });
    const report = await checked(configuration, { [role]: python(broken) }, { maxAlternativePaths: 500 });
    expect(report.verdict).toBe('violated');
    expect(report.counterexample).toMatchObject({ property, length });
  });

  test('the blocking proposer holds', async () => {
    const configuration = PaxosConfiguration.parse({ ...small, acceptors: 2, learners: 0 });
    const { verdict } = await checked(
      configuration,
      { proposer: python('blocking') },
      { maxAlternativePaths: 500 },
    );
    expect(verdict).toBe('holds');
  });

  test('all three roles hold together', async () => {
    const commands = {
      acceptor: python('acceptor'),
      proposer: python('proposer'),
      learner: python('learner'),
    };
    const report = await checked(PaxosConfiguration.parse({ ...small, crashes: 0 }), commands, {
      maxAlternativePaths: 500,
    });
    expect([report.verdict, report.foreign?.length]).toEqual(['holds', 3]);
  });
});

describe('the Go examples', needsTool('go', has('go', 'version')), () => {
  const program = join(folderForAll(), 'paxos');
  const go = (role: string) => `${program} ${role}`;
  beforeAll(() => {
    execFileSync('go', ['build', '-o', program, '.'], { cwd: join(root, 'examples/go') });
  });

  test('are formatted with gofmt', () => {
    expect(execFileSync('gofmt', ['-l', '.'], { cwd: join(root, 'examples/go'), encoding: 'utf8' })).toBe('');
  });

  test.each(['stateful', 'stateless'])('all three roles hold together as %s programs', async (kind) => {
    const commands = {
      acceptor: go(`acceptor ${kind}`),
      proposer: go(`proposer ${kind}`),
      learner: go(`learner ${kind}`),
    };
    const report = await checked(PaxosConfiguration.parse(small), commands, { maxAlternativePaths: 500 });
    expect([report.verdict, report.foreign?.map((each) => each.kind)]).toEqual(['holds', [kind, kind, kind]]);
  });

  test.each(sample)('the $role with the same mistake as $broken is caught', async (example) => {
    const { role, bounds, property, length } = example;
    const broken = { acceptor: 'forgetful', proposer: 'insistent', learner: 'adding-up' }[role];
    const configuration = PaxosConfiguration.parse({ ...small, ...bounds });
    const report = await checked(configuration, { [role]: go(`${role}-${broken}`) });
    expect(report.verdict).toBe('violated');
    expect(report.counterexample).toMatchObject({ property, length });
  });
});

describe('the C example', needsTool('gcc'), () => {
  const compiled = (...flags: string[]) => {
    const program = join(temporaryFolder(), 'acceptor');
    const source = join(root, 'examples/c/acceptor.c');
    execFileSync('gcc', ['-Wall', '-Wextra', '-Werror', ...flags, '-o', program, source]);
    return { acceptor: program };
  };

  test('the correct acceptor holds', async () => {
    const report = await checked(PaxosConfiguration.parse(small), compiled(), { maxAlternativePaths: 500 });
    expect([report.verdict, report.distinctStates]).toEqual(['holds', 45_634]);
  });

  test('the acceptor that accepts lower ballots is caught', async () => {
    const report = await checked(
      PaxosConfiguration.parse({ ...small, crashes: 0, learners: 0 }),
      compiled('-DACCEPTS_LOWER'),
    );
    expect(report.counterexample).toMatchObject({ property: 'agreement', length: 14 });
  });
});
