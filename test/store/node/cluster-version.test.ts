/** Which commands a cluster of mixed versions executes, and what it says about the commands that it refuses. */
import { describe, expect, test } from 'vitest';
import { describeRefusalsAndUpgrades } from '../../../src/cli/commands/status.ts';
import type { NodeId } from '../../../src/node/contracts/interfaces.ts';
import { COMMAND_PROTOCOL, PROTOCOL, UnsupportedVersion } from '../../../src/node/contracts/node-protocol.ts';
import { healthResponse } from '../../../src/store/http/server.ts';
import type { NodeStatus } from '../../../src/store/http/status.ts';
import { getRequiredProtocol, type StoreCommand } from '../../../src/store/machine/commands.ts';
import { decodeCommands, encodeCommands } from '../../../src/store/machine/encoding.ts';
import { store } from '../../../src/store/machine/machine.ts';
import { recordedProtocolOf, type StoreState } from '../../../src/store/machine/state.ts';
import type { Refusal } from '../../../src/store/node/refusals.ts';
import { nodeRoles } from '../../../src/store/node/runtime.ts';
import { Cluster, get, set } from './cluster.ts';

const LOCK: StoreCommand = { op: 'put', key: 'lock', value: 'v', lasts: 60_000 };
const WATCH: StoreCommand = { op: 'watch', client: 'c', keys: ['k'] };
const SCAN: StoreCommand = { op: 'scan', cursor: 0, count: 1, bytes: 1 };
/** Longer than a tick and a few round trips. */
const SETTLE_MS = 200;

/** Three voters and a spare node, of which some are known to speak other protocols. */
async function startCluster(protocols: Record<NodeId, number | undefined> = {}): Promise<Cluster> {
  const cluster = new Cluster(3, { keptSlots: 4, window: 4, changesAfter: 4 }, 1, nodeRoles, 1);
  for (const [id, protocol] of Object.entries(protocols)) cluster.protocols.set(id, protocol);
  await cluster.startAll();
  cluster.until(() => cluster.leader() !== undefined);
  return cluster;
}

function versionAt(cluster: Cluster, id: NodeId = 'n1') {
  cluster.advance(SETTLE_MS);
  const { level, minProtocol } = cluster.node(id).version;
  const recorded = recordedProtocolOf(cluster.node(id).states().replica.machine as StoreState);
  return { level, minProtocol, recorded };
}

function changeMembers(cluster: Cluster, voters: NodeId[], ids: NodeId[]): void {
  const { since } = cluster.node('n1').members;
  const nodes = Object.fromEntries(ids.map((id) => [id, { peer: `${id}:1`, client: `${id}:2` }]));
  cluster.node('n1').reconfigure({ voters, nodes, after: since });
  cluster.until(() => cluster.node('n1').members.since > since && cluster.node('n1').members.inForce);
}

const RECORDED = { level: COMMAND_PROTOCOL, minProtocol: COMMAND_PROTOCOL, recorded: COMMAND_PROTOCOL };

