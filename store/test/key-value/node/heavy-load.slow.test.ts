/** No permitted command ends a node: random heavy requests against processes with a limited heap. */
import { expect, onTestFinished, test } from 'vitest';
import { budget } from '../../../../test/budget.ts';
import { connectTo, HeavyLoad } from './heavy-load.ts';
import { place } from './machine.ts';
import { askUntilAnswered, Processes, until } from './processes.ts';

const SIZE = budget({ ci: 1, night: 3 });
const CLIENTS = budget({ ci: 4, night: 9 });
const PIPELINES = budget({ ci: 2, night: 8 });

test.each(budget({ ci: [256], night: [256, 512, 1024] }))(
  'nodes with a heap of %i MiB survive random heavy commands and a restart',
  async (heapMib) => {
    // On a busy machine, the default timeouts would turn most requests into errors.
    const where = await place(SIZE, { settings: { election: 5000, timeout: 60_000, retry: 5000 } });
    const processes = new Processes(where, { heapMib });
    onTestFinished(() => {
      processes.killAll();
      where.remove();
    });
    const all = [...where.configs.keys()];
    const addresses = where.configs.map(({ node, nodes }) => nodes[node]?.client as string);
    const assertRunning = () => {
      for (const index of all) expect(processes.toldBy(index)).not.toContain('heap out of memory');
    };
    const countKeys = async () => {
      const allRespond = async () => {
        assertRunning();
        return (await Promise.all(all.map((index) => processes.status(index)))).every(Boolean);
      };
      await until(allRespond, () => 'that all nodes respond');
      return await Promise.all(addresses.map((address) => askUntilAnswered(address, 'DBSIZE')));
    };
    for (const index of all) processes.start(index, true);
    await Promise.all(addresses.map((address) => askUntilAnswered(address, 'TTL probe')));

    const load = new HeavyLoad(budget({ ci: heapMib, night: Math.floor(Date.now() / 86_400_000) }));
    const client = connectTo(addresses[0] as string);
    const zeros = Array.from({ length: Math.min(heapMib / 128, 7) }, (_, index) => [
      `blob${index}`,
      '\0'.repeat(2 ** 20),
    ]);
    expect(await client.send('MSET', ...zeros.flat())).toBe('+OK');
    client.close();
    await load.readZeroBytes(addresses[0] as string);
    await load.run(addresses, CLIENTS, PIPELINES);
    assertRunning();
    // The last node of a cluster misses the filling, and catches up under load.
    if (SIZE > 1) processes.kill(SIZE - 1, 'SIGKILL');
    await load.fill(addresses[0] as string);
    if (SIZE > 1) processes.start(SIZE - 1);
    await load.run(addresses, CLIENTS, PIPELINES);
    expect(load.outcomes.get('OOM')).toBeGreaterThan(0);
    expect(load.outcomes.get('ok')).toBeGreaterThan((CLIENTS * PIPELINES) / 2);

    const [keys] = await countKeys();
    processes.killAll();
    for (const index of all) processes.start(index);
    expect(await countKeys()).toEqual(all.map(() => keys));
    assertRunning();
  },
);
