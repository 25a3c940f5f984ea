import { expect, test } from 'vitest';
import type { RequestFailure } from '../../../src/key-value/node/request-failure.ts';
import { describeFailure, Refused } from '../../../src/key-value/resp/errors.ts';
import { parseExpire } from '../../../src/key-value/resp/expiry.ts';
import { encodeError } from '../../../src/key-value/resp/reply.ts';
import { Session } from '../../../src/key-value/resp/session.ts';

test.each<[RequestFailure, string]>([
  [{ refused: { kind: 'queue-full' } }, 'TRYAGAIN nothing was done: too many requests are waiting'],
  [{ refused: { kind: 'no-leader' } }, 'TRYAGAIN nothing was done: there is no leader'],
  [{ refused: { kind: 'catching-up' } }, 'TRYAGAIN nothing was done: the node catches up with the others'],
  [{ refused: { kind: 'stopping' } }, 'TRYAGAIN nothing was done: stopping'],
  [
    { refused: { kind: 'no-memory-for-reply' } },
    'TRYAGAIN nothing was done: there is no memory for the reply',
  ],
  [
    { refused: { kind: 'store-full', bytes: 2_600_000, maxBytes: 2_000_000, causes: [] } },
    'OOM the store takes 3 MB of at most 2 MB: delete keys, or give every node more memory, a heap of at least 256 MiB (--max-old-space-size=256)',
  ],
  [
    { unknown: { kind: 'no-response' } },
    'UNKNOWN no answer in time; the command may have taken effect, or may yet',
  ],
])('the failure %j keeps its released reply', (failure, text) => {
  expect(encodeError(describeFailure(failure))).toBe(`-${text}\r\n`);
});

test('an error quotes at most 64 bytes of a word, on one line', () => {
  const text = `ERR Unsupported option a\r\n${'b'.repeat(61)}`;
  expect(() => parseExpire(['k', '1', `a\r\n${'b'.repeat(100)}`], 1, 'pexpire')).toThrow(new Refused(text));
  expect(encodeError(text)).toBe(`-ERR Unsupported option a ${'b'.repeat(61)}\r\n`);
});

/** Parses a request inside MULTI, and returns the reason for a refusal. */
function findRefusalInTransaction(words: readonly string[]): string | null {
  const session = new Session(
    {
      node: 'n1',
      version: '1',
      info: () => [],
      remainingLease: () => undefined,
    },
    1,
  );
  session.parse(['MULTI']);
  try {
    session.parse(words);
    return null;
  } catch (error) {
    if (error instanceof Refused) return error.message;
    throw error;
  }
}

test.each<[string[], string | null]>([
  [['GET'], "ERR wrong number of arguments for 'get' command"],
  [['APPEND', 'k', 'v'], "ERR unknown command 'APPEND': not supported; COMMAND lists the supported ones"],
  // As in Redis, a wrong argument is reported only by EXEC.
  [['SET', 'k', 'v', 'NONSENSE'], null],
])('queueing %j in a transaction gives the refusal %j', (words, reason) => {
  expect(findRefusalInTransaction(words)).toEqual(reason);
});