describe('the protocol of a cluster', () => {
  test('is not recorded, so a rollback to protocol 3 stays possible, while clients use older commands', async () => {
    const cluster = await startCluster();
    cluster.ask('n2', set('k', '1'), { op: 'add', key: 'k', by: '2' }, { op: 'size' });
    expect(versionAt(cluster)).toEqual({ level: COMMAND_PROTOCOL, minProtocol: 3, recorded: 1 });
  });

  test.each([LOCK, WATCH, SCAN])(
    'is recorded by the first use of $op, and no peer lowers it',
    async (command) => {
      const cluster = await startCluster();
      cluster.ask('n2', command);
      expect(versionAt(cluster)).toEqual(RECORDED);
      for (const protocol of [undefined, 1, 2, 3]) {
        cluster.protocols.set('n3', protocol);
        expect(versionAt(cluster)).toEqual(RECORDED);
        expect(cluster.node('n1').refusals()).toEqual([]);
      }
      cluster.crash('n1');
      await cluster.start('n1');
      expect(versionAt(cluster)).toEqual(RECORDED);
    },
  );

  test('reaches a node that catches up from a snapshot', async () => {
    const cluster = await startCluster();
    cluster.crash('n3');
    cluster.ask('n1', LOCK);
    for (let index = 0; index < 20; index++) cluster.ask('n1', set('k', `${index}`));
    cluster.advance(SETTLE_MS);
    await cluster.start('n3');
    cluster.ask('n3', get('k'));
    expect(cluster.sent.some(({ type }) => type === 'snapshot-piece')).toBe(true);
    expect(versionAt(cluster, 'n3')).toEqual(RECORDED);
  });

  test('rises only when the last member is upgraded; until then the log has only protocol 3 commands', async () => {
    const cluster = await startCluster({ n3: 3 });
    cluster.ask(
      'n1',
      LOCK,
      { op: 'put', key: 'short', value: 'v', lasts: 100 },
      { op: 'lease-of', key: 'lock' },
    );
    cluster.until(() => cluster.ask('n1', get('short'))[0] === null);
    expect(versionAt(cluster)).toEqual({ level: 3, minProtocol: 3, recorded: 1 });
    const commands = cluster.sent.flatMap((message) =>
      message.type === 'accept' ? decodeCommands(message.value.replace(/^[^:]*:\d+:/, '')) : [],
    );
    expect(commands.map(({ op }) => op)).toContain('end-leases');
    expect(Math.max(...commands.map(getRequiredProtocol))).toBe(3);
    expect(cluster.sent.filter(({ type }) => type.startsWith('lease-'))).toEqual([]);
    expect(cluster.node('n1').refusals()).toEqual([
      { kind: 'upgrade', level: 3, waitsFor: [{ id: 'n3', protocol: 3 }] },
    ]);
    // The leases in the store keep the level at 3, whatever a peer speaks.
    cluster.protocols.set('n3', 2);
    expect(versionAt(cluster)).toEqual({ level: 3, minProtocol: 3, recorded: 1 });
    cluster.protocols.set('n3', COMMAND_PROTOCOL);
    expect(versionAt(cluster)).toEqual(RECORDED);
  });

  test('is recorded after a restart without any request, if the store has leases', async () => {
    const cluster = await startCluster({ n3: 3 });
    cluster.ask('n1', LOCK);
    cluster.advance(SETTLE_MS);
    for (const id of cluster.first) cluster.crash(id);
    cluster.protocols.clear();
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    expect(versionAt(cluster)).toEqual(RECORDED);
  });

  test('is lowered by an initial voter that has never connected, but not by an added non-voter', async () => {
    const cluster = await startCluster({ n3: undefined, n4: undefined });
    expect(versionAt(cluster).level).toBe(1);
    expect(cluster.node('n1').refusals()).toEqual([
      { kind: 'upgrade', level: 1, waitsFor: [{ id: 'n3', protocol: null }] },
    ]);
    cluster.protocols.delete('n3');
    changeMembers(cluster, ['n1', 'n2', 'n3'], ['n1', 'n2', 'n3', 'n4']);
    expect(versionAt(cluster)).toEqual({ level: COMMAND_PROTOCOL, minProtocol: 3, recorded: 1 });
    cluster.ask('n1', LOCK);
    cluster.advance(SETTLE_MS);
    changeMembers(cluster, ['n1', 'n2', 'n3', 'n4'], ['n1', 'n2', 'n3', 'n4']);
    expect(versionAt(cluster)).toEqual(RECORDED);
  });

  test('rises when the outdated member is removed', async () => {
    const cluster = await startCluster({ n3: 2 });
    expect(versionAt(cluster)).toEqual({ level: 2, minProtocol: 2, recorded: 1 });
    changeMembers(cluster, ['n1', 'n2'], ['n1', 'n2']);
    expect(versionAt(cluster).level).toBe(COMMAND_PROTOCOL);
  });
});

test('this version refuses a log or rows of a later version', () => {
  const later = encodeCommands([{ op: 'require-protocol', protocol: PROTOCOL + 1 }]);
  expect(() => store.apply(null, later)).toThrow(UnsupportedVersion);
  expect(() => store.withChanges(null, [['\u0103', `${PROTOCOL + 1}`]])).toThrow(UnsupportedVersion);
  expect(() => store.withChanges(null, [['\u0105key', 'value']])).toThrow(UnsupportedVersion);
});

describe('the reason for refused commands', () => {
  const upgrade: Refusal = {
    kind: 'upgrade',
    level: 1,
    waitsFor: [
      { id: 'n3', protocol: 3 },
      { id: 'n4', protocol: null },
    ],
  };
  const UPGRADE_TEXT =
    'commands that need a later protocol than 1 are refused: n3 last spoke protocol 3, n4 has never connected';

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
    expect(health(upgrade, { kind: 'full', bytes: 3e6, maxBytes: 2e6 })).toEqual([
      200,
      `ok\n${UPGRADE_TEXT}\ncommands that add data are refused: the store takes 3 MB of at most 2 MB, and needs a heap of at least 256 MiB (--max-old-space-size=256)\n`,
    ]);
    expect(health({ kind: 'catching-up' })).toEqual([
      503,
      'all commands are refused until the node has received a snapshot\n',
    ]);
  });

  test('is in the output of synod status, also next to nodes of an earlier version', () => {
    const limits = (...statuses: Partial<NodeStatus>[]) =>
      describeRefusalsAndUpgrades(
        statuses.map((status, index) => {
          const id = `n${index + 1}`;
          return { id, http: undefined, problem: null, status: { id, ...status } as NodeStatus };
        }),
      );
    const waiting = { protocol: 4, minProtocol: 1, refusals: [upgrade] };
    expect(limits(waiting, waiting, { protocol: 3 })).toEqual([`on n1, n2, ${UPGRADE_TEXT}`]);
    expect(limits({ protocol: 4, minProtocol: 4, refusals: [] }, { protocol: 3 })).toEqual([
      'n2 is refused: the cluster requires protocol 4',
    ]);
    expect(limits({ protocol: 3 }, { protocol: 2 })).toEqual([
      'newer commands are unavailable until n2 is upgraded',
    ]);
  });
});
