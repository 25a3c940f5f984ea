/** Common mistakes on the command line, and the hints that they get. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderForAll, spawnSynod } from './run.ts';

const cwd = folderForAll();
for (const name of ['acceptor.mjs', 'my_raft.py', 'mine.py']) writeFileSync(join(cwd, name), '');
for (const name of ['lock.mjs', 'leader.mjs']) writeFileSync(join(cwd, name), 'export const other = 1;');

test.each([
  ['paxos', /did you mean synod check paxos\?/],
  ['lock.mjs', /did you mean synod check lock\.mjs\?/],
  ['check lock', /consensus \(did you mean lock\.mjs\?\)$/],
  ['check --timeout 5', /use --time-limit$/],
  ['check --time 5', /use --time-limit\)$/],
  ['check locks --time 0', /^(?!.*--time-limit)/],
  ['check raft --terms 2', /'--terms' \(to bound the terms of Raft, use --campaigns\)$/],
  ['check paxos --variant own-value', /use --mutant\)$/],
  ['check paxos --nodes 3', /^(?!.*did you mean).*use --acceptors\)$/],
  ['check raft --nodes 3', /use --servers\)$/],
  ['trace run.jsonl', /did you mean synod trace check run\.jsonl\?/],
  ['history run.jsonl', /did you mean synod history check run\.jsonl\?/],
  ['check --acceptors ./acceptor.mjs', /use --acceptor\)$/],
  ['check acceptor.mjs', /synod check paxos --acceptor /],
  ['check paxos acceptor.mjs', /synod check paxos --acceptor /],
  ['check my_raft.py', /synod check raft --server /],
  ['check mine.py', /synod check paxos --acceptor /],
  ['prove', /npm run prove/],
  ['run', /synod --help/],
  ['check leader.mjs', /^(?!.*--leader)/],
  ['check --acceptor acceptor.mjs', /interpreter.* or write \.\/acceptor\.mjs$/],
  ['check --acceptor ./acceptor.mjs', /is not executable; .* chmod \+x$/],
])('the error of synod %s matches %s', async (line, expected) => {
  const { status, stderr } = await spawnSynod(line.split(' '), { cwd });
  expect([status, stderr.trimEnd()]).toEqual([2, expect.stringMatching(expected)]);
});
