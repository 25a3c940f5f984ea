import { describe, expect, onTestFinished, test } from 'vitest';
import { ChildProgram } from '../../../src/conformance/programs/child.ts';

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
