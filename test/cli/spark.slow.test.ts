/** The bundled command line on real Spark, on one machine. It needs spark-submit on the PATH. */
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from 'vitest';
import { ClusterPosition } from '../../model-check/distributed/index.ts';
import { openAnyCheckpoint } from '../../src/cli/checkpoint.ts';
import { correctEntries } from '../../src/suite/entries.ts';
import { needsTool } from '../needs.ts';
import {
  built,
  command,
  refusal,
  report,
  reportIn,
  start,
  synod,
  temporaryFile,
  temporaryFolder,
  timeless,
} from './run.ts';

/** A Spark with its own settings and warehouse. A setting that is `undefined` keeps Spark's default. */
function spark(overrides: Readonly<Record<string, string | undefined>> = {}, cwd = temporaryFolder()) {
  const warehouse = join(cwd, "a user's warehouse");
  const settings = {
    master: 'local[2]',
    'ui.enabled': false,
    'driver.host': '127.0.0.1',
    'driver.bindAddress': '127.0.0.1',
    // These runs are too short for the optimizing compiler.
    'driver.extraJavaOptions': '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC',
    'sql.warehouse.dir': warehouse,
    ...overrides,
  };
  const lines = Object.entries(settings)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `spark.${name} ${value}\n`);
  writeFileSync(join(cwd, 'spark-defaults.conf'), lines.join(''));
  const env = [`SPARK_CONF_DIR=${cwd}`, 'SPARK_LOCAL_IP=127.0.0.1'];
  const check = (...args: string[]) =>
    start(['env', ...env, ...command, 'check', ...args, '--json'], { cwd });
  return { warehouse, check };
}

/** Returns the report of the built-in engine, less the count of dead ends, which a distributed search does not have. */
async function expected(...args: string[]) {
  const { deadEnds: _, ...rest } = timeless(await report(...args));
  return { ...rest, engine: 'spark' };
}

describe('--engine spark', needsTool('spark-submit'), () => {
  test.each([
    ['consensus', {}, []],
    ['lamport-paxos', { ballots: 2 }, []],
    ['paxos', { crashes: 1 }, []],
    // With all properties, the verdict would be incomplete: Spark does not check `applied-in-reach`.
    ['multi-paxos', { leaders: 1 }, ['--property', 'agreement', '--property', 'prefix']],
    ['raft', { snapshots: true }, []],
  ])('%s of the suite has the report of the built-in engine', async (system, bounds, flags) => {
    const entry = correctEntries.find(
      (each) =>
        each.system === system &&
        Object.entries(bounds).every(([name, value]) => each.configuration[name] === value),
    );
    expect(entry).toBeDefined();
    const args = ['--config', temporaryFile('options.json', { system, ...entry?.configuration }), ...flags];
    const { check, warehouse } = spark();
    const run = await check(...args, '--engine', 'spark').ended;
    expect(run).toMatchObject({ status: 0, stderr: '' });
    expect(timeless(reportIn(run))).toEqual(await expected(...args));
    expect(readdirSync(warehouse)).toEqual([]);
  });

  test('an accepted warning does not hide never-false', async () => {
    const design = temporaryFile(
      'design.mjs',
      `import { protocol } from '${pathToFileURL(join(built, 'dist/src/index.js'))}';
      const { actor, always, system } = protocol();
      const node = actor('node', { state: { count: 0 }, steps: { raise: (self) => (self.count = 1) } });
      const tautology = always('tautology', [node, node], ({ count }, _) => count !== 1 || count !== 2);
      export default system('counter', { actors: [node], properties: [tautology] });`,
    );
    const run = await spark().check(design, '--accept-warning', 'repeated-actor', '--engine', 'spark').ended;
    expect(reportIn(run)).toMatchObject({ verdict: 'incomplete', namedWarnings: [{ name: 'never-false' }] });
  });

  test('executors in separate processes find all states', async () => {
    const { check } = spark({ master: 'local-cluster[2,1,1024]' });
    const run = await check('lamport-paxos', '--ballots', '2', '--engine', 'spark').ended;
    expect(run.status, run.stderr).toBe(0);
    expect(reportIn(run)).toMatchObject({ engine: 'spark', verdict: 'holds', distinctStates: 3921 });
  });

  test("a run touches neither the user's default catalog nor anything outside its folder", async () => {
    const parent = temporaryFolder();
    const cwd = join(parent, 'a b%20c');
    mkdirSync(cwd);
    // The first use of this catalog would create its database, with the Derby that Spark ships.
    const catalog = {
      'sql.catalog.mine': 'org.apache.spark.sql.execution.datasources.v2.jdbc.JDBCTableCatalog',
      'sql.catalog.mine.url': `jdbc:derby:${join(parent, 'catalog')};create=true`,
      'sql.defaultCatalog': 'mine',
      'sql.catalog.spark_catalog': 'a.plugin.that.must.not.be.Loaded',
    };
    const { check } = spark({ ...catalog, 'sql.warehouse.dir': undefined }, cwd);
    expect(await check('consensus', '--engine', 'spark').ended).toMatchObject({ status: 0, stderr: '' });
    expect(readdirSync(parent, { recursive: true }).sort()).toEqual([
      'a b%20c',
      'a b%20c/spark-defaults.conf',
    ]);
  });

  test('a counterexample is as short as that of the built-in engine, and replays', async () => {
    const args = ['--mutant', 'own-value'];
    const run = await spark().check(...args, '--engine', 'spark').ended;
    expect(run).toMatchObject({ status: 1, stderr: '' });
    const builtIn = await report(...args);
    const { property, length } = builtIn.counterexample ?? {};
    expect(reportIn(run)).toMatchObject({
      properties: builtIn.properties,
      counterexample: { property, length },
    });
    const replayed = await synod('replay', temporaryFile('report.json', run.stdout));
    expect(replayed).toMatchObject({ status: 1, stderr: '' });
  });

  test('a run is resumed after Ctrl-C, but not without its states', async () => {
    const args = ['paxos', '--acceptors', '1'];
    const { check, warehouse } = spark();
    const file = join(temporaryFolder(), 'run.checkpoint');
    const levels = () =>
      existsSync(file) ? ClusterPosition.loose().parse(openAnyCheckpoint(file).run!.position).levels : [];
    const { child, ended } = check(...args, '--engine', 'spark', '--checkpoint', file);
    while (levels().length < 3 && child.exitCode === null) await sleep(200);
    child.kill('SIGINT');
    const first = await ended;
    expect(first).toMatchObject({
      status: 3,
      stderr: expect.stringContaining('the states of the checkpoint'),
    });
    expect(reportIn(first).stopped).toBe('an interrupt');

    const before = levels();
    const rest = await check('--resume', file, '--quiet').ended;
    expect(rest).toMatchObject({ status: 0, stderr: '' });
    expect(timeless(reportIn(rest))).toEqual(await expected(...args));
    expect(levels().slice(0, before.length)).toEqual(before);

    rmSync(warehouse, { recursive: true });
    expect(refusal(await check('--resume', file).ended)).toContain(': 0 states were read: expected the ');
  });
});
