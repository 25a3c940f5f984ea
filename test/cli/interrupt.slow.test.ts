/** Ctrl-C: what was covered is reported, in time. The signal goes to Node itself. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  command,
  type Ended,
  reportIn,
  spawnSynod,
  start,
  startBusy,
  temporaryFile,
  temporaryFolder,
} from './run.ts';

/** Hundreds of millions of states. */
const endless = ['check', '--acceptors', '5', '--proposers', '3', '--ballots', '2', '--crashes', '2'];

/** Starts a command and interrupts it once it is busy, or once its output matches `printed`. */
async function interrupted(args: readonly string[], printed?: RegExp): Promise<Ended> {
  const { child, ended } = printed ? start([...command, ...args]) : await startBusy(args);
  if (printed)
    await new Promise<void>((resolve) => {
      let text = '';
      child.stdout?.on('data', (more) => {
        text += more;
        if (printed.test(text)) resolve();
      });
    });
  expect(child.exitCode).toBeNull();
  child.kill('SIGINT');
  return await ended;
}

describe('SIGINT', () => {
  test('a check ends with status 3 and a report of what was covered', async () => {
    const { status, stdout, stderr } = await interrupted(endless);
    expect({ status, stderr }).toEqual({ status: 3, stderr: '' });
    expect(stdout).toMatch(/^paxos {2}acceptors 5, proposers 3/);
    expect(stdout).toMatch(/\n[\d,]+ distinct states, [\d,]+ transitions, explored to depth \d+\n/);
    expect(stdout).toMatch(
      /\n\? incomplete: stopped by an interrupt\. No violation up to depth \d+; [\d,]+ states left in the queue\. Covered only in part:\n {2}- 5 acceptors; /,
    );
    expect(stdout).not.toMatch(/✓ (holds|agreement)/);
  });

  test('a check with --json prints one incomplete report', async () => {
    const ended = await interrupted([...endless, '--json']);
    expect({ status: ended.status, stderr: ended.stderr }).toEqual({ status: 3, stderr: '' });
    const { verdict, stopped, distinctStates, frontier, properties, counterexample } = reportIn(ended);
    expect({ verdict, stopped, counterexample }).toEqual({
      verdict: 'incomplete',
      stopped: 'an interrupt',
      counterexample: undefined,
    });
    expect(distinctStates).toBeGreaterThan(1000);
    expect(frontier).toBeGreaterThan(0);
    expect(properties.filter((property) => property.verdict === 'holds')).toEqual([]);
  });

  test('the suite ends with status 3 and says how much was finished', async () => {
    const { status, stdout, stderr } = await interrupted(['suite', '--verbose'], /\nconsensus .* holds/);
    expect({ status, stderr }).toEqual({ status: 3, stderr: '' });
    expect(stdout).toMatch(
      /^correct: every property must hold in every reachable state\nsystem .*\nconsensus .* ✓ holds/,
    );
    const [, finished, all, missing] =
      stdout.match(/; (\d+) of (\d+) as expected, .*, (\d+) not finished\n$/) ?? [];
    expect(Number(finished)).toBeGreaterThan(0);
    expect(Number(missing)).toBeGreaterThan(0);
    expect(Number(finished) + Number(missing)).toBe(Number(all));
  });

  test('the suite with --json prints one object with the finished entries', async () => {
    const { status, stdout, stderr } = await interrupted(['suite', '--json']);
    expect({ status, stderr }).toEqual({ status: 3, stderr: '' });
    expect(stdout).toMatch(/^\{[^\n]*\}\n$/);
    const { failed, entries, finished, of } = JSON.parse(stdout);
    expect(failed).toBe(0);
    expect(finished).toBe(entries.length);
    expect(of).toBeGreaterThan(finished);
  });
});

/** Writes a design that counts up to 20, and runs a statement in each call of its handler. */
const writeCounter = (statement: string) =>
  temporaryFile(
    'counts.mjs',
    `const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
    let isSent = false;
    function transition(state) {
      ${statement}
      return { rule: 'count', state: Math.min(state + 1, 20), send: [] };
    }
    export default {
      name: 'counts',
      covers: [],
      actors: [{ name: 'a', role: 'a', initial: 0, internal: () => [{ type: 'count' }], transition }],
      properties: [{ name: 'p', kind: 'requirement', statement: 'p', step() {} }],
    };`,
  );

