/** Traces that are saved as JSON arrays, and lines that do not fit into the heap. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readText } from '../../src/support/read-input.ts';
import { readTraceLines } from '../../src/traces/lines.ts';
import { command, refusal, root, start, synod, temporaryFolder } from '../cli/run.ts';

const examples = join(root, 'docs/examples/traces');
const read = (path: string) => readText(path, 'a trace');
const record = '--acceptors 1 --crashes 9 --mutant promise-not-durable --seed 7 --steps 60'.split(' ');

function save(text: string): string {
  const path = join(temporaryFolder(), 'trace.json');
  writeFileSync(path, text);
  return path;
}

async function split(text: string, heapBytes?: number): Promise<string[]> {
  const texts: string[] = [];
  for await (const line of readTraceLines(save(text), heapBytes)) texts.push(line.text);
  return texts;
}

test.each<[string, () => string | Promise<string>, string[], number]>([
  ['Paxos', async () => (await synod('trace', 'record', 'paxos', ...record)).stdout, [], 1],
  ['Raft', async () => (await synod('trace', 'record', 'raft')).stdout, [], 0],
  ['etcd', () => read(join(import.meta.dirname, 'raft/recorded/loses-vote.log.gz')), [], 1],
  [
    'a mapped log',
    () => read(join(examples, 'server-log.jsonl')),
    ['--map', join(examples, 'mapping.json')],
    0,
  ],
])('a trace of %s gets the same verdict as an array', async (_, load, options, expectedStatus) => {
  const judge = async (text: string) => {
    const { status, stdout } = await synod('trace', 'check', save(text), '--json', ...options);
    const { lines, explained } = JSON.parse(stdout);
    return { status, lines, explained };
  };
  const lines = (await load()).trim().split('\n');
  const values = lines.map((line) => JSON.parse(line));
  const expected = await judge(lines.join('\n'));
  expect(expected.status).toBe(expectedStatus);
  const indent = (value: unknown) => JSON.stringify(value, null, 2);
  for (const text of [`[${lines.join()}]`, indent(values), values.map(indent).join('\r\n'), lines.join('\r')])
    expect(await judge(text)).toEqual(expected);
});

test('an array that is cut off, or holds something other than objects, is refused', async () => {
  await expect(split('[{"a":1},\n')).rejects.toThrow('the array does not end');
  await expect(split('[{"a":1},\n7]')).rejects.toThrow(/line 2: .* expected a JSON object/);
});

test('the lines of a log stay as they are', async () => {
  expect(await split('[INFO] up\n[\n')).toEqual(['[INFO] up', '[']);
  expect(await split('{\n"port": 1\n}\n[INFO] up')).toEqual(['{ "port": 1 }', '[INFO] up']);
});

test('the limit on a line applies to each object of an array', async () => {
  const heapBytes = 12_800;
  expect(await split(JSON.stringify(Array(50).fill({ a: 1 })), heapBytes)).toHaveLength(50);
  for (const text of ['x'.repeat(101), `[{"a":"${'x'.repeat(101)}"}]`, `[{"a":[${'1,\n'.repeat(50)}`])
    await expect(split(text, heapBytes)).rejects.toThrow('line 1: longer than 100 characters');
});

test('a line of 60 MB is refused under a heap of 96 MiB', async () => {
  const path = save(`{"a":"${'x'.repeat(60e6)}"}\n`);
  const [node, ...entry] = command;
  const { ended } = start([node, '--max-old-space-size=96', ...entry, 'trace', 'check', path]);
  expect(refusal(await ended)).toMatch(/line 1: longer than .* heap/);
});
