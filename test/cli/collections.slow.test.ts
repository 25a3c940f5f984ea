/** Reports, saved runs, ITF and checkpoints keep sets, maps and bigints. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderForAll, linkPackage, reportIn, spawnSynod } from './run.ts';

const project = folderForAll();
linkPackage(project);
writeFileSync(
  join(project, 'bank.mjs'),
  `import { protocol } from 'synod';
  const { actor, always, system } = protocol();
  const bank = actor('bank', {
    state: { paid: new Set(), balances: new Map([['shop', 0n]]) },
    receive: { pay(self, { ids, amount }) {
      self.paid = self.paid.union(ids);
      self.balances.set('shop', self.balances.get('shop') + amount);
    } },
  });
  const pay = (_, send) => send('bank', { type: 'pay', ids: new Set([2, 1]), amount: 5n });
  const properties = [always('paid once', [bank], ({ balances }) => balances.get('shop') <= 5n)];
  export default system('bank', { actors: [bank, actor('client', { state: {}, steps: { pay } })], properties });`,
);
const run = (args: string) => spawnSynod(args.split(' '), { cwd: project });

test('a counterexample shows them, as text and in ITF', async () => {
  const { status, stdout } = await run('check bank.mjs --itf run.itf.json');
  expect(status).toBe(1);
  expect(stdout).toContain('paid: Set{} -> Set{1,2}');
  expect(stdout).toContain('balances.get("shop"): 0n -> 5n');
  const itf = JSON.stringify(JSON.parse(readFileSync(join(project, 'run.itf.json'), 'utf8')).states.at(-1));
  expect(itf).toContain('"paid":{"#set":[{"#bigint":"1"},{"#bigint":"2"}]}');
  expect(itf).toContain('"balances":{"#map":[["shop",{"#bigint":"10"}]]}');
});

test('a search resumes from a checkpoint, and its saved run replays', async () => {
  expect((await run('check bank.mjs --max-states 1 --checkpoint saved')).status).toBe(3);
  const resumed = await run('check --resume saved --json');
  expect(reportIn(resumed).counterexample).toMatchObject({ property: 'paid once', length: 3 });
  writeFileSync(join(project, 'found.json'), resumed.stdout);
  expect(await run('replay found.json')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('Set{1,2}'),
  });
});
