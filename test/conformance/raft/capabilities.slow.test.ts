/** Timers, failing calls and snapshots of external Raft servers. */

import { describe, expect, test } from 'vitest';
import { budget } from '../../budget.ts';
import { refusal } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { checkServer, example, python, runCheck } from './python.ts';

const ONE_LEADER = '--campaigns 1,0,0 --entries 2';
const PAIR = '--servers 2 --campaigns 1,0 --entries 1';

describe('timers and failing calls', needsTool('python3'), () => {
  test('a leader that sends and commits on timers holds, and the verdict names the bounds', async () => {
    const { verdict, covers } = await checkServer(example('raft_timers'), PAIR);
    expect(verdict).toBe('holds');
    expect(covers[0]).toMatch(/timers 3, failed calls 1$/);
    expect(covers).toContainEqual(expect.stringMatching(/^timers of s1, s2: /));
    expect(covers).toContainEqual(expect.stringMatching(/^failed calls of s1, s2: /));
  });

  test('one firing is too few for that leader to send and then commit', async () => {
    expect(await checkServer(example('raft_timers'), `${PAIR} --timers 1`)).toMatchObject({
      verdict: 'incomplete',
      stopped: expect.stringContaining('"committed"'),
    });
  });

  test('a failure that counts as a success is found, but not with --failed-calls 0', async () => {
    const server = example('raft_timers', 'failure-confirms');
    const { counterexample } = await checkServer(server, PAIR);
    expect(counterexample?.property).toBe('majority-keeps');
    expect(counterexample?.steps.map(({ event }) => Object(event).type)).toContain('fail');
    expect((await checkServer(server, `${PAIR} --failed-calls 0`)).verdict).toBe('holds');
  });

  test('firings that leave the state unchanged do not count towards the bound', async () => {
    // The leader needs two firings: one sends the entry, and one announces that it is committed.
    const server = python(`-c '
import raft, synod
def step(me, server, event):
    if event["type"] == "timer":
        return server, [raft.append_to(server, each) for each in server["next"]]
    server, send = raft.step(me, server, event)
    return {**server, "timers": ["beat"] * (server["role"] == "leader")}, [each for each in send if each["type"] != "append"]
synod.stateless(lambda me: {**raft.initial(me), "timers": []}, step, timers=True)'`);
    const { reached } = await checkServer(server, `${PAIR} --timers 1`);
    expect(reached).toContainEqual(expect.objectContaining({ name: 'follower-commits', reached: true }));
  });

  test('a state without the field of an announced capability is refused', async () => {
    const server = python(
      `-c 'import raft, synod; synod.stateless(raft.initial, raft.step, failingCalls=True)'`,
    );
    expect(refusal(await runCheck(server, PAIR))).toMatch(/state\.calls: .*the names of the pending calls/);
  });

  test('a ticker that commits entries of earlier terms is found', async () => {
    const flags = budget({
      ci: '--campaigns 1,1,0 --entries 1 --timers 2 --failed-calls 0',
      night: '',
    });
    const { counterexample } = await checkServer(example('raft_timers', 'commits-old-terms'), flags);
    expect(counterexample?.property).toBe('counts-own-term');
  });
});

describe('snapshots', needsTool('python3'), () => {
  test('a server that compacts, installs and restarts from snapshots holds', async () => {
    const { verdict, reached, covers } = await checkServer(
      example('raft_snapshots'),
      `${ONE_LEADER} --crashes 1`,
    );
    expect(verdict).toBe('holds');
    expect(reached).toContainEqual(expect.objectContaining({ name: 'installed', reached: true }));
    expect(covers[0]).toMatch(/compactions 1$/);
  });

  test.each([
    ['snapshot-skips-command', 'state-machine-safety', PAIR],
    ['forgets-snapshot', 'majority-keeps', `${PAIR} --crashes 1`],
    ['compacts-uncommitted', 'majority-keeps', ONE_LEADER],
    ...budget({
      ci: [],
      night: [
        ['install-drops-log', 'majority-keeps', '--campaigns 1,0,0 --entries 3'],
        ['installs-older-snapshot', 'commit-grows', '--campaigns 1,0,0 --entries 3'],
        ['install-keeps-log', 'log-in-order', '--campaigns 1,1,0 --entries 2'],
        ['votes-without-snapshot', 'votes-by-log', '--campaigns 1,1,0'],
      ],
    }),
  ])('%s violates %s', async (mistake, property, flags) => {
    const { counterexample } = await checkServer(example('raft_snapshots', mistake), flags);
    expect(counterexample?.property).toBe(property);
  });

  test('a follower that ignores snapshots misses a coverage goal', async () => {
    const { stopped } = await checkServer(example('raft_snapshots', 'ignores-snapshots'), ONE_LEADER);
    expect(stopped).toContain('"installed"');
  });

  test('conflicting commits are found when the entries are compacted at once', async () => {
    const server = python(
      `-c '
import raft_snapshots as plain, synod
def step(me, server, event):
    server, send = plain.step(me, server, event)
    if server["commit"] > server["snapshot"]["index"]:
        server, _ = plain.step(me, server, {"type": "compact", "index": server["commit"]})
    return server, send
synod.stateless(plain.initial, step, plain.restart, snapshots=True)'`,
      'MISTAKE=ignores-logs',
    );
    const { counterexample } = await checkServer(server, '--campaigns 1,1,0 --property state-machine-safety');
    expect(counterexample?.facts).toMatch(/"x1" of term 1 and "y1" of term 2 are committed/);
  });
});
