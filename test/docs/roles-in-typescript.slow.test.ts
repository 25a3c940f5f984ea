/** The guide says that its roles are complete, so they must pass as they are. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { assertRoles } from '../../src/index.ts';
import { budget } from '../budget.ts';
import { root, temporaryFile } from '../cli/run.ts';

const guide = readFileSync(join(root, 'docs/your-own-implementation.md'), 'utf8');
const [acceptor, proposer] = guide.matchAll(/```ts\n(import type .*?)```/gs).map(([, source]) => source!);

test.each([
  ['acceptor', acceptor!, ['promised: ballot, accepted }', 'promised, accepted }']],
  ['proposer', proposer!, ['highest?.value ?? ', '']],
] as const)('the %s passes, and fails with a bug', async (_, source, [right, wrong]) => {
  const check = async (text: string) => {
    return assertRoles(
      'paxos',
      { ...(await import(temporaryFile('role.ts', text))) },
      budget({ ci: { quick: true }, night: {} }),
    );
  };
  expect((await check(source)).verdict).toBe('holds');
  await expect(check(source.replace(right, wrong))).rejects.toThrow('violate');
});
