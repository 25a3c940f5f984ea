/** The messages of Windows get the same advice as those of other systems. */
import { expect, test } from 'vitest';
import { ProgramError } from '../../../src/conformance/programs/protocol-client.ts';
import type { ExternalRole } from '../../../src/conformance/programs/role.ts';
import { startProgram } from '../../../src/conformance/programs/startup.ts';
import { withQuotedStderr } from '../../../src/conformance/programs/stderr.ts';

test.each([
  ['pyton a.py', "'pyton' is not recognized as an internal or external command,", ': pyton was not found'],
  ['node Q:/a.js', "Error: Cannot find module 'Q:/a.js'", ': Q:/a.js was not found'],
  ['node Q:/a.js', "Error: Cannot find module 'Q:/library.js'", ': expected a program that speaks'],
])('%s, which fails with "%s", gets the advice "%s"', (command, stderr, advice) => {
  const start = () => {
    throw new ProgramError('death', withQuotedStderr('ends', stderr));
  };
  const options = { command } as ExternalRole['options'];
  expect(() => startProgram({ name: 'acceptor', options, start }, '--acceptor')).toThrow(advice);
});

test('a long stack trace with the line ends of Windows leaves room for its message', () => {
  const stderr = `Exception: oops${'\r\n\tat Main.step(Main.java:1)'.repeat(1000)}`;
  expect(withQuotedStderr('ends', stderr)).toContain('Exception: oops');
});
