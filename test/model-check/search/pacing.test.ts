import { spawnSync } from 'node:child_process';
import { mock } from 'node:test';
import { expect, onTestFinished, test, vi } from 'vitest';

const fakeTimers = {
  Vitest: { install: () => vi.useFakeTimers(), remove: () => vi.useRealTimers() },
  Node: { install: () => mock.timers.enable(), remove: () => mock.timers.reset() },
};

test.each(['Vitest', 'Node'] as const)(
  'a search lets real timers fire during and after the fake timers of %s',
  async (name) => {
    const { install, remove } = fakeTimers[name];
    const realSetTimeout = setTimeout;
    install();
    onTestFinished(() => void remove());
    // The query makes Node load the module anew.
    const url = new URL(`../../../model-check/search/pacing.ts?${name}`, import.meta.url);
    const { yieldToEventLoop } = await import(url.href);
    const letsTimerFire = async () => {
      let hasFired = false;
      realSetTimeout(() => (hasFired = true), 1);
      for (let turn = 0; turn < 1e6 && !hasFired; turn++) await yieldToEventLoop();
      return hasFired;
    };
    expect(await letsTimerFire()).toBe(true);

    remove();
    expect(await letsTimerFire()).toBe(true);
  },
);

test('a search yields where WebAssembly is not available', () => {
  const program = `
    const { yieldToEventLoop } = await import('./model-check/search/pacing.ts');
    delete globalThis.WebAssembly;
    await yieldToEventLoop();`;
  const flags = ['--import', './register.mjs', '--input-type=module'];
  const { status, stderr } = spawnSync(process.execPath, [...flags, '--eval', program], { encoding: 'utf8' });
  expect(status, stderr).toBe(0);
});
