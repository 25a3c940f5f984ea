/** `synod reconfigure`: nodes on real disks and sockets, in this process. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@redis/client';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { refusal, synod } from '../../../test/cli/run.ts';
import { MEMBERS_PATH, signMembershipRequest } from '../../src/key-value/http/members.ts';
import { readConfig } from '../../src/key-value/node/config.ts';
import { type RunningNode, runNode } from '../../src/key-value/server.ts';
import { FIRST, type Growing, growing } from '../key-value/node/grown.ts';

let where: Growing;
const nodes = new Map<string, RunningNode>();
const file = (at: number) => where.files[at] as string;
const start = async (at: number) =>
  void nodes.set(`n${at + 1}`, await runNode(readConfig(file(at)), { firstStart: true }));
const runtime = (id: string) => (nodes.get(id) as RunningNode).runtime;
const ask = (id: string, ...commands: Parameters<RunningNode['runtime']['execute']>[0]) =>
  new Promise((resolve) => runtime(id).execute(commands, resolve));
const post = (body: string, authorization: string) =>
  fetch(`http://${where.configs[0]?.nodes['n1']?.http}${MEMBERS_PATH}`, {
    method: 'POST',
    headers: { authorization },
    body,
  });

beforeAll(async () => {
  where = await growing({ keptSlots: 10 });
  for (const at of [0, 1, 2]) await start(at);
  await vi.waitUntil(() => FIRST.every((id) => runtime(id).status().leader !== null), 20_000);
});

afterAll(async () => {
  for (const node of nodes.values()) await node.stop();
  where?.remove();
});

describe('reconfiguring a running cluster of three nodes', () => {
  test('refuses to add a node that is not running, or to remove an unknown node', async () => {
    const added = refusal(await synod('reconfigure', 'add', where.newcomer, '--config', file(0)));
    expect(added).toMatch(/^cannot reach n4 \(.*\): start it with --first-start/);
    const unknown = refusal(await synod('reconfigure', 'remove', 'n7', '--config', file(0)));
    expect(unknown).toBe('n7: expected one of n1, n2, n3; n7 is not a member');
    for (const [text, expected] of [
      ['4', 'expected the name of a node, such as n4'],
      ['n4', 'expected addresses for peers, clients and http, such as n4=10.0.0.4:7101'],
      ['n4=a,b', 'expected addresses'],
      [`${where.newcomer}=n5`, 'expected addresses'],
      [`${where.newcomer},127.0.0.1:1`, 'expected addresses'],
      [`${where.newcomer},`, 'expected addresses'],
    ] as const)
      expect(refusal(await synod('reconfigure', 'add', text, '--config', file(0)))).toContain(expected);
    const timeout = ['--timeout', '0', '--config', file(0)];
    expect(refusal(await synod('reconfigure', 'remove', 'n3', ...timeout))).toContain('--timeout: "0"');
  });

  test('refuses to add a node with a different key', async () => {
    const config = {
      ...readConfig(file(3)),
      key: 'a mistyped key of the tests',
      data: join(where.folder, 'typo'),
    };
    const stranger = await runNode(config, { firstStart: true });
    const added = await synod('reconfigure', 'add', where.newcomer, '--config', file(0)).finally(
      stranger.stop,
    );
    expect(refusal(added)).toMatch(/^n4 has a different "key" than this configuration/);
    expect(runtime('n1').status().members.since).toBe(0);
  });

  test('refuses to add a node with different initial nodes or a different changesAfter', async () => {
    const config = readConfig(file(3));
    for (const [field, mistake] of [
      ['first', { first: undefined }],
      ['changesAfter', { settings: { ...config.settings, changesAfter: 100 } }],
    ] as const) {
      const data = join(where.folder, field);
      const stranger = await runNode({ ...config, ...mistake, data }, { firstStart: true });
      const added = await synod('reconfigure', 'add', where.newcomer, '--config', file(0)).finally(
        stranger.stop,
      );
      expect(refusal(added)).toContain(`n4 cannot join: its "${field}" is `);
    }
    expect(runtime('n1').status().members.since).toBe(0);
  });

  test('accepts changes only with the cluster key, and only one node at a time', async () => {
    const { nodes: addresses } = readConfig(file(0));
    const body = JSON.stringify({ voters: ['n1'], nodes: addresses, after: 0 });
    expect((await post(body, 'Synod 00')).status).toBe(401);
    expect((await post(body, signMembershipRequest('another key of the tests', 'test', body))).status).toBe(
      401,
    );
    const answer = await post(body, signMembershipRequest('a key of the tests', 'test', body));
    expect([answer.status, await answer.text()]).toEqual([409, 'one node at a time\n']);
    expect((await post('{', signMembershipRequest('a key of the tests', 'test', '{'))).status).toBe(400);
    const other = join(where.folder, 'other.json');
    writeFileSync(
      other,
      readFileSync(file(0), 'utf8').replace('a key of the tests', 'another key of the tests'),
    );
    const refused = await synod('reconfigure', 'remove', 'n3', '--config', other);
    expect(refusal(refused)).toContain('expected the key of the running cluster');
    expect(runtime('n1').status().members).toMatchObject({ since: 0, voters: [...FIRST] });
  });

  test('adds a fourth node once it has caught up, then removes an original node', async () => {
    for (let number = 0; number < 25; number++)
      expect(await ask('n1', { op: 'set', key: `k${number}`, value: `${number}` })).toEqual({
        replies: [{ ok: true }],
      });
    await start(3);
    expect(runtime('n4').status()).toMatchObject({ part: 'listens', leader: null });
    const added = await synod('reconfigure', 'add', where.newcomer, '--config', file(0));
    expect(added).toEqual({ status: 0, stdout: '✓ n4 is a voter; voters: n1, n2, n3, n4\n', stderr: '' });
    expect(runtime('n4').status()).toMatchObject({ part: 'votes', keys: 25 });
    const again = await synod('reconfigure', 'add', where.newcomer, '--config', file(0));
    expect(again.stdout).toBe('✓ n4 is already a voter; voters: n1, n2, n3, n4\n');
    const moved = where.newcomer.replace(/=[^,]+/, '=127.0.0.1:1');
    expect(refusal(await synod('reconfigure', 'add', moved, '--config', file(0)))).toMatch(
      /^n4 is already a member with the peer address .*, not 127.0.0.1:1:/,
    );
    const leader = runtime('n4').status().leader as string;
    const gone = leader === 'n4' ? 'n1' : leader;
    const stays = ['n1', 'n2', 'n3', 'n4'].filter((id) => id !== gone);
    // Any configuration will do: the nodes report the other members.
    const asked = ['--config', file(stays[0] === 'n1' ? 1 : 0), '--json'];
    const removed = await synod('reconfigure', 'remove', gone, ...asked);
    expect(JSON.parse(removed.stdout)).toEqual({
      verdict: 'in force',
      text: `${gone} is removed: it can be stopped, and its data is not needed`,
      voters: stays,
      nodes: stays,
    });
    expect(runtime(gone).status().part).toBe('removed');
    await vi.waitUntil(() => stays.some((id) => runtime(id).status().leads), 20_000);
    const { stdout } = await synod('status', '--config', file(0));
    expect(stdout).toMatch(new RegExp(`^${gone}  removed`, 'm'));
    await nodes.get(gone)?.stop();
    nodes.delete(gone);
    // The remaining nodes serve without the removed node.
    for (const id of stays) {
      const client = createClient({ url: `redis://${runtime(id).status().members.nodes[id]?.client}` });
      await client.connect();
      await vi.waitUntil(async () => (await client.dbSize().catch(() => null)) === 25, 20_000);
      await client.close();
    }
    await vi.waitUntil(async () => (await synod('status', '--config', file(3))).status === 0, 20_000);
    expect(await ask('n4', { op: 'get', key: 'k7' }, { op: 'get', key: 'k24' })).toEqual({
      replies: ['7', '24'],
    });
    const named = await synod(
      'reconfigure',
      'add',
      `${gone}=${where.newcomer.slice(3)}`,
      '--config',
      file(3),
    );
    expect(named.status).not.toBe(0);
  });
});
