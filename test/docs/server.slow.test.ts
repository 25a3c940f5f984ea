/** The simulated server of spec/README.md: it stops without the events that the page asks for. Its output is compared in commands.slow.test.ts. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'rolldown/utils';
import { expect, test } from 'vitest';
import { budget } from '../budget.ts';
import { linkPackage, root, temporaryFolder } from '../cli/run.ts';

const path = join(root, 'docs/examples/server.ts');
const program = readFileSync(path, 'utf8');

/** Runs a changed program once with each seed. */
function run(text: string, seeds = 1) {
  const cwd = temporaryFolder();
  linkPackage(cwd);
  const [imports, body] = text.split(/(?<= from 'synod\/spec';)/);
  const source = `${imports} for (let n = 1; n <= ${seeds}; n++) { process.argv[2] = n; ${body} }`;
  // The TypeScript loader would take longer to start than most of these programs run.
  writeFileSync(join(cwd, 'server.mjs'), transformSync(path, source, { tsconfig: false }).code);
  return spawnSync(process.execPath, ['server.mjs'], { cwd, encoding: 'utf8' });
}

function edit(part: string | RegExp, replacement: string): string {
  const changed = program.replace(part, replacement);
  expect(changed).not.toBe(program);
  return changed;
}

test('server.ts imports only the package, so users can copy it', () => {
  expect(program.match(/ from '[^']+';/g)).toEqual([" from 'synod/spec';"]);
});

test('the contexts of the leaders and replicas are within the scope of the proof', () => {
  const start = '  return {\n    state: role.initial,';
  const printed = run(edit(start, `console.log(JSON.stringify(getContext()));${start}`)).stdout;
  const contexts = printed.match(/^\{"id":"[pr].*/gm)!.map((line) => JSON.parse(line));
  expect(contexts.map(({ changesAfter }) => changesAfter)).toEqual(Array(8).fill(10));
  expect(contexts.flatMap(({ window }) => window ?? [])).toEqual(Array(4).fill(10));
});

test.each(['time-out', 'resend'])('without the event %s the log stops', (event) => {
  const changed = edit(new RegExp(`\\w\\.take\\(\\{ type: '${event}' \\}\\)`, 'g'), 'void 0');
  const { stdout, stderr } = run(changed.replace('time > deadline', 'time > 5000'));
  expect([stdout, stderr]).toEqual(['', expect.stringContaining('Error: the log has stopped')]);
});

test('an idle cluster replaces a server, and then survives the loss of that server and any other', () => {
  const seeds = budget({ ci: 10, night: 300 });
  const { status, stdout, stderr } = run(program, seeds);
  expect(status, stderr).toBe(0);
  const ending =
    /server 4 replaces server 1 .*\nserver 1 has stopped.*\nserver (\d) has stopped.*\n250 commands.*\n.*'250 after/g;
  const lostServers = [...stdout.matchAll(ending)].map(([, id]) => id);
  expect(lostServers).toHaveLength(seeds);
  expect(new Set(lostServers)).toEqual(new Set(['2', '3', '4']));
});

test('a second replacement follows the first', () => {
  const { status, stderr } = run(
    edit('replaceServer(1, 4);', 'replaceServer(1, 4); replaceServer(2, 5);'),
    3,
  );
  expect(status, stderr).toBe(0);
});

test.each([
  ['no-ops', ', NO_OP)', ')'],
  ['the wait for the old slots', '>= lastOldSlot', '>= change.slot'],
  ['needsNewBallot', 'needsNewBallot(membership, p.state)', 'false'],
])('without %s, a replacement stops the log', (_, part, replacement) => {
  // A crash would start a new ballot too.
  const { stderr } = run(edit(part, replacement).replace('random() < 0.01', 'false'), 10);
  expect(stderr).toMatch(/Error: the log has stopped after 20\d commands/);
});

test('a role restarts from its saved durable state and rejects an empty one', async () => {
  const { durablePart, leader, logAcceptor, replicaOf, restart, keyValue } = await import(
    '../../spec/index.ts'
  );
  for (const role of [logAcceptor, leader, replicaOf(keyValue)]) {
    const saved = JSON.parse(
      JSON.stringify(durablePart(role as typeof leader, role.initial as typeof leader.initial)),
    );
    expect(restart(role as typeof leader, saved)).toEqual(role.initial);
    expect(() => restart(role as typeof leader, {})).toThrow(/expected/);
  }
});
