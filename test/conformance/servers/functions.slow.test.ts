/** Whole servers that are functions in this process. */
import { describe, expect, test } from 'vitest';
import type { ServerRole } from '../../../spec/raft/states.ts';
import { checkPrograms } from '../../../src/conformance/frame.ts';
import { sampleLogServers } from '../../../src/conformance/kinds/log-servers.ts';
import { assertFixed, assertMultiPaxosSample, assertRaftSample } from '../../../src/index.ts';
import { budget, everyNth } from '../../budget.ts';
import { temporaryFile } from '../../cli/run.ts';
// @ts-expect-error: the fixtures have no types
import { createReadingRaft } from '../../fixtures/programs/servers/reading-raft.mjs';
import { playing, unsafe } from '../raft/in-process.ts';
import { asProgram, changeSteps, failureOf, KINDS, type Respond } from './samples.ts';

// The guides begin with these tests, whose whole samples take minutes.
if (budget({ ci: false, night: true })) await import('../../../examples/typescript-servers/servers.test.ts');

describe.each(KINDS)('a function for $system', ({ assertSample, createServer }) => {
  const FEW = { walks: 6 };

  test('passes if it is correct', async () => {
    const report = await assertSample(createServer, { walks: budget({ ci: 60, night: 150 }) });
    expect(report.scope?.sampled[0]).toContain('crashes, reads and the recovery');
    expect(report.scope?.notChecked.join()).toMatch(
      /retries, the replies and the applied state.*assertService/,
    );
    expect(report.stepsTaken).toBeGreaterThan(10_000);
  });

  test('shares no object with the checker', async () => {
    const vandal = changeSteps(createServer, (response, event) => {
      if (event.message) event.message.type = 'destroyed';
      const send = structuredClone(response.send);
      queueMicrotask(() =>
        setImmediate(() => send.map((message: object) => Object.assign(message, { type: 'late' }))),
      );
      return { ...response, send };
    });
    expect((await assertSample(vandal, FEW)).stepsTaken).toBe(
      (await assertSample(createServer, FEW)).stepsTaken,
    );
  });

  test('fails with the exception of the shown run as its cause', async () => {
    function throwAtCommand(response: object, { command }: { command?: string }) {
      if (command) throw new RangeError(`cannot take ${command}`);
      return response;
    }
    const { cause, report } = await failureOf(assertSample(changeSteps(createServer, throwAtCommand)));
    expect((cause as Error).stack).toContain('throwAtCommand');
    expect(report.counterexample).toMatchObject({
      property: 'well-behaved',
      facts: expect.stringContaining(`throws ${cause}`),
    });
  });

  test.each<[string, (response: object) => unknown]>([
    ['send: Set(0) {}: expected a JSON value', (response) => ({ ...response, send: new Set() })],
    ['returns undefined: expected a response object', () => undefined],
    ['returns a value that is not a valid response', (response) => ({ ...response, send: [{}] })],
    ['from: "s9": expected', (response) => ({ ...response, send: [{ from: 's9', to: 's1' }] })],
    ['"reset" leaves something', (response) => ({ ...response, send: [{ to: 's1', at: Math.random() }] })],
  ])('that misbehaves is told: %s', async (text, change) => {
    const error = await failureOf(
      assertSample(
        changeSteps(() => ignoresStrangers(createServer()), change),
        FEW,
      ),
    );
    expect(error.report.counterexample).toMatchObject({
      property: 'well-behaved',
      facts: expect.stringContaining(text),
    });
  });

  test('that ignores restart does not pass', async () => {
    const keepsMemory = () => {
      const respond = createServer();
      let latest: object;
      return async (call: { type: string }) => {
        latest = call.type === 'restart' ? { ...latest, send: [], reads: [] } : await respond(call);
        return latest;
      };
    };
    const { report } = await failureOf(assertSample(keepsMemory, { walks: 40 }));
    expect(report.namedWarnings?.map(({ name }) => name)).toContain('ignored-restart');
  });

  test('may forward a message with its own sender', async () => {
    let forwardedCount = 0;
    // s1 and s3 hear of each other only through s2.
    const relayed = (): Respond => {
      const respond = createServer();
      let self: string;
      let latest: object;
      return async (call) => {
        self = call.self?.id ?? self;
        const { via, ...message } = call.event?.message ?? {};
        if (via) {
          forwardedCount += 1;
          return { ...latest, reads: [], send: [{ ...message, to: via }] };
        }
        const response = await respond(call);
        latest = response;
        if (!response.send) return response;
        const isRelayed = (to: string) => [self, to].sort().join() === 's1,s3';
        const send = response.send.map((each: { to: string }) =>
          isRelayed(each.to) ? { ...each, to: 's2', via: each.to } : each,
        );
        return { ...response, send };
      };
    };
    // Without s2, the others are no connected majority.
    expect((await assertSample(relayed, { walks: 30, skipLemmas: ['recovers'] })).accepted).toBe(true);
    expect(forwardedCount).toBeGreaterThan(100);
  });

  test('gets advice that names the options of the assertion, and no flags', async () => {
    const forgetful = (): Respond => {
      const respond = createServer();
      let reset: object;
      return (call) => {
        if (call.type === 'reset') reset = call;
        return respond(call.type === 'restart' ? reset : call);
      };
    };
    const { message } = await failureOf(assertSample(forgetful));
    expect(message).toMatch(/add skipLemmas: \['[\w-]+'\]/);
    expect(message).not.toMatch(/\s--[a-z]/);
    await expect(assertSample('exit 1')).rejects.toThrow(/^assert\w+Sample: server: "exit 1"/);
  });

  test('must make respond', async () => {
    await expect(assertSample((() => ({})) as never)).rejects.toThrow('expected the function respond');
    await expect(assertSample(7 as never)).rejects.toThrow('expected a command, or a function');
  });
});

