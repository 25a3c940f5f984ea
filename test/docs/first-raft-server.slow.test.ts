import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../cli/run.ts';
import { runInShell } from './console.ts';
import { readTutorial } from './tutorial.ts';

const {
  program: server,
  fixedProgram: fixedServer,
  violatedReport,
  holdsReport,
  check,
  expectReport,
} = readTutorial('docs/first-raft-server.md', 'server.mjs');

test('the first check prints the counterexample that the tutorial shows', async () => {
  await expectReport(server, violatedReport, 1);
});

test('the check after the fix holds, and prints the report that the tutorial shows', async () => {
  await expectReport(fixedServer, holdsReport, 0);
});

test('the bug that the tutorial suggests next is found', async () => {
  const forgetful = fixedServer.replace('...state, commit: 0', '...state, vote: null, commit: 0');
  expect(forgetful).not.toBe(fixedServer);
  expect(await check(forgetful, 1)).toContain('✗ violated: one-vote');
});

test('a sample of the server with the bug is not accepted', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'server.mjs'), server);
  const { status } = await runInShell('synod check raft --server "node server.mjs" --accept-sampled', folder);
  expect(status).toBe(1);
});

const FIX = 'message.entries.some((entry, index) => entry.term !== state.log[index]?.term)';

test('the walks of --quick reject a fix that keeps the longer log', async () => {
  const keepsLonger = fixedServer.replace(FIX, 'message.entries.length >= state.log.length');
  expect(keepsLonger).not.toBe(fixedServer);
  expect(await check(keepsLonger, 1)).toContain('✗ violated: state-machine-safety');
});

test('the full check rejects a fix that compares commands instead of terms', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'server.mjs'), fixedServer.replace(FIX, FIX.replaceAll('.term', '.command')));
  const { lines } = await runInShell('synod check raft --server "node server.mjs"', folder);
  expect(lines).toContain('  => "x1" of term 2 is committed at index 1, but is in only 1 of 3 logs');
});
