/** Legal variations of Raft hold, and a wrong wrapper is not taken for a wrong server. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { budget, everyNth } from '../../budget.ts';
import { refusal, root } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { checkServer, example, python, runCheck, walkServer } from './python.ts';

const variation = (name: string) =>
  python(`'${join(root, 'test/conformance/raft/servers/variations.py')}' ${name}`);

/** Each variation, with small bounds in which it differs from the example. */
const VARIATIONS = [
  ['commits-what-all-have', '--servers 2 --campaigns 2,0 --entries 1 --crashes 1'],
  ['fast-backtracking', '--campaigns 1,1,0 --entries 2'],
  ['batching', '--campaigns 1,1,0 --entries 2'],
  ['repeats-vote', '--campaigns 1,0,0 --entries 1'],
  ['pre-vote', '--campaigns 1,1,0 --entries 1 --crashes 1'],
  ['one-entry-at-a-time', '--campaigns 1,1,0 --entries 2'],
  ['persisted-commit', '--campaigns 1,0,0 --entries 2 --crashes 1'],
  ['empty-entry', '--campaigns 1,1,0 --entries 2'],
  ['pipelining', '--campaigns 1,1,0 --entries 2'],
  ['drops-conflict-at-once', '--campaigns 2,1,0 --entries 1'],
] as const;

/** Returns the command of the example with a changed `step`, whose body has `server` and `send` to change. */
const afterStep = (statements: string, initial = 'raft.initial') =>
  python(`-c '
import itertools, raft, synod
clock = itertools.count()
def step(me, server, event):
    server, send = raft.step(me, server, event)
    ${statements}
    return server, send
synod.stateless(${initial}, step, raft.restart)'`);

describe('legal variations', needsTool('python3'), () => {
  test.each(everyNth(VARIATIONS, 6))('%s holds', async (name, bounds) => {
    for (const flags of budget<string[]>({ ci: [bounds], night: [bounds, '--quick'] })) {
      const { verdict, covers } = await checkServer(variation(name), flags);
      expect(verdict).toBe('holds');
      expect(covers.join('\n')).not.toContain('warning');
    }
    const { verdict, namedWarnings } = await walkServer(
      variation(name),
      `--walks ${budget({ ci: 5, night: 100 })}`,
    );
    expect([verdict, namedWarnings]).toEqual(['incomplete', undefined]);
  });
});

describe('a wrong wrapper', needsTool('python3'), () => {
  const startsWith = (fields: string) => afterStep('pass', `lambda me: {**raft.initial(me), ${fields}}`);
  test.each([
    [
      'reports a placeholder',
      startsWith('"log": [{"term": 0, "command": None}]'),
      /leave out the placeholder/,
    ],
    ['counts its commit index from 0', startsWith('"commit": -1'), /indices count from 1/],
    ['counts the placeholder as committed', startsWith('"commit": 1'), /no placeholder entry counts/],
    [
      'counts from 0 in its messages',
      afterStep('send = [{**each, "lastIndex": each.get("lastIndex", 0) - 1} for each in send]'),
      /lastIndex -1 .* indices count from 1/,
    ],
  ])('that %s is refused with a hint', async (_, command, hint) => {
    expect(refusal(await runCheck(command, '--campaigns 1,0,0 --entries 0'))).toMatch(hint);
  });

  test('that leaks a clock is told the field and both values', async () => {
    const leaky = afterStep('server["tick"] = next(clock) % 3 if event["type"] == "receive" else 0');
    const { counterexample } = await checkServer(leaky, '--campaigns 1,0,0 --entries 1');
    expect(counterexample).toMatchObject({
      property: 'well-behaved',
      facts: expect.stringMatching(/state\.tick (\d): expected (?!\1)\d/),
    });
  });

  test('that hides a count of votes is exposed, instead of the servers holding', async () => {
    const hiding = python(`-c '
import raft_callbacks, synod
class Wrapper(raft_callbacks.Wrapper):
    def state(self):
        return {name: value for name, value in super().state().items() if name != "votes"}
synod.raft_server(Wrapper)'`);
    const { counterexample } = await checkServer(hiding, '--servers 5 --campaigns 1,0,0,0,0 --entries 0');
    expect(counterexample?.property).toBe('well-behaved');
  });
});

describe('the report', needsTool('python3'), () => {
  test('ends with a note if only a lemma is violated', async () => {
    const server = example('raft', 'ignores-logs');
    const lastLines = async (flags: string) =>
      (await runCheck(server, flags)).stdout.trimEnd().split('\n').slice(-2).join();
    expect(await lastLines('--campaigns 1,1,0')).toContain('Only a lemma is violated');
    expect(await lastLines('--campaigns 1,1,0 --property state-machine-safety')).not.toContain('lemma');
  });

  test('counts the configurations, and adds up their states', async () => {
    const { status, stdout, stderr } = await runCheck(example('raft'), '--quick --verbose --walks 2');
    const lines = [...stderr.matchAll(/^(\d+) of (\d+): .*: no violation \(([\d,]+) states/gm)];
    expect([status, lines.at(-1)?.[1], lines.at(-1)?.[2]]).toEqual([0, `${lines.length}`, `${lines.length}`]);
    const total = lines.reduce((sum, [, , , states = '']) => sum + Number(states.replaceAll(',', '')), 0);
    expect(stdout).toContain(`\n${total.toLocaleString('en-US')} distinct states`);
    expect(stdout).toMatch(/sampled: .* walks from seed 1 .* the recovery from faults/);
  });

  test('of a stateful server needs few lines for each call', async () => {
    const { verdict, foreign } = await checkServer(
      example('raft_callbacks'),
      '--campaigns 1,0,0 --entries 2',
    );
    const { questions = 0, lines = 0, repeated, otherWays } = foreign?.[0] ?? {};
    expect([verdict, repeated]).toEqual(['holds', questions]);
    // With a replay of the whole path for each call, there would be more than seven lines for each.
    expect(lines).toBeLessThan(3.5 * (2 * questions + (otherWays?.asked ?? 0)));
  });

  test('of random walks has the violation of a wrong server, and never says holds', async () => {
    const walk = (mistake: string) =>
      runCheck(example('raft', mistake), '--random-walks --walks 10 --steps 30');
    expect([(await walk('votes-twice')).status, (await walk('')).status]).toEqual([1, 3]);
  });
});
