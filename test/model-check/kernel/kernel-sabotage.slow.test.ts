/** Faults in the source of the kernel: the comparisons must notice each. */

import { expect, test } from 'vitest';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import type { Tuning } from '../../../model-check/tables/tuning.ts';
import { compileKernel, readKernelSource } from '../../../scripts/assembly.ts';
import { everyNth } from '../../budget.ts';
import { counters, reversed } from '../counters.ts';
import { isMiscounted } from './brute-force.ts';
import { everything, lamport, little, noKernel } from './kernels.ts';
import { differs, type Fault, planted } from './planted.ts';

const faults: Record<string, Fault> = {
  'a source sleeps on though a step has brought it something': [' & step.unaffected', ''],
  'a source sleeps on though its own actor has stepped': [' & source.independent', ''],
  'a source is put to sleep by a step that comes before it': ['(sleepSet | source.before) & ', ''],
  'sleeping steps are not counted': ['load<u32>(state, SKIPPED) + skipped', 'load<u32>(state, SKIPPED)'],
  'sleeping steps are counted and taken': ['u32(skipped == 0) << sourceIndex', '1 << sourceIndex'],
  'sleeping steps of an earlier batch are counted': ['  clearColumn(batch + SKIPPED);\n', ''],
  'sleeping steps with effects are not counted': ['skippedSteps += 1', 'skippedSteps += 0'],
  'a sleeping self-loop is counted': [' && !step.isLoop', ''],
  'a step that changes no record is counted': ['if (!isSameState(to, state)) to', 'to'],
  'a step of two sources is taken twice': ['source.rivals != 0 &&', 'false &&'],
  'an observer sees only one part of a joint step': [
    'if (effect.field != field) record',
    'if (effect.field == field) continue; record',
  ],
  'a missing entry means no steps': [
    'if (cell == UNKNOWN) return MISSING;',
    'if (cell == UNKNOWN) continue;',
  ],
  'two states of a batch exchange a key': [
    'i32x4.shuffle(a, b, 0, 4, 1, 5)',
    'i32x4.shuffle(a, b, 4, 0, 1, 5)',
  ],
  'a source is skipped in the last state of a batch': ['(64 - count)', '(65 - count)'],
  'the keys of a field are those of its first four': [' + quartet.offset', ''],
  'in a grid the second state gets the result of the first': [
    'extract_lane(addresses, 1)',
    'extract_lane(addresses, 0)',
  ],
  'only ignored messages are looked up': ['v128.andnot(', 'v128.and('],
  'a step has no property checks': ['step.due, WORD', '0, WORD'],
  'all views are taken for one': ['isSameState(entry, view) && ', ''],
  'checks overwrite each other': ['output += size;', 'output = into + size;'],
};

const inSparseTables: Record<string, Fault> = {
  'each state is looked up by the key of the first': ['load<u32>(columns + offset)', 'load<u32>(columns)'],
  'a missing pair means no steps': [
    '(load<u32>(second, 8) & -i32(load<u64>(second) == pair)) - u32(row != 0)',
    'max<u32>(load<u32>(second, 8) & -i32(load<u64>(second) == pair), 1) - 1',
  ],
};

/** These faults show only with many states or with wide states. */
const inLargeSystems: Record<string, Fault> = {
  'a moved entry keeps its distance': [
    'load<u32>(end - entryBytes) + ONE_SLOT',
    'load<u32>(end - entryBytes)',
  ],
  'a moved entry loses its tail': [
    'writeEntry(end, moved, end - entryBytes, entryBytes)',
    'store<u32>(end, moved)',
  ],
  'the first slot is lost when a segment grows': [
    'slot: u32 = 1, address = base;',
    'slot: u32 = 2, address = base + entryBytes;',
  ],
  'a hash is restored with a wrong bit': ['(oldScaled | 7)', '(oldScaled | 15)'],
  'a short head loses its distance': ['store<u8>(address, head >>> 24, 2)', 'store<u8>(address, 4, 2)'],
  'short heads are copied unshifted': ['store<u32>(entry, moved >>> newDropped)', 'store<u32>(entry, moved)'],
  'a longer tail lacks a byte': ['store<u8>(entry + offset, rest)', 'store<u8>(entry + offset, 0)'],
  'sources after the 32nd are ignored': ['firstSource < sourceCount', 'firstSource < 32'],
  'a step changes only the first 64 bits': [
    'store<u64>(to + offset, load<u64>(left + offset) ^ load<u64>(right + offset))',
    'store<u64>(to + offset, load<u64>(left + offset))',
  ],
};

function explored(tuning: Partial<Tuning>) {
  return [
    new BreadthFirstSearch(lamport(3), { tuning }),
    new BreadthFirstSearch(reversed(counters([8, 8, 8, 8, 8], 55)), { tuning }),
  ].map((search) => {
    for (let slice = 0; slice < 40 && !search.done; slice++) search.run(1000);
    return everything(search as never);
  });
}

async function tuningFor(source: Record<string, string>) {
  return { ...little, kernelCode: await compileKernel(source), maxBlockStates: 2 };
}

test('the comparisons find no difference without a fault', async () => {
  const tuning = await tuningFor(readKernelSource());
  expect(isMiscounted(tuning)).toBe(false);
  expect(explored(tuning)).toEqual(explored(noKernel));
});

test.each(everyNth(Object.entries(faults), 12))('detects a kernel fault: %s', async (_name, fault) => {
  const tuning = await tuningFor(planted(...fault));
  expect(isMiscounted(tuning)).toBe(true);
});

test.each(everyNth(Object.entries(inSparseTables), 4))(
  'detects a kernel fault with sparse tables: %s',
  async (_name, fault) => {
    const tuning = await tuningFor(planted(...fault));
    expect(isMiscounted({ ...tuning, allowsGrids: false })).toBe(true);
  },
);

test.each(everyNth(Object.entries(inLargeSystems), 8))(
  'detects a kernel fault in large systems: %s',
  async (_name, fault) => {
    const tuning = await tuningFor(planted(...fault));
    expect(differs(explored(noKernel), () => explored(tuning))).toBe(true);
  },
);

test('the compiler leaves the built-in sort alone, on which other test files of this process rely', () => {
  expect([9, 10].sort()).toEqual([10, 9]);
});
