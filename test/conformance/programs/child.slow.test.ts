import { readdirSync } from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ChildProgram } from '../../../src/conformance/programs/child.ts';
import { start, temporaryFile } from '../../cli/run.ts';
import { needsLinux } from '../../needs.ts';

describe.each(['named pipes', 'the worker thread'])('through %s', (way) => {
  /** Starts a shell script after one line that it echoes. A process that follows a short-lived one gets no pipes. */
  function start(script: string, timeoutSeconds = 60) {
    const child = new ChildProgram(`read line; echo "$line"; ${script}`, timeoutSeconds);
    onTestFinished(() => child.stop());
    for (let count = way === 'named pipes' ? 1 : 2; count > 0; count--) child.exchange(['hello'], true);
    return child;
  }

  test('the transport is the one under test', () => {
    const { lines } = start(
      'read line; test -p /dev/stdin && echo named pipes || echo the worker thread',
    ).exchange(['']);
    expect(lines[0]?.text).toBe(way);
  });

  test('batches and lines that exceed the buffers of the pipes arrive whole', () => {
    const echo = 'require("readline").createInterface(process.stdin).on("line", (line) => console.log(line))';
    const texts = Array.from(
      { length: 2000 },
      (_, index) => `${index}${'é'.repeat(index % 700 === 0 ? 200_000 : 200)}`,
    );
    expect(
      start(`node -e '${echo}'`)
        .exchange(texts)
        .lines.map(({ text }) => text),
    ).toEqual(texts);
  });

  test('the responses before an exit are kept', () => {
    expect(start('read line; echo last; echo oops >&2; exit 7').exchange(['a', 'b'])).toMatchObject({
      lines: [{ number: 2, text: 'last' }],
      problem: { kind: 'death', text: expect.stringMatching(/exit status 7.*oops/s) },
    });
  });

  test.each([1, 500_000])('a program that does not read a call of %i bytes hangs', (bytes) => {
    expect(start('sleep 100', 0.2).exchange(['x'.repeat(bytes)]).problem?.kind).toBe('hang');
  });
});

describe('the thread that serves all programs', () => {
  function start(command: string) {
    const child = new ChildProgram(command, 60);
    return { child, response: child.exchange(['call']).lines[0]?.text };
  }

  test('gives each program the environment of its own time', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const value of ['first', 'second']) {
      vi.stubEnv('WORD', value);
      const { child, response } = start('read line; echo $WORD');
      await child.stop();
      expect(response).toBe(value);
    }
  });

  test('goes on serving one program after another has hung', async () => {
    const { child } = start('cat');
    const hanging = new ChildProgram('head -n 1; sleep 100', 0.2);
    expect(hanging.exchange(['first', 'second']).problem?.kind).toBe('hang');
    await hanging.stop();
    expect(child.exchange(['again']).lines[0]?.text).toBe('again');
    await child.stop();
  });

  test('needs no further thread, and closes the pipes before a stop returns', needsLinux, async () => {
    const count = (folder: string) => readdirSync(`/proc/self/${folder}`).length;
    await start('cat').child.stop();
    const [threads, descriptors] = [count('task'), count('fd')];
    const children = Array.from({ length: 20 }, () => start('cat').child);
    // Earlier tests of this process may still be releasing their threads and descriptors.
    expect(count('task')).toBeLessThan(threads + 10);
    expect(count('fd')).toBeGreaterThan(descriptors + 60);
    for (const child of children) await child.stop();
    expect(count('fd')).toBeLessThan(descriptors + 10);
  });
});

/** Runs a module that has `ChildProgram`, with few descriptors. */
function runWithProgram(source: string) {
  const child = new URL('../../../src/conformance/programs/child.ts', import.meta.url);
  const file = temporaryFile(
    'main.mjs',
    `import fs from 'node:fs'; import { ChildProgram } from '${child}';
    const first = new ChildProgram('cat', 60); first.exchange(['call']); ${source}`,
  );
  return start(['sh', '-c', 'ulimit -n 100; exec "$0" --import ./register.mjs "$1"', process.execPath, file])
    .ended;
}

test('a program that cannot start for lack of descriptors is reported, and can be stopped', async () => {
  const { stdout } = await runWithProgram(`
    try { for (;;) fs.openSync('/dev/null'); } catch {}
    const second = new ChildProgram('cat', 1);
    const { problem } = second.exchange(['call']);
    await second.stop();
    fs.writeSync(1, problem.text + first.exchange(['!']).lines[0].text);`);
  expect(stdout).toMatch(/^cannot be started: .*EMFILE!$/);
});

test('the thread ends when no program is left, and the next program gets a new one', needsLinux, async () => {
  const { stdout } = await runWithProgram(`
    const countThreads = () => fs.readdirSync('/proc/self/task').length;
    const before = countThreads();
    await first.stop();
    while (countThreads() >= before) await new Promise((resolve) => setTimeout(resolve, 50));
    console.log(new ChildProgram('cat', 60).exchange(['again']).lines[0].text);`);
  expect(stdout).toBe('again\n');
});
