/** What the commands of the store believe of the responses to `/status`. Scripted HTTP servers play the nodes. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { synod, temporaryFile, temporaryFolder } from '../../../test/cli/run.ts';
import { freePorts } from '../../../test/ports.ts';

const NAMES = ['n1', 'n2', 'n3'];

/** Returns the status of a node in the form of 0.10.0, whose `connected` lists the outgoing connections. */
function statusOf(id: string, voters = NAMES, since = 0, fields: object = {}): object {
  const nodes = Object.fromEntries(voters.map((voter) => [voter, null]));
  return {
    cluster: 'ours',
    id,
    leader: 'n1',
    leads: id === 'n1',
    part: voters.includes(id) ? 'votes' : 'listens',
    members: { voters, nodes, since, from: since, inForce: true },
    connected: voters.filter((voter) => voter !== id),
    applied: 100,
    stored: 100,
    clients: { open: 0 },
    ...fields,
  };
}

/**
 * @param respond returns a node's response to `/status`, or undefined to drop the request
 * @param withOtherKey the nodes that refuse the key of the commands
 * @param listed the nodes in the configuration file
 */
async function startNodes(
  respond: (id: string) => unknown,
  withOtherKey: readonly string[] = [],
  listed = NAMES,
) {
  const ports = await freePorts(NAMES.length);
  const changes: unknown[] = [];
  const nodes: Record<string, object> = {};
  for (const [index, id] of NAMES.entries()) {
    const server = createServer(async (request, response) => {
      const change = request.method === 'POST' && JSON.parse(await text(request));
      if (request.url !== '/status' && withOtherKey.includes(id)) response.statusCode = 401;
      else if (change.voters) changes.push(change);
      const body = request.method === 'POST' ? 'asked for' : respond(id);
      if (body === undefined) response.destroy();
      else response.end(JSON.stringify(body));
    });
    await once(server.listen(ports[index], '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    nodes[id] = { peer: `${id}.invalid:1`, client: `${id}.invalid:2`, http: `127.0.0.1:${ports[index]}` };
  }
  const file = temporaryFile('n1.json', {
    cluster: 'ours',
    node: 'n1',
    data: 'n1',
    key: 'k'.repeat(16),
    nodes: Object.fromEntries(listed.map((id) => [id, nodes[id]])),
  });
  return {
    changes,
    nodes,
    run: (command: string, ...files: string[]) => synod(...command.split(' '), ...files, '--config', file),
  };
}

test('a link counts only if both of its nodes report it', async () => {
  const { run, changes } = await startNodes((id) =>
    statusOf(id, NAMES, 0, id === 'n3' ? { connected: ['n2'] } : {}),
  );
  expect(await run('status')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(
      'no further failure is tolerated: the link between n1 and n3 does not work',
    ),
  });
  expect(await run('reconfigure remove n2')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(
      'n3 runs, but the link between n1 and n3 does not work in both directions',
    ),
  });
  expect(changes).toEqual([]);
});

test.each([
  [
    'a node of another cluster',
    statusOf('n3', ['n3'], 50, { cluster: 'theirs' }),
    'is n3 of cluster theirs, not n3 of cluster ours',
  ],
  ['another node of this cluster', statusOf('n2'), 'is n2 of cluster ours, not n3 of cluster ours'],
  ['another service', { status: 'ok' }, 'is no node of Synod'],
  ['a service that responds with null', null, 'is no node of Synod'],
])('%s at the address of a lost member is not taken for that member', async (_name, stranger, problem) => {
  const { run, changes } = await startNodes((id) => {
    if (id === 'n3') return stranger;
    const connected = [id === 'n1' ? 'n2' : 'n1'];
    return changes.length > 0 ? statusOf(id, ['n1', 'n2'], 10) : statusOf(id, NAMES, 0, { connected });
  });
  expect(await run('status')).toMatchObject({ status: 1, stdout: expect.stringContaining(problem) });
  expect(await run('reconfigure remove n3')).toMatchObject({ status: 0 });
  expect(changes).toMatchObject([{ voters: ['n1', 'n2'], after: 0 }]);
});

