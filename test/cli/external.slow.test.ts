/** Command-line checks in which external programs replace the built-in roles. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Report } from '../../model-check/index.ts';
import { refusal, reportIn, root, synod, temporaryFile, timeless } from './run.ts';

const program = join(root, 'test/conformance/programs/misbehaving.mjs');
const acceptor = (kind: string, how = 'not') => `${process.execPath} ${program} ${kind} '${how}'`;
const small = ['check', 'paxos', '--acceptors', '1'];

test('a correct program exits with 0, and the number of calls is printed', async () => {
  const { status, stdout, stderr } = await synod(
    ...small,
    '--quick',
    '--acceptor',
    acceptor('stateless'),
    '--verbose',
  );
  expect([status, stderr]).toEqual([0, '']);
  expect(stdout).toMatch(/ stateless 'not' \(a1\): \d+ calls, each repeated\n/);
  expect(stdout).toContain('✓ well-behaved');
  expect(stdout).toContain('✓ holds in every state that was searched');
  expect(stdout).toMatch(/ {2}- a1 is .* stateless 'not', stateless \(receives its state with each call\)\n/);
  expect(stdout).toMatch(/ - only-grow +not applicable: reads the internal state of a1\n/);
});

test('--workers gives the same report for an external program', async () => {
  const args = [...small, '--quick', '--acceptor', acceptor('stateless'), '--json'];
  const [one, two] = [await synod(...args), await synod(...args, '--workers', '2')].map(reportIn);
  expect(timeless(two as Report)).toEqual(timeless(one as Report));
});

test('the verdict for a stateful program states its assumption', async () => {
  const { status, stdout } = await synod(
    ...small,
    '--quick',
    '--acceptor',
    acceptor('stateful'),
    '--verbose',
  );
  expect(status).toBe(0);
  expect(stdout).toMatch(/each repeated; all \d+ via a different path to the same state\n/);
  expect(stdout).toContain('assumed:      the behaviour of a1 is a function of the reported state');
});

test('a program that does not report its state is incomplete and exits with 3', async () => {
  const args = ['--quick', '--acceptor', acceptor('history'), '--max-deliveries', '3', '--json'];
  const ended = await synod(...small, ...args);
  expect(ended.status).toBe(3);
  const { verdict, stopped, foreign } = reportIn(ended);
  expect({ verdict, stopped }).toEqual({
    verdict: 'incomplete',
    stopped: 'the bound of 3 deliveries to each of a1, whose program does not report its state',
  });
  expect(foreign).toMatchObject([{ role: 'acceptor', kind: 'history', findings: [] }]);
});

test('the counterexample of an unsafe program shows its messages and state changes', async () => {
  const how = 'stale prepare lowers the promise';
  const diagram = temporaryFile('story.mmd', '');
  const { status, stdout } = await synod(
    ...small,
    '--acceptor',
    acceptor('stateful', how),
    '--diagram',
    diagram,
  );
  expect(status).toBe(1);
  expect(stdout).toMatch(
    /acceptor a1 receives prepare 1\.p2 from p2, and sends promise 1\.p2, nothing accepted\n/,
  );
  expect(stdout).toMatch(/acceptor a1 receives prepare 1\.p1 from p1, and sends nothing\n/);
  expect(stdout).toContain('a1.state.promised: 1.p2 -> 1.p1');
  expect(stdout).toMatch(/✗ violated: agreement/);
});

test('the counterexample of a malformed response ends with the output of the program', async () => {
  const { status, stdout } = await synod(...small, '--quick', '--acceptor', acceptor('stateless', 'no JSON'));
  expect(status).toBe(1);
  expect(stdout).toMatch(/well-behaved is violated in 4 steps \(the shortest run\)\./);
  expect(stdout).toMatch(
    / {2}4 {2}acceptor a1 receives accept \(1\.p\d, v\d\) from p\d, and gives no valid response\n/,
  );
  expect(stdout).toMatch(
    /=> a1, given accept .* output line \d+, which is not JSON .*: "DEBUG: here" \(to log, /,
  );
});

describe('invalid options for external programs', () => {
  test.each<[readonly string[], RegExp]>([
    [['--acceptor', 'true'], /^--acceptor: "true": ends \(exit status 0\): expected a program that speaks/],
    [['--acceptor', 'echo hello'], /which is not JSON .*: "hello" .*: expected a program that speaks/],
    [['--acceptor', ''], /^--acceptor: "": expected a value/],
    [['--learner', 'cat'], /^--learner: "cat": writes output line 1, which is not a valid response/],
    [
      ['--acceptor', 'cat', '--symmetry', 'on'],
      /^--symmetry: "on": cannot be combined with --acceptor: the states of an external program are opaque/,
    ],
    [
      ['--acceptor', 'cat', '--checkpoint', 'x'],
      /^--checkpoint: "x": cannot be combined with --acceptor: responses of external programs are not saved/,
    ],
    [['--acceptor', 'cat', '--mutant', 'own-value'], /cannot be combined with --mutant "own-value"/],
    [
      ['--acceptor', 'cat', '--timeout', '0'],
      /^--timeout: 0: expected a time such as 90s, 5m or 1h30m, greater than 0/,
    ],
    [['--timeout', '3'], /^--timeout: 3: requires an external program \(--acceptor, --proposer, --learner/],
    [['--max-deliveries', '3'], /^--max-deliveries: 3: requires an external program/],
    [['--acceptor', 'cat', '--max-deliveries', '0'], /^--max-deliveries: 0: expected at least 1 delivery/],
  ])('refuses %j', async (args, said) => {
    expect(refusal(await synod('check', 'paxos', ...args))).toMatch(said);
  });

  test('refuses --acceptor for a system that does not support it', async () => {
    const line = refusal(await synod('check', 'voting', '--acceptor', 'cat'));
    expect(line).toMatch(/^--acceptor: "cat": requires the system paxos or multi-paxos, not "voting"/);
  });

  test('refuses a property that reads the internal state of the program', async () => {
    const args = ['--quick', '--acceptor', acceptor('stateless'), '--property', 'only-grow'];
    expect(refusal(await synod(...small, ...args))).toMatch(
      /^--property: only-grow: not applicable .* reads the internal state/,
    );
  });
});

test('the report shows the run of the selected property, even if the program also fails', async () => {
  // This acceptor accepts every proposal, and ends when it gets a request after that.
  const file = temporaryFile(
    'careless.mjs',
    `import { createInterface } from 'node:readline';
    for await (const line of createInterface({ input: process.stdin })) {
      const { id, type, state = null, event } = JSON.parse(line);
      const { type: request, ballot, value } = event?.message ?? {};
      if (request && state?.isLate) process.exit(1);
      const reply = request === 'accept' ? { type: 'accepted', ballot, value } : { type: 'promise', ballot, accepted: null };
      const next = { last: request === 'prepare' ? ballot.proposer : state?.last, isLate: request === 'accept' && ballot.proposer < state?.last };
      console.log(JSON.stringify(type === 'hello' ? { id, protocol: 1, kind: 'stateless' } : { id, state: next, ...(request && { send: [reply] }) }));
    }`,
  );
  const args = ['--quick', '--acceptor', `${process.execPath} ${file}`, '--property', 'P1a', '--json'];
  const { properties, counterexample } = reportIn(await synod(...small, ...args));
  expect(properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name)).toEqual([
    'well-behaved',
    'P1a',
  ]);
  expect(counterexample?.property).toBe('P1a');
});
