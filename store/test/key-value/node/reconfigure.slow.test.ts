/**
 * A cluster of processes grows from three members to four and shrinks to three again, while clients send
 * requests.
 */
import { afterEach, expect, test } from 'vitest';
import { checkHistory } from '../../../../src/histories/check.ts';
import { pairOperations } from '../../../../src/histories/operations.ts';
import { budget } from '../../../../test/budget.ts';
import { synod } from '../../../../test/cli/run.ts';
import { type Growing, growing } from './grown.ts';
import { lostWrites, Processes, Writer } from './processes.ts';
import { Recording } from './recording.ts';

let where: Growing | undefined;
let processes: Processes | undefined;
afterEach(() => {
  processes?.killAll();
  where?.remove();
});

test('adding a member and removing another under load keeps the history linearizable and loses no write', async () => {
  where = await growing({ keptSlots: 200 });
  processes = new Processes(where);
  for (const at of [0, 1, 2]) processes.start(at, true);
  const addresses = Object.values(where.configs[3]?.nodes ?? {}).map((node) => node.client);
  await processes.agreed();
  const writers = [0, 1].map(
    (at) => new Writer(`w${at}`, addresses.slice(0, 3), at, budget({ ci: 20, night: 0 })),
  );
  const progress = () => Promise.all(writers.map((writer) => writer.progress(20)));
  const recording = new Recording(addresses.slice(0, 3), 19);
  recording.begin(budget({ ci: 2, night: 6 }));
  const config = ['--config', where.files[0] as string, '--timeout', '300'];
  await progress();
  processes.start(3, true);
  await expect.poll(() => processes?.status(3)).toBeDefined();
  const added = await synod('reconfigure', 'add', where.newcomer, ...config);
  expect(added).toMatchObject({ status: 0, stdout: '✓ n4 is a voter; voters: n1, n2, n3, n4\n' });
  await progress();
  const leader = await processes.agreed();
  const gone = leader === 3 ? 2 : leader;
  const removed = await synod('reconfigure', 'remove', `n${gone + 1}`, ...config);
  expect(removed).toMatchObject({ status: 0 });
  processes.kill(gone, 'SIGKILL');
  const left = [0, 1, 2, 3].filter((at) => at !== gone);
  await processes.agreed();
  // One of the three remaining members may fail: the removed node no longer counts towards the majority.
  const falls = left[0] as number;
  processes.kill(falls, 'SIGKILL');
  await processes.agreed();
  await progress();
  processes.start(falls);
  await processes.agreed();
  const { history } = recording;
  await expect.poll(() => history.filter(({ type }) => type === 'return').length).toBeGreaterThan(200);
  await progress();
  for (const each of writers) each.stop();
  await Promise.all([recording.end(), ...writers.map(({ done }) => done)]);
  const { verdict, violation } = checkHistory(pairOperations(history));
  expect({ verdict, violation }).toEqual({ verdict: 'holds', violation: null });

  for (const at of left) expect(await lostWrites(addresses[at] as string, writers)).toEqual([]);
  expect(await processes.status(left[0] as number)).toMatchObject({
    members: { voters: left.map((at) => `n${at + 1}`), inForce: true },
  });
});
