/** The simulated server of spec/README.md: it stops without the events that the page asks for. Its output is compared in commands.slow.test.ts. */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../cli/run.ts';

const path = join(root, 'docs/examples/server.ts');
const program = readFileSync(path, 'utf8');

/** What a changed program prints; it ends after a bounded number of steps. */
function run(text: string, steps: number): string {
  const file = join(root, `docs/examples/server-${process.pid}.ts`);
  onTestFinished(() => rmSync(file, { force: true }));
  writeFileSync(file, text.replace('number <= 200;', `number <= 200 && time < ${steps};`));
  return execFileSync('node', ['--import', './register.mjs', file], { cwd: root, encoding: 'utf8' });
}

test('server.ts imports only the package, so users can copy it', () => {
  expect(program.match(/ from '[^']+';/g)).toEqual([" from 'synod/spec';"]);
});

test('the contexts of the leaders and replicas are within the scope of the proof', () => {
  const start = '  return {\n    state: role.initial,';
  const printed = run(program.replace(start, `console.log(JSON.stringify(context));${start}`), 0);
  const contexts = printed.match(/^\{"id":"[pr].*/gm)!.map((line) => JSON.parse(line));
  expect(contexts.map(({ changesAfter }) => changesAfter)).toEqual([10, 10, 10, 10, 10, 10]);
  expect(contexts.flatMap(({ window }) => window ?? [])).toEqual([10, 10, 10]);
});

test.each(['time-out', 'resend'])('without the event %s the log stops', (event) => {
  const changed = program.replace(new RegExp(`\\w\\.take\\(\\{ type: '${event}' \\}\\)`), 'void 0');
  expect(changed).not.toBe(program);
  const counts = [...run(changed, 5000).matchAll(/'(\d+) after slot/g)].map(([, count]) => Number(count));
  expect(counts).toHaveLength(3);
  expect(Math.max(...counts)).toBeLessThan(200);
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
