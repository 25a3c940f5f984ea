/** What a node refuses, and what it says about that. */
import { describe, expect, test } from 'vitest';
import { describeRefusalsAndUpgrades } from '../../../src/cli/commands/status.ts';
import { healthResponse } from '../../../src/key-value/http/server.ts';
import type { NodeStatus } from '../../../src/key-value/http/status.ts';
import { encodeCommands } from '../../../src/key-value/machine/encoding.ts';
import { store } from '../../../src/key-value/machine/machine.ts';
import type { Refusal } from '../../../src/key-value/node/refusals.ts';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import { PROTOCOL, UnsupportedVersion } from '../../../src/node/contracts/node-protocol.ts';
import { Cluster, set } from './cluster.ts';

test('this version refuses a log or rows of a later version', () => {
  const later = encodeCommands([{ op: 'require-protocol', protocol: PROTOCOL + 1 }]);
  expect(() => store.apply(null, later)).toThrow(UnsupportedVersion);
  expect(() => store.withChanges(null, [['\u0103', `${PROTOCOL + 1}`]])).toThrow(UnsupportedVersion);
  expect(() => store.withChanges(null, [['\u0105key', 'value']])).toThrow(UnsupportedVersion);
});

describe('the reason for refused commands', () => {
  test('includes a full store', async () => {
    const cluster = new Cluster(1, {}, 1, nodeRoles);
    cluster.room = 100;
    await cluster.startAll();
    expect(cluster.node('n1').refusals()).toEqual([]);
    cluster.ask('n1', set('k', 'v'));
    expect(cluster.node('n1').refusals()).toEqual([
      { kind: 'full', bytes: expect.any(Number), maxBytes: 100 },
    ]);
  });

  test('is in /health, which fails only if all commands are refused', () => {
    const health = (...refusals: Refusal[]) => healthResponse({ leader: 'n1', serving: true, refusals });
    expect(health()).toEqual([200, 'ok\n']);
    expect(health({ kind: 'full', bytes: 3e6, maxBytes: 2e6 })).toEqual([
      200,
      `ok\ncommands that add data are refused: the store takes 3 MB of at most 2 MB, and needs a heap of at least 256 MiB (--max-old-space-size=256)\n`,
    ]);
    expect(health({ kind: 'catching-up' })).toEqual([
      503,
      'all commands are refused until the node has received a snapshot\n',
    ]);
  });

  test('is in the output of synod status, as is the step to take for an outdated node', () => {
    const limits = (...statuses: Partial<NodeStatus>[]) =>
      describeRefusalsAndUpgrades(
        statuses.map((status, index) => {
          const id = `n${index + 1}`;
          return { id, http: undefined, problem: null, status: { id, ...status } as NodeStatus };
        }),
      );
    const waiting = { protocol: PROTOCOL, refusals: [{ kind: 'catching-up' as const }] };
    expect(limits(waiting, waiting, { protocol: 5 }, {})).toEqual([
      'on n1, n2, all commands are refused until the node has received a snapshot',
      expect.stringMatching(/^n3 runs .* stop all nodes, and upgrade them together$/),
      expect.stringMatching(/^n4 runs .* stop all nodes, and upgrade them together$/),
    ]);
  });
});
