import { expect, test } from 'vitest';
import { readTutorial } from './tutorial.ts';

const {
  page,
  program: acceptor,
  fixedProgram: fixedAcceptor,
  violatedReport,
  holdsReport,
  check,
  expectReport,
} = readTutorial('docs/first-acceptor.md', 'acceptor.mjs');

test('the first check prints the counterexample that the tutorial shows', async () => {
  await expectReport(acceptor, violatedReport, 1);
});

test('the check after the fix holds, and prints the report that the tutorial shows', async () => {
  await expectReport(fixedAcceptor, holdsReport, 0);
});

test('the bug that the tutorial suggests next is found', async () => {
  const [, forgetfulResult] = /let `restart` return `(.*?)`/.exec(page) ?? [];
  const forgetful = fixedAcceptor.replace('=> ({ state }),', `=> (${forgetfulResult}),`);
  expect(forgetful).not.toBe(fixedAcceptor);
  expect(await check(forgetful, 1)).toContain(
    'agreement is violated in 9 steps (the shortest run). Only a single value is chosen.',
  );
});
