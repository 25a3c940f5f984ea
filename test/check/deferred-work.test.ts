/** A design in a test file has no fresh realm, so its deferred work must be found in the test's own process. */
import { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { MessagePort } from 'node:worker_threads';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { assertHolds, protocol } from '../../src/index.ts';

type Defer = (work: () => void) => unknown;
type Job = { runs: number; log: number[] };

const HOUR_MS = 3_600_000;

function checkJob(defer: Defer, work: (self: Job, ping: () => void) => unknown) {
  const { actor, always, system } = protocol<{ type: 'ping' }>();
  const job = actor('job', {
    state: { runs: 0, log: [] } as Job,
    steps: {
      start(self, send) {
        if (self.runs > 0) return;
        self.runs = 1;
        defer(() => work(self, () => send('job', { type: 'ping' })));
      },
    },
  });
  const properties = [always('runs once', [job], ({ runs }) => runs <= 1)];
  return assertHolds(system('job', { actors: [job], properties }), { strict: true });
}

describe.each<[string, Defer]>([
  ['a short timer', (work) => setTimeout(work, 0)],
  ['a long timer', (work) => setTimeout((task: () => void) => task(), HOUR_MS, work).unref()],
  ['an interval', (work) => setInterval(work, HOUR_MS).unref()],
  ['setImmediate', (work) => setImmediate(() => setImmediate(work))],
  ['nextTick', (work) => process.nextTick(work)],
  ['a promise', (work) => Promise.resolve().then(work)],
  [
    'a chain of sleeps',
    (work) =>
      sleep(1)
        .then(() => sleep(HOUR_MS, null, { ref: false }))
        .then(work),
  ],
])('work that is left to %s', (_, defer) => {
  test('is refused if it changes the state', () =>
    expect(checkJob(defer, (self) => self.runs++)).rejects.toThrow('changes a state after it has returned'));

  test('is refused if it changes a list in the state', () =>
    expect(checkJob(defer, ({ log }) => log.push(1))).rejects.toThrow(
      'changes a state after it has returned',
    ));

  test('is refused if it sends', () =>
    expect(checkJob(defer, (_self, ping) => ping())).rejects.toThrow('calls send after it has returned'));

  test('may read the state', async () => {
    expect((await checkJob(defer, ({ runs }) => runs)).verdict).toBe('holds');
  });
});

test('a chain of 30 callbacks is followed even if closing a port takes no turn, as on Windows', async () => {
  const { close } = MessagePort.prototype;
  const spy = vi.spyOn(MessagePort.prototype, 'close').mockImplementation(function (this: MessagePort) {
    close.call(this);
    process.nextTick(() => this.emit('close', new Event('close')));
  });
  onTestFinished(() => spy.mockRestore());
  const afterTurns = (turns: number, work: () => void): unknown =>
    turns === 0 ? work() : setImmediate(afterTurns, turns - 1, work);
  const check = checkJob(
    (work) => afterTurns(30, work),
    (self) => self.runs++,
  );
  await expect(check).rejects.toThrow('changes a state after it has returned');
});

test('a listener that a later handler calls is refused, although no timer or promise is involved', async () => {
  const { actor, always, system } = protocol();
  const bus = new EventEmitter().setMaxListeners(0);
  const job = actor('job', {
    state: { phase: 0, isDone: false },
    steps: {
      start(self) {
        if (self.phase !== 0) return;
        self.phase = 1;
        bus.once('ack', () => {
          self.isDone = true;
        });
      },
      acknowledge(self) {
        if (self.phase !== 1) return;
        self.phase = 2;
        bus.emit('ack');
      },
    },
  });
  const properties = [always('not done', [job], ({ phase, isDone }) => phase < 2 || !isDone)];
  await expect(assertHolds(system('job', { actors: [job], properties }))).rejects.toThrow(
    'after it has returned',
  );
});

test('a cancelled timer does not fire', async () => {
  const report = await checkJob(
    (work) => clearTimeout(setTimeout(work, HOUR_MS)),
    (self) => self.runs++,
  );
  expect(report.verdict).toBe('holds');
});

test("the test's own timers are neither replaced nor fired", async () => {
  const fire = vi.fn();
  const seen = new Set([setTimeout]);
  const setTimers = () => {
    setTimeout(fire, HOUR_MS).unref();
    next = setImmediate(setTimers);
  };
  let next = setImmediate(setTimers);
  await checkJob(
    (work) => seen.add(setTimeout) && setTimeout(work),
    () => {},
  );
  clearImmediate(next);
  expect([seen.size, fire.mock.calls]).toEqual([1, []]);
});

test('a pure design in a test file needs no fresh realm', async () => {
  const { covers } = await checkJob(
    () => {},
    () => {},
  );
  expect(covers.join()).not.toContain('not checked');
});

test('the review of a design from another release gets the runner of timers under the key that it knows', async () => {
  const { actor, always, system } = protocol();
  const job = actor('job', { state: { runs: 0 } });
  const design = system('job', {
    actors: [job],
    properties: [always('idle', [job], ({ runs }) => runs === 0)],
  });
  const fired = vi.fn();
  const reviewExploration = async (explored: object) => {
    await Reflect.get(explored, Symbol.for('synod.trialRunner'))(() => setTimeout(fired, HOUR_MS));
    return { covers: [], warnings: [] };
  };
  await assertHolds({ ...design, reviewExploration });
  expect(fired).toHaveBeenCalled();
});
