import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

test('the guard of the heap counts live data, but no garbage', () => {
  const program = `
    const { isHeapNearlyFull } = await import('./src/conformance/programs/heap.ts');
    const kept = [];
    function fill() {
      while (process.memoryUsage().heapUsed < 0.77 * 256 * 2 ** 20) kept.push(new Array(100_000).fill(0));
    }
    fill();
    const withLiveData = isHeapNearlyFull();
    kept.length = 0;
    console.log(JSON.stringify([withLiveData, isHeapNearlyFull()]));`;
  const flags = ['--max-old-space-size=256', '--import', './register.mjs', '--input-type=module'];
  const output = execFileSync(process.execPath, [...flags, '--eval', program], { encoding: 'utf8' });
  expect(JSON.parse(output)).toEqual([true, false]);
});
