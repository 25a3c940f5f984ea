/** The simulated hosts and network of `synod simulate`, with a machine that is not the store. */
import { expect, test } from 'vitest';
import { Chance } from '../../../src/simulation/chance.ts';
import { Scheduler } from '../../../src/simulation/scheduler.ts';
import { budget } from '../../../test/budget.ts';
import { MachineHost } from '../../src/node/embedded/machine-host.ts';
import { startMachineRuntime } from '../../src/node/embedded/runtime.ts';
import { Warnings } from '../../src/node/embedded/warnings.ts';
import { Settings } from '../../src/node/runtime/settings.ts';
import { Host, type HostEnvironment, type SyncMode } from '../../src/simulation/host.ts';
import { Network } from '../../src/simulation/network.ts';
import { journal } from './journal.ts';

const nodes = ['n1', 'n2', 'n3'];

async function simulate(seed: number, syncMode: SyncMode) {
  const scheduler = new Scheduler();
  const chance = new Chance(seed, 1);
  const network: Network = new Network(scheduler, chance, (from, to, text) =>
    hosts[nodes.indexOf(to)]?.deliver(from, text),
  );
  let pieces = 0;
  const environment: HostEnvironment = {
    scheduler,
    seed,
    syncMode,
    syncMs: 3,
    getNodeOptions: () => ({
      nodes,
      settings: Settings.parse({ keptSlots: 5, election: 200, timeout: 2000 }),
    }),
    send(from, to, messages) {
      pieces += messages.filter(({ type }) => type === 'snapshot-piece').length;
      network.send(from, to, JSON.stringify(messages));
    },
    recordEvent() {},
    countEffect() {},
    onNodeDied() {},
    onDefect(_, error) {
      throw error;
    },
  };
  const hosts = nodes.map(
    (id) =>
      new Host(id, environment, (...args) =>
        startMachineRuntime(
          new MachineHost(journal, new Warnings((warning) => expect(warning).toContain('a bad command'))),
          ...args,
        ),
      ),
  );
  const advance = async (milliseconds: number) => {
    await new Promise(setImmediate);
    scheduler.runUntil(scheduler.now + milliseconds);
  };

  const positions = new Map<string, number>();
  Object.assign(network, { loss: 0.05, duplication: 0.1, delay: 10 });
  for (let round = 0; round < 600; round++) {
    const host = chance.oneOf(hosts);
    if (round === 300) for (const each of hosts) each.crash(0);
    else if (chance.happens(0.02)) host.crashAtIo(3, () => host.crash(chance.fraction()));
    else if (chance.happens(0.01)) host.pause(scheduler.now + 700);
    else if (chance.happens(0.2)) host.start();
    const text = chance.happens(0.1) ? 'bad' : `command ${round}`;
    host.callNode(() =>
      host.runtime?.execute([{ kind: 'command', text }], (result) => {
        const [reply] = 'replies' in result ? result.replies : [];
        if (!('unknown' in result)) positions.set(text, typeof reply === 'string' ? Number(reply) : -1);
      }),
    );
    await advance(30);
  }

  network.heal();
  for (const host of hosts) {
    host.heal();
    host.start();
  }
  for (const _ of [1, 2]) await advance(5000);
  const states: unknown[] = [];
  for (const { runtime } of hosts)
    runtime?.execute([{ kind: 'query', text: '' }], (result) => states.push(Object(result).replies?.[0]));
  await advance(3000);
  const lines = String(states[0]).split(',');
  const misplaced = [...positions].filter(([text, position]) => lines.indexOf(text) !== position);
  return { states, lines, misplaced, pieces, answered: positions.size };
}

test.each(Array.from({ length: budget({ ci: 4, night: 100 }) }, (_, seed) => seed + 1))(
  'every acknowledged command stays in its place, and none is repeated: seed %i',
  async (seed) => {
    const { states, lines, misplaced, pieces, answered } = await simulate(seed, 'right');
    expect(misplaced).toEqual([]);
    expect(states).toEqual(nodes.map(() => [...new Set(lines)].join()));
    expect(answered).toBeGreaterThan(100);
    expect(pieces).toBeGreaterThan(0);
  },
);

test('the simulation notices a disk that never syncs', async () => {
  expect((await simulate(1, 'never')).misplaced.length).toBeGreaterThan(10);
});
