/** The one-file checker agrees with the fast checker, on the shipped rules and on broken ones. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import type { paxos } from '../../spec/model/system.ts';
import { report, root, start, temporaryFolder } from '../cli/run.ts';

const runExample = (checkout: string) =>
  start([process.execPath, '--import', './register.mjs', 'examples/check.ts'], { cwd: checkout }).ended;

/** Returns a copy of the checkout in which one rule is edited. */
function copyWithEdit(file: string, code: string, replacement: string): string {
  const copy = temporaryFolder();
  for (const name of ['spec', 'examples/check.ts', 'package.json'])
    cpSync(join(root, name), join(copy, name), { recursive: true });
  for (const name of ['model-check', 'node_modules', 'register.mjs'])
    symlinkSync(join(root, name), join(copy, name));
  const source = readFileSync(join(root, file), 'utf8');
  expect(source).toContain(code);
  writeFileSync(join(copy, file), source.replace(code, replacement));
  return copy;
}

test('the example counts as many states as synod check paxos --learners 1', async () => {
  const { distinctStates } = await report('paxos', '--learners', '1');
  expect(await runExample(root)).toMatchObject({
    status: 0,
    stdout: `The three invariants hold in all ${distinctStates.toLocaleString('en')} states of two ballots, without crashes.\n`,
  });
});

const SUGGESTED_EDIT = /delete `(.*?)`/.exec(readFileSync(join(root, 'docs/run-paxos.md'), 'utf8'))![1]!;

test.each([
  ['validity', 'spec/proposer.ts', '?? state.value;', "?? 'Cy';"],
  ['agreement', 'spec/acceptor.ts', SUGGESTED_EDIT, ''],
  [
    'learned-is-chosen',
    'spec/learner.ts',
    'includesQuorum(context.quorums.phase2, voters)',
    'voters.length > 0',
  ],
])('the example prints a shortest run that violates %s', async (property, file, code, replacement) => {
  const copy = copyWithEdit(file, code, replacement);
  const edited: { paxos: typeof paxos } = await import(
    pathToFileURL(join(copy, 'spec/model/system.ts')).href
  );
  const { counterexample } = await check(edited.paxos({ learners: 1 }), { properties: [property] });

  const { status, stdout } = await runExample(copy);
  const [heading, ...steps] = stdout.trimEnd().split('\n');
  expect([status, heading]).toEqual([1, `${property} is violated in ${counterexample?.length} steps:`]);
  expect(steps).toHaveLength(counterexample!.length);
  expect(steps[0]).toBe('  p1 starts a ballot for Ann');
  // The README points to this step.
  if (code === SUGGESTED_EDIT) expect(steps[8]).toBe('  a1 receives from p1: accept (1.p1, Ann)');
});
