import { expect, test } from 'vitest';
import { walkCluster } from '../../../src/conformance/log-servers/walks.ts';
// @ts-expect-error: the fixtures have no types
import { createShaped, SHAPES } from '../../fixtures/programs/servers/shaped.mjs';
import type { Respond } from '../servers/samples.ts';
import { callOptions } from './servers.ts';

/** The server decides one command in each ballot, so this backlog outlasts the usual rounds of a recovery. */
const BACKLOG = 150;

/** @param maxCommands a server drops its further commands */
async function recoverFromBacklog(maxCommands: number) {
  const createServer = (): Respond => {
    const respond = createShaped(SHAPES.announcing, 'none');
    return (call) => {
      if (call.type === 'hello') return { protocol: 1, kind: 'stateful', restart: true };
      const isDropped = Number(call.event?.command?.slice(1)) > maxCommands;
      return isDropped ? { timers: ['election'] } : respond(call);
    };
  };
  const found = new AbortController();
  const { report } = await walkCluster(
    3,
    { commands: ['a function'], callOptions: { ...callOptions, createServer } },
    { episodes: true, walks: 1, signal: found.signal },
    {
      // Shortening the stall would take most of the time.
      onWalk: () => found.abort(),
      async steer(run) {
        for (const [name, letter] of Object.entries({ s1: 'a', s2: 'b', s3: 'c' }))
          for (let count = 1; count <= BACKLOG; count++)
            await run.take(name, { type: 'command', command: `${letter}${count}` });
        return true;
      },
    },
  );
  return report.namedWarnings?.map(({ name }) => name) ?? [];
}

test('servers recover although a new command waits behind a long backlog', async () => {
  expect(await recoverFromBacklog(Infinity)).toEqual([]);
});

test('servers that decide their backlog, but no new command, do not recover', async () => {
  expect(await recoverFromBacklog(BACKLOG)).toEqual(['no-recovery']);
});
