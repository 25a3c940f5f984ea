/**
 * A real node and a real Redis server get the same requests, and have to give the same replies. The test needs
 * `redis-server` 7.0 or later on the PATH.
 */

import type { NetConnectOpts } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { budget } from '../../../../test/budget.ts';
import { needsTool } from '../../../../test/needs.ts';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { nodes } from '../node/running.ts';
import { Client, isErrorReply, type Reply, type Request } from './client.ts';
import { RELEASE, RENEW } from './lock-scripts.ts';
import { CONNECTIONS, KEYS, randomSessions, type Step } from './random-sessions.ts';
import { startRedis } from './redis-server.ts';

/**
 * The intended differences, as in store/docs/design.md. Random sessions avoid them. Each has requests whose last reply
 * differs, and that reply of the store.
 */
const INTENDED_DIFFERENCES: readonly (readonly [string, readonly string[], RegExp])[] = [
  ['other commands', ['LPUSH list x'], /^-ERR unknown command/],
  ['other scripts', ['EVAL return(1) 0'], /^-ERR this script is not supported/],
  ['other databases', ['SELECT 1'], /^-ERR DB index/],
  ['other databases in a transaction', ['MULTI', 'SELECT 1', 'SET a 1', 'EXEC'], /^-EXECABORT/],
  ['GT and LT of EXPIRE', ['EXPIRE a 10 GT'], /^-ERR the option GT/],
  ['long keys', [`GET ${'k'.repeat(16_385)}`], /^-ERR a key of/],
  ['long patterns', [`SCAN 0 MATCH ${'k'.repeat(1025)}`], /^-ERR a pattern of/],
  ['times of 2^53 ms or more', [`SET a 1 PX ${2 ** 53}`], /^-ERR invalid expire time/],
  ['cursors that the store never returns', [`SCAN ${2 ** 32}`], /^-ERR invalid cursor/],
  [
    'connection settings in a transaction that is not executed',
    ['WATCH a', 'SET a 1', 'MULTI', 'CLIENT SETNAME x', 'EXEC', 'CLIENT GETNAME'],
    /^\$x$/,
  ],
];

/** Errors whose wording varies between versions of Redis, too: only their first word is compared. */
const FREELY_WORDED = /^-ERR unknown command|^-EXECABORT| script: |^-ERR Unsupported option/;

/** One server, with the connections of a session and one more for the test's own requests. */
class Side {
  private readonly address: NetConnectOpts;
  private readonly clients: Client[];
  readonly control: Client;

  constructor(address: NetConnectOpts) {
    this.address = address;
    this.clients = Array.from({ length: CONNECTIONS }, () => new Client(address));
    this.control = new Client(address);
  }

  async reset(): Promise<void> {
    await this.control.pipeline([
      ['DEL', ...KEYS, 'surplus', 'list'],
      ['SCRIPT', 'FLUSH'],
      ['SCRIPT', 'LOAD', RELEASE],
      ['SCRIPT', 'LOAD', RENEW],
    ]);
    // The last connection speaks version 3 of the protocol.
    await this.clients.at(-1)?.send('HELLO', '3');
  }

  async run(step: Step): Promise<Reply[]> {
    switch (step.kind) {
      case 'send':
        return this.clients[step.connection]!.pipeline(step.requests);
      case 'reconnect':
        this.clients[step.connection]?.close();
        this.clients[step.connection] = new Client(this.address);
        return [];
      case 'scan':
        return [await this.control.scanAll(...step.options)];
      case 'expire': {
        const reply = await this.control.send('PEXPIRE', step.key, '1');
        const isGone = async () => (await this.control.send('EXISTS', step.key)) === ':0';
        await vi.waitUntil(isGone, { timeout: 60_000, interval: 5 });
        return [reply];
      }
    }
  }

  close(): void {
    for (const client of [...this.clients, this.control]) client.close();
  }
}

/** `slackMs` is the difference that two remaining times may have, since the servers get a request at different times. */
function isSameReply(ours: Reply, theirs: Reply, slackMs: number): boolean {
  if (typeof ours !== 'string' && typeof theirs !== 'string')
    return (
      ours.length === theirs.length && ours.every((item, index) => isSameReply(item, theirs[index]!, slackMs))
    );
  if (isErrorReply(ours) && isErrorReply(theirs) && FREELY_WORDED.test(theirs))
    return ours.split(' ')[0] === theirs.split(' ')[0];
  // In these sessions, only remaining times have between 4 and 13 digits. Those in seconds have at most 6, or 10.
  const [our, their] = [ours, theirs].map((reply) => /^:(\d{4,13})$/.exec(String(reply))?.[1]);
  if (our === undefined || their === undefined) return isDeepStrictEqual(ours, theirs);
  const slack = their.length <= 6 ? slackMs / 1000 + 1 : slackMs;
  return Math.abs(Number(our) - Number(their)) <= slack;
}

