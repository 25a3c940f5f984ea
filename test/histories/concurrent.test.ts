/**
 * Histories with too many orders to try. Either later reads reveal the order, or the order does not matter.
 */
import { expect, test } from 'vitest';
import { checkHistory } from '../../src/histories/check.ts';
import type { HistoryCommand, HistoryLine, HistoryReply } from '../../src/histories/format.ts';
import { pairOperations } from '../../src/histories/operations.ts';

const COUNT = 40;
const each = <T>(make: (at: number) => T, count = COUNT) =>
  Array.from({ length: count }, (_, at) => make(at));

const invoke = (client: string, command: HistoryCommand): HistoryLine => ({
  type: 'invoke',
  client,
  command,
});
const answer = (client: string, reply: HistoryReply = { done: true }): HistoryLine => ({
  type: 'return',
  client,
  reply,
});
/** Invokes all commands before the first reply. Only the commands selected by `isAnswered` get a reply. */
const together = (commands: readonly HistoryCommand[], isAnswered = (_: number) => true): HistoryLine[] => [
  ...commands.map((command, at) => invoke(`${command.op}${at}`, command)),
  ...commands.flatMap((command, at) => (isAnswered(at) ? [answer(`${command.op}${at}`)] : [])),
];
const read = (value: string | null, key = 'x'): HistoryLine[] => [
  invoke('reader', { op: 'get', key }),
  answer('reader', { value }),
];

const append = (at: number, key = 'x'): HistoryCommand => ({ op: 'append', key, value: `${at},` });
const set = (at: number): HistoryCommand => ({ op: 'set', key: 'x', value: String(at) });
const appends = together(each((at) => append(at)));
/** A permutation that is unrelated to the order of the invocations. */
const order = each((at) => (at * 17) % COUNT);
const textOf = (numbers: readonly number[]) => numbers.map((at) => `${at},`).join('');
const text = textOf(order);
const alike = each((at): HistoryCommand => ({ op: 'append', key: 'x', value: at % 3 === 0 ? 'aa' : 'a' }));
const lists = ['x', 'y', 'z'];
const listsRead = (values: readonly string[]): HistoryLine[] => [
  invoke('reader', { op: 'all', operations: lists.map((key) => ({ op: 'get', key })) }),
  answer('reader', { values }),
];
const manyLists = lists.flatMap((key) =>
  each((at) => append(at, key)).flatMap((command, at) => invoke(`${key}${at}`, command)),
);
const manyAnswers = lists.flatMap((key) => each((at) => answer(`${key}${at}`)));

/** By name: a history that holds, and one that does not. */
const histories: Readonly<Record<string, readonly [HistoryLine[], HistoryLine[]]>> = {
  'appends and a read': [
    [...appends, ...read(text)],
    [...appends, ...read(text.slice(0, -3))],
  ],
  'appends without an answer': [
    [
      ...together(
        each((at) => append(at)),
        (at) => at % 3 > 0,
      ),
      ...read(textOf(order.filter((at) => at % 6))),
    ],
    [
      ...together(
        each((at) => append(at)),
        (at) => at % 3 > 0,
      ),
      ...read(textOf(order.filter((at) => at % 2))),
    ],
  ],
  'appends of the same value': [
    [...together(alike), ...read('a'.repeat(54))],
    [...together(alike), ...read('a'.repeat(53))],
  ],
  'appends, and reads in between': [
    [
      invoke('early', { op: 'get', key: 'x' }),
      ...each((at) => invoke(`${at}`, append(at))),
      ...read(textOf(order.slice(0, 9))),
      ...read(textOf(order.slice(0, 20))),
      ...each((at) => answer(`${at}`)),
      answer('early', { value: textOf(order.slice(0, 5)) }),
      ...read(text),
    ],
    [
      ...each((at) => invoke(`${at}`, append(at))),
      ...read(textOf(order.slice(0, 9))),
      ...read(textOf(order.slice(1, 20))),
      ...each((at) => answer(`${at}`)),
    ],
  ],
  'appends that are deleted, and more of them': [
    [...appends, invoke('d', { op: 'delete', key: 'x' }), answer('d'), ...appends, ...read(text)],
    [...appends, invoke('d', { op: 'delete', key: 'x' }), answer('d'), ...appends, ...read('1,1,')],
  ],
  'appends to several lists': [
    [...manyLists, ...manyAnswers, ...listsRead([text, text, text])],
    [...manyLists, ...manyAnswers, ...listsRead([text, text, text.slice(3)])],
  ],
  'writes of different values': [
    [...together(each(set)), ...read('0')],
    [...together(each(set)), ...read('0'), ...read('1')],
  ],
  'increments by different numbers': [
    [...together(each((by): HistoryCommand => ({ op: 'increment', key: 'x', by }))), ...read('780')],
    [...together(each((by): HistoryCommand => ({ op: 'increment', key: 'x', by }))), ...read('779')],
  ],
};

test.each(Object.keys(histories))(
  'accepts the valid history and locates the violation within a small budget: %s',
  (name) => {
    const [right, wrong] = histories[name]!;
    expect(checkHistory(pairOperations(right), { left: 500 })).toMatchObject({ verdict: 'holds' });
    const { violation } = checkHistory(pairOperations(wrong), { left: 3000 });
    // The line of the last reply that is more than an acknowledgement.
    const line = wrong.findLastIndex((each) => each.type === 'return' && !('done' in each.reply)) + 1;
    expect(violation).toMatchObject({ line, shortest: true });
  },
);
