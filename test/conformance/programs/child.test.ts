/** These tests of real processes need no POSIX shell. child.slow.test.ts has the others. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ChildProgram } from '../../../src/conformance/programs/child.ts';
import { shellQuote } from '../../../src/support/shell-quote.ts';
import { runAsOnWindows } from '../../cli/as-on-windows.ts';
import { temporaryFile, temporaryFolder } from '../../cli/run.ts';

/** Returns the source of a program that writes `response` for each line, and blocks for ten minutes if `hangs`. */
const createProgram = (hangs: string, response: string) => `
  require('node:readline').createInterface(process.stdin).on('line', (line) => {
    const call = JSON.parse(line);
    if (${hangs}) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600_000);
    console.log(JSON.stringify(${response}));
  });`;

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

test('a program that hangs is killed and replaced, while the same thread serves another program', async () => {
  const file = temporaryFile('a program.cjs', createProgram("call === 'hang'", 'process.pid'));
  const start = (timeoutSeconds: number) => {
    const program = new ChildProgram(`node ${shellQuote(file)}`, timeoutSeconds);
    onTestFinished(() => program.stop());
    return program;
  };
  const askForId = (program: ChildProgram, startsNewProcess = false) =>
    Number(program.exchange(['"id"'], startsNewProcess).lines[0]?.text);
  const [steady, hanging] = [start(60), start(0.2)];
  const [steadyId, hangingId] = [askForId(steady), askForId(hanging)];

  expect(hanging.exchange(['"hang"']).problem?.kind).toBe('hang');
  await expect.poll(() => isRunning(hangingId)).toBe(false);
  expect(askForId(hanging, /* startsNewProcess */ true)).toBeGreaterThan(0);
  expect(askForId(steady)).toBe(steadyId);
  await steady.stop();
  await expect.poll(() => isRunning(steadyId)).toBe(false);
});

test('on Windows, a program that hangs does not outlive its check', async () => {
  const folder = temporaryFolder();
  const response =
    "call.type === 'hello' ? { id: call.id, protocol: 1, kind: 'stateless' } : { id: call.id, state: {} }";
  const source = createProgram("call.type === 'step'", response);
  writeFileSync(
    join(folder, 'hangs.cjs'),
    `require('node:fs').writeFileSync('pid', String(process.pid));${source}`,
  );
  // The second command keeps a POSIX shell between Synod and the program, as cmd.exe always stays there.
  const args = ['check', 'paxos', '--acceptor', 'node hangs.cjs && exit', '--timeout', '1'];
  const { stdout, stderr } = await runAsOnWindows(args, folder);
  const pid = Number(readFileSync(join(folder, 'pid'), 'utf8'));
  onTestFinished(() => {
    if (isRunning(pid)) process.kill(pid, 'SIGKILL');
  });
  expect(stdout + stderr).toContain('does not respond within 1 s');
  await expect.poll(() => isRunning(pid)).toBe(false);
});
