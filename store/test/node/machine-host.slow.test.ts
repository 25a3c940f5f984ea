import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import type { Any } from '../../../test/model-check/untyped.ts';
import { MachineHost } from '../../src/node/embedded/machine-host.ts';
import { Warnings } from '../../src/node/embedded/warnings.ts';
import { StepInterrupted } from '../../src/node/runtime/user-machine.ts';

/** Runs a machine as a replica does, with its rows on a disk that holds UTF-8. */
function hostOf(machine: Any, isTurnOver = () => false) {
  const rows = new Map<string, string>();
  let host = new MachineHost(machine, new Warnings(() => {}));
  let saved = host.initial;
  const inTurns = <T>(step: () => T): T => {
    for (let isRepeated = false; ; isRepeated = true) {
      host.beginStep(isTurnOver, isRepeated);
      try {
        return step();
      } catch (error) {
        if (!(error instanceof StepInterrupted)) throw error;
      }
    }
  };
  return {
    rows,
    writtenChars: 0,
    warnings: () => host.warnings.list(),
    read: (query = '') => JSON.parse(inTurns(() => host.query(saved, JSON.stringify([query]))))[0],
    submit(...commands: string[]) {
      const { state, reply } = inTurns(() => host.apply(saved, JSON.stringify(commands)));
      for (const [key, value] of host.changes(saved, state)) {
        if (value === null) rows.delete(key);
        else rows.set(key, Buffer.from(value).toString());
        this.writtenChars += value?.length ?? 0;
      }
      saved = state;
      return JSON.parse(reply);
    },
    restart(next = machine, allowChangedReplies = false) {
      host = new MachineHost(next, new Warnings(() => {}), undefined, allowChangedReplies);
      saved = host.withChanges(host.initial, [...rows].sort());
      host.load(saved);
    },
  };
}

/** Changes its input, also before it fails. */
const list = {
  initial: [],
  apply(state: unknown[], command: string) {
    state.push(command === 'map' ? new Map([['key', 'value']]) : command);
    if (command === 'throw') throw new Error('oops');
    if (command === 'async') return Promise.reject(new Error('later'));
    return command === 'no state'
      ? { reply: '' }
      : { state, reply: command === 'number' ? 1 : `${state.length}` };
  },
  query: (state: unknown[]) =>
    JSON.stringify(state.map((item) => (item instanceof Map ? item.get('key') : item))),
};
const FAILING = ['throw', 'async', 'no state', 'number'];
const LONG = 'x'.repeat(5000);

test('across restarts and interruptions, the state has exactly the commands that did not fail', async () => {
  const command = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.constantFrom(...FAILING, 'map', '\ud800', LONG, '😀'.repeat(40_000)),
  );
  const steps = fc.array(fc.option(fc.array(command, { maxLength: 4 })));
  await fc.assert(
    fc.property(steps, fc.boolean(), (batches, isTurnOver) => {
      const host = hostOf(list, () => isTurnOver);
      const expected: string[] = [];
      const replyTo = (text: string) =>
        FAILING.includes(text)
          ? { reason: 'machine-failed' }
          : `${expected.push(text === 'map' ? 'value' : text)}`;
      for (const batch of [...batches, null])
        if (batch) expect(host.submit(...batch)).toMatchObject(batch.map(replyTo));
        else host.restart();
      expect(JSON.parse(host.read())).toEqual(expected);
    }),
  );
  expect(list.initial).toEqual([]);
});

test.each([
  [new Date(0), 'an instance of Date'],
  [Number.NaN, 'NaN'],
  [1n, 'bigint'],
  [undefined, 'undefined'],
  [Object.assign([], { named: 1 }), 'an array with named fields'],
])('a state with %s gets a warning that names the place', (value, kind) => {
  const host = hostOf({ initial: {}, apply: () => ({ state: { items: [value] }, reply: '' }) });
  host.submit('');
  expect(host.warnings()).toEqual([expect.stringContaining(`state.items.0: ${kind}: expected a JSON value`)]);
});