describe('a handler that does not return', () => {
  test.each([
    [[], 10],
    [['--random-walks', '--handler-timeout', '1'], 1],
  ])('ends a check with %j after %i s, and is named', async (options, seconds) => {
    const design = writeCounter('while (state === 2) sleep(10);');
    expect(await spawnSynod(['check', design, ...options])).toEqual({
      status: 3,
      stdout: '',
      stderr: expect.stringMatching(
        `^synod: .*counts\\.mjs: line 4: transition has not returned after ${seconds} s, .*--handler-timeout\n$`,
      ),
    });
  });

  test('is not suspected if many calls together exceed the limit', async () => {
    // The review of a protocol runs the handler again, without a turn of the event loop.
    const design = temporaryFile(
      'slow.mjs',
      `import { protocol } from 'synod';
      const { actor, always, system } = protocol();
      function count(self) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
        if (self.count < 20) self.count += 1;
      }
      const a = actor('a', { state: { count: 0 }, steps: { count } });
      export default system('slow', { actors: [a], properties: [always('small', [a], ({ count }) => count <= 20)] });`,
    );
    const { stdout, stderr } = await spawnSynod(['check', design, '--handler-timeout', '0.5', '--json']);
    expect(stderr).toBe('');
    expect(JSON.parse(stdout).distinctStates).toBe(21);
  });
});

test('SIGTERM during a slow handler still saves the checkpoint', async () => {
  const design = writeCounter(`
    if (state === 2 && !isSent) {
      isSent = process.kill(process.pid, 'SIGTERM');
      sleep(3000);
    }
    return { rule: 'count', state: state + 1, send: [] };`);
  const checkpoint = join(temporaryFolder(), 'checkpoint');
  const { status } = await spawnSynod(['check', design, '--checkpoint', checkpoint]);
  expect([status, existsSync(checkpoint)]).toEqual([3, true]);
  const resumed = await spawnSynod(['check', '--resume', checkpoint, '--handler-timeout', '1']);
  expect(resumed).toMatchObject({ status: 3, stderr: expect.stringContaining('has not returned after 1 s') });
});

describe('SIGTERM in a system with very many initial states', () => {
  /** Checks a system that sends the signal to its own process in the first call of `view`, or in a late call of `internal`. */
  function checkWithSignalIn(sender: 'view' | 'internal'): Promise<Ended> {
    const path = join(temporaryFolder(), 'many.mjs');
    writeFileSync(
      path,
      `let isSent = false;
      const signalIn = (name, result) => (argument) => {
        const isDue = name === 'view' || argument > 100_000;
        if (name === '${sender}' && isDue && !isSent) isSent = process.kill(process.pid, 'SIGTERM');
        return result;
      };
      const fact = { name: 'f', of: ['a'], view: signalIn('view', 0), combine: () => 0 };
      const transition = (state) => ({ rule: 'count', state: state + 1, send: [] });
      export default {
        name: 'many',
        covers: [],
        actors: [{ name: 'a', role: 'a', initial: 0, internal: signalIn('internal', [{ type: 'count' }]), transition }],
        initials: Array.from({ length: 50_001 }, (_, a) => ({ a })),
        properties: [{ name: 'p', kind: 'requirement', statement: 'p', clauses: [{ facts: [fact], check() {} }] }],
      };`,
    );
    return spawnSynod(['check', path, '--workers', '1']);
  }

  test('stops the search with a report once the search has started', async () => {
    const { status, stdout } = await checkWithSignalIn('internal');
    expect(status).toBe(3);
    expect(stdout).toContain('incomplete: stopped by an interrupt');
  });

  test('ends the process at once while the initial states are added', async () => {
    expect(await checkWithSignalIn('view')).toEqual({ status: null, stdout: '', stderr: '' });
  });
});
