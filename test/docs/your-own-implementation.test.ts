import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { leader, step } from '../../spec/index.ts';
import { Call, ProgramResponse } from '../../src/conformance/programs/protocol.ts';
import { root } from '../cli/run.ts';
import { needsTool } from '../needs.ts';
import { PYTHON } from '../programs.ts';

const readPage = (name: string): string => readFileSync(join(root, 'docs', name), 'utf8');

/** The exchanges that a text shows: a call, then its answer, and so on. */
const exchangesIn = (text: string): string[][] =>
  [...text.matchAll(/```json\n([\s\S]*?)```/g)].map(([, lines]) => lines!.trim().split('\n'));

const wrapperExchanges = exchangesIn(readPage('wrappers.md'));
const roleExchanges = exchangesIn(readPage('port-protocol.md'));
const [raftReference] = readPage('server-reference.md').split('\n## Multi-Paxos servers\n');

test.each([
  ['wrappers', wrapperExchanges, [2, 4, 6]],
  ['Paxos roles', roleExchanges, [8, 4]],
  ['Raft servers', exchangesIn(raftReference!), [4]],
])('the JSON lines for %s alternate between valid calls and responses', (_, shown, lengths) => {
  expect(shown.map(({ length }) => length)).toEqual(lengths);
  for (const line of shown.flat().filter((_, at) => at % 2 === 0)) Call.parse(JSON.parse(line));
  for (const line of shown.flat().filter((_, at) => at % 2 === 1)) ProgramResponse.parse(JSON.parse(line));
});

test('the Python acceptor gives the documented responses', needsTool(PYTHON), () => {
  const [hello, , stateless] = wrapperExchanges;
  const lines = [...hello!, ...stateless!];
  const calls = lines.filter((_, at) => at % 2 === 0);
  const { stdout } = spawnSync(PYTHON, [join(root, 'examples/python/acceptor.py')], {
    input: `${calls.join('\n')}\n`,
    encoding: 'utf8',
  });
  const said = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(said).toEqual(lines.filter((_, at) => at % 2 === 1).map((line) => JSON.parse(line)));
});

test('the built-in leader sends the messages that the page shows for a leader', () => {
  const [{ self }, , ...lines] = roleExchanges[0]!.map((line) => JSON.parse(line));
  expect(self.role).toBe('leader');
  let state = leader.initial;
  for (let index = 0; index < lines.length; index += 2) {
    const outcome = step(leader, self, state, lines[index].event);
    expect(outcome.send).toMatchObject(lines[index + 1].send);
    state = outcome.state;
  }
});

test.each(['acceptor', 'proposer'])('the guide shows the glue of the async %s as it is', (role) => {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8').replaceAll(/^ +/gm, '');
  const source = read(`examples/typescript-async/test/run-${role}.ts`);
  const [, glue] = source.split('await serve');
  expect(read('docs/async-roles.md')).toContain(`await serve${glue}`);
});
