import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { temporaryFile } from '../../cli/run.ts';
import { sample } from './servers.ts';

test('a server that has many timers and never decides is not studied for long', async () => {
  const server = temporaryFile(
    'server.cjs',
    `const timers = [...'abcdefghijkl'];
    let calls = 0;
    require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { id, type, event } = JSON.parse(line);
      if (++calls === 20000) require('node:fs').writeFileSync(__filename + '.overworked', '');
      const step = { timers, send: event?.name === 'a' ? [{ to: 's1' }] : [] };
      console.log(JSON.stringify({ id, ...(type === 'hello' ? { protocol: 1, kind: 'stateful' } : step) }));
    });`,
  );
  const { warnings } = await sample(`node '${server}'`, '--servers 3 --walks 1 --workers 1');
  expect(warnings).toContain('unreached-goal');
  expect(existsSync(`${server}.overworked`)).toBe(false);
});
