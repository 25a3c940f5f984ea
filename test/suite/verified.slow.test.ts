/** test/claims.md cannot drift: CI runs the tests of each row. */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { root, start, synodOnPath, temporaryFolder } from '../cli/run.ts';
import { type ClaimRow, claimRows, parseClaimRows, quotedCommands } from './verified.ts';

const SCRIPTS_OF_CI = { 'npm test': 'test', 'npm run test:slow': 'test:slow' };
const THIS_FILE = 'test/suite/verified.slow.test.ts';

/** The files that vitest itself says it would run. */
const filesOfCi = new Set<string>();

beforeAll(async () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  for (const script of Object.values(SCRIPTS_OF_CI)) {
    const [, , ...options] = scripts[script].split(' ');
    const list: [string, ...string[]] = [
      process.execPath,
      'node_modules/vitest/vitest.mjs',
      'list',
      '--filesOnly',
      ...options,
      '--json',
    ];
    const { stdout } = await start(list, { cwd: root }).ended;
    const files: { file: string }[] = JSON.parse(stdout);
    for (const { file } of files) filesOfCi.add(relative(root, file));
  }
});

function problemsOf(row: ClaimRow): string[] {
  if (row.testFiles.length === 0) return ['the row names no test'];
  if (quotedCommands(row).length > 0 && !row.testFiles.includes(THIS_FILE))
    return ['the row does not name the test that runs its synod command'];
  return row.testFiles.filter((file) => !filesOfCi.has(file)).map((file) => `CI does not run ${file}`);
}

test('the page has its claims, and .ci/run runs both commands', () => {
  expect(claimRows.length).toBeGreaterThan(30);
  const script = readFileSync(join(root, '.ci/run'), 'utf8');
  for (const command of Object.keys(SCRIPTS_OF_CI))
    expect(script).toMatch(new RegExp(`^suite .* ${command} -- "\\$\\{selection\\[@]}"$`, 'm'));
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
