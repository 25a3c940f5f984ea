/** Runs the check step of action.yml as GitHub does, and validates the workflow in docs/in-your-ci.md. */
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { built, root, start, temporaryFolder } from '../cli/run.ts';

const Step = z.strictObject({
  name: z.string(),
  id: z.string().optional(),
  shell: z.literal('bash'),
  'working-directory': z.string().optional(),
  env: z.record(z.string(), z.string()).optional(),
  run: z.string(),
});
const Action = z.strictObject({
  name: z.string(),
  description: z.string(),
  inputs: z.record(
    z.string(),
    z.strictObject({
      description: z.string(),
      required: z.boolean().optional(),
      default: z.string().optional(),
    }),
  ),
  outputs: z.record(z.string(), z.strictObject({ description: z.string(), value: z.string() })),
  runs: z.strictObject({ using: z.literal('composite'), steps: z.array(Step) }),
});

const action = Action.parse(parse(readFileSync(join(root, 'action.yml'), 'utf8')));
const page = readFileSync(join(root, 'docs/in-your-ci.md'), 'utf8');

/** Runs the check step with the given `with` inputs. */
async function checked(given: Record<string, string>, cwd = root) {
  const folder = temporaryFolder();
  const step = action.runs.steps.find(({ id }) => id === 'check') as z.infer<typeof Step>;
  const inputs = Object.entries(action.inputs).map(([name, { default: value = '' }]) => [
    name,
    given[name] ?? value,
  ]);
  const values = Object.fromEntries(inputs) as Record<string, string>;
  const env = Object.entries(step.env ?? {}).map(([name, text]) => [
    name,
    text.replace(/\$\{\{ inputs\.(\w+) \}\}/g, (_, input: string) => values[input] ?? ''),
  ]);
  const files = { GITHUB_STEP_SUMMARY: join(folder, 'summary.md'), GITHUB_OUTPUT: join(folder, 'output') };
  for (const file of Object.values(files)) writeFileSync(file, '');
  const assigned = Object.entries({ ...Object.fromEntries(env), ...files, GITHUB_ACTION_PATH: built });
  const { status, stdout, stderr } = await start(
    [
      'env',
      ...assigned.map(([name, value]) => `${name}=${value}`),
      'bash',
      '-eo',
      'pipefail',
      '-c',
      step.run,
    ],
    { cwd },
  ).ended;
  const [summary, output] = Object.values(files).map((file) => readFileSync(file, 'utf8'));
  return { status, stdout, stderr, summary, output };
}

test('passes the job and writes a summary, a verdict and test results when the properties hold', async () => {
  const junit = join(temporaryFolder(), 'paxos.xml');
  const acceptor = `${process.execPath} test/conformance/programs/misbehaving.mjs stateless 'not'`;
  const { status, stderr, summary, output } = await checked({
    arguments: `paxos --acceptors 1 --quick --acceptor "${acceptor}"`,
    junit,
  });
  expect([status, stderr]).toEqual([0, '']);
  expect(output).toBe('verdict=holds\n');
  expect(summary).toMatch(/^### ✅ holds: paxos acceptors 1, /);
  expect(readFileSync(junit, 'utf8')).toContain('failures="0" errors="0"');
});

test('an accepted sample passes the job, but its verdict is not holds', async () => {
  const server = `${process.execPath} test/fixtures/programs/dictator.mjs`;
  const args = `multi-paxos --server "${server}" --accept-sampled --servers 3 --walks 8 --no-strict`;
  expect(await checked({ arguments: args })).toMatchObject({ status: 0, output: 'verdict=sampled\n' });
});

test.each([
  ['paxos\n--mutant own-value \\\n  --property agreement\n', 1, 'verdict=violated\n', /^### ❌ violated/],
  ['paxos --mutant own-value', 1, 'verdict=violated\n', /^### ❌ violated/],
  ['# broken\r\npaxos # the system\r\n--mutant own-value', 1, 'verdict=violated\n', /^### ❌ violated/],
  [' # nothing\n', 2, '', /^$/],
  ['paxos --max-states 50', 3, 'verdict=incomplete\n', /^### ❔ incomplete/],
  ['paxos --mutant own-value -V', 2, '', /^$/],
  ['paxos --help', 2, '', /^$/],
  ['paxos --acceptors none', 2, '', /^$/],
])('%s: status %i, and the job is red', async (args, expected, said, shown) => {
  const { status, output, summary } = await checked({ arguments: args });
  expect({ status, output }).toEqual({ status: expected, output: said });
  expect(summary).toMatch(shown);
});

test.each([
  ['design.mjs --strict', 0, 'holds', /^### ✅ holds: payments/],
  ['design.mjs --variants --strict', 0, 'holds', /^### ✅ payments: 4 of 4 as expected\n[^$]*no-retries/],
  ['design.mjs --variants --max-states 2', 3, 'incomplete', /^### ❔ payments: \d of 4 as expected/],
])('%s runs in a project that has not installed Synod', async (args, status, verdict, summary) => {
  const project = temporaryFolder();
  copyFileSync(join(root, 'docs/examples/payments.mjs'), join(project, 'payments.mjs'));
  writeFileSync(
    join(project, 'design.mjs'),
    "import 'synod/spec';\nexport { default } from './payments.mjs';",
  );
  expect(await checked({ arguments: args }, project)).toMatchObject({
    status,
    stderr: '',
    output: `verdict=${verdict}\n`,
    summary: expect.stringMatching(summary),
  });
  expect(readdirSync(project)).toEqual(['design.mjs', 'payments.mjs']);
});

test('the documented workflow passes all required inputs and no unknown ones', () => {
  const [, workflow = ''] = page.match(/### Synod as an action[\s\S]*?```yaml\n([\s\S]*?)```/) ?? [];
  const Workflow = z.strictObject({
    name: z.string(),
    on: z.tuple([z.literal('push'), z.literal('pull_request')]),
    jobs: z.strictObject({
      check: z.strictObject({
        'runs-on': z.literal('ubuntu-latest'),
        steps: z.tuple([
          z.strictObject({ uses: z.string().regex(/^actions\/checkout@v\d+$/) }),
          z.strictObject({
            uses: z.string().regex(/^actions\/setup-node@v\d+$/),
            with: z.strictObject({ 'node-version': z.literal(26) }),
          }),
          z.strictObject({
            uses: z.string().regex(/^OWNER\/synod@/),
            with: z.record(z.string(), z.string()),
          }),
        ]),
      }),
    }),
  });
  const [, , step] = Workflow.parse(parse(workflow)).jobs.check.steps;
  expect(Object.keys(action.inputs)).toEqual(expect.arrayContaining(Object.keys(step.with)));
  for (const [name, { required = false }] of Object.entries(action.inputs))
    if (required) expect(step.with).toHaveProperty(name);
});
