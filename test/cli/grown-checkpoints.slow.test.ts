/** A built-in system may gain a property, a coverage goal and an option, and its older checkpoints still resume. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkOnCluster } from '../../model-check/distributed/index.ts';
import { ChangedSystem, check, type Report } from '../../model-check/index.ts';
import { findAdditions } from '../../model-check/search/additions.ts';
import { paxos } from '../../spec/index.ts';
import { keepCompatible } from '../../spec/shared/compatibility.ts';
import { RELEASED_NAMES } from '../../spec/shared/released-names.ts';
import { openBuiltInCheckpoint } from '../../src/cli/checkpoint.ts';
import { correctEntries } from '../../src/suite/entries.ts';
import { buildSystem } from '../../src/systems/registry.ts';
import { fixturePath, releasesSince } from '../fixtures.ts';
import { MemoryCluster } from '../model-check/distributed/memory-cluster.ts';
import { copyOf, savedRun } from '../model-check/saved.ts';
import type { Any, AnySystem } from '../model-check/untyped.ts';
import {
  commandWithTypeScript,
  reportIn,
  root,
  start,
  synod,
  temporaryFile,
  temporaryFolder,
} from './run.ts';

/** Adds a lemma and a goal that the first step would violate and reach, so that a report shows whether they were checked. */
const grow = (system: AnySystem, name = 'new'): AnySystem =>
  keepCompatible({
    ...system,
    properties: [
      { name: `${name}-lemma`, kind: 'lemma', statement: '', step: () => 'no' },
      ...system.properties,
    ],
    coverageGoals: [{ name: `${name}-goal`, statement: '', step: () => true }, ...system.coverageGoals!],
    bounds: { ...(system.bounds as object), [`${name}Option`]: false },
  });

function expectNotChecked({ covers, properties, reached }: Report, name = 'new', hasSelection = false) {
  // A user who has selected other properties has not asked for the new lemma.
  const note = `not checked: the property ${name}-lemma, which is newer than the checkpoint`;
  expect(covers.includes(note), note).toBe(!hasSelection);
  expect(covers).toContain(`not checked: the coverage goal ${name}-goal, which is newer than the checkpoint`);
  expect(JSON.stringify([properties, reached])).not.toContain(`"${name}-`);
}

function writeCopy(content: Buffer): string {
  const file = join(temporaryFolder(), 'run.checkpoint');
  writeFileSync(file, content);
  return file;
}

const extract = (commit: string, name: string) =>
  execFileSync('tar', [
    '-xzOf',
    fixturePath('released', `checkpoints-${commit}.tar.gz`),
    '--no-anchored',
    name,
  ]);

const released: [name: string, read: () => Buffer, report: object][] = [
  ...['53038f0', ...releasesSince('e6a2ce4')].flatMap((commit) =>
    Object.entries<Any>(JSON.parse(extract(commit, 'expected.json').toString()).runs)
      .filter(([, run]) => run.arguments.split(' ')[0] in RELEASED_NAMES)
      .map(
        ([name, { report }]): Any => [
          `${name} of ${commit}`,
          () => extract(commit, `${name}.checkpoint`),
          report,
        ],
      ),
  ),
  ...['1d98376', '0bf596a', '1b0eff8'].map(
    (commit): Any => [
      `paxos of ${commit}`,
      () => readFileSync(fixturePath('released', `checkpoint-${commit}.checkpoint`)),
      { verdict: 'holds', distinctStates: 10_242 },
    ],
  ),
  ['format 1', () => readFileSync(join(root, 'test/cli/format-1.checkpoint')), { distinctStates: 3921 }],
];

test('every built-in system has a released checkpoint, and knows which of its parts are additions', () => {
  for (const name of Object.keys(RELEASED_NAMES))
    expect(released.map(([each]) => each)).toContain(`${name} of e6a2ce4`);
  for (const { system: name, configuration } of correctEntries) {
    const { system } = buildSystem({ system: name, configuration, mutant: null }, String);
    expect(findAdditions(system), name).toEqual(findAdditions(keepCompatible(system)));
  }
});

test.each(released)('a grown system resumes the released checkpoint: %s', async (_name, read, expected) => {
  const { recipe, run } = openBuiltInCheckpoint(writeCopy(read()));
  const report = await check(grow(buildSystem(recipe, String).system), { resume: run });
  expect(report).toMatchObject(expected);
  expectNotChecked(report, 'new', run.position.properties !== undefined);
});

const NOTE = 'not checked: the property promise-reports-vote, which is newer than the checkpoint';

test('the command says what it has not checked, also after a second resume', async () => {
  const file = writeCopy(extract('e6a2ce4', 'paxos.checkpoint'));
  expect((await synod('check', '--resume', file, '--max-states', '600')).status).toBe(3);
  const { status, stdout } = await synod('check', '--resume', file);
  expect(status).toBe(0);
  expect(stdout.split('\n').filter((line) => line.includes('promise-reports-vote'))).toEqual([
    expect.stringContaining(NOTE),
  ]);
});

/** Runs a search up to a number of states, from the start or from a checkpoint. Returns the report and the next checkpoint. */
type Engine = (system: AnySystem, maxStates: number, saved?: Any) => Promise<[Report, Any]>;

