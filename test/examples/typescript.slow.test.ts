import { expect, test } from 'vitest';
import { initial } from '../../examples/typescript/acceptor.ts';
import { acceptor } from '../../examples/typescript/role.ts';
import { assertRoles } from '../../src/index.ts';
import { budget } from '../budget.ts';

// In CI, .ci/try-guide runs the example's own tests.
if (budget({ ci: false, night: true })) await import('../../examples/typescript/acceptor.test.ts');

test('the example fails if its disk is never written', async () => {
  const forgetful: typeof acceptor = { ...acceptor, restart: (self) => acceptor.restart(self, initial) };
  await expect(assertRoles('paxos', { acceptor: forgetful })).rejects.toThrow(
    'has forgotten what it must keep on disk',
  );
});