const shared = { sold: false };
test.each(
  [
    [[shared, shared], '.1: an object that is in two places'],
    [Array(2).fill(Object.freeze({ shared })), '.1.shared: an object that is in two places'],
    [-0, ': -0 becomes 0'],
    [{ gone: undefined }, '.gone: a field that is undefined'],
    [Object.create(null), ': an object without the usual prototype'],
    [{ [Symbol.iterator]: 1 }, ': a field whose key is a symbol'],
    [Object.defineProperty({}, 'hidden', { value: 1 }), ': a field that is not enumerable'],
    [Object.defineProperty({}, 'total', { get: () => 1, enumerable: true }), ': the getter or setter total'],
    [new Proxy({}, {}), ': a proxy'],
    [new (class Stack extends Array {})(), ': a subclass of Array'],
  ].map(([value, text]) => ({ value, text })),
)('JSON changes state.part$text, so the node keeps the live state and its commands', ({ value, text }) => {
  const apply = (state: Any, command: string) =>
    command === 'put'
      ? { state: { part: value }, reply: '' }
      : { state, reply: `${Object.is(state.part, value) && 'part' in state}` };
  const host = hostOf({ initial: {}, apply });
  expect(host.submit('put', LONG, '')).toEqual(['', 'true', 'true']);
  expect(host.warnings()).toEqual([expect.stringContaining(`state.part${text}`)]);
  host.restart();
  expect(host.submit('')).toEqual(['true']);
});

test('a node stores the state again once JSON no longer changes it', () => {
  const apply = (state: Any, command: string) => ({
    state: command === 'share' ? [state, state] : {},
    reply: '',
  });
  const host = hostOf({ initial: {}, apply });
  host.submit('share');
  expect([[...host.rows.keys()], host.warnings().length]).toEqual([['command/0'], 1]);
  host.submit(LONG);
  expect([[...host.rows.keys()], host.warnings()]).toEqual([['base/0'], []]);
});

test('a frozen object may be in two places', () => {
  const host = hostOf({
    initial: Array(2).fill(Object.freeze({})),
    apply: (state: Any) => ({ state, reply: '' }),
  });
  host.submit(LONG);
  expect(host.warnings()).toEqual([]);
});

test('a node warns while its state is beyond the practical limit', () => {
  const host = hostOf({
    initial: '',
    apply: (_: string, text: string) => ({ state: text.repeat(10_001), reply: '' }),
  });
  host.submit('x'.repeat(1000));
  expect(host.warnings()).toEqual([expect.stringContaining('practical limit of 10 MB')]);
});

test('a query that throws for a missing key runs once', () => {
  const query = vi.fn((users: Any, id: string) => users[id].name);
  expect(hostOf({ initial: {}, query }).read('nobody').reason).toBe('machine-failed');
  expect(query).toHaveBeenCalledTimes(1);
});

test('a query that wraps its errors can clone the state', () => {
  const query = (state: unknown) => {
    try {
      return JSON.stringify(structuredClone(state));
    } catch (cause) {
      throw new Error('cannot list the items', { cause });
    }
  };
  expect(hostOf({ initial: [[1]], query }).read()).toBe('[[1]]');
});

test('a query can clone a part of the state, and still cannot change the state', () => {
  const query = ({ items }: Any, text: string) =>
    structuredClone(items).sort().join() + (text && items.pop());
  const host = hostOf({ initial: { items: [[2], [1]] }, query });
  expect([host.read('pop').reason, host.read()]).toEqual(['machine-failed', '1,2']);
});

test('a query cannot change the state, even inside a frozen object', () => {
  const host = hostOf({
    initial: LONG,
    apply: () => ({ state: Object.freeze({ items: [2, 1] }), reply: '' }),
    query: ({ items }: Any, query: string) => (query === 'sort' ? items.sort() : items).join(),
  });
  host.submit('');
  expect(host.read('sort').text).toContain('a query must not change the state');
  expect(host.read()).toBe('2,1');
});

test('a changed machine is refused if it fails a stored command, or gives another reply unless that is allowed', () => {
  const host = hostOf(list);
  host.submit(LONG, 'kept');
  const reworded = { ...list, apply: (state: unknown) => ({ state, reply: 'other' }) };
  expect(() => host.restart(reworded)).toThrow('allowChangedReplies');
  host.restart(reworded, true);
  expect(host.warnings()).toEqual([expect.stringContaining('is not deterministic')]);
  expect(() => host.restart({ ...list, apply: () => null })).toThrow('the data is intact');
  host.restart();
  expect(JSON.parse(host.read())).toEqual([LONG, 'kept']);
});

test('a command is applied even if its reply is too long', () => {
  const host = hostOf({
    initial: 0,
    apply: (count: number) => ({ state: count + 1, reply: 'x'.repeat(9e6) }),
    query: String,
  });
  expect(host.submit('')).toMatchObject([{ reason: 'reply-too-long' }]);
  expect(host.read()).toBe('1');
});

test.each([10_000, 100_000])('a command writes a bounded amount with a state of %i characters', (size) => {
  const host = hostOf({ initial: 'x'.repeat(size), apply: (state: string) => ({ state, reply: '' }) });
  for (let count = 0; count < 2000; count++) host.submit('command');
  expect(host.writtenChars / 2000).toBeLessThan(300);
  expect(host.rows.size).toBeLessThan(size / 200);
});
