/** A module runs in the process of `synod`, but only a verdict may end that process with 0. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Fault, writeDesign } from '../check/faulty-systems.ts';
import { linkPackage, refusal, spawnSynod, temporaryFolder } from './run.ts';

function check(fault: Fault) {
  const cwd = temporaryFolder();
  linkPackage(cwd);
  writeFileSync(join(cwd, 'counter.mjs'), writeDesign(fault, false));
  return spawnSynod(['check', 'counter.mjs'], { cwd });
}

test.each<[string, Fault, RegExp]>([
  ['exits in a handler', { step: 'if (self.x === 2) process.exit();' }, /line 7: count ends the process/],
  ['exits while it is loaded', { setUp: 'process.exit(0);' }, /line 4: the module ends the process/],
  ['never finishes loading', { setUp: 'await new Promise(() => {});' }, /waits for a promise/],
  [
    'rejects a promise',
    { setUp: "async function verify() { throw new Error('bad'); }", step: 'verify();' },
    /line 7: count leaves work to a promise, which is rejected with "bad"/,
  ],
  ['rejects a promise with a number', { setUp: 'Promise.reject(7);' }, /the module leaves work to a promise/],
  [
    'throws in a timer',
    { setUp: "setTimeout(() => { throw new Error('late'); });" },
    /line 4: .* throws "late"/,
  ],
])('a module that %s is refused', async (_, fault, message) => {
  expect(refusal(await check(fault))).toMatch(message);
});

test.each([
  [{}, 0, '✓ holds'],
  [{ view: 'x + 1' }, 1, '✗ violated'],
])('a module that keeps the process alive does not change the status: %j', async (fault, status, verdict) => {
  expect(await check({ ...fault, setUp: 'setInterval(() => { process.exitCode = 5; }, 50);' })).toEqual({
    status,
    stdout: expect.stringContaining(verdict),
    stderr: expect.stringContaining('has left a timer or a connection open'),
  });
});
