/** Outboxes as bit sets. The parts are so small that the random systems fill every kind of part. */
import { afterEach, expect, test, vi } from 'vitest';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import {
  createCheckpoint,
  createRecordedSearch,
  resumeSearch,
} from '../../../model-check/search/checkpoint.ts';
import { Channel } from '../../../model-check/tables/channel.ts';
import { raft } from '../../../spec/index.ts';
import { isMiscounted } from './brute-force.ts';
import { everything, little } from './kernels.ts';

const tinyParts = { maxBitSetMessages: 1, maxChannelBitSets: 1 };

afterEach(() => {
  vi.restoreAllMocks();
});

test.each([
  ['TypeScript', Infinity],
  ['the kernel', 1],
])('%s agrees with the reference checker', (_path, minKernelStates) => {
  const tuning = { ...little, ...tinyParts, minKernelStates, maxBlockStates: 2 };
  let parts = 0;
  const isWrong = isMiscounted(tuning, ({ tabulation }) => {
    for (const { channels } of tabulation.actors)
      parts = Math.max(parts, ...channels.map(({ openedPartCount: opened }) => opened));
  });
  expect(isWrong).toBe(false);
  expect(parts).toBe(tinyParts.maxChannelBitSets + 1);
});

test('the size of the parts changes neither the order of states nor the calls of Raft', () => {
  const explored = (sizes: Partial<typeof tinyParts>) => {
    const search = new BreadthFirstSearch(raft({ campaigns: [2, 1, 0] }), {
      tuning: { ...little, ...sizes },
    });
    while (!search.done) search.run(1000);
    return everything(search);
  };
  const withoutBitSets = explored({ maxChannelBitSets: 0 });
  expect(withoutBitSets.size).toBeGreaterThan(1000);
  expect(explored({ maxBitSetMessages: 2, maxChannelBitSets: 3 })).toEqual(withoutBitSets);
  expect(explored({})).toEqual(withoutBitSets);
});

test('resumes a checkpoint that was written without bit sets, although its replay log is longer', () => {
  const system = raft({ campaigns: [1, 1, 0] });
  const finished = <Search extends { done: boolean; run(count: number): boolean }>(search: Search) => {
    while (!search.done) search.run(1000);
    return search;
  };
  const former = createRecordedSearch(system, { tuning: { maxChannelBitSets: 0 } });
  while (former.size < 800) former.run(10);
  const { position, pieces } = createCheckpoint(former, 0, undefined);
  const words = [...pieces()].flatMap((piece) => [...piece]);
  const resumed = resumeSearch(system, { position, read: (into) => into.set(words.splice(0, into.length)) });
  expect(resumed.tabulation.replayLog?.entries.length).toBeLessThan(position.journal);
  const { size, transitions } = finished(new BreadthFirstSearch(system));
  expect(finished(resumed)).toMatchObject({ size, transitions });
});

/** Changes each part of a channel, when it is made. */
function plant(change: (part: Channel['parts'][number], at: number) => void) {
  const { add } = Channel.prototype;
  vi.spyOn(Channel.prototype, 'add').mockImplementation(function (this: Channel, message, locals) {
    const { length } = this.parts;
    add.call(this, message, locals);
    if (this.parts.length > length) change(this.parts[length]!, length);
  });
}

test.each<[string, Parameters<typeof plant>[0]]>([
  [
    'a message that one local state ignores is ignored by the next',
    (part) => {
      const ignore = part.ignore?.bind(part);
      part.ignore = (local, message) => ignore?.(local + 1, message);
    },
  ],
  [
    'messages beyond the bit sets are lost',
    (part, at) => at === tinyParts.maxChannelBitSets && Object.assign(part, { messagesIn: () => [] }),
  ],
])('a planted fault is noticed: %s', (_fault, change) => {
  plant(change);
  expect(isMiscounted(tinyParts)).toBe(true);
});
