import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { digestReply, openDisk } from '../../../examples/server/disk.ts';
import { decide, plainReplicaOf, type Replicated, restart, type StateMachine } from '../../../spec/index.ts';
import { temporaryFolder } from '../../cli/run.ts';

const text: StateMachine<string> = {
  initial: '',
  apply: (state, operation) => ({ state: state + operation, reply: state }),
};

test('the file restores the state that `decide` has built, despite gaps, retries and no-ops', async () => {
  const path = join(temporaryFolder(), '1.jsonl');
  const role = plainReplicaOf(text);
  const entry = fc.record({
    slot: fc.integer({ min: 1, max: 8 }),
    value: fc.constantFrom('no-op', 'ann:1:a', 'ann:2:b', 'constructor:1:c', '__proto__:1:d', 'acceptors=a9'),
  });
  const logs = fc.uniqueArray(entry, { selector: ({ slot }) => slot, minLength: 6, maxLength: 8 });
  for (const log of await fc.sample(logs, { numRuns: 40, seed: 1 })) {
    writeFileSync(path, log.map((decided) => `${JSON.stringify({ decided })}\n`).join(''));
    const expected = log.reduce<Replicated>((state, next) => decide(text, state, next).state, role.initial);
    expect(restart(role, openDisk(path, text, 3).replica)).toEqual(expected);
  }
});

test('a machine that gives a stored command another reply does not start', () => {
  const path = join(temporaryFolder(), '1.jsonl');
  const disk = openDisk(path, text, 3);
  disk.append({ decided: { slot: 1, value: 'ann:1:a' }, reply: digestReply('') });
  disk.sync();
  expect(openDisk(path, text, 3).replica.machine).toBe('a');
  expect(() => openDisk(path, { ...text, initial: 'other' }, 3)).toThrow('slot 1 now gets another reply');
});

test('a file without a format gets one line that names it, before any change', () => {
  const path = join(temporaryFolder(), '1.jsonl');
  writeFileSync(path, '{"decided":{"slot":1,"value":"no-op"}}\n');
  for (const slot of [2, 3]) {
    const disk = openDisk(path, text, 3);
    disk.append({ decided: { slot, value: 'no-op' } });
    disk.sync();
  }
  expect(readFileSync(path, 'utf8').match(/^\{"\w+/gm)).toEqual([
    '{"decided',
    '{"format',
    '{"decided',
    '{"decided',
  ]);
});

test('a file of a later format is refused', () => {
  const path = join(temporaryFolder(), '1.jsonl');
  writeFileSync(path, '{"format":3}\n');
  expect(() => openDisk(path, text, 3)).toThrow('from a later version');
});
