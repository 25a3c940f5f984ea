import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { canonical } from '../../../model-check/internal.ts';
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import { logTopologyOf, MultiPaxosConfiguration } from '../../../spec/multi-paxos/model/configuration.ts';
import { type LogRoles, logRoles } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { logMutants } from '../../../spec/multi-paxos/mutants/index.ts';
import { fire, type Identity, type Role, restart } from '../../../spec/role.ts';
import { LogVector } from '../../../src/conformance/paxos/vectors/log-format.ts';
import { folderForAll, refusal, root, synod } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { MISTAKES, runPortOnVectors, systemOf } from './port.ts';

const folder = folderForAll();
beforeAll(async () => {
  expect((await synod('vectors', 'multi-paxos', '--out', folder)).status).toBe(0);
});
const listFiles = (pattern: RegExp) =>
  readdirSync(folder)
    .filter((name) => pattern.test(name))
    .map((name) => join(folder, name));
const readVectors = (pattern: RegExp) =>
  listFiles(pattern)
    .flatMap((path) => readFileSync(path, 'utf8').trimEnd().split('\n'))
    .map((line) => LogVector.parse(JSON.parse(line)));

const PLAIN_INPUTS = [
  'accept',
  'accepted',
  'ask',
  'catch-up',
  'decision',
  'prepare',
  'promise',
  'request',
  'restart',
  'time-out',
];

test.each([
  ['plain', []],
  ['nacks', ['nack']],
  ['reads', ['confirm', 'confirmed', 'read', 'read-index']],
  ['snapshots', ['snapshot', 'truncate', 'truncated']],
  ['election', ['beat', 'heartbeat', 'resend']],
  ['catch-up', []],
])('the %s vectors match the schema, and add the inputs %j', (feature, added) => {
  const inputs = readVectors(new RegExp(`^${feature}-`))
    .flatMap(({ steps }) => steps.map((step) => (step.type === 'step' ? step.event : step)))
    .map((event) => (event.type === 'receive' ? event.message.type : event.type));
  expect(inputs).toContain('restart');
  expect([...new Set(inputs)].filter((type) => !PLAIN_INPUTS.includes(type)).sort()).toEqual(added);
});

test('a second run replaces the files with the same vectors', async () => {
  const readAll = () =>
    listFiles(/\.json/)
      .map((path) => readFileSync(path, 'utf8'))
      .join();
  const before = readAll();
  expect((await synod('vectors', 'multi-paxos', '--out', folder)).status).toBe(0);
  expect(readAll() === before).toBe(true);
});

test('bounds are refused', async () => {
  expect(refusal(await synod('vectors', 'multi-paxos', '--out', folder, '--crashes', '0'))).toMatch(
    /fixed sample/,
  );
});

test('the Python examples pass only the vectors of their features', needsTool('python3'), () => {
  const run = (pattern: RegExp) =>
    spawnSync('python3', ['-B', join(root, 'examples/python/run_log_vectors.py'), ...listFiles(pattern)], {
      encoding: 'utf8',
    });
  const { status, stdout, stderr } = run(/^(plain|nacks|catch-up)-/);
  expect([status, stderr, stdout.match(/\d+(?= vectors passed)/g)]).toEqual([
    0,
    '',
    listFiles(/^(plain|nacks|catch-up)-/).map(
      (path) => `${readFileSync(path, 'utf8').split('\n').length - 1}`,
    ),
  ]);
  expect(run(/^reads-leader/)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/line \d+: step \d+: sends \[\]/),
  });
});

test(
  'an independent port passes all vectors, and fails with each of its mistakes',
  needsTool('python3'),
  () => {
    const mistakes = [
      ...MISTAKES.filter((name) => systemOf(name.split('/')[0]!) === 'multi-paxos'),
      'log-acceptor/silent-on-resend',
      'replica/silent-on-resend',
    ];
    expect(mistakes).toHaveLength(30);
    expect(runPortOnVectors(folder, mistakes)).toEqual({
      vectors: expect.toSatisfy((count) => count > 500),
      correct: null,
      mistakes: Object.fromEntries(mistakes.map((name) => [name, expect.stringContaining('.jsonl: line')])),
    });
  },
);

function fails(role: Role<Identity, object, unknown, LogMessage>, { self, steps }: LogVector): boolean {
  const election = self.role === 'leader' && self.peers && { peers: self.peers, backOff: 0 };
  const context = { ...self, nacks: true, ...(election && { election }) };
  let state = role.initial;
  return steps.some((step) => {
    if (step.type === 'restart') {
      state = restart(role, state);
      return false;
    }
    const outcome = fire(role, context, state, step.event);
    state = outcome.state;
    const [sent = [], needed = [], optional = []] = [outcome.send, step.send, step.may ?? []].map(
      (messages) => messages.map(canonical),
    );
    return [...sent, ...needed].some(
      (key) => sent.includes(key) !== needed.includes(key) && !optional.includes(key),
    );
  });
}

test('the mutants without reconfiguration fail, unless they differ only in timing or in an optional message', () => {
  const vectors = readVectors(/\.jsonl$/);
  const failsAs = (name: 'acceptor' | 'leader' | 'replica', roles: LogRoles) =>
    vectors.some((vector) => vector.self.role.endsWith(name) && fails(roles[name] as never, vector));
  const names = ['acceptor', 'leader', 'replica'] as const;
  expect(names.filter((name) => failsAs(name, logRoles))).toEqual([]);

  const harmful = logMutants.filter(({ harmless, smallest }) => !harmless && !smallest.reconfigure);
  const passing = harmful.filter((mutant) => {
    const roles = mutant.roles(logRoles, logTopologyOf(MultiPaxosConfiguration.parse(mutant.smallest)));
    return !names.some((name) => roles[name] !== logRoles[name] && failsAs(name, roles));
  });
  expect(harmful).toHaveLength(55);
  expect(passing.map(({ name }) => name)).toEqual(['repetition-refused', 'waits-ever-longer']);
});
