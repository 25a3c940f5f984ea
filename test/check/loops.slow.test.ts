/** A call that never returns ends a check in the caller's process, and leaves that process fit for the next check. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { assertHolds, assertRoles, assertService, check, protocol } from '../../src/index.ts';
import { root } from '../cli/run.ts';

function createLog(stuckAt: number) {
  const { actor, always, system } = protocol<never>();
  const log = actor('log', {
    state: { applied: 0, commit: 0 },
    steps: {
      advance(self) {
        self.commit = Math.min(self.commit + 1, 3);
        while (self.applied < self.commit) if (self.applied !== stuckAt) self.applied += 1;
      },
    },
  });
  return system('log', {
    actors: [log],
    properties: [always('in order', [log], (self) => self.applied <= self.commit)],
  });
}

test.each(Object.entries({ check, assertHolds }))(
  '%s names the handler, and spares a concurrent check',
  async (_, run) => {
    const { random } = Math;
    const [stuck, other] = await Promise.allSettled([
      run(createLog(2), { handlerTimeout: 1 }),
      run(createLog(-1)),
    ]);
    expect(stuck).toMatchObject({
      reason: {
        message: expect.stringMatching(
          /loops\.slow\.test\.ts: line \d+: advance has not returned after 1 s, .*handlerTimeout$/,
        ),
      },
    });
    expect(other).toMatchObject({ value: { verdict: 'holds' } });
    expect(Math.random).toBe(random);
    expect(await run(createLog(-1))).toMatchObject({ verdict: 'holds' });
  },
);

function spin(): never {
  for (;;);
}

test('assertRoles ends', async () => {
  await expect(
    assertRoles('paxos', { acceptor: { initial: () => ({}), step: spin, restart: spin } } as never),
  ).rejects.toThrow('spin has not returned after 10 s');
});

test('assertService ends a loop after an await, and lets the next service have its turn', async () => {
  const service = {
    start: () => ({
      receive() {},
      request: async () => {
        await undefined;
        spin();
      },
    }),
    model: { state: { count: 0 }, apply: (self: { count: number }) => ++self.count },
    inputs: [1],
  };
  await expect(assertService(service)).rejects.toThrow('spin has not returned after 10 s');
  await expect(assertService({} as never)).rejects.toThrow('start');
});

test('a timeout of the review ends its loop although the watchdog takes samples', () => {
  // Short timeouts make it likely that one of them expires during a sample.
  const source = `
    import vm from 'node:vm';
    import { findFirstOrLoop } from './model-check/protocol/review/loops.ts';
    import { withLoopWatchdog } from './src/support/loop-watchdog.ts';
    const { runInContext } = vm;
    vm.runInContext = (code, context) => runInContext(code, context, { timeout: 2 });
    await withLoopWatchdog({}, async () => {
      for (let count = 0; count < 1500; count++) findFirstOrLoop(0, 1, () => { for (;;); });
    });`;
  const options = { cwd: root, timeout: 300_000, killSignal: 'SIGKILL' } as const;
  expect(spawnSync(process.execPath, ['--input-type=module', '--eval', source], options).status).toBe(0);
});
