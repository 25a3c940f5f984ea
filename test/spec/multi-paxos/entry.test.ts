import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Decided, entriesAfter, hasEntry, withEntry } from '../../../spec/multi-paxos/entry.ts';

const entry = fc.record({ slot: fc.integer({ min: 1, max: 12 }), value: fc.constantFrom('a', 'b', 'c') });
const log = fc
  .uniqueArray(entry, { selector: ({ slot }) => slot })
  .map((list) => list.sort((a, b) => a.slot - b.slot));

test('withEntry inserts or replaces an entry in slot order without changing its input', async () => {
  await fc.assert(
    fc.property(log, entry, (list: readonly Decided[], added) => {
      const before = [...list];
      const sorted = [...list.filter(({ slot }) => slot !== added.slot), added].sort(
        (a, b) => a.slot - b.slot,
      );
      expect(withEntry(list, added)).toEqual(sorted);
      expect(list).toEqual(before);
    }),
  );
});

test('entriesAfter and hasEntry agree with a linear scan', async () => {
  await fc.assert(
    fc.property(log, fc.integer({ min: 0, max: 13 }), (list: readonly Decided[], slot) => {
      expect(entriesAfter(list, slot)).toEqual(list.filter((each) => each.slot > slot));
      expect(hasEntry(list, slot)).toBe(list.some((each) => each.slot === slot));
    }),
  );
});
