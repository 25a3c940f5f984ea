/** How a sample judges the recovery of both kinds of server, and what it says about a stall. */
import { describe, expect, test } from 'vitest';
import { assertFixed, assertRaftSample } from '../../../src/index.ts';
import { temporaryFile } from '../../cli/run.ts';
// @ts-expect-error: the fixtures have no types
import { createReadingRaft } from '../../fixtures/programs/servers/reading-raft.mjs';
import { changeSteps, failureOf, KINDS, type Respond } from './samples.ts';

const [LOG, RAFT] = KINDS as [(typeof KINDS)[0], (typeof KINDS)[0]];

/** Lets each message wait for `count` timers in turn. As in a real host, every timer has a new name. */
const waitForWrites = (createServer: () => Respond, count: number) => (): Respond => {
  const respond = createServer();
  let queues: object[][];
  let latest: ReturnType<Respond>;
  let writeCount: number;
  return async (call) => {
    if (call.type === 'hello') return await respond(call);
    if (call.type !== 'step') [queues, writeCount] = [Array.from({ length: count + 1 }, () => []), 0];
    if (call.event?.name?.startsWith('write')) {
      const stage = queues.findLastIndex(({ length }) => length > 0);
      queues[stage + 1]!.push(...queues[stage]!.splice(0));
      latest = { ...latest, reads: [] };
      writeCount += 1;
    } else {
      latest = structuredClone(await respond(call));
      queues[0]!.push(...latest.send);
    }
    const send = queues[count]!.splice(0);
    const { state, timers = state.timers } = latest;
    const all = queues.flat().length > 0 ? [...timers, `write ${writeCount}`] : timers;
    return { ...latest, send, ...(state ? { state: { ...state, timers: all } } : { timers: all }) };
  };
};

/** Returns a server that never lists its heartbeat, and so does not repair a loss. */
const withoutHeartbeats = (createServer: () => Respond) => (): Respond => {
  const respond = createServer();
  return async (call) => {
    const response = await respond(call);
    if (call.type === 'hello') return { ...response, timers: false };
    if (response.state) return response;
    return { ...response, timers: response.timers.filter((name: string) => name !== 'heartbeat') };
  };
};

describe.each(KINDS)('the recovery of $system', ({ assertSample, createServer }) => {
  test.each([1, 3])('succeeds if each message waits for %i writes', async (count) => {
    expect((await assertSample(waitForWrites(createServer, count), { walks: 20 })).accepted).toBe(true);
  });

  test('fails if the leader answers a read only when the next one comes', async () => {
    const answersLate = () => {
      let held: unknown[] = [];
      const respond = changeSteps(createServer, (response, event) => {
        const reads = event.type === 'read' ? held.splice(0) : [];
        held.push(...response.reads);
        return { ...response, reads };
      })();
      return (call: { type: string }) => {
        if (call.type !== 'step') held = [];
        return respond(call);
      };
    };
    const { report } = await failureOf(assertSample(answersLate, { walks: 20 }));
    expect(report.counterexample?.facts).toMatch(/the leader s\d does not answer the read s\dr1 /);
    const saved = temporaryFile('stall.json', report);
    await expect(assertFixed(saved, answersLate)).rejects.toThrow('does not answer the read');
    await assertFixed(saved, createServer);
  });

  test('can be left out alone, which the verdict says', async () => {
    const { scope, properties } = await assertSample(createServer, { walks: 6, skipLemmas: ['recovers'] });
    expect(scope?.notChecked).toContain('the requirement recovers, because you skipped it');
    expect(scope?.sampled[0]).not.toContain('recovery');
    const names = (await assertSample(createServer, { walks: 6 })).properties.map(({ name }) => name);
    expect(properties.map(({ name }) => name)).toEqual(names.filter((name) => name !== 'recovers'));
  });

  test.each([{}, { skipLemmas: ['recovers'] }])(
    'ends the sample early if the wrapper delivers nothing, with the options %j',
    async (options) => {
      const mute = withoutHeartbeats(changeSteps(createServer, (response) => ({ ...response, send: [] })));
      const { report, message } = await failureOf(assertSample(mute, options));
      expect(report.walked).toBeLessThanOrEqual(100);
      expect(message).toMatch(/warning: no command is decided in \d+ walks of 3 servers/);
    },
  );
});

test('a Raft leader may drop one read, but must not starve its last one', async () => {
  expect((await assertRaftSample(() => createReadingRaft('drops-first-read'), { walks: 20 })).accepted).toBe(
    true,
  );
  const { report } = await failureOf(assertRaftSample(() => createReadingRaft('last-read-starves')));
  expect([report.verdict, report.counterexample?.property]).toEqual(['violated', 'recovers']);
});

