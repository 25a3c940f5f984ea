import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

/** Returns the size of a file of the bundle, together with the files that it imports. */
function measureLoadedCode(file: string, loaded = new Set<string>()): number {
  if (loaded.has(file)) return 0;
  loaded.add(file);
  const code = readFileSync(join(tmpdir(), 'package/dist/cli', file), 'utf8');
  const imports = [...code.matchAll(/^import .*"\.\/(.+)";$/gm)];
  return imports.reduce((sum, [, name = '']) => sum + measureLoadedCode(name, loaded), code.length);
}

test("an external program's thread does not load the checker", () => {
  expect(measureLoadedCode('child-worker.js')).toBeLessThan(50_000);
  expect(measureLoadedCode('suite-worker.js')).toBeGreaterThan(500_000);
});
