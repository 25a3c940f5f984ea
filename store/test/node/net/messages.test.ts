/** Messages between nodes as bytes. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeMessages } from '../../../src/key-value/node/formats.ts';
import type { PeerMessage } from '../../../src/node/contracts/interfaces.ts';
import { encodeMessages } from '../../../src/node/net/messages.ts';
import { packEscapes, unpackEscapes } from '../../../src/node/net/texts.ts';

const ballot = { round: 1, proposer: 'p1' };
/** Arbitrary bytes, complete and incomplete escape sequences, and characters above 0xFF. */
const piece = fc.oneof(
  fc.uint8Array({ maxLength: 400 }).map((bytes) => Buffer.from(bytes).toString('latin1')),
  fc.constantFrom(
    '\\',
    '\\u',
    '\\u00',
    '\\u001',
    '\\u0000',
    '\\u000A',
    '\\u001f',
    '\\u0020',
    '"',
    '\u0100',
    '\ud800',
  ),
  fc.string({ unit: 'binary' }),
);
const text = fc.array(piece, { maxLength: 6 }).map((pieces) => pieces.join(''));
const value = fc
  .oneof(
    text,
    text.map((each) => JSON.stringify([each])),
  )
  .map((each) => `v${each}`);
const message: fc.Arbitrary<PeerMessage> = fc.oneof(
  value.map((each): PeerMessage => ({ type: 'request', from: 'c1-w0', to: ['p1'], value: each })),
  value.map((each): PeerMessage => ({ type: 'read', from: 'c1-r0', to: ['p1'], number: 1, query: each })),
  fc.array(value, { maxLength: 3 }).map(
    (values): PeerMessage => ({
      ...{ type: 'promise', from: 'a1', to: ['p1'], ballot, first: 1, truncated: 0 },
      accepted: values.map((each, at) => ({ slot: at + 1, ballot, value: each })),
    }),
  ),
  fc.tuple(fc.array(fc.tuple(text, fc.option(text)), { maxLength: 3 }), text).map(
    ([rows, reply]): PeerMessage => ({
      ...{ type: 'snapshot-piece', last: 9, piece: 1, base: 0, rows, more: true },
      sessions: { 'c1-w0': { number: 1, reply } },
    }),
  ),
);

test('peer messages survive encoding and decoding, whatever strings they contain', async () => {
  await fc.assert(
    fc.property(fc.array(message, { maxLength: 4 }), (messages) => {
      expect(decodeMessages(encodeMessages(messages))).toEqual(messages);
    }),
    { numRuns: 500 },
  );
});

test('a binary value takes about one encoded byte per byte', () => {
  const all = Buffer.from(Array.from({ length: 256 * 100 }, (_, at) => at % 256)).toString('latin1');
  const request = (bytes: string): PeerMessage => ({
    ...{ type: 'request', from: 'c1-w0', to: ['p1'] },
    value: `c1-w0:1:${JSON.stringify([{ op: 'set', key: 'k', value: bytes }])}`,
  });
  const length = (bytes: string) => encodeMessages([request(bytes)]).length;
  expect(length('\0'.repeat(100_000))).toBeLessThan(100_200);
  // The margin covers the few bytes that JSON escapes with two characters.
  expect(length(all)).toBeLessThan(1.04 * all.length);
});

test('decoding rejects truncated strings and trailing bytes', () => {
  const long: PeerMessage = { type: 'request', from: 'c1-w0', to: ['p1'], value: 'x'.repeat(300) };
  const bytes = encodeMessages([long]);
  expect(() => decodeMessages(bytes.subarray(0, -1))).toThrow(
    'a frame announces a string of 300 bytes, but contains only 299',
  );
  expect(() => decodeMessages(Buffer.concat([bytes, bytes.subarray(0, 2)]))).toThrow(
    'a frame has 2 extra bytes after its last string',
  );
});

test('shorten rejects exactly the strings with control characters, and lengthen reverses it', async () => {
  await fc.assert(
    fc.property(
      text.filter((each) => !/[^\0-\xff]/.test(each)),
      (each) => {
        const short = packEscapes(each);
        expect(short === null).toBe([...each].some((character) => character < ' '));
        if (short) expect(unpackEscapes(short)).toBe(each);
      },
    ),
    { numRuns: 500 },
  );
});
