/** The roles of plain Multi-Paxos in examples/python, under the checker. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root, synod, temporaryFolder } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';

const examples = join(root, 'examples/python');

describe.each([
  {
    role: 'leader',
    file: 'leader.py',
    bounds: '--acceptors 1 --crashes 1',
    mistake: 'ignores the reported values',
    violates: 'agreement',
    edit: ['report["value"] if report else NO_OP', 'NO_OP'],
  },
  {
    role: 'replica',
    file: 'replica.py',
    bounds: '--acceptors 1 --leaders 1 --replicas 1 --commands 1 --crashes 1',
    mistake: 'applies a retried command again',
    violates: 'at-most-once',
    edit: ['number > last_number', 'number >= last_number'],
  },
  {
    role: 'acceptor',
    file: 'log_acceptor.py',
    bounds: '--acceptors 1 --slots 1 --crashes 1',
    mistake: 'clears its disk when it starts',
    violates: 'agreement',
    edit: ['if not disk:', 'if True:'],
  },
] as const)('$file', ({ role, file, bounds, mistake, violates, edit: [from, to] }) => {
  const check = (folder: string) =>
    synod(
      'check',
      'multi-paxos',
      `--${role}`,
      `python3 '${join(folder, file)}'`,
      ...bounds.split(' '),
      '--strict',
      '--quick',
    );

  test('holds', needsTool('python3'), async () => {
    expect(await check(examples)).toMatchObject({ status: 0 });
  });

  test(`violates ${violates} if it ${mistake}`, needsTool('python3'), async () => {
    const copy = temporaryFolder();
    cpSync(join(examples, 'synod.py'), join(copy, 'synod.py'));
    writeFileSync(join(copy, file), readFileSync(join(examples, file), 'utf8').replace(from, to));
    const { status, stdout } = await check(copy);
    const violated = /^✗ violated: (.*)$/m.exec(stdout)?.[1]?.split(', ');
    expect([status, violated]).toEqual([1, expect.arrayContaining([violates])]);
    // An edit that only makes Python raise an exception would violate this property.
    expect(violated).not.toContain('well-behaved');
  });
});
