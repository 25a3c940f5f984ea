import { connect } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { command, start } from '../../../../test/cli/run.ts';
import { needsPosix } from '../../../../test/needs.ts';
import { parseHostAndPort } from '../../../src/node/contracts/interfaces.ts';
import { connectTo } from './heavy-load.ts';
import { place } from './machine.ts';
import { askUntilAnswered } from './processes.ts';

test('idle connections to every port leave the node descriptors for its files', needsPosix, async () => {
  const where = await place(1, { settings: { timeout: 60_000 } });
  const { child, ended } = start([
    'sh',
    '-c',
    'ulimit -n 256; exec "$@"',
    'sh',
    ...command,
    'node',
    '--config',
    where.files[0]!,
    '--first-start',
  ]);
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await ended;
    where.remove();
  });
  const { client, peer, http = '' } = where.configs[0]!.nodes['n1']!;
  await vi.waitFor(() => askUntilAnswered(client, 'DBSIZE'), 60_000);
  const writer = connectTo(client);
  await writer.send('PING');

  const idle = [client, peer, http].flatMap((address) =>
    Array.from({ length: 250 }, () =>
      connect(parseHostAndPort(address))
        .on('error', () => {})
        .resume(),
    ),
  );
  await expect.poll(() => idle.filter(({ closed }) => closed).length).toBeGreaterThan(500);
  expect((await fetch(`http://${http}/health`)).status).toBe(200);
  // These writes fill the journal several times, so LevelDB opens new files.
  for (let count = 0; count < 200; count++)
    expect(await writer.send('SET', `k${count}`, 'x'.repeat(200_000))).toBe('+OK');
  writer.close();
});
