/** The examples ignore the events that no check sends them, but that a real server can get. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root, temporaryFile, temporaryFolder } from '../cli/run.ts';
import { readTutorial } from '../docs/tutorial.ts';
import type { Any } from '../model-check/untyped.ts';
import { needsTool } from '../needs.ts';
import { has } from '../programs.ts';

const self = { id: 's1', servers: ['s1', 's2', 's3'] };
const COMMAND = { type: 'command', command: 'x' };
const PROPOSAL = { from: 's1', ballot: { round: 1, proposer: 's1' }, value: 'x' };
const python = (name: string) => ['python3', '-B', `../python/${name}.py`];

/** Returns the response to the last call. */
function call([program, ...args]: string[], ...calls: object[]): Any {
  const input = calls.map((each, id) => `${JSON.stringify({ id, self, ...each })}\n`).join('');
  const output = execFileSync(program!, args, {
    input,
    cwd: join(root, 'examples/go'),
    encoding: 'utf8',
    stdio: 'pipe',
  });
  return JSON.parse(output.trim().split('\n').at(-1)!);
}

function expectIgnored(server: string[], state: object, event: object) {
  expect(call(server, { type: 'step', state, event })).toEqual({ id: 0, state, send: [] });
}

const { fixedProgram } = readTutorial('docs/first-raft-server.md', 'server.mjs');

describe.each([
  ['the tutorial', {}, () => [process.execPath, temporaryFile('server.mjs', fixedProgram)]],
  ['Python', needsTool('python3'), () => python('raft')],
  ['Go', needsTool('go', has('go', 'version')), () => ['go', 'run', './raft']],
])('the Raft server of %s', (_, needs, createCommand) => {
  test('takes no command unless it leads, and counts no refused vote', needs, () => {
    const server = createCommand();
    const follower = call(server, { type: 'init' }).state;
    const candidate = call(server, { type: 'step', state: follower, event: { type: 'time-out' } }).state;
    expectIgnored(server, follower, COMMAND);
    expectIgnored(server, candidate, COMMAND);
    const message = { type: 'vote', from: 's2', term: 1, granted: false };
    expectIgnored(server, candidate, { type: 'receive', message });
  });
});

describe('Python', needsTool('python3'), () => {
  test.each([
    ['raft_timers', { type: 'timer', name: 'heartbeat' }],
    ['raft_timers', { type: 'fail', call: 'ended' }],
    ['raft_snapshots', { type: 'compact', index: 1 }],
  ])('a new follower of %s ignores %j', (name, event) => {
    expectIgnored(python(name), call(python(name), { type: 'init' }).state, event);
  });
});

describe.each([
  ['Python', needsTool('python3'), python('learner')],
  ['Go', needsTool('go', has('go', 'version')), ['go', 'run', '.', 'learner']],
])('the learner in %s', (_, needs, learner) => {
  test('does not count an accept request as a vote', needs, () => {
    const self = { quorums: { phase2: [['s1']] }, announcesTo: ['s2'] };
    const receive = (type: string) => {
      const event = { type: 'receive', message: { ...PROPOSAL, type } };
      return call(learner, { type: 'reset', self }, { type: 'step', self, event }).send;
    };
    expect(receive('accept')).toEqual([]);
    expect(receive('accepted')).toMatchObject([{ type: 'decision', value: 'x' }]);
  });
});

test('the acceptor in C exits instead of accepting a truncated value', needsTool('gcc'), () => {
  const acceptor = join(temporaryFolder(), 'acceptor');
  execFileSync('gcc', ['-o', acceptor, join(root, 'examples/c/acceptor.c')]);
  const accept = (value: string) => {
    const event = { type: 'receive', message: { ...PROPOSAL, type: 'accept', value } };
    return call([acceptor], { type: 'step', event }).send;
  };
  const longest = 'x'.repeat(255);
  expect(accept(longest)).toMatchObject([{ type: 'accepted', value: longest }]);
  expect(() => accept(`${longest}x`)).toThrow('the value is too long');
});

test.each([COMMAND, { type: 'timer', name: 'heartbeat' }])('a Multi-Paxos candidate ignores %j', (event) => {
  const server = [process.execPath, join(root, 'docs/examples/multi-paxos-server.mjs')];
  const election = { type: 'step', event: { type: 'timer', name: 'election' } };
  expect(call(server, { type: 'reset' }, election, { type: 'step', event }).send).toEqual([]);
});
