import { describe, expect, test } from 'vitest';
import { assertFixed, assertService } from '../../src/index.ts';
import { budget } from '../budget.ts';
import { temporaryFile } from '../cli/run.ts';
import {
  type Any,
  createCounter,
  createLocks,
  createRaft,
  createRegister,
  failureOf,
  findViolation,
  lockMutants,
} from './services.ts';

const STALLS: Record<string, string> = {
  'p-no-accept-resend': 'recovers',
  'p-no-snapshot-for-laggard': 'recovers',
  'p-ping-keeps-election-timer': 'keeps-leader',
  'p-reads-starve': 'needs-no-retry',
  'real-handover-deadlock': 'recovers',
};

/** If these nine of the 17 runs have at most 60 steps, so has the median. They are the quickest to shorten. */
const QUICK_TO_SHORTEN =
  `p-ack-before-fsync p-read-old-round p-commit-any-ballot s-dedup-off-by-one p-reply-at-proposal
  p-no-accept-resend p-ping-keeps-election-timer p-members-at-once p-reads-starve`.split(/\s+/);

describe('a lock service on Multi-Paxos', () => {
  const lengths: number[] = [];

  test('passes', async () => {
    const report = await assertService({
      ...createLocks(),
      quiet: true,
      ...budget({ ci: { runs: 600 }, night: {} }),
    });
    expect(report.memberChanges).toBeGreaterThan(report.runs / 4);
  });

  test.each(Object.keys(lockMutants))('fails the default check with the mistake %s', async (name) => {
    const isShortened = budget({ ci: QUICK_TO_SHORTEN.includes(name), night: true });
    const service = createLocks(name);
    const violation = isShortened
      ? (await failureOf(service)).report.violation
      : await findViolation(service);
    // Replicas that differ may also stall.
    expect(STALLS[name] ? [STALLS[name]] : ['linearizable', 'recovers']).toContain(violation?.property);
    lengths.push(isShortened ? violation.steps : Infinity);
  });

  test('has shortened runs with a median of at most 60 steps', () => {
    expect(lengths).toHaveLength(17);
    expect(lengths.sort((a, b) => a - b)[8]).toBeLessThanOrEqual(60);
  });

  test('fails again with the printed seed and the saved report, until it is fixed', async () => {
    const broken = createLocks('s-dedup-off-by-one');
    const { message, report } = await failureOf(broken);
    expect(message).toMatch(
      /^✗ violated: linearizable.*gives these replies:\n {2}c\d+#1 asks for .*the model allows .*is asked by/s,
    );
    const seed = Number(/pass seed: (\d+) and runs: 1/.exec(message)![1]);
    expect((await failureOf({ ...broken, seed, runs: 1 })).message).toBe(message);

    const file = temporaryFile('bug.json', report);
    await expect(assertFixed(file, broken)).rejects.toThrow('the service still fails');
    expect((await assertFixed(file, createLocks())).replayed).toBeGreaterThan(5);
    // The saved steps no longer show this mistake, but the runs that branch off from them do.
    await expect(assertFixed(file, createLocks('s-snapshot-omits-sessions'))).rejects.toThrow('still fails');
  });
});

describe('a counter on Raft', () => {
  test.each([false, true])('passes if hasLeases is %s', async (hasLeases) => {
    const service = {
      ...createRaft({ hasLeases }),
      quiet: true,
      ...budget({ ci: { runs: 300 }, night: {} }),
    };
    expect((await assertService(service)).verdict).toBe('sampled');
  });

  test.each([
    ['install-drops-suffix', /^linearizable$/],
    ['compaction-drops-vote', /^linearizable$/],
    ['restart-forgets-vote', /^linearizable$/],
    // Replicas that differ may also stall.
    ['commits-old-term', /^(linearizable|recovers)$/],
    ['no-sync-at-start', /^linearizable$/],
    // The stall begins once the remaining servers are no majority of the real members.
    ['done-at-once', /^(recovers|survives-minority)$/],
    ['restart-forgets-lease', /^linearizable$/],
    ['lease-ignores-drift', /^linearizable$/],
  ])('fails the default check with the mistake %s', async (mistake, property) => {
    const service = createRaft({ hasLeases: mistake.includes('lease'), mistakes: [mistake] });
    expect((await findViolation(service))?.property).toMatch(property);
  });
});

test.each([
  ['no-write-back', 'linearizable'],
  ['no-sync', 'linearizable'],
  ['needs-everybody', 'survives-minority'],
])('a register without sessions, with the mistake %s, violates %s', async (mistake, property) => {
  expect((await findViolation(createRegister(mistake)))?.property).toBe(property);
});

test('the report of a stall shows the steps that keep repeating', async () => {
  const service = createCounter((host) => (host.disk.read() ? { request() {} } : {}));
  expect((await failureOf(service)).message).toMatch(
    /does not recover in [\d,]+ further steps.*\n +[\d,]{2,} times {2}s1 is asked by/s,
  );
});

test('a property that the service does not promise can be skipped', async () => {
  const service = {
    ...createRegister('needs-everybody'),
    skip: ['survives-minority' as const],
    runs: 30,
    quiet: true,
  };
  expect((await assertService(service)).verdict).toBe('sampled');
});

test('a refused request must have no effect', async () => {
  const service = createCounter((host, server) => ({
    request: (request: Any, reply: Any, refuse: Any) =>
      server.request(request, host.random() < 0.1 ? refuse : reply),
  }));
  expect((await failureOf({ ...service, sessions: false })).report.violation?.property).toBe('linearizable');
});

test('a refusal counts even if it comes after the reply that it contradicts', async () => {
  const service = createCounter((host, server) => ({
    request(request: Any, reply: Any, refuse: Any) {
      const isRefused = request.input === 'add' && host.random() < 0.05;
      return server.request(request, isRefused ? () => host.setTimeout(refuse, 150) : reply);
    },
  }));
  expect((await failureOf({ ...service, sessions: false })).report.violation?.property).toBe('linearizable');
});

test('a crash can tear an append, and the exception is the cause of the error', async () => {
  const service = createCounter((host) => {
    const log = host.disk
      .read()
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line));
    return {
      request({ input }: Any, reply: Any) {
        if (input === 'add') host.disk.append(`${JSON.stringify({ count: log.push({}) })}\n`);
        const { length } = log;
        host.disk.sync(() => reply(length));
      },
    };
  });
  const start = (host: Any) =>
    service.start({ ...host, disk: { ...host.disk, read: skipFirstRead(host.disk.read) } });
  const { report, cause } = await failureOf({ ...service, start, sessions: false, runs: 500 });
  expect([report.violation?.property, cause]).toEqual(['well-behaved', expect.any(SyntaxError)]);
});

/** The counter that `createCounter` starts first cannot read another format. */
function skipFirstRead(read: () => string): () => string {
  let calls = 0;
  return () => (calls++ === 0 ? '' : read());
}

test('a rejection that no handler returns is a violation', async () => {
  const service = createCounter((host) => {
    if (host.disk.read()) host.disk.sync().then(() => Promise.reject(new Error('lost in the background')));
    return {};
  });
  expect((await failureOf(service)).message).toMatch(/^✗ violated: well-behaved: .*lost in the background/);
});
