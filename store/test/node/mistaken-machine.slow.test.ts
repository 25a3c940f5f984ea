/** Machines that are slow, or that differ between nodes. */
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../test/cli/run.ts';
import { clusterOf, start } from './cluster.ts';

const block = (milliseconds: number) =>
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);

test('a batch that takes longer than the timeout is answered, and lets timers run meanwhile', async () => {
  let ticks = 0;
  const ticksSeen = new Set<number>();
  const apply = (count: number) => {
    block(20);
    ticksSeen.add(ticks);
    return { state: count + 1, reply: `${count}` };
  };
  const node = await start({
    folder: temporaryFolder(),
    machine: { initial: 0, apply },
    settings: { timeout: 1500 },
  });
  const timer = setInterval(() => ticks++, 1);
  const numbers = Array.from({ length: 100 }, (_, index) => `${index}`);
  expect(await Promise.all(numbers.map(node.submit)).finally(() => clearInterval(timer))).toEqual(numbers);
  expect(ticksSeen.size).toBeGreaterThan(10);
});

test('a query that takes longer than the time to retry runs once, while others write', async () => {
  let runs = 0;
  const query = () => `${++runs} ${block(100)}`;
  const machine = { initial: 0, apply: (count: number) => ({ state: count + 1, reply: '' }), query };
  const node = await start({ folder: temporaryFolder(), machine, settings: { retry: 20, timeout: 60_000 } });
  let isWriting = true;
  const write = async () => {
    while (isWriting) await node.submit('');
  };
  const writers = [write(), write()];
  await Promise.all(['a', 'b', 'c'].map(node.read));
  isWriting = false;
  await Promise.all(writers);
  expect(runs).toBe(3);
});

test('nodes report the node and the slot at which their replies or states differ', async () => {
  const { startPeer } = await clusterOf(3);
  const startWith = (id: string, isOdd = false) => {
    const apply = (count: number, command: string) => {
      if (command === 'bad' || (isOdd && command === 'new')) throw new Error(`unknown to ${id}`);
      return { state: count + 1, reply: command === 'who' ? `${isOdd}` : '' };
    };
    return startPeer(id, { machine: { initial: 0, apply, query: String }, settings: { timeout: 60_000 } });
  };
  const [n1, n2, n3] = await Promise.all([startWith('n1'), startWith('n2'), startWith('n3', true)]);
  const differences = () =>
    [n1, n2, n3].flatMap((node) => node.status().warnings.filter((text) => / at slot /.test(text)));
  await expect(n1.submit('bad')).rejects.toThrow('unknown to n1');

  await n1.submit('who');
  const slot = n1.status().applied;
  await expect
    .poll(() => differences().join())
    .toMatch(new RegExp(`a reply of n\\d differs from that of n\\d at slot ${slot}:`));
  await expect(n3.submit('new')).rejects.toMatchObject({
    reason: 'machine-failed',
    mayHaveBeenApplied: true,
  });
  const expected = `the state of n3 differs from that of n1 at slot ${n3.status().applied}:`;
  await expect.poll(() => n1.logged.join()).toContain(expected);
  expect(differences().filter((text) => !text.includes('n3'))).toEqual([]);
});

test('an initial state that JSON changes is refused, unless the folder has already begun with it', async () => {
  const folder = temporaryFolder();
  const apply = (seen: object, word: string) => ({ state: seen, reply: `${word in seen}` });
  const startWith = (initial: object) => start({ folder, machine: { initial, apply } });
  for (const _ of [1, 2])
    await expect(startWith(Object.create(null))).rejects.toThrow(
      'machine.initial: an object without the usual prototype',
    );

  // The previous release has left such a folder, whose commands have seen the state as JSON.
  await (await startWith({})).stop();
  const node = await startWith(Object.create(null));
  expect(await node.submit('constructor')).toBe('true');
  expect(node.status().warnings).toEqual([
    expect.stringContaining('has begun with the initial state as JSON'),
  ]);
});
