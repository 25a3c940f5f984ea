/** test/claims.md cannot drift: CI runs the tests of each row. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root, start, synodOnPath, temporaryFolder } from '../cli/run.ts';
import { type ClaimRow, claimRows, parseClaimRows, quotedCommands } from './verified.ts';

const THIS_FILE = 'test/suite/verified.slow.test.ts';

function problemsOf(row: ClaimRow): string[] {
  if (row.testFiles.length === 0) return ['the row names no test'];
  if (quotedCommands(row).length > 0 && !row.testFiles.includes(THIS_FILE))
    return ['the row does not name the test that runs its synod command'];
  // parts.slow.test.ts shows that CI runs every test file.
  const isTestFile = (file: string) =>
    /^(store\/)?test\/(?!fixtures\/).*\.test\.ts$/.test(file) && existsSync(join(root, file));
  return row.testFiles.filter((file) => !isTestFile(file)).map((file) => `CI does not run ${file}`);
}

test('the page has its claims', () => {
  expect(claimRows.length).toBeGreaterThan(30);
});

test.each(claimRows)('CI runs the tests of the row: $claim', (row) => {
  expect(problemsOf(row)).toEqual([]);
});

test.each([
  ['| a | `budget.ts` |', /does not run test/],
  ['| a | `no-such.test.ts` |', /does not run test/],
  ['| a | |', /names no test/],
  ['| a: `synod check paxos` | `shell-quote.test.ts` |', /its synod command/],
])('a row that has drifted is noticed: %s', (line, problem) => {
  expect(parseClaimRows(line).flatMap(problemsOf)).toEqual([expect.stringMatching(problem)]);
});

describe('each command that a claim quotes holds, with the stated number of states', () => {
  const cases = claimRows.flatMap((row) =>
    quotedCommands(row).map((command) => ({ command, claim: row.claim })),
  );
  test.each(cases)('$command', async ({ command, claim }) => {
    const env = { PATH: synodOnPath(temporaryFolder()) };
    const { status, stdout } = await start(['sh', '-c', `${command} --json`], { cwd: root, env }).ended;
    const states = Number(/([\d,]+) states/.exec(claim)?.[1]?.replaceAll(',', ''));
    expect({ status, ...JSON.parse(stdout) }).toMatchObject({
      status: 0,
      verdict: 'holds',
      distinctStates: states,
    });
  });
});
