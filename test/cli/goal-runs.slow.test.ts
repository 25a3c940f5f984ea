/** `--verbose`, `--goal` and `--itf` show the runs that reach coverage goals. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { refusal, report, synod, temporaryFolder } from './run.ts';

const DESIGN = 'docs/examples/lock-fixed.mjs';
const GOAL = 'both have had the lock';

async function checkWithItf(...args: string[]) {
  const file = join(temporaryFolder(), 'run.itf.json');
  const { stdout } = await synod('check', ...args, '--itf', file);
  return { stdout, trace: JSON.parse(readFileSync(file, 'utf8')) };
}

test('--verbose prints the run to a goal of a design, and --itf writes it', async () => {
  const { length, run } = (await report(DESIGN)).reached[0]!;
  expect(run?.steps).toHaveLength(length!);
  const { stdout, trace } = await checkWithItf(DESIGN, '--verbose');
  expect(stdout).toContain(`${GOAL} is reached in ${length} steps (the shortest run).`);
  for (const { number, text } of run!.steps) expect(stdout).toContain(`${number}  ${text}`);
  expect(trace['#meta'].description).toContain(`reaches ${GOAL}`);
  expect(trace.states).toHaveLength(length! + 1);
  expect(trace.states.at(-1)).toMatchObject({ alice: { phase: 'done' }, bob: { phase: 'done' } });
  expect((await synod('check', DESIGN)).stdout).not.toContain('is reached in');
});

test('--goal selects a goal of a built-in system, even if the check has a counterexample', async () => {
  const args = ['paxos', '--mutant', 'own-value'];
  const { reached } = await report(...args);
  expect(reached.filter(({ run }) => run)).toEqual([]);
  const { name, length } = reached.findLast((goal) => goal.reached)!;
  const { stdout, trace } = await checkWithItf(...args, '--goal', name);
  expect(stdout.match(/^.* is reached in \d+/gm)).toEqual([`${name} is reached in ${length}`]);
  expect(trace.states).toHaveLength(length! + 1);
});

test('--goal refuses an unknown name, and says if no run was found', async () => {
  expect(refusal(await synod('check', DESIGN, '--goal', 'nobody'))).toContain(
    `has no coverage goal "nobody": expected one of ${GOAL}`,
  );
  const { stderr } = await synod('check', DESIGN, '--goal', GOAL, '--max-states', '2');
  expect(stderr).toContain(`--goal: no run to ${GOAL} was found`);
});