describe('a stall that the wrapper may cause', () => {
  const stalling = withoutHeartbeats(LOG.createServer);

  test('ends the default sample, and is shown as a run that replays', async () => {
    const { report, message } = await failureOf(LOG.assertSample(stalling));
    expect(report).toMatchObject({ verdict: 'incomplete', namedWarnings: [{ name: 'no-recovery' }] });
    expect(report.walked).toBeLessThan(100);
    expect(message).toMatch(
      /the servers stall in \d+ steps.*the faults end.*acceptedWarnings: \['no-recovery'\]/s,
    );
    expect(message).not.toMatch(/violated|\s--[a-z]/);
    const saved = temporaryFile('stall.json', report);
    await expect(assertFixed(saved, stalling)).rejects.toThrow('recovers is violated');
    await assertFixed(saved, LOG.createServer);
  });

  test('does not end a sample that passes in spite of warnings', async () => {
    const report = await LOG.assertSample(stalling, { servers: 3, walks: 80, strict: false });
    expect(report).toMatchObject({ walked: 80, namedWarnings: [{ name: 'no-recovery' }] });
  });

  test('is ignored if its warning is accepted, and the verdict then claims no recovery', async () => {
    const report = await LOG.assertSample(stalling, {
      servers: 3,
      walks: 80,
      acceptedWarnings: ['no-recovery'],
    });
    expect([report.walked, report.counterexample]).toEqual([80, undefined]);
    expect(report.scope?.sampled[0]).not.toContain('recovery');
  });

  test('is a warning with a run for a Raft server without timers', async () => {
    const withoutTimers = withoutHeartbeats(
      changeSteps(RAFT.createServer, (response) => ({ ...response, reads: [] })),
    );
    const { report } = await failureOf(RAFT.assertSample(withoutTimers));
    expect([report.verdict, report.counterexample?.recovery?.doubt]).toEqual([
      'incomplete',
      expect.stringContaining('does not announce timers'),
    ]);
  });
});

/**
 * Returns a correct Raft server whose reads wait for the timer `batch`, and then for two heartbeats, unless the timer
 * `deadline` drops them. `listTimers` gets the names of the read's own timers, and those of the server.
 */
const readsWithDeadline =
  (
    listTimers: (own: string[], others: string[]) => string[],
    { isChained = false, isNumbered = false, hasTwo = false } = {},
  ) =>
  (): Respond => {
    const respond = RAFT.createServer();
    let read: { call: object; heartbeats: number } | undefined;
    let own: string[] = [];
    let count = 0;
    let latest: ReturnType<Respond>;
    const toName = (kind: string) => (isNumbered ? `${kind} ${count}` : kind);
    return async (call) => {
      if (call.type === 'hello') return await respond(call);
      const { event } = call;
      const kind = event?.type === 'read' ? 'read' : event?.name?.split(' ')[0];
      own = event ? own.filter((name) => name !== event.name) : [];
      if (!event) count = 0;
      if (!event || kind === 'deadline') read = undefined;
      if (kind === 'read') {
        [read, count] = [{ call, heartbeats: 0 }, count + 1];
        own = [...new Set([...own, toName('batch'), ...(isChained ? [] : [toName('deadline')])])];
      }
      if (kind === 'read' && hasTwo) own = [...new Set([...own, 'deadline of the client'])];
      if (kind === 'batch' && isChained) own = [...new Set([...own, toName('deadline')])];
      const isBatched = !own.includes(toName('batch'));
      const startsRead = kind === 'heartbeat' && read && isBatched && ++read.heartbeats === 2;
      if (['read', 'batch', 'deadline'].includes(kind)) latest = { ...latest, send: [], reads: [] };
      else latest = structuredClone(await respond(startsRead ? read!.call : call));
      return { ...latest, state: { ...latest.state, timers: listTimers(own, latest.state.timers) } };
    };
  };

describe.each([
  ['before', (own: string[], others: string[]) => [...own, ...others]],
  ['after', (own: string[], others: string[]) => [...others, ...own]],
])("a read's deadline that is listed %s the heartbeat", (_, listTimers) => {
  test.each([{}, { isChained: true }, { isNumbered: true }, { hasTwo: true }])(
    'does not count against the leader, with %j',
    async (options) => {
      const report = await assertRaftSample(readsWithDeadline(listTimers, options), { walks: 10 });
      expect(report.accepted).toBe(true);
    },
  );
});

/** Gives a leader the timer `quorum`, which deposes the leader if that timer fires three times without a heartbeat. */
const checksQuorum = (createServer: () => Respond) => (): Respond => {
  const respond = createServer();
  let missed = 0;
  let latest: ReturnType<Respond>;
  return async (call) => {
    if (call.type === 'hello') return await respond(call);
    const isCheck = call.event?.name === 'quorum';
    if (!call.event || call.event.name === 'heartbeat') missed = 0;
    if (!isCheck) latest = await respond(call);
    else if (++missed < 3) latest = { ...latest, send: [], reads: [] };
    else latest = await respond({ ...call, event: { type: 'time-out' } } as typeof call);
    const { role, timers } = latest.state;
    return {
      ...latest,
      state: { ...latest.state, timers: role === 'leader' ? ['quorum', ...timers] : timers },
    };
  };
};

test('a leader that checks its quorum is not deposed while its deadline is looked for', async () => {
  const createServer = checksQuorum(readsWithDeadline((own, others) => [...others, ...own]));
  expect((await assertRaftSample(createServer, { walks: 10 })).accepted).toBe(true);
});

test('a periodic timer that sends may be the deadline too', async () => {
  const createServer = (): Respond => {
    const respond = readsWithDeadline((own, others) => [
      ...own.filter((name) => name !== 'deadline'),
      ...others,
    ])();
    const listDeadline = ({ state, ...response }: ReturnType<Respond>) => ({
      ...response,
      state: { ...state, timers: state.role === 'leader' ? ['deadline', ...state.timers] : state.timers },
    });
    return async (call) => {
      const response = await respond(call);
      if (call.type === 'hello') return response;
      const isDeadline = call.event?.name === 'deadline';
      return listDeadline(
        isDeadline ? await respond({ ...call, event: { ...call.event, name: 'heartbeat' } }) : response,
      );
    };
  };
  expect((await assertRaftSample(createServer, { walks: 10 })).accepted).toBe(true);
});