const inProcess: Engine = async (system, maxStates, saved) => {
  let next: Any;
  const report = await check(system, {
    maxStates,
    checkpoints: { every: 1000, save: (checkpoint) => (next = copyOf(checkpoint)) },
    ...(saved && { resume: savedRun(saved) }),
  });
  return [report, next];
};

const onCluster: Engine = async (system, maxStates, saved) => {
  const cluster = saved?.cluster ?? new MemoryCluster();
  let next: Any;
  const report = await checkOnCluster(system, cluster, {
    maxStates,
    save: (checkpoint) => (next = { ...copyOf(checkpoint as Any), cluster }),
    ...(saved && { resume: savedRun(saved) }),
  });
  return [report, next];
};

describe.each([
  ['in this process', inProcess],
  ['on a cluster', onCluster],
])('%s', (_name, search) => {
  const system: AnySystem = paxos({ acceptors: 2 });
  const ALL = 1e6;

  test('each resume keeps what the first search was checking, however often the system grows', async () => {
    const [whole] = await search(grow(system), ALL);
    const [, first] = await search(grow(system), 20);
    const twice = grow(grow(system), 'newer');
    const [middle, second] = await search(twice, 60, first);
    const [last] = await search(grow(twice, 'newest'), ALL, second);

    expect(middle.distinctStates).toBeLessThan(whole.distinctStates);
    expect(last).toMatchObject({ distinctStates: whole.distinctStates, properties: whole.properties });
    expect(last.properties).toContainEqual(
      expect.objectContaining({ name: 'new-lemma', verdict: 'violated' }),
    );
    expectNotChecked(middle, 'newer');
    expectNotChecked(last, 'newer');
    expectNotChecked(last, 'newest');
  });

  test('a system that picks some fields of a grown system resumes', async () => {
    const pick = ({ name, bounds, covers, actors, properties, coverageGoals }: Any): AnySystem => ({
      name,
      bounds,
      covers,
      actors,
      properties,
      coverageGoals,
    });
    const [whole] = await search(pick(grow(system)), ALL);
    const [, saved] = await search(pick(grow(system)), 20);
    const [resumed] = await search(pick(grow(grow(system), 'newer')), ALL, saved);
    expect(resumed).toMatchObject({ distinctStates: whole.distinctStates, properties: whole.properties });
    expectNotChecked(resumed, 'newer');
  });

  test('a system that rebuilds the properties of a grown system resumes', async () => {
    const rebuild = (grown: AnySystem): AnySystem => ({
      ...grown,
      properties: grown.properties.map((each): Any => Object.fromEntries(Object.entries(each))),
    });
    const [, saved] = await search(rebuild(grow(system)), 20);
    const [resumed] = await search(rebuild(grow(grow(system), 'newer')), ALL, saved);
    expectNotChecked(resumed, 'newer');
  });

  const withLemma = (grown: AnySystem, name: string, step: () => string | undefined) => ({
    ...grown,
    properties: grown.properties.map((each) => (each.name === name ? { ...each, step } : each)),
  });

  // biome-ignore format: one change on each line
  test.each<[string, (grown: AnySystem) => AnySystem]>([
    ['a changed rule', (grown) => ({ ...grown, actors: paxos({ acceptors: 2, nacks: true }).actors })],
    ['a changed released property', (grown) => withLemma(grown, 'P1a', () => 'no')],
    ['a changed addition', (grown) => withLemma(grown, 'new-lemma', () => undefined)],
    ['a removed addition', () => grow(system, 'newer')],
    ['another value of an added option', (grown) => ({ ...grown, bounds: { ...(grown.bounds as object), newOption: true } })],
    ["a property that the user's module has added", (grown) => ({ ...grown, properties: [...grown.properties, { ...grown.properties[0]!, name: 'mine' }] })],
  ])('a grown system is refused with %s', async (_change, change) => {
    const [, saved] = await search(grow(system), 150);
    await expect(search(change(grow(grow(system), 'newer')), ALL, saved)).rejects.toThrow(ChangedSystem);
  });
});

test("a user's module that extends a built-in system keeps its own property", async () => {
  const own = "{ name: 'mine', kind: 'lemma', statement: 'Always true.', step: () => undefined }";
  const createSource = (addition: string) => `
    import { paxos } from '${root}/spec/index.ts';
    import { keepCompatible } from '${root}/spec/shared/compatibility.ts';
    const base = paxos({ acceptors: 2 });
    const grown = keepCompatible({ ...base, coverageGoals: [${addition} ...base.coverageGoals] });
    export default { ...grown, properties: [...grown.properties, ${own}] };`;
  const file = join(temporaryFolder(), 'run.checkpoint');
  const module = temporaryFile('mine.mjs', createSource(''));
  const run = (...args: string[]) => start([...commandWithTypeScript, 'check', ...args]).ended;
  expect((await run(module, '--max-states', '50', '--checkpoint', file)).status).toBe(3);

  writeFileSync(module, createSource("{ name: 'new-goal', statement: 'Any step.', step: () => true },"));
  const report = reportIn(await run('--resume', file, '--json'));
  expect(report.properties).toContainEqual(expect.objectContaining({ name: 'mine', verdict: 'holds' }));
  expect(report.covers).toContain(
    'not checked: the coverage goal new-goal, which is newer than the checkpoint',
  );
});
