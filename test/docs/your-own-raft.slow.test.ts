/** The wrapper that the guide shows is complete. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, synod, temporaryFolder } from '../cli/run.ts';

const guide = readFileSync(join(root, 'docs/your-own-raft.md'), 'utf8');
const [wrapper, main] = guide.matchAll(/```ts\n(import .*?)```/gs).map(([, source]) => source!);

async function check(source: string, ...options: string[]) {
  const folder = temporaryFolder();
  cpSync(join(root, 'examples/typescript-servers/raft.ts'), join(folder, 'raft.ts'));
  const files = { 'wrapper.ts': source, 'main.ts': main!, 'package.json': '{"type":"module"}' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const server = `node ${join(folder, 'main.ts')}`;
  return JSON.parse((await synod('check', 'raft', '--server', server, '--json', ...options)).stdout);
}

test('the wrapper passes a sample', async () => {
  expect(await check(wrapper!, '--accept-sampled', '--walks', '60')).toMatchObject({ accepted: true });
});

test('the wrapper passes a search with a crash, and fails if its disk saves nothing', async () => {
  const bounds = ['--campaigns', '1,0,0', '--entries', '1', '--crashes', '1'];
  expect((await check(wrapper!, ...bounds)).verdict).toBe('holds');
  expect((await check(wrapper!.replace('(disk = ', '('), ...bounds)).verdict).toBe('violated');
});
