import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { root, start, temporaryFolder } from '../cli/run.ts';

test("a copy of the example passes its own tests, with the guides' option for fewer walks", async () => {
  const cwd = temporaryFolder();
  cpSync(join(root, 'examples/typescript-servers'), cwd, { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'), 'junction');
  const file = join(cwd, 'servers.test.ts');
  const shortened = readFileSync(file, 'utf8')
    .replaceAll(/wrapService\(.*?\)/g, '$&, { walks: 60 }')
    .replaceAll(/assertService\((\w+)\)/g, 'assertService({ ...$1, runs: 60 })');
  writeFileSync(file, shortened);
  // A checkout has no installed package, so Node loads the sources.
  const options = {
    alias: { synod: join(root, 'src/index.ts') },
    server: { deps: { external: ['/src/'] } },
    execArgv: ['--import', pathToFileURL(join(root, 'register.mjs')).href],
  };
  writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify({ test: options })};`);
  const vitest = [
    process.execPath,
    'node_modules/vitest/vitest.mjs',
    'run',
    '--no-cache',
    '--configLoader=native',
  ];
  const { status, stdout, stderr } = await start(['env', ...vitest], { cwd, env: { NO_COLOR: '1' } }).ended;
  expect([status, stdout], stderr).toEqual([0, expect.stringContaining('4 passed')]);
});
