/** The tests depend neither on the user's shell, nor on the ports that other processes of the tests draw. */
import { expect, test } from 'vitest';
import { start } from '../cli/run.ts';
import { freePorts } from '../ports.ts';

test('tests of printed text pass with FORCE_COLOR', async () => {
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', 'test/cli/missing-values.test.ts'];
  const ended = await start([process.execPath, ...vitest], { env: { FORCE_COLOR: '1' } }).ended;
  expect(ended.status, ended.stderr).toBe(0);
});

test('another process never gets the unused ports of this process', async () => {
  const own = await freePorts(200);
  const program = "import('./test/ports.ts').then(async (m) => console.log(String(await m.freePorts(200))))";
  const { stdout } = await start([process.execPath, '--import', './register.mjs', '--eval', program]).ended;
  expect(new Set([...own, ...stdout.split(',').map(Number)]).size).toBe(400);
});
