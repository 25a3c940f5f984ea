/** The adapters that the guide offers for servers that rely on TCP or on several files. */
import { expect, test } from 'vitest';
import { inputs, model } from '../../examples/typescript-servers/counter.ts';
import { openFiles } from '../../examples/typescript-servers/files.ts';
import { withOrderedLinks } from '../../examples/typescript-servers/ordered-links.ts';
import { startRaft } from '../../examples/typescript-servers/raft-service.ts';
import { assertService } from '../../src/index.ts';
import { budget } from '../budget.ts';
import { type Any, createCounter, failureOf, findViolation } from './services.ts';

const runs = budget({ ci: 40, night: 1000 });

/** A Raft server that counts its starts, numbers its messages, and throws at one that is repeated, early or late. */
async function startNumbering(host: Any) {
  const open = openFiles(host.disk);
  const starts = Number(open('starts').read()) + 1;
  open('starts').replace(`${starts}`);
  await host.disk.sync();
  const [sent, received] = [new Map(), new Map()];
  const send = (to: string, message: unknown) => {
    sent.set(to, (sent.get(to) ?? 0) + 1);
    host.send(to, { message, number: starts * 1e6 + sent.get(to) });
  };
  const server: Any = await startRaft({ ...host, send, disk: open('raft') });
  return {
    ...server,
    receive(from: string, { message, number }: Any) {
      const previous = received.get(from);
      const isSameStart = Math.floor(number / 1e6) === Math.floor(previous / 1e6);
      if (isSameStart ? number !== previous + 1 : number < previous) throw new Error('out of order');
      host.reached(isSameStart ? 'next' : 'first');
      received.set(from, number);
      server.receive(from, message);
    },
  };
}

test('ordered links deliver each message at most once and in order, and the service stays live', async () => {
  const service = { model, inputs, runs, goals: ['next', 'first'], quiet: true };
  expect((await findViolation({ ...service, start: startNumbering })).message).toContain('out of order');
  expect((await assertService({ ...service, start: withOrderedLinks(startNumbering) })).verdict).toBe(
    'sampled',
  );
});

test('one of several files keeps what it has synced, and may lose the rest', async () => {
  const counter = createCounter();
  const createService = (change: object) => ({
    ...counter,
    start(host: Any) {
      const open = openFiles(host.disk);
      open('log').append('started\n');
      return counter.start({ ...host, disk: { ...open('state'), ...change } });
    },
  });
  expect((await assertService(createService({}))).verdict).toBe('sampled');
  const { report } = await failureOf(createService({ sync: () => Promise.resolve() }));
  expect(report.violation?.property).toBe('linearizable');
});
