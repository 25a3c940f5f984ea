/** Plants imports in a small tree with the folders of the repository, and runs the rules of `npm run layers` on it. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { folderForAll, root } from '../cli/run.ts';

/** Each pair of folders gets one import in each direction, through different files, so the files have no cycle. */
const CYCLES = [
  ['spec/multi-paxos/full', 'spec/multi-paxos/plain'],
  ['spec/multi-paxos/plain', 'spec/multi-paxos'],
  ['spec/raft/model', 'spec/raft/extensions'],
  ['spec/shared', 'spec'],
  ['model-check/walks', 'model-check/reference'],
  ['src/conformance/raft', 'src/conformance/servers'],
  ['src/conformance/log-servers', 'src/conformance/servers'],
  ['src/cli/commands', 'src/cli'],
  ['store/src/key-value/machine', 'src/support'],
  ['store/src/key-value', 'store/src/node'],
  ['store/src/simulation', 'src/histories'],
  ['scripts/proof', 'scripts/proof/log'],
  ['spec/new', 'spec/raft'],
  ['src/new', 'src/support'],
  ['src/report/new', 'src/report'],
  ['model-check/new', 'model-check/json'],
].map(([upper = '', lower = ''], index) => ({ upper, lower, name: `planted${index}.ts` }));

const cwd = folderForAll();
let report: string;

function write(path: string, text: string) {
  mkdirSync(join(cwd, dirname(path)), { recursive: true });
  writeFileSync(join(cwd, path), text);
}

function plantImport(from: string, to: string, name: string) {
  write(`${to}/leaf.ts`, 'export {};');
  write(`${from}/${name}`, `import './${posix.relative(from, to)}/leaf.ts';`);
}

beforeAll(() => {
  write('tsconfig.json', '{}');
  for (const { upper, lower, name } of CYCLES) {
    plantImport(upper, lower, name);
    plantImport(lower, upper, name);
  }
  const args = ['--config', join(root, '.dependency-cruiser.cjs'), '.'];
  const { status, stdout } = spawnSync(join(root, 'node_modules/.bin/depcruise'), args, {
    cwd,
    encoding: 'utf8',
  });
  expect(status).toBeGreaterThan(0);
  report = stdout;
});

test.each(CYCLES)('$upper may import $lower, but the way back is refused', ({ upper, lower, name }) => {
  expect(report).toContain(`${lower}/${name}`);
  expect(report).not.toContain(`${upper}/${name}`);
});
