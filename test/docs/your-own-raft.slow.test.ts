/** The wrapper that the guide shows is complete, and the options do what the guide says. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root, synod, temporaryFile } from '../cli/run.ts';
import { needsTool } from '../needs.ts';
import { PYTHON } from '../programs.ts';

const examples = join(root, 'examples/python');
const guide = readFileSync(join(root, 'docs/your-own-raft.md'), 'utf8');
const findBlock = (language: string) => guide.split(`\`\`\`${language}\n`)[1]!.split('```')[0]!;
const wrapper = findBlock('python');

const save = (source: string) =>
  temporaryFile('wrapper.py', `import sys\nsys.path.append(${JSON.stringify(examples)})\n${source}`);

const runCheck = (source: string, ...options: string[]) =>
  synod('check', 'raft', '--server', `${PYTHON} ${save(source)}`, ...options);

const check = async (source: string, ...options: string[]) =>
  JSON.parse((await runCheck(source, '--json', ...options)).stdout);

function respond(source: string, calls: readonly string[]) {
  const { stdout } = spawnSync(PYTHON, [save(source)], { input: `${calls.join('\n')}\n`, encoding: 'utf8' });
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

test('the guide shows raft_callbacks.py', () => {
  const source = readFileSync(join(examples, 'raft_callbacks.py'), 'utf8');
  expect(wrapper).toBe(source.replace(/^""".*\n\n/, ''));
});

describe('the wrapper', needsTool(PYTHON), () => {
  const lines = findBlock('json').trim().split('\n');
  const calls = lines.filter((_, at) => at % 2 === 0);

  test('gives the responses that the guide shows', () => {
    const shown = lines.filter((_, at) => at % 2 === 1).map((line) => JSON.parse(line.replace(',...', '')));
    expect(shown).toHaveLength(3);
    expect(respond(wrapper, calls)).toMatchObject(shown);
  });

  test('lists and fires a timer that the server sets', () => {
    const setTimer = 'self.set_timer("heartbeat", 1, lambda: self.send("s2", {"type": "beat"}))';
    const source = wrapper.replace(/^( +)self\.node = .*$/m, `$&\n$1${setTimer}`);
    const fire = '{"id":2,"type":"step","event":{"type":"timer","name":"heartbeat"}}';
    expect(respond(source, [calls[1]!, fire])).toMatchObject([
      { state: { timers: ['heartbeat'] } },
      { state: { timers: [] }, send: [{ type: 'beat', to: 's2' }] },
    ]);
  });

  test('passes a sample', async () => {
    expect(await check(wrapper, '--accept-sampled', '--walks', '60')).toMatchObject({ accepted: true });
  });

  test('passes a search with a crash and no walks, and fails if its disk saves nothing', async () => {
    const bounds = ['--campaigns', '1,0,0', '--entries', '1', '--crashes', '1'];
    const { status, stdout } = await runCheck(wrapper, ...bounds);
    expect(status).toBe(0);
    expect(stdout).toMatch(/^✓ holds .* sampled: +nothing\n/ms);
    const forgetful = wrapper.replace('CallbackNode(me, disk,', 'CallbackNode(me, {},');
    expect((await check(forgetful, ...bounds)).verdict).toBe('violated');
  });

  test('exits with 3 if the time runs out, and counts the unfinished searches', async () => {
    const { status, stdout } = await runCheck(wrapper, '--time-limit', '1s');
    expect(status).toBe(3);
    expect(stdout).toMatch(
      /^\? incomplete: stopped by the time limit.* not checked: .* unfinished searches/ms,
    );
  });
});
