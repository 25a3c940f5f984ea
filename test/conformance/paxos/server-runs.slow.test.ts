/** Synod's own roles pass the runs of servers. Without processes, there is time for many more runs than a check takes. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { FixedBounds } from '../../../src/conformance/paxos/walks/cluster.ts';
import { exchange } from '../../../src/conformance/paxos/walks/exchange.ts';
import { isRepeatable, NumberedRun } from '../../../src/conformance/paxos/walks/numbered-run.ts';
import { LONG_OUTAGE, playOutage } from '../../../src/conformance/paxos/walks/outage.ts';
import type { Players } from '../../../src/conformance/paxos/walks/players.ts';
import { Processes } from '../../../src/conformance/paxos/walks/processes.ts';
import { createCheckLimits, DEFAULT_CALL_LIMITS } from '../../../src/conformance/programs/limits.ts';
import { budget } from '../../budget.ts';
import { createPlayers, PLAIN_ROLES, withPrograms } from './exported-roles.ts';

const RUNS = budget({ ci: 25, night: 600 });
const BOUNDS: FixedBounds[] = [
  {},
  {},
  { acceptors: 1 },
  { acceptors: 4, leaders: 1 },
  { acceptors: 5, leaders: 4 },
];

const probing = createPlayers(PLAIN_ROLES);
const plainPlayers: Players = {
  beginRun: (cluster) => probing.beginRun(cluster),
  createPlayer: (command, self) => probing.createPlayer(command, self),
};

test.each([[[]], [['log-acceptor']], [['leader']], [['replica']], [Object.keys(PLAIN_ROLES)]])(
  'no run fails with the plain roles %j among the full ones',
  async (roles: string[]) => {
    for (let number = 0; number < RUNS; number++) {
      const { run, violation } = await new NumberedRun(
        /* seed */ 1,
        number,
        withPrograms(
          {
            isLog: true,
            servers: { skips: number % 2 === 1 },
            fixed: BOUNDS[number % BOUNDS.length] as FixedBounds,
            learners: 1,
            hasElection: number % 3 === 0,
            hasChangesAfter: false,
          },
          probing,
          roles,
        ),
      ).play(plainPlayers);
      expect.soft(violation?.message, `run ${number}`).toBeUndefined();
      expect(run.ledger.chosenUpTo).toBeGreaterThan(2);
    }
  },
);

describe('a long log', () => {
  const play = (players: Players, role: string) =>
    playOutage(
      players,
      withPrograms(
        {
          isLog: true,
          servers: { skips: false },
          fixed: {},
          learners: 1,
          hasElection: false,
          hasChangesAfter: false,
        },
        probing,
        [role],
      ),
      { ...LONG_OUTAGE, slots: 50 },
    );

  /** After an outage, r1 and r3 answer each `ask` with the next, until `next` returns undefined. */
  async function askInTurns(next: (after: number) => number | undefined, pause = async () => {}) {
    let isAsking = false;
    const players: Players = {
      ...plainPlayers,
      pause,
      createPlayer(command, self) {
        const plain = plainPlayers.createPlayer(command, self);
        const ask = { type: 'ask' as const, from: self.id, to: [self.id === 'r1' ? 'r3' : 'r1'] };
        return (event) => {
          if (!isAsking) return plain(event);
          const after = next(Object(event).message?.after ?? 0);
          return { send: after === undefined ? [] : [{ ...ask, after }] };
        };
      },
    };
    const { run } = await play(players, 'replica');
    isAsking = true;
    await exchange(run, 'r1', { type: 'catch-up' });
  }

  test.each(Object.keys(PLAIN_ROLES))(
    'the server that was down leads once, with a program as %s',
    async (role) => {
      const { run, violation } = await play(plainPlayers, role);
      expect(violation).toBeUndefined();
      expect(run.ledger.talliesOf(1).map(({ ballot }) => ballot.proposer)).toContain('p3');
    },
  );

  test('messages that go round in a circle are a violation', async () => {
    await expect(askInTurns((after) => (after + 1) % 5)).rejects.toThrow('the messages never end');
  });

  test("a finite exchange beyond Synod's limit is no violation", async () => {
    await expect(askInTurns((after) => (after < 100_000 ? after + 1 : undefined))).rejects.toMatchObject({
      reason: { kind: 'exchange-limit' },
    });
  });

  test.each(['interrupt', 'time-limit'])('%s ends an exchange and a confirmation', async (kind) => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const controller = new AbortController();
    const limits = createCheckLimits(kind === 'interrupt' ? { signal: controller.signal } : { timeLimit: 1 });
    const processes = new Processes(DEFAULT_CALL_LIMITS, { isSerial: false, limits });
    const pause = () => processes.pause();
    const respondSlowly = () => {
      vi.advanceTimersByTime(10);
      // A signal, too, arrives only through the event loop.
      setImmediate(() => controller.abort());
      return 0;
    };
    const stop = { reason: { kind } };
    await expect(askInTurns(respondSlowly, pause)).rejects.toMatchObject(stop);
    expect(limits.elapsedSeconds()).toBeLessThan(4);
    await expect(
      isRepeatable({ ...plainPlayers, pause }, await play(plainPlayers, 'replica')),
    ).rejects.toMatchObject(stop);
  });
});
