/** The exit status of `synod check` for each verdict. */
import { describe, expect, test } from 'vitest';
import { needsLinux } from '../needs.ts';
import { command, report, reportIn, spawnSynod, start, synod, timeless } from './run.ts';

const small = ['paxos', '--acceptors', '2', '--proposers', '2', '--ballots', '1'];
/** Some hundred thousand states: long enough to be stopped. */
const large = ['paxos', '--acceptors', '3', '--proposers', '2', '--ballots', '2', '--crashes', '1'];

describe('exit status and verdict', () => {
  test('exits with 0 if the check holds', async () => {
    const ended = await spawnSynod(['check', ...small]);
    expect(ended).toMatchObject({ status: 0, stderr: '' });
    expect(ended.stdout).toMatch(/\n✓ holds in every reachable state, for:\n {2}- 2 acceptors;/);
  });

  test('exits with 1 and prints a shortest counterexample if a property is violated', async () => {
    const ended = await spawnSynod(['check', '--mutant', 'own-value']);
    expect(ended).toMatchObject({ status: 1, stderr: '' });
    expect(ended.stdout).toMatch(/agreement is violated in 8 steps \(the shortest run\)\./);
    const numbers = [...ended.stdout.matchAll(/^ +(\d+) {2}\S/gm)].map(([, number]) => Number(number));
    expect(numbers).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(ended.stdout).toMatch(/\n {2}=> .* are both chosen\n/);
    expect(ended.stdout).toMatch(/\n✗ violated: .*agreement.* \(mutant own-value\)\n/);
  });

  test('exits with 2 on bad input', async () => {
    expect(await synod('check', '--acceptors', '0')).toEqual({
      status: 2,
      stdout: '',
      stderr: 'synod: --acceptors: 0: expected at least 1 acceptor\n',
    });
  });

  test('exits with 2 if the verdict cannot be written', needsLinux, async () => {
    const line = [...command, 'check', ...small].map((word) => `'${word}'`).join(' ');
    for (const [redirection, status, stderr] of [
      ['> /dev/full', 2, 'synod: cannot write to standard output: ENOSPC\n'],
      ['--acceptors 0 2> /dev/full', 2, ''],
      ['2> /dev/full', 0, ''],
    ] as const)
      expect(await start(['sh', '-c', `${line} ${redirection}`]).ended).toMatchObject({ status, stderr });
  });

  test('exits with 3 if --max-states stops the search', async () => {
    const ended = await synod('check', ...large, '--max-states', '5000');
    expect(ended).toMatchObject({ status: 3, stderr: '' });
    expect(ended.stdout).toMatch(
      /\? incomplete: stopped by the bound of 5000 states\. No violation up to depth \d+; [\d,]+ states left in the queue\. Covered only in part:\n {2}- 3 acceptors/,
    );
    expect(ended.stdout).not.toMatch(/✓ holds|✓ agreement/);
  });

  test.each([
    ['a bound of states', ['--max-states', '5000'], /^the bound of 5000 states$/],
    ['a limit of time', ['--time-limit', '0.2'], /^the time limit of 0.2 s$/],
    ['a bound of memory', ['--memory', '1MiB'], /^the memory bound of 1048576 bytes$/],
  ])('exits with 3 and reports incomplete in JSON when stopped by %s', async (_, limit, stopped) => {
    const ended = await synod('check', ...large, ...limit, '--json');
    expect(ended).toMatchObject({ status: 3, stderr: '' });
    const { verdict, stopped: by, frontier, properties, counterexample } = reportIn(ended);
    expect({ verdict, counterexample }).toEqual({ verdict: 'incomplete', counterexample: undefined });
    expect(by).toMatch(stopped);
    expect(frontier).toBeGreaterThan(0);
    expect(new Set(properties.map((property) => property.verdict))).toEqual(new Set(['incomplete']));
  });

  test('a bound that is not reached changes nothing', async () => {
    // The time limit counts from the start of the process, which the test files share.
    const bounded = await report(...small, '--max-states', '100000', '--time-limit', '10h');
    expect(timeless(bounded)).toEqual(timeless(await report(...small)));
  });

  test('reports a violation that is found before a bound is reached', async () => {
    const ended = await synod('check', '--mutant', 'own-value', '--max-states', '24', '--json');
    expect(ended.status).toBe(1);
    expect(reportIn(ended)).toMatchObject({ verdict: 'violated', counterexample: { length: 8 } });
  });
});
