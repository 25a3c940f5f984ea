import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildCheckRequest } from '../../src/cli/request.ts';
import { root, temporaryFolder } from './run.ts';

test.each(['junit', 'markdown', 'diagram'])(
  '--%s accepts a command whose words cannot be paths',
  (option) => {
    const path = join(temporaryFolder(), 'out');
    const acceptor = [`java -cp ${'library.jar:'.repeat(500)} ${join(root, 'package.json/Main')}`];
    expect(buildCheckRequest('paxos', { acceptor, [option]: path }).run).toMatchObject({ [option]: path });
  },
);
