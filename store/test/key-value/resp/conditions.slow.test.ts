/** Every command of the server's table, alone, in a pipeline and in a transaction, in every condition of a node. */
import { describe, expect, test } from 'vitest';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import type { Settings } from '../../../src/node/runtime/settings.ts';
import { Cluster, set } from '../node/cluster.ts';
import { type Client, isErrorReply, type Reply, type Request } from './client.ts';
import { EXTEND, RELEASE, RENEW, sha1 } from './lock-scripts.ts';
import { executeOn, type SimulatedServer, serveNode } from './simulated-server.ts';

/**
 * What a request needs from the store. `local`: nothing. `keeps`: it reads, deletes or renews. `grows`: it needs
 * room.
 */
interface Example {
  readonly words: Request;
  readonly needs: 'local' | 'keeps' | 'grows';
}

const split = (request: string | Request): Request =>
  typeof request === 'string' ? request.split(' ') : request;
const examples = (needs: Example['needs'], ...requests: (string | Request)[]): Example[] =>
  requests.map((request) => ({ words: split(request), needs }));

/** Before each case, the key `k` has the value 5 and an expiry. */
const EXAMPLES: readonly Example[] = [
  ...examples('local', 'PING', 'ECHO a', 'AUTH default a', 'HELLO 3', 'CLIENT SETNAME a', 'INFO', 'COMMAND'),
  ...examples('local', 'SELECT 0', 'UNWATCH', ['SCRIPT', 'LOAD', RELEASE]),
  ...examples('keeps', 'GET k', 'MGET k none', 'EXISTS k', 'DEL k', 'UNLINK k', 'DELEX k'),
  ...examples('keeps', 'DBSIZE'),
  ...examples('keeps', 'TTL k', 'PTTL k', 'TTL none', 'DELEX k IFEQ 5', 'DELIFEQ k 5', 'PERSIST k'),
  ...examples('keeps', 'EXPIRE k 9000', 'PEXPIRE k 9000000', 'SET k 5 IFEQ 5 PX 9000000'),
  ...examples('keeps', ['EVAL', RENEW, '1', 'k', '5', '9000000'], ['EVALSHA', sha1(RELEASE), '1', 'k', '5']),
  ...examples('keeps', ['EVAL', EXTEND, '1', 'k', '5', '9000000', '0']),
  ...examples('keeps', 'SCAN 0', 'SCAN 0 MATCH k* COUNT 100'),
  ...examples('grows', 'SET k 6', 'SET k 6 GET', 'SETNX new 6', 'MSET k 6 new 7', 'INCR k'),
  ...examples('grows', 'INCRBY k 2', 'DECR k', 'DECRBY k 2'),
  ...examples('grows', 'SETEX k 9000 6', 'PSETEX k 9000000 6', 'SET new 6 NX PX 9000000', 'SET k 55 IFEQ 5'),
];

/** These commands are not queued in a transaction, so they have no examples: `FORMS` sends them. */
const CONTROL_COMMANDS = ['discard', 'exec', 'multi', 'quit', 'watch'];

const [WRITE] = examples('grows', 'INCR other') as [Example];
const [READ] = examples('keeps', 'GET k') as [Example];
const [TTL] = examples('keeps', 'TTL k') as [Example];
const [WATCH] = examples('keeps', 'WATCH k') as [Example];

/** Requests that are sent in one piece. A nested list is a transaction. */
type Form = (example: Example) => readonly (Example | readonly Example[])[];
const FORMS: Readonly<Record<string, Form>> = {
  alone: (example) => [example],
  'in a pipeline': (example) => [WRITE, example, READ],
  'in a transaction': (example) => [[example]],
  'in a transaction with a write': (example) => [[WRITE, example, TTL], READ],
  'in a watched transaction': (example) => [WATCH, [example, READ]],
};

interface Condition {
  readonly start: () => Promise<{ server: SimulatedServer; reset?: () => void | Promise<void> }>;
  /** The error that a request has to get, if any. */
  readonly errorFor: (example: Example) => RegExp | undefined;
}

/** With explicit roles, the cluster does not check its trace afterwards, which would take most of the time. */
const createCluster = (size: number, settings: Partial<Settings> = {}) =>
  new Cluster(size, settings, 1, nodeRoles);

const ROOM_BYTES = 20_000;

async function startWithKey(isFull: boolean) {
  const cluster = createCluster(1);
  cluster.room = ROOM_BYTES;
  await cluster.startAll();
  const reset = () => {
    cluster.ask('n1', { op: 'del', keys: ['ballast', 'new', 'other'] });
    const ballast = set('ballast', isFull ? 'x'.repeat(ROOM_BYTES) : '');
    cluster.ask('n1', { op: 'put', key: 'k', value: '5', lasts: 5_000_000 }, ballast);
  };
  return { cluster, server: await serveNode(cluster, 'n1'), reset };
}

const unlessLocal = (error: RegExp) => (example: Example) => (example.needs === 'local' ? undefined : error);

const CONDITIONS: Readonly<Record<string, Condition>> = {
  healthy: { start: () => startWithKey(false), errorFor: () => undefined },
  full: {
    start: () => startWithKey(true),
    errorFor: ({ needs }) => (needs === 'grows' ? /^-OOM / : undefined),
  },
  leaderless: {
    async start() {
      const cluster = createCluster(3, { timeout: 20 });
      await cluster.start('n1');
      return { server: await serveNode(cluster, 'n1') };
    },
    errorFor: unlessLocal(/^-(TRYAGAIN|UNKNOWN) /),
  },
  'stopping while a request is in progress': {
    async start() {
      const cluster = createCluster(3);
      const server = await serveNode(cluster, 'n1', {
        execute(commands, done) {
          cluster.node('n1').execute(commands, done);
          cluster.advance(1);
          cluster.node('n1').stop();
        },
      });
      await cluster.start('n1');
      const reset = async () => {
        cluster.crash('n1');
        await cluster.start('n1');
      };
      return { server, reset };
    },
    errorFor: unlessLocal(/^-(TRYAGAIN|UNKNOWN) /),
  },
};

