/** A check without a verdict must not leave the JUnit file of an earlier run. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { renderJunitXml } from '../../src/report/junit.ts';
import { spawnSynod, synod, temporaryFile } from './run.ts';

const GREEN = renderJunitXml('paxos', 1, [{ className: 'paxos', name: 'agreement' }]);
const NO_VERDICT = '<error message="the check ended without a verdict';
const read = (path: string) => readFileSync(path, 'utf8');

test.each([
  'check missing.mjs --junit FILE',
  'check --acceptors 0 --junit=FILE',
  'check --unknown --junit FILE',
  'check --shard 0/2 --junit FILE',
  'check --config --junit FILE',
  'check --config CONFIG --unknown',
  'lab check missing --junit FILE',
  'suite --unknown --junit FILE',
])('the refused command "%s" replaces the file by an error', async (line) => {
  const junit = temporaryFile('out.xml', GREEN);
  // Editors on Windows save a file with a byte-order mark.
  const config = temporaryFile('config.json', `\ufeff${JSON.stringify({ junit })}`);
  const args = line
    .split(' ')
    .map((word) => word.replace(/FILE|CONFIG/, (name) => (name === 'FILE' ? junit : config)));
  expect((await synod(...args)).status).toBe(2);
  expect(read(junit)).toContain(NO_VERDICT);
});

test('a killed check leaves an error, also if its options come from a pipe', async () => {
  const junit = temporaryFile('out.xml', GREEN);
  const module = temporaryFile('killed.mjs', "process.kill(process.pid, 'SIGKILL');");
  const { status } = await spawnSynod(['check', module, '--config', '-'], {
    input: JSON.stringify({ junit }),
  });
  expect(status).toBeNull();
  expect(read(junit)).toContain(NO_VERDICT);
});

test('a check with a verdict writes its results, and leaves the file of an overridden option alone', async () => {
  const [junit, other] = [temporaryFile('out.xml', GREEN), temporaryFile('other.xml', GREEN)];
  await synod(
    'check',
    '--config',
    temporaryFile('config.json', { acceptors: 1, junit: other }),
    '--junit',
    junit,
  );
  expect(read(junit)).toMatch(/errors="0".*explored to the end/s);
  expect(read(other)).toBe(GREEN);
});

test('neither the help nor an input that is named by mistake loses a file', async () => {
  const [junit, config] = [temporaryFile('out.xml', GREEN), temporaryFile('config.json', '{}')];
  expect((await synod('check', '--junit', junit, '--help')).status).toBe(0);
  expect((await synod('check', '--config', config, '--junit', config)).status).toBe(2);
  expect([read(junit), read(config)]).toEqual([GREEN, '{}']);
});

test.each(['help check', 'list', 'merge', 'trace check'])(
  '"%s" has no --junit, and leaves the file alone',
  async (command) => {
    const junit = temporaryFile('out.xml', GREEN);
    await synod(...command.split(' '), '--junit', junit);
    expect(read(junit)).toBe(GREEN);
  },
);
