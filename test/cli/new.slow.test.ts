/** `synod new`: what it writes runs, fails, and holds once it is fixed as its comment says. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { command, refusal, reportIn, root, start, synod, temporaryFolder } from './run.ts';

test.each(['lock.ts', 'lock.mjs'])(
  'synod new %s writes a system that is violated, and holds after the fix of the tutorial',
  async (name) => {
    const path = join(temporaryFolder(), name);
    expect(await synod('new', path)).toMatchObject({ status: 0, stderr: '' });
    const text = readFileSync(path, 'utf8');
    const found = reportIn(await synod('check', path, '--json'));
    expect([found.verdict, found.counterexample?.property]).toEqual(['violated', 'one client at a time']);
    const fix = "if (self.phase === 'waiting')";
    expect(text).not.toContain(fix);
    const fixed = text.replace("self.phase = 'holding'", `${fix} self.phase = 'holding'`);
    expect(fixed).not.toBe(text);
    const second = path.replace('lock', 'fixed');
    writeFileSync(second, fixed);
    expect(reportIn(await synod('check', second, '--json')).verdict).toBe('holds');
  },
);

test('synod new explains how to load the file in a CommonJS package', async () => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'package.json'), '{"type":"commonjs"}');
  const { stdout } = await start([...command, 'new', 'lock.js'], { cwd }).ended;
  expect(stdout).toMatch(/ {2}npm pkg set type=module\n {2}npx synod check lock\.js\n\n.* to \.mjs\.\n$/);
});

test('--mutant selects a variant of an example protocol', async () => {
  const path = join(root, 'examples/protocols/lease.ts');
  const found = await synod('check', path, '--mutant', 'mutant', '--json');
  expect(reportIn(found)).toMatchObject({ verdict: 'violated', mutant: 'mutant' });
  expect((await synod('check', path, '--json')).status).toBe(0);
  expect(refusal(await synod('check', path, '--mutant', 'nobody'))).toMatch(
    /expected a System .* as an export named nobody, or one of the variants mutant$/,
  );
});

test('synod new refuses an existing file and a name that is not that of a module', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'mine.ts'), 'mine');
  expect(refusal(await synod('new', join(folder, 'mine.ts')))).toMatch(
    /mine\.ts already exists: choose another file name$/,
  );
  expect(refusal(await synod('new', join(folder, 'lock')))).toMatch(/lock: expected the name of a module/);
  expect(readFileSync(join(folder, 'mine.ts'), 'utf8')).toBe('mine');
});
