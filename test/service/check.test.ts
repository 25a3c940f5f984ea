import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { assertService } from '../../src/index.ts';
import { type Any, createCounter, createRegister, failureOf } from './services.ts';

test('a pass says what it has reached, and the same seed gives the same report', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  const service = createCounter((host) => {
    if (host.disk.read()) host.reached('recovered');
    return {};
  });
  const report = await assertService({ ...service, goals: ['recovered'], quiet: false });
  const [printed] = log.mock.lastCall!;
  log.mockRestore();
  expect(report).toMatchObject({ verdict: 'sampled', runs: 30, memberChanges: 0 });
  expect(
    Math.min(report.steps, report.replies, report.restarts, report.reached['recovered']!),
  ).toBeGreaterThan(5);
  expect(printed).toMatch(
    /^✓ sample accepted: no violation in 30 runs.*"recovered" in \d+ runs.*not checked: +changes of members/s,
  );
  expect(await assertService(service)).toEqual(report);
  expect((await assertService({ ...service, seed: 2 })).steps).not.toBe(report.steps);
});

test.each([
  ['a goal that no run reaches', { ...createCounter(), goals: ['flew'] }, 'no run has reached "flew"'],
  [
    'a service that never answers',
    createCounter(() => ({ request() {} })),
    'does not serve: no server answers the request',
  ],
])('%s makes the sample incomplete', async (_, service, reason) => {
  const { message, report } = await failureOf(service);
  expect([report.verdict, message]).toEqual(['incomplete', expect.stringContaining(reason)]);
});

test.each([
  ['a function', (unique: string) => [unique && 'add', 'read']],
  ['an arbitrary', fc.constantFrom('add', 'read')],
])('the inputs may be %s', async (_, inputs) => {
  expect((await assertService({ ...createCounter(), inputs, runs: 3 })).replies).toBeGreaterThan(20);
});

test('a pass counts the replies that come after too many unknown writes', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  const start = (host: Any) => ({
    receive() {},
    request: (_: Any, reply: Any) => host.random() < 0.7 && reply(null),
  });
  const apply = (self: Any) => void Object.assign(self, { count: Math.min(self.count + 1, 2) });
  const model = { state: { count: 0 }, apply };
  const service = {
    start,
    model,
    inputs: ['add'],
    sessions: false,
    servers: [1],
    runs: 10,
    skip: ['recovers'],
  };
  const { uncheckedReplies } = await assertService(service as Any);
  const [printed] = log.mock.lastCall!;
  log.mockRestore();
  expect(uncheckedReplies).toBeGreaterThan(0);
  expect(printed).toContain(`${uncheckedReplies} replies after more than 6 writes with an unknown outcome`);
});

test('the model keeps the order of its keys, and no two requests share a unique text', async () => {
  const apply = (self: Any, key: string) => {
    self[key] = true;
    return Object.keys(self).slice(-2);
  };
  const start = (host: Any) => ({
    receive() {},
    request({ input }: Any, reply: Any, refuse: Any) {
      if (host.random() < 0.3) return refuse();
      const state = JSON.parse(host.disk.read() || '{}');
      if (input in state) throw new Error(`${input} comes twice`);
      const output = apply(state, input);
      host.disk.replace(JSON.stringify(state));
      host.disk.sync(() => reply(output));
    },
  });
  const service = {
    start,
    model: { state: {}, apply },
    inputs: (unique: string) => [unique],
    sessions: false,
  };
  expect(
    (
      await assertService({
        ...service,
        servers: [1],
        runs: 20,
        skip: ['needs-no-retry', 'keeps-leader'],
        quiet: true,
      })
    ).sizes,
  ).toEqual([1]);
});

test('start may be async', async () => {
  const service = createCounter();
  const start = async (host: Any) => {
    await host.disk.sync();
    return service.start(host);
  };
  expect((await assertService({ ...service, start })).verdict).toBe('sampled');
});

test('the check measures the time of a failover, so a slow service is not accused', async () => {
  const slow = createCounter((host, server) => {
    const readyAt = host.now() + 30_000;
    return { request: (...args: Any[]) => host.now() >= readyAt && server.request(...args) };
  });
  expect((await assertService({ ...slow, runs: 5 })).failoverMs).toBeGreaterThan(28_000);
});

test('a service that writes on a timer keeps its leader', async () => {
  const service = createCounter((host) => {
    const rewrite = () => {
      host.disk.replace(host.disk.read());
      host.setTimeout(rewrite, 20);
    };
    rewrite();
    return { isLeader: () => true };
  });
  expect((await assertService(service)).verdict).toBe('sampled');
});

test('a correct service without a leader or sessions passes', async () => {
  expect((await assertService({ ...createRegister(), runs: 40, quiet: true })).replies).toBeGreaterThan(500);
});

test.each([
  [{ run: 5 }, /^assertService: "run": is not a known name/],
  [{ runs: 0 }, /^assertService: runs: 0: expected /],
  [{ servers: [8] }, /^assertService: servers: 0: 8: expected /],
  [{ skip: ['linearizable'] }, /^assertService: skip: 0: "linearizable": expected /],
  [{ inputs: [] }, /inputs: \[]: expected a list of inputs/],
  [{ inputs: () => 'add' }, /inputs: "add": expected the function to return a list/],
  [{ inputs: ['read'] }, /no input changes the state/],
  [{ model: { state: new Map(), apply() {} } }, /model: state: not a JSON value/],
  [
    { model: { state: {}, apply: (self: Any) => self.a.b } },
    /model: apply, for the input "\w+" in the state {}/,
  ],
  [{ start: () => ({}) }, /^start: expected it to return an object with the functions receive and request/],
])('the option %o is refused', async (options, message) => {
  await expect(assertService({ ...createCounter(), ...options })).rejects.toThrow(message);
});

test('a service that uses the real random numbers is refused', async () => {
  const service = createCounter((host, server) => ({
    request: (...args: Any[]) => host.setTimeout(() => server.request(...args), 1 + 10 * Math.random()),
  }));
  await expect(assertService(service)).rejects.toThrow('the same seed gives different runs');
});

test('servers that share their host are refused', async () => {
  let first: Any;
  const service = createCounter((_, server) => {
    first ??= server;
    return first;
  });
  await expect(assertService(service)).rejects.toThrow("is used outside its server's steps");
});
