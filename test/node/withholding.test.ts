import { expect, test } from 'vitest';
import { SnapshotWithholding } from '../../src/node/runtime/snapshots/withholding.ts';

test('a peer that is being served does not wait again, until it has stopped requesting', () => {
  const withholding = new SnapshotWithholding(250);
  expect([0, 2999, 3000].map((now) => withholding.admitRequest('n1', now))).toEqual([false, false, true]);
  withholding.notePeer('n1', 100, true);
  expect(withholding.admitRequest('n1', 3100)).toBe(true);
  withholding.notePeer('n1', 200, true);
  expect(withholding.admitRequest('n1', 60_000)).toBe(false);
});

test("neither a peer's progress nor its long transfer from another node counts as waiting", () => {
  const withholding = new SnapshotWithholding(250);
  withholding.notePeer('n2', 1000, false);
  expect([0, 60_000].map((now) => withholding.admitRequest('n1', now))).toEqual([false, false]);
  for (let applied = 1; applied < 60; applied++) {
    withholding.notePeer('n1', applied, false);
    expect(withholding.admitRequest('n1', 60_000 + 1000 * applied)).toBe(false);
  }
});
