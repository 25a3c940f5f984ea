import { expect, onTestFinished, test } from 'vitest';
import { budget } from '../../../../test/budget.ts';
import { connectTo } from './heavy-load.ts';
import { place } from './machine.ts';
import { askUntilAnswered, Processes } from './processes.ts';

// A zero byte takes six characters in the log, and so six times the work.
test.each(budget({ ci: ['x'], night: ['x', '\0'] }))(
  'with the default settings, a request of 8 MiB of %j succeeds at the first attempt',
  async (filler) => {
    const where = await place(3);
    const processes = new Processes(where);
    onTestFinished(() => {
      processes.killAll();
      where.remove();
    });
    for (const index of where.configs.keys()) processes.start(index, true);
    const { node, nodes } = where.configs[((await processes.agreed()) + 1) % 3]!;
    const follower = nodes[node]?.client as string;
    await askUntilAnswered(follower, 'SET small 1');

    const client = connectTo(follower);
    const pairs = Array.from({ length: 8 }, (_, index) => [`k${index}`, filler.repeat(2 ** 20 - 100)]);
    expect(await client.send('MSET', ...pairs.flat()).finally(() => client.close())).toBe('+OK');
  },
);