/** Sends a form, and returns one reply for each of its parts: for a transaction, the reply to EXEC. */
async function sendForm(client: Client, parts: ReturnType<Form>): Promise<Reply[]> {
  const groups = parts.map((part): Request[] =>
    'words' in part ? [part.words] : [['MULTI'], ...part.map(({ words }) => words), ['EXEC']],
  );
  const replies = await client.pipeline(groups.flat());
  return groups.map((group) => replies.splice(0, group.length).at(-1) as Reply);
}

/** The name and the arity of every command that the server has. */
async function readCommandTable(server: SimulatedServer): Promise<{ name: string; arity: number }[]> {
  const table = (await server.connect().send('COMMAND')) as readonly (readonly string[])[];
  return table.map(([name = '', arity = '']) => ({ name: name.slice(1), arity: Number(arity.slice(1)) }));
}

test('every command of the table has an example', async () => {
  const table = await readCommandTable((await startWithKey(false)).server);
  const covered = new Set([...CONTROL_COMMANDS, ...EXAMPLES.map(({ words }) => words[0]?.toLowerCase())]);
  expect([...covered].sort()).toEqual(table.map(({ name }) => name).sort());
});

describe.each(Object.entries(CONDITIONS))('on a node that is %s', (_name, { start, errorFor }) => {
  test.each(Object.entries(FORMS))(
    'each command %s succeeds or gets the right error',
    async (_form, form) => {
      const { server, reset } = await start();
      await server.connect().send('SCRIPT', 'LOAD', RELEASE);
      for (const example of EXAMPLES) {
        await reset?.();
        const client = server.connect();
        const parts = form(example);
        const replies = await sendForm(client, parts);
        for (const [index, part] of parts.entries()) {
          const error = [part].flat().map(errorFor).find(Boolean);
          const reply = replies[index] as Reply;
          const label = `${example.words.join(' ')}, reply ${index}: ${JSON.stringify(reply).slice(0, 200)}`;
          if (error) expect(reply, label).toMatch(error);
          else expect([reply].flat().filter(isErrorReply), label).toEqual([]);
          if (!error && !('words' in part)) expect(reply, label).toHaveLength(part.length);
        }
        expect(await client.pipeline([['DISCARD'], ['UNWATCH'], ['QUIT']])).toEqual([
          '-ERR DISCARD without MULTI',
          '+OK',
          '+OK',
        ]);
      }
      expect(server.warnings).toEqual([]);
    },
  );

  test('each command with odd arguments gets a valid reply, in every form', async () => {
    const { server, reset } = await start();
    const table = (await readCommandTable(server)).filter(({ name }) => name !== 'quit');
    for (const { name, arity } of table) {
      await reset?.();
      const client = server.connect();
      const requests = [-1, 0, 1].flatMap((surplus) =>
        ['k', '0', '\xff\r\n'].map((word): Request => {
          const length = Math.max(0, Math.abs(arity) - 1 + surplus);
          return [name, ...Array<string>(length).fill(word)];
        }),
      );
      // The client rejects a malformed, missing or surplus reply.
      for (const form of Object.values(FORMS))
        await sendForm(
          client,
          requests.flatMap((words) => form({ words, needs: 'local' })),
        );
      expect((await client.pipeline([['DISCARD'], ['PING']]))[1], name).toBe('+PONG');
      client.close();
    }
    expect(server.warnings).toEqual([]);
  });
});

test('a full store executes the other requests of a pipeline once, and nothing of a refused transaction', async () => {
  const { cluster, server, reset } = await startWithKey(true);
  reset();
  const oom = expect.stringMatching(/^-OOM /);
  const client = server.connect();
  const transaction = ['WATCH k', 'MULTI', 'DEL k', 'INCR hits', 'TTL hits', 'EXEC'];
  expect((await client.pipeline(transaction.map(split))).at(-1)).toEqual(oom);
  expect(cluster.node('n1').states().replica.machine).toMatchObject({ watches: null });
  expect(await client.pipeline(['INCR hits', 'GET k', 'DEL k k', 'GET k'].map(split))).toEqual([
    oom,
    '$5',
    ':1',
    'nil$',
  ]);
  expect(await client.send('DEL', 'ballast')).toBe(':1');
  expect(await client.send('INCR', 'hits')).toBe(':1');
});

test.each([
  ['parsing a request', ['INFO']],
  ['formatting a reply', ['TTL', 'k']],
])('a defect in %s closes that connection, and the node continues', async (_step, words) => {
  const cluster = createCluster(1);
  await cluster.startAll();
  const server = await serveNode(cluster, 'n1', {
    info: () => {
      throw new TypeError('a planted defect');
    },
    // A number is no valid reply to `lease-of`.
    execute: (commands, done) =>
      executeOn(cluster, 'n1', commands, (answer) =>
        done(commands[0]?.op === 'lease-of' ? { replies: [7] } : answer),
      ),
  });
  const other = server.connect();
  expect(await other.send('INCR', 'n')).toBe(':1');
  await expect(server.connect().send(...words)).rejects.toThrow(/closed|ECONNRESET/);
  expect(await other.send('INCR', 'n')).toBe(':2');
  expect(server.warnings).toEqual([expect.stringMatching(/because of a defect.*TypeError/)]);
});
