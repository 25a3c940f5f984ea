/** Batching and long replies: every request gets its reply, and no batch of replies exceeds the limit. */

import { describe, expect, test } from 'vitest';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { decodeCommand } from '../../../../spec/multi-paxos/state-machine.ts';
import { MAX_REPLY_BYTES, type StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { decodeReplies, encodeCommands } from '../../../src/key-value/machine/encoding.ts';
import { replyLengths, store } from '../../../src/key-value/machine/machine.ts';
import type { StoreReply } from '../../../src/key-value/machine/reply.ts';
import { STRING_OVERHEAD_BYTES } from '../../../src/key-value/machine/sizes.ts';
import { storeBatches } from '../../../src/key-value/node/formats.ts';
import type { RequestRefusal, RequestResult } from '../../../src/key-value/node/request-failure.ts';
import { clusterActors } from '../../../src/node/runtime/actors.ts';
import { RequestBatcher } from '../../../src/node/runtime/request-batcher.ts';
import { Settings } from '../../../src/node/runtime/settings.ts';

const MIB = 2 ** 20;
const UNLIMITED = { inFlightBytes: Infinity, findRefusal: () => undefined };
const value = 'x'.repeat(MIB - 1);
const get: StoreCommand = { op: 'get', key: 'big' };
const mget = (times: number): StoreCommand => ({ op: 'mget', keys: Array(times).fill('big') });
const { state } = store.apply(null, encodeCommands([{ op: 'set', key: 'big', value }]));

describe('a command of the log', () => {
  test('takes effect even if some of its replies are too long to return', () => {
    const set: StoreCommand = { op: 'set', key: 'small', value: '1' };
    const commands = [
      set,
      mget(600),
      ...Array<StoreCommand>(600).fill(get),
      { ...set, value: '2', get: true },
    ];
    const effect = store.apply(state, encodeCommands(commands as StoreCommand[]));
    const [done, refused, ...rest] = decodeReplies(effect.reply);
    expect(done).toEqual({ ok: true });
    expect(refused).toEqual({ error: 'ERR a reply of 629145000 bytes; at most 16777216' });
    expect(rest.filter((reply) => reply === value)).toHaveLength(32);
    expect(rest[32]).toEqual({ error: expect.stringMatching(/^ERR this reply is left out/) });
    expect(rest.at(-1)).toBe('1');
    expect(store.query?.(effect.state, encodeCommands([{ op: 'get', key: 'small' }]))).toBe('["2"]');
  });

  test('has replies of the predicted length', () => {
    const set: StoreCommand = { op: 'set', key: 'new', value: '123', get: true };
    const commands = [get, set, set, mget(2), { op: 'get', key: 'none' } as const, mget(600)];
    expect(replyLengths(state, commands)).toEqual([MIB - 1, 0, 3, 2 * (MIB - 1), 0, 0]);
  });
});

const NUMBERING = { starts: 1, nonce: 0, findUsedNumber: () => 0 };

/** A gateway whose reads are answered by a replica that has applied everything. */
function gatewayOn(replica: typeof state) {
  const messages: LogMessage[] = [];
  const lengths: number[] = [];
  const clock = { now: () => 0, after: () => () => {} };
  const send = (sent: readonly LogMessage[]) => void messages.push(...sent);
  const gateway = new RequestBatcher<StoreCommand, StoreReply, RequestRefusal>({
    format: storeBatches,
    actors: clusterActors('n1', ['n1']),
    settings: Settings.parse({}),
    clock,
    send,
    ...NUMBERING,
    ...UNLIMITED,
  });
  const settle = () => {
    for (gateway.sendBatches(); messages.length > 0; gateway.sendBatches()) {
      const message = messages.shift();
      if (message?.type !== 'read') throw new Error(`${message?.type}: no read`);
      const reply = store.query?.(replica, message.query) ?? '';
      lengths.push(reply.length);
      gateway.receive({ type: 'reply', from: 'r1', to: [message.from], number: message.number, reply });
    }
  };
  return { gateway, lengths, settle };
}

describe('a gateway', () => {
  test('splits concurrent reads of a long value into batches, and replies to all of them', () => {
    const { gateway, lengths, settle } = gatewayOn(state);
    const answers: RequestResult[] = [];
    for (let at = 0; at < 40; at++) gateway.execute([get], (answer) => answers.push(answer));
    settle();
    expect(answers.filter((answer) => 'replies' in answer && answer.replies[0] === value)).toHaveLength(40);
    expect(Math.max(...lengths)).toBeLessThan(1.1 * MAX_REPLY_BYTES);
    expect(gateway.backlog).toEqual({ commands: 0, bytes: 0 });
  });

  test('holds back a few requests while a larger batch is in progress', () => {
    const sent: LogMessage[] = [];
    const clock = { now: () => 0, after: () => () => {} };
    const cast = clusterActors('n1', ['n1']);
    const gateway = new RequestBatcher<StoreCommand, StoreReply, RequestRefusal>({
      format: storeBatches,
      actors: cast,
      settings: Settings.parse({}),
      clock,
      send: (more) => void sent.push(...more),
      ...NUMBERING,
      ...UNLIMITED,
    });
    const arrive = (requests: number) => {
      for (let at = 0; at < requests; at++) gateway.execute([{ op: 'incr', key: 'n' }], () => {});
      gateway.sendBatches();
      return sent.splice(0).map((each) => (each.type === 'request' ? each : expect.fail(each.type)));
    };
    const [first] = arrive(3);
    expect(arrive(2)).toEqual([]);
    const command = decodeCommand(first?.value ?? '');
    if (!command) throw new Error('no command');
    const { client, number } = command;
    gateway.receive({ type: 'reply', from: 'r1', to: [client], number, reply: '[1,2,3]' });
    expect(arrive(0)).toHaveLength(1);
    expect(arrive(2)).toHaveLength(1);
  });

  test('counts the values in conditions towards its load in bytes', () => {
    const { gateway } = gatewayOn(state);
    gateway.execute([{ op: 'remove', key: 'k', if: { equals: 'four' } }], () => {});
    gateway.execute([{ op: 'put', key: 'k', value: 'v', if: { differs: 'four' } }], () => {});
    expect(gateway.backlog).toEqual({ commands: 2, bytes: 5 + 6 + 5 * STRING_OVERHEAD_BYTES });
  });

  test('replies to as many commands of a request as fit, and leaves the rest to the caller', () => {
    const { gateway, settle } = gatewayOn(state);
    const counts: number[] = [];
    const ask = (commands: readonly StoreCommand[]) =>
      gateway.execute(commands, (answer) => {
        const count = 'replies' in answer ? answer.replies.length : Number.NaN;
        counts.push(count);
        if (count < commands.length) ask(commands.slice(count));
      });
    ask([...Array<StoreCommand>(20).fill(get), mget(16), get]);
    settle();
    expect(counts).toEqual([16, 4, 1, 1]);
  });
});
