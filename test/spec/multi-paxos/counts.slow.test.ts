/** Multi-Paxos under the checker: counts against the reference checker, the price of a command, clients. */

import { describe, expect, test } from 'vitest';
import { check, type Property } from '../../../model-check/index.ts';
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import {
  type LogTopology,
  logTopologyOf,
  MultiPaxosConfiguration,
} from '../../../spec/multi-paxos/model/configuration.ts';
import { type LogEvent, type LogRoleState, logFactsOf } from '../../../spec/multi-paxos/model/facts.ts';
import { multiPaxos } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { budget } from '../../budget.ts';
import { byEngine, byOracle } from '../../model-check/compare.ts';

type Bounds = Parameters<typeof MultiPaxosConfiguration.parse>[0];
const systemOf = (bounds: Bounds) => multiPaxos(MultiPaxosConfiguration.parse(bounds));

describe('the search of Multi-Paxos', () => {
  test.each<[Bounds, number]>([
    [{ acceptors: 2, leaders: 1, replicas: 1, requests: 'any', window: 1 }, 28],
    [{ acceptors: 1, leaders: 1, replicas: 1, slots: 2, clients: 'w,r', reads: 'log' }, 115],
    ...budget<[Bounds, number][]>({
      ci: [],
      night: [
        [{ acceptors: 1, leaders: 2, replicas: 1, crashes: 1 }, 690],
        [{ acceptors: 1, leaders: 1, ballots: 2, crashes: 1, nacks: true }, 380],
        [{ acceptors: 2, leaders: 1, replicas: 1, slots: 1, clients: 'w,r' }, 336],
        [{ acceptors: 2, leaders: 2, slots: 1, nacks: true }, 763],
        [{ acceptors: 1, leaders: 2, replicas: 2, slots: 2, window: 1, learning: 'distinguished' }, 1_123],
        [{ acceptors: 1, leaders: 2, replicas: 2, slots: 2, crashes: 1 }, 1_844],
        [{ acceptors: 1, leaders: 2, replicas: 1, slots: 3 }, 985],
      ],
    }),
  ])('matches the reference checker: %o', async (bounds, states) => {
    const system = systemOf(bounds);
    const counts = await byEngine(system);
    expect(counts).toEqual(byOracle(system));
    expect(counts.distinctStates).toBe(states);
  });

  test.each([
    { acceptors: 2, leaders: 2, replicas: 1 },
    { acceptors: 1, leaders: 2, replicas: 2, slots: 2, crashes: 1 },
  ])('represents the same states with symmetry and derived receive-only actors: %o', async (bounds) => {
    const plain = await check(systemOf(bounds));
    const reduced = await check(systemOf(bounds), { symmetry: true, passive: true });
    expect(reduced.passive?.represented).toBe(plain.distinctStates);
    expect(reduced.distinctStates).toBeLessThan(plain.distinctStates / 3);
    expect([reduced.verdict, reduced.diameter]).toEqual([plain.verdict, plain.diameter]);
    expect(reduced.reached).toEqual(plain.reached);
  });

  test('holds with 3 acceptors, 2 leaders, 2 slots and a crash, with and without symmetry reduction', async () => {
    const system = systemOf({ crashes: 1 });
    const plain = await check(system);
    expect(plain).toMatchObject({ distinctStates: 405_554, verdict: 'holds', frontier: 0 });
    const reduced = await check(system, { symmetry: true });
    expect(reduced).toMatchObject({ distinctStates: 72_464, verdict: 'holds' });
    expect(reduced.symmetry?.represented).toBe(plain.distinctStates);
  });
});

/** Fails once a value is chosen in every slot, so the counterexample is the shortest such run. */
function neverAllChosen(topology: LogTopology): Property<LogRoleState, LogMessage, LogEvent> {
  const { chosen } = logFactsOf(topology);
  return {
    name: 'never-all-chosen',
    kind: 'requirement',
    statement: 'In some slot no value is ever chosen.',
    clauses: [
      {
        facts: topology.slots.map((slot) => chosen(slot)),
        check: (...all) =>
          all.every((each) => (each as unknown[]).length > 0) ? 'all slots are decided' : undefined,
      },
    ],
  };
}

/** By type, the messages received in the shortest run in which the given number of commands are chosen. */
async function messagesFor(slots: number, acceptors: number) {
  const configuration = MultiPaxosConfiguration.parse({ acceptors, leaders: 1, slots });
  const system = multiPaxos(configuration);
  const property = neverAllChosen(logTopologyOf(configuration));
  const { counterexample } = await check({ ...system, properties: [property] });
  const counts: Record<string, number> = {};
  for (const { message } of counterexample?.steps ?? []) {
    const { type } = (message ?? { type: 'none' }) as { type: string };
    counts[type] = (counts[type] ?? 0) + 1;
  }
  return { ...counts, votes: counterexample?.steps.filter(({ rule }) => rule === '2b').length };
}

describe('a stable leader', () => {
  test.each([
    [1, 1],
    [3, 2],
    [4, 3],
  ])(
    'with %i acceptors runs phase 1 once, then needs one round trip to a quorum per command',
    async (acceptors, quorum) => {
      for (const commands of [1, 2, 3]) {
        expect(await messagesFor(commands, acceptors)).toEqual({
          // The time-out, and the requests of clients.
          none: 1 + commands,
          prepare: quorum,
          promise: quorum,
          accept: commands * quorum,
          votes: commands * quorum,
        });
      }
    },
  );
});

describe('clients', () => {
  const bounds = { acceptors: 1, replicas: 2, slots: 1, clients: 'w,r' };

  test('the history observer increases the state count from 7,245 to 8,153', async () => {
    const system = systemOf(bounds);
    const { observers: _observers, ...blind } = {
      ...system,
      properties: system.properties.filter(({ name }) => name !== 'linearizable'),
    };
    expect(await check(system)).toMatchObject({ verdict: 'holds', distinctStates: 8_153 });
    expect(await check(blind)).toMatchObject({ verdict: 'holds', distinctStates: 7_245 });
  });

  test('are configured by their lists of requests, and invalid lists are rejected', () => {
    expect(systemOf({ ...bounds, clients: 'wr,r' }).covers[1]).toBe(
      '1 slot, window 1; c1 asks for command x and then query ?; c2 asks for query ?; any leader may receive each request, any number of times',
    );
    for (const clients of ['', 'w,', 'x', 'w,wx', 'w, r', 'r,r,r,r,r,r,r,r,r,r'])
      expect(() => systemOf({ ...bounds, clients })).toThrow(/1 to 9 comma-separated clients/);
    expect(() => systemOf({ ...bounds, replicas: 0 })).toThrow(/at least 1 replica/);
    expect(() => systemOf({ ...bounds, clients: 'wwwww,wwwww' })).toThrow(/at most 9 commands/);
  });
});
