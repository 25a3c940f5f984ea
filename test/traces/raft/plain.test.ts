/** The plain format: several files, and cases that the random walks of other tests do not reach. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderForAll, synod } from '../../cli/run.ts';
import { chance } from '../corrupt.ts';
import { checkedRaft } from './checked.ts';
import { Cluster, campaign, randomRun, THREE } from './cluster.ts';

const folder = folderForAll();
const header = { format: 'synod-trace/1', system: 'raft', servers: THREE };

test.each(['with times', 'without times'])('accepts one file per server, %s', async (times) => {
  const lines = randomRun(chance(31, 0), 300);
  const paths = THREE.map((id) => {
    const path = join(folder, `${id}.jsonl`);
    const own = lines.flatMap((line, time) =>
      line.actor === id ? [times === 'with times' ? { ...line, time } : line] : [],
    );
    writeFileSync(path, [header, ...own].map((line) => `${JSON.stringify(line)}\n`).join(''));
    return path;
  });
  expect(await synod('trace', 'check', ...paths)).toMatchObject({ status: 0 });
  // Without the lines of a server, others receive what nobody has sent.
  const { status, stdout } = await synod('trace', 'check', ...paths.slice(1));
  expect(status).toBe(3);
  expect(stdout).toContain('the log of s1 missing');
});

test('a message that is received before it is sent is incomplete, and holds with --skew', async () => {
  const cluster = new Cluster(THREE);
  cluster.elect('s1', 's2');
  const [first, ...others] = cluster.lines;
  const path = join(folder, 'late.jsonl');
  const late = [header, others[0], first, ...others.slice(1)];
  writeFileSync(path, late.map((line) => `${JSON.stringify(line)}\n`).join(''));
  expect(await synod('trace', 'check', path)).toMatchObject({ status: 3 });
  expect(await synod('trace', 'check', path, '--skew', '1')).toMatchObject({ status: 0 });
});

test('a message beyond the --remember limit makes the verdict incomplete', async () => {
  const path = join(folder, 'long.jsonl');
  const lines = [header, ...randomRun(chance(31, 0), 100)];
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const { status, stdout } = await synod('trace', 'check', path, '--remember', '2');
  expect(status).toBe(3);
  expect(stdout).toContain('the last 2 messages remembered (--remember)');
});

test('only candidates ask for votes', () => {
  const cluster = new Cluster(THREE);
  // It asks without entering the next term.
  cluster.take('s1', (all, id, server) => campaign(all, id, { ...server, term: server.term - 1 }));
  expect(checkedRaft(cluster.lines).refusal?.because).toBe('it requests votes as a follower');
});

test('a server may not replace a committed entry', () => {
  const cluster = new Cluster(THREE);
  // Two servers start with inconsistent logs.
  const begin = (id: string, log: number[], commit: number) =>
    cluster.take(id, (_all, _id, server) => Object.assign(server, { term: 2, log, commit }) && [], {
      event: 'restarted',
    });
  begin('s1', [], 0);
  begin('s3', [1, 1, 1, 2, 2], 3);
  cluster.elect('s1', 's2');
  cluster.pass('s1', 's3');
  expect(checkedRaft(cluster.lines).refusal?.because).toBe('it replaces entry 3, which it has committed');
});
