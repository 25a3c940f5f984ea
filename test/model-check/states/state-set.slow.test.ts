/** The compact state set against a plain `Set`, in ordinary memory and in that of the kernel. */
import { expect, test } from 'vitest';
import { allocateMemory, compileModule, instantiateModule } from '../../../model-check/kernel/instance.ts';
import { KERNEL } from '../../../model-check/kernel/module.ts';
import { Stripes } from '../../../model-check/kernel/stripes.ts';
import { hashState, keyToState } from '../../../model-check/states/hash.ts';
import { SegmentShape } from '../../../model-check/states/shape.ts';
import { StateSet } from '../../../model-check/states/state-set.ts';
import { budget } from '../../budget.ts';

const stripes = () =>
  new Stripes(
    instantiateModule(compileModule(KERNEL)!, allocateMemory(2 ** 28, 2 ** 28, false)!, () => {})!,
    4096,
    1,
    0,
  );
const random = (...seeds: number[]) => hashState(Int32Array.of(...seeds, 1), 0, seeds.length + 1);
const text = (state: Int32Array) => state.join().replace(/(,0)+$/, '');

const widthOf = (set: StateSet) =>
  (set as unknown as { shapeOf(segment: number): SegmentShape }).shapeOf(0).entryBytes;

function members(set: StateSet, words: number): string[] {
  const state = new Int32Array(words);
  const found: string[] = [];
  for (let place = set.positionBound - 1; place >= 0; place--)
    if (set.stateAt(place, state)) found.push(text(state));
  return found.sort();
}

test.each([false, true])('keeps all added states as they are widened; in the kernel: %s', (inKernel) => {
  const packing = { words: 2, bits: 0 };
  const set = new StateSet(packing);
  if (inKernel) expect(set.moveInto(stripes())).toBe(true);
  const plain = new Set<string>();
  const turns = budget({ ci: 800, night: 3000 });
  for (const bits of [9, 32, 33, 41, 47, 64, 65, 90, 128, 200]) {
    Object.assign(packing, { bits, words: 2 * Math.ceil(bits / 64) });
    for (let turn = 0; turn < turns; turn++) {
      // Few hashes, and one bit besides: many keys differ only in that bit.
      const state = new Int32Array(packing.words);
      state[0] = random(random(turn, bits) % 700);
      const bit = 32 + ((random(bits, turn) >>> 0) % (bits - 32));
      if (bits > 32) {
        state[bit >> 5] = 1 << (bit & 31);
        state[0] = random(state[0], bits);
        keyToState(state, 0, state.length);
      }
      const isNew = !plain.has(text(state));
      if (set.has(state) === isNew || set.add(state) !== isNew) throw new Error(`${bits} bits: ${state}`);
      plain.add(text(state));
    }
    expect(set.size).toBe(plain.size);
    expect(members(set, packing.words).join(' ')).toBe([...plain].sort().join(' '));
  }
});

test.each([false, true])('a large segment keeps its keys at every scale; in the kernel: %s', (inKernel) => {
  const set = new StateSet({ words: 2, bits: 50 });
  if (inKernel) set.moveInto(stripes());
  const total = 240_000;
  const keyOf = (at: number) => Int32Array.of(random(at) >>> 6, at);
  for (let at = 0; at < total; at++) set.addKey(keyOf(at));
  const seen = new Set<number>();
  for (const keys of set.keys(0))
    for (let at = 0; at < keys.length; at += 2)
      if (keys[at] === keyOf(keys[at + 1]!)[0]) seen.add(keys[at + 1]!);
  expect(seen.size).toBe(total);
  expect(set.bytes / total).toBeLessThan(6);
});

test.each([false, true])(
  'entries take three bytes while their keys allow it; in the kernel: %s',
  (inKernel) => {
    for (const later of [41, 60]) {
      const packing = { words: 2, bits: 37 };
      const set = new StateSet(packing);
      if (inKernel) set.moveInto(stripes());
      // Two keys for each hash, in one segment.
      const keys = Array.from({ length: 8000 }, (_, at) => Int32Array.of(random(at >> 1) >>> 6, at % 32));
      const stored = () => [...set.keys(0)].flatMap((piece) => piece.join().match(/\d+,\d+/g) ?? []).sort();
      const widths = new Set<number>();
      for (const [at, key] of keys.entries()) {
        set.addKey(key);
        if (at % 100 === 0) widths.add(widthOf(set));
      }
      expect([...widths]).toEqual([5, 4, 3]);
      expect(stored()).toEqual(keys.map(String).sort());
      packing.bits = later;
      expect(stored()).toEqual(keys.map(String).sort());
      expect(widthOf(set)).toBeGreaterThan(3);
      expect(keys.every((key) => set.hasKey(key))).toBe(true);
    }
  },
);

test('a segment grows early if entries are far from their home slots', () => {
  const set = new StateSet({ words: 2, bits: 32 });
  const keys = Array.from({ length: 200 }, (_, at) => Int32Array.of(2 ** 26 - 1 - 5000 * at, 0));
  for (const key of keys) set.addKey(key);
  expect(keys.every((key) => set.hasKey(key))).toBe(true);
  expect(set.positionBound / 64).toBeGreaterThan(new SegmentShape(32).withCapacity(200).slots);
});
