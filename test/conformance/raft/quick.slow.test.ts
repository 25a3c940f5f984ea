/** Mistakes that the quick set must find, and what its report says about a wrapper without restarts. */

import { describe, expect, test } from 'vitest';
import { needsTool } from '../../needs.ts';
import { checkServer, example, python } from './python.ts';

describe('--quick', needsTool('python3'), () => {
  test('finds a candidate that counts a failed call as a vote', async () => {
    const server = python(`-c '
import raft, synod
def with_calls(server):
    is_waiting = server["role"] == "candidate"
    return {**server, "calls": ["s3"] * is_waiting}
def step(me, server, event):
    if event["type"] == "fail":
        vote = {"from": "s3", "to": me["id"], "type": "vote", "term": server["term"], "granted": True}
        event = {"type": "receive", "message": vote}
    server, send = raft.step(me, server, event)
    return with_calls(server), send
synod.stateless(lambda me: with_calls(raft.initial(me)), step, failingCalls=True)'`);
    const { counterexample } = await checkServer(server, '--quick');
    expect(counterexample?.property).toBe('one-leader');
    expect(counterexample?.steps.map(({ event }) => Object(event).type)).toContain('fail');
  });

  test('finds a log that is not on disk', async () => {
    const server = python(
      `-c 'import raft, synod; synod.stateless(raft.initial, raft.step, lambda server: raft.restart({**server, "log": []}))'`,
    );
    const { verdict, counterexample } = await checkServer(server, '--quick');
    expect(verdict).toBe('violated');
    expect(counterexample?.steps.map(({ event }) => Object(event).type)).toContain('crash');
  });

  test('claims no crash, and warns, if the wrapper does not announce restarts', async () => {
    const server = python(`-c 'import raft, synod; synod.stateless(raft.initial, raft.step)'`);
    const { verdict, covers, warnings } = await checkServer(server, '--quick --walks 4');
    expect(verdict).toBe('incomplete');
    expect(covers.join('\n')).not.toContain('crashes 1');
    expect(warnings).toContainEqual(expect.stringContaining('"restart":true'));
  });

  test('does not count the removal of an entry of the current term as a repair', async () => {
    const { verdict, reached } = await checkServer(example('raft', 'truncates-always'), '--quick');
    expect(verdict).toBe('violated');
    expect(reached).toContainEqual(expect.objectContaining({ name: 'repaired', reached: false }));
  });
});
