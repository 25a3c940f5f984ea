/** The vectors and mixed versions of Raft servers, from the command line. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { refusal, reportIn, root, synod, temporaryFolder } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';

const examples = join(root, 'examples/python');
const python = (mistake = '') => `MISTAKE=${mistake} python3 ${examples}/raft.py`;
const ELECTIONS = ['--campaigns', '1,1,0', '--entries', '0', '--crashes', '1'];

const checked = async (command: string, ...options: string[]) =>
  reportIn(await synod('check', 'raft', '--server', command, ...ELECTIONS, '--json', ...options));

/** The exit statuses of the runner for the correct server, and for one that forgets its vote. */
const statuses = (file: string) =>
  ['', 'forgets-vote'].map(
    (MISTAKE) =>
      spawnSync('python3', [`${examples}/run_raft_vectors.py`, file], { env: { ...process.env, MISTAKE } })
        .status,
  );

describe('a Raft server', needsTool('python3'), () => {
  test('with a mistake is blamed alone in a mixed cluster, with a vector that it fails', async () => {
    const file = join(temporaryFolder(), 'wrong.jsonl');
    const report = await checked(python(), '--server', `s3=${python('forgets-vote')}`, '--vector', file);
    expect(report.guiltyAnswers).toMatchObject({
      alone: true,
      answers: [
        {
          actor: 's3',
          text: expect.stringMatching(/has restarted in step .* should refuse, because it has voted for s/),
        },
      ],
    });
    expect(statuses(file)).toEqual([0, 1]);
  });

  test('passes the generated vectors if it is correct, and fails them if it forgets its vote', async () => {
    const folder = temporaryFolder();
    expect((await synod('vectors', 'raft', '--out', folder, '--entries', '1')).status).toBe(0);
    expect(statuses(join(folder, 'server-s1.jsonl'))).toEqual([0, 1]);
    expect(refusal(await synod('vectors', 'voting', '--out', folder))).toMatch(
      /expected paxos, multi-paxos or raft$/,
    );
  });
});

test('the error message of a server that dies is shown despite its stack trace', async () => {
  const script = join(temporaryFolder(), 'server.cjs');
  writeFileSync(script, 'stepDown();');
  expect((await synod('check', 'raft', '--server', `node ${script}`)).stderr).toContain(
    'stepDown is not defined',
  );
});