async function startBoth() {
  const cluster = await nodes(1);
  const node = await cluster.start('n1', true);
  await cluster.agree('n1');
  const store = { host: '127.0.0.1', port: Number(cluster.configOf('n1').nodes['n1']?.client.split(':')[1]) };
  const redis = await startRedis();
  const seen = new Set<string>();
  let compared = 0;

  /** Runs a session on both servers, then reads all keys. Returns the first difference. */
  async function findDifference(steps: readonly Step[]) {
    const sides = [new Side(store), new Side(redis)];
    const started = performance.now();
    const readAll: Step = {
      kind: 'send',
      connection: 0,
      requests: [['MGET', ...KEYS], ...KEYS.map((key) => ['TTL', key])],
    };
    try {
      await Promise.all(sides.map((side) => side.reset()));
      for (const step of [...steps, { kind: 'reconnect', connection: 0 } as const, readAll]) {
        const [ours = [], theirs = []] = await Promise.all(sides.map((side) => side.run(step)));
        if (!isSameReply(ours, theirs, performance.now() - started + 10)) return { step, ours, theirs };
        compared += theirs.length;
        for (const reply of theirs) if (typeof reply === 'string') seen.add(reply.split(' ')[0] as string);
      }
      return undefined;
    } finally {
      for (const side of sides) side.close();
    }
  }

  const probe = new Client(redis);
  const hasComparisons = (await probe.send('DELEX', 'a')) === ':0';
  probe.close();
  return { node, findDifference, sessions: randomSessions(hasComparisons), seen, compared: () => compared };
}

const send = (connection: number, ...requests: (string | Request)[]): Step => ({
  kind: 'send',
  connection,
  requests: requests.map((request) => (typeof request === 'string' ? request.split(' ') : request)),
});

describe('compared with a Redis server', needsTool('redis-server'), () => {
  test('random sessions get the same replies', async () => {
    const { findDifference, sessions, seen, compared } = await startBoth();
    const numRuns = budget({ ci: 60, night: 1000 });
    await fc.assert(
      fc.property(sessions, async (steps) => {
        const difference = await findDifference(steps);
        if (difference) throw new Error(JSON.stringify(difference));
      }),
      { numRuns },
    );
    expect(compared()).toBeGreaterThan(30 * numRuns);
    expect([...seen]).toEqual(expect.arrayContaining(['nil*', 'nil_', '-EXECABORT', '-NOSCRIPT', '+QUEUED']));
  });

  test('sessions that once differed get the same replies', async () => {
    const { findDifference } = await startBoth();
    const commit = send(0, 'MULTI', 'SET a 90', 'EXEC');
    const sessions: Step[][] = [
      [send(0, 'SET a 100', 'WATCH a'), send(1, 'INCRBY a 50'), send(0, 'WATCH a b'), commit],
      [send(0, 'SET a 100', 'WATCH a'), { kind: 'expire', key: 'a' }, send(0, 'WATCH a'), commit],
      [send(0, ['SET', 'a', ''], ['EVAL', RELEASE, '1', 'a'], ['EVAL', RENEW, '1', 'a'])],
      [send(0, 'SET a 1 EX 10000 EX 20000', 'SET b 1 EX x EX 20000', 'SET b 1 EX x NX XX')],
      [send(0, 'MSET a 1 b 1', 'SET a 2 EXAT 1', 'SET b 2 PXAT 1 GET')],
    ];
    for (const steps of sessions) expect(await findDifference(steps)).toBeUndefined();
  });

  test('each intended difference still occurs, with the expected reply', async () => {
    const { findDifference } = await startBoth();
    for (const [name, requests, reply] of INTENDED_DIFFERENCES)
      expect((await findDifference([send(0, ...requests)]))?.ours.at(-1), name).toMatch(reply);
  });

  const FAULTS: Readonly<Record<string, (command: StoreCommand) => StoreCommand>> = {
    'EXEC ignores a changed key': (command) =>
      command.op === 'unwatch' ? { ...command, guards: 0 } : command,
    'an expiry is a tenth too late': (command) =>
      command.op === 'put' && typeof command.lasts === 'number'
        ? { ...command, lasts: Math.round(command.lasts * 1.1) }
        : command,
    'a release does not compare': (command) =>
      command.op === 'remove' ? { ...command, if: 'present' } : command,
  };

  test.each(Object.entries(FAULTS))('random sessions find a planted fault: %s', async (_name, distort) => {
    const { node, findDifference, sessions } = await startBoth();
    const execute = node.runtime.execute.bind(node.runtime);
    node.runtime.execute = (commands, done) => execute(commands.map(distort), done);
    let revealing: Step[] | undefined;
    for (const steps of await fc.sample(sessions, { seed: 1, numRuns: 120 }))
      if (!revealing && (await findDifference(steps))) revealing = steps;
    expect(revealing).toBeDefined();
    node.runtime.execute = execute;
    expect(await findDifference(revealing ?? [])).toBeUndefined();
  });
});