/** Keeps the random messages of a test away from the server. */
const ignoresStrangers =
  (respond: Respond): Respond =>
  (call) =>
    respond(call.event?.message?.at ? { ...call, event: { type: 'ignored' } } : call);

test('a Multi-Paxos server takes the same walks as a function and as a process', async () => {
  const options = { servers: 3, walks: 12 } as const;
  const { stepsTaken, rules } = await assertMultiPaxosSample(KINDS[0]!.createServer, options);
  expect(await assertMultiPaxosSample(asProgram('multi-paxos'), options)).toMatchObject({
    stepsTaken,
    rules,
  });
});

test('a crash may undo the last write of a Raft server that announces writeBehind', async () => {
  const writesBehind = (): Respond => {
    const respond = createReadingRaft();
    return (call) => (call.type === 'hello' ? { ...respond(call), writeBehind: true } : respond(call));
  };
  const { report } = await failureOf(assertRaftSample(writesBehind));
  expect(report.counterexample?.steps.map(({ event }) => Object(event).lost)).toContain(true);
  await expect(assertFixed(temporaryFile('lost.json', report), writesBehind)).rejects.toThrow('is violated');
});

test('the asynchronous disk of the example shows a vote that leaves before its fsync', async () => {
  const { report } = await failureOf(
    assertMultiPaxosSample(() => KINDS[0]!.createServer('acks-before-fsync')),
  );
  expect(report.counterexample?.property).toBe('decided-is-chosen');
});

test('a shallow bug of five servers does not wait for all walks of three', async () => {
  let resetCount = 0;
  const failsWithFive = (): Respond => {
    const respond = KINDS[0]!.createServer();
    let size = 0;
    return async (call) => {
      if (call.type === 'reset') [size, resetCount] = [call.self.servers.length, resetCount + 1];
      return size === 5 && call.type === 'step' ? { decided: [[0, 'invented']] } : await respond(call);
    };
  };
  const { report } = await failureOf(assertMultiPaxosSample(failsWithFive));
  expect([report.counterexample?.property, report.configuration['servers']]).toEqual(['validity', 5]);
  expect(resetCount).toBeLessThan(5000);
});

test('a promise that never settles is a hang', async () => {
  const createServer = changeSteps(KINDS[0]!.createServer, () => new Promise(() => {}));
  const { report } = await checkPrograms(sampleLogServers({ commands: ['a function'] }), {
    options: {},
    callOptions: { timeout: 0.3, maxDeliveries: 1, createServer },
  });
  expect(report.counterexample?.facts).toContain('does not respond within 0.3 s');
});

describe("Synod's own Raft server as a stateless function", () => {
  const asFunction = (role: ServerRole) => (): Respond => (call) =>
    call.type === 'hello' ? { protocol: 1, kind: 'stateless', restart: true } : playing(role)(call);

  test.each(everyNth(unsafe, 6))('is caught with the mistake $name', async ({ server }) => {
    const { report } = await failureOf(assertRaftSample(asFunction(server)));
    expect(report.verdict).toBe('violated');
    expect(report.counterexample?.property).not.toBe('well-behaved');
  });
});