test.each([[['n3']], [['n1', 'n2']], [NAMES]])(
  'if %j refuse the key, a node of a cluster with the same name is noticed',
  async (refusing) => {
    const { run } = await startNodes((id) => {
      if (id === 'n3') return statusOf(id, NAMES, 50);
      return statusOf(id, NAMES, 0, { connected: [id === 'n1' ? 'n2' : 'n1'] });
    }, refusing);
    expect((await run('status')).stdout).toContain('has a different "key"');
  },
);

test('the key of a member that only the log lists is tested too', async () => {
  const { run, nodes } = await startNodes(
    (id): object => {
      if (id === 'n3') return statusOf(id, ['n3'], 50);
      const members = { voters: NAMES, nodes, since: 10, from: 10, inForce: true };
      return statusOf(id, NAMES, 10, { members, connected: [id === 'n1' ? 'n2' : 'n1'] });
    },
    ['n3'],
    ['n1', 'n2'],
  );
  const { stdout } = await run('status');
  expect(stdout).toContain('has a different "key"');
  expect(stdout).toContain('serving, no further failure is tolerated');
});

test.each([
  ['another name', { cluster: 'theirs' }, 1],
  ['another delay of changes', { changesAfter: 8 }, 1],
  ['a store of its own', { leader: 'n3', leads: true, serving: true }, 1],
  ['nothing unusual', { leader: null }, 0],
])('status judges a listed node that is no member, and has %s', async (_name, fields, status) => {
  const { run } = await startNodes((id) =>
    id === 'n3' ? statusOf(id, ['n1'], 0, fields) : statusOf(id, ['n1', 'n2'], 10),
  );
  const result = await run('status');
  expect([result.status, result.stdout.includes('n3 belongs to another cluster than n1')]).toEqual([
    status,
    status === 1,
  ]);
});

test('a backup with a mistyped key is refused, although one stale node has that key', async () => {
  const { run } = await startNodes(
    (id) => statusOf(id, NAMES, 0, id === 'n3' ? { connected: [], applied: 1 } : {}),
    ['n1', 'n2'],
  );
  expect(await run('backup', join(temporaryFolder(), 'backup'))).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('expected the key of the running cluster'),
  });
});

test('a command that meets only strangers says so when it times out', async () => {
  const { run } = await startNodes((id) => statusOf(id, NAMES, 0, { cluster: 'theirs' }));
  expect(await run('reconfigure remove n3 --timeout 1')).toMatchObject({
    status: 3,
    stdout: expect.stringContaining('is n1 of cluster theirs, not n1 of cluster ours'),
  });
});

const notJoined = statusOf('n3', ['n1', 'n2'], 0, { leader: null, connected: [] });
const cutOff = statusOf('n3', NAMES, 0, { leader: null, connected: [] });

test.each([
  ['has not joined', 'at the start', notJoined],
  ['has not joined', 'after the request', notJoined],
  ['has missed a change', 'at the start', cutOff],
  ['has missed a change', 'after the request', cutOff],
])('a change succeeds although only a node that %s responds for a while %s', async (_node, when, stale) => {
  let requestsToDrop = 4;
  const { run, changes } = await startNodes((id) => {
    if (id === 'n3') return stale;
    const isRequested = changes.length > 0;
    if ((isRequested || when === 'at the start') && requestsToDrop-- > 0) return undefined;
    return isRequested ? statusOf(id, ['n1'], 20) : statusOf(id, ['n1', 'n2'], 10);
  });
  expect(await run('reconfigure remove n2')).toMatchObject({ status: 0 });
  expect(changes.at(-1)).toMatchObject({ voters: ['n1'], after: 10 });
});

test("somebody else's change is still reported as concurrent", async () => {
  const { run, changes } = await startNodes((id) =>
    changes.length > 0 ? statusOf(id, ['n1', 'n2'], 10) : statusOf(id),
  );
  expect(await run('reconfigure remove n2')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('the nodes were changed concurrently'),
  });
});
