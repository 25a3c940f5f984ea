import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { budget } from '../../../../test/budget.ts';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { encodeReply } from '../../../src/key-value/resp/commands.ts';
import { Refused } from '../../../src/key-value/resp/errors.ts';
import { ProtocolError, RequestReader } from '../../../src/key-value/resp/reader.ts';
import { buildReply } from '../../../src/key-value/resp/request.ts';
import { Session } from '../../../src/key-value/resp/session.ts';

const request = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
const bytes = (text: string) => Buffer.from(text, 'latin1');

/** All requests in some bytes, which arrive in pieces. */
function readAll(text: string, cuts: readonly number[] = []): string[][] {
  const reader = new RequestReader();
  const found: string[][] = [];
  const whole = bytes(text);
  const ends = [...cuts.map((cut) => cut % (whole.length + 1)), whole.length].sort((a, b) => a - b);
  let from = 0;
  for (const end of ends) {
    reader.push(whole.subarray(from, end));
    for (let words = reader.read(); words; words = reader.read()) found.push(words);
    from = end;
  }
  return found;
}

describe('the request reader', () => {
  const word = fc.string({ unit: fc.integer({ min: 0, max: 255 }).map((unit) => String.fromCharCode(unit)) });
  const requests = fc.array(fc.array(word, { minLength: 1, maxLength: 5 }), { maxLength: 5 });

  test('reassembles requests however the stream is split', async () => {
    await fc.assert(
      fc.property(requests, fc.array(fc.nat(), { maxLength: 20 }), (all, cuts) => {
        expect(readAll(all.map((words) => request(...words)).join(''), cuts)).toEqual(all);
      }),
      { numRuns: 500 },
    );
  });

  test('reads inline requests and skips empty ones', () => {
    expect(readAll('PING\r\n\r\n*0\r\n*-1\r\nset  a\tb\n')).toEqual([['PING'], ['set', 'a', 'b']]);
  });

  test.each([
    ['SET k "hello world"', ['SET', 'k', 'hello world']],
    [String.raw`SET k "a\x41\n\"\q" ''`, ['SET', 'k', 'aA\n"q', '']],
    [String.raw`SET k 'it\'s "so"\n'`, ['SET', 'k', 'it\'s "so"\\n']],
    [String.raw`SET k a"b c" \x41`, ['SET', 'k', 'ab c', '\\x41']],
    // Bytes 0xA0 and 0x85, which are spaces in Unicode: here they are parts of "à", "Р" and "…".
    ['SET k \xc3\xa0', ['SET', 'k', '\xc3\xa0']],
    [
      'SET \xd0\xa0\xd0\xb8\xd0\xbc "\xe2\x80\xa6\xa0"',
      ['SET', '\xd0\xa0\xd0\xb8\xd0\xbc', '\xe2\x80\xa6\xa0'],
    ],
    ['SET k a\vb\f', ['SET', 'k', 'a\vb\f']],
  ])('splits an inline request into words, honoring quotes: %s', (line, words) => {
    expect(readAll(`${line}\r\n`)).toEqual([words]);
  });

  test.each(['SET k "a', "SET k 'a\\'", 'SET k "a"b'])('rejects unbalanced quotes: %s', (line) => {
    expect(() => readAll(`${line}\r\n`)).toThrow(new ProtocolError('unbalanced quotes in request'));
  });

  test.each([
    ['*x\r\n', 'invalid multibulk length'],
    ['*99999\r\n', 'invalid multibulk length: 99999, at most 16384'],
    ['*1\r\n:1\r\n', "expected '$', got ':'"],
    ['*1\r\n$-1\r\n', 'invalid bulk length'],
    ['*1\r\n$1048577\r\n', 'invalid bulk length: 1048577, at most 1048576'],
    ['*1\r\n$1\r\nxyz', 'expected a line to end after a bulk string'],
    ['x'.repeat(20_000), 'too big inline request'],
    [
      `*9\r\n${`$1048576\r\n${'x'.repeat(1048576)}\r\n`.repeat(8)}$1\r\n`,
      'a request of more than 8388608 bytes',
    ],
  ])('rejects the malformed or oversized request %j', (text, reason) => {
    expect(() => readAll(text)).toThrow(new ProtocolError(reason));
  });

  test('throws only ProtocolError on damaged input, and buffers no more than it received', async () => {
    await fc.assert(
      fc.property(
        requests,
        fc.array(fc.tuple(fc.nat(), fc.integer({ min: 0, max: 255 })), { maxLength: 5 }),
        (all, changes) => {
          const text = bytes(all.map((words) => request(...words)).join(''));
          for (const [at, byte] of changes) if (text.length > 0) text[at % text.length] = byte;
          const reader = new RequestReader();
          reader.push(text);
          try {
            while (reader.read()) expect(reader.unparsedBytes).toBeLessThan(text.length);
          } catch (error) {
            expect(error).toBeInstanceOf(ProtocolError);
          }
          expect(reader.unparsedBytes).toBeLessThanOrEqual(text.length);
        },
      ),
      { numRuns: budget({ ci: 1000, night: 100_000 }) },
    );
  });
});

describe('a session', () => {
  const session = (password?: string) =>
    new Session(
      {
        node: 'n1',
        password,
        version: '1',
        info: () => [
          { title: 'Server', fields: { a: 1 } },
          { title: 'Keyspace', fields: {} },
        ],
        remainingLease: () => undefined,
      },
      7,
    );
  const reply = (of: Session, ...words: string[]) => {
    try {
      const understood = of.parse(words);
      return 'command' in understood ? understood.command : buildReply(understood, [][Symbol.iterator]());
    } catch (error) {
      if (error instanceof Refused) return error.message;
      throw error;
    }
  };

  test.each([
    [['GET', 'k'], { op: 'get', key: 'k' }],
    [['set', 'k', 'v', 'nx', 'GET'], { op: 'set', key: 'k', value: 'v', if: 'absent', get: true }],
    [['SET', 'k', 'v', 'XX'], { op: 'set', key: 'k', value: 'v', if: 'present' }],
    [['SET', 'k', 'v', 'NX', 'XX'], 'ERR syntax error'],
    [['SET', 'k', 'v', 'EX', '10'], { op: 'put', key: 'k', value: 'v', lasts: 10_000 }],
    [['SET', 'k', 'v', 'NX', 'PX', '10'], { op: 'put', key: 'k', value: 'v', if: 'absent', lasts: 10 }],
    [['SET', 'k', 'v', 'PXAT', '1'], { op: 'put', key: 'k', value: 'v', lasts: 0 }],
    [['SET', 'k', 'v', 'keepttl', 'get'], { op: 'put', key: 'k', value: 'v', get: true, lasts: 'keep' }],
    [['SET', 'k', 'v', 'IFEQ', 'w'], { op: 'put', key: 'k', value: 'v', if: { equals: 'w' } }],
    [['SET', 'k', 'v', 'IFNE', 'NX'], { op: 'put', key: 'k', value: 'v', if: { differs: 'NX' } }],
    [['SET', 'k', 'v', 'IFEQ'], 'ERR syntax error'],
    [['SET', 'k', 'v', 'IFEQ', 'w', 'NX'], 'ERR syntax error'],
    [['SET', 'k', 'v', 'EX', '1', 'KEEPTTL'], 'ERR syntax error'],
    [['SET', 'k', 'v', 'PX', '0'], "ERR invalid expire time in 'set' command"],
    [['SET', 'k', 'v', 'PX', '9223372036854775807'], "ERR invalid expire time in 'set' command"],
    [['SET', 'k', 'v', 'PX', '1.5'], 'ERR value is not an integer or out of range'],
    [['SETEX', 'k', '2', 'v'], { op: 'put', key: 'k', value: 'v', lasts: 2000 }],
    [['PSETEX', 'k', '-1', 'v'], "ERR invalid expire time in 'psetex' command"],
    [['DELEX', 'k'], { op: 'del', keys: ['k'] }],
    [['DELEX', 'k', 'ifeq', 'v'], { op: 'remove', key: 'k', if: { equals: 'v' } }],
    [['DELEX', 'k', 'NX', 'v'], 'ERR syntax error'],
    [['DELEX', 'k', 'IFEQ'], "ERR wrong number of arguments for 'delex' command"],
    [['DELIFEQ', 'k', 'v'], { op: 'remove', key: 'k', if: { equals: 'v' } }],
    [['EXPIRE', 'k', '3', 'XX'], { op: 'lease', key: 'k', lasts: 3000, leased: true }],
    [['PEXPIRE', 'k', '3'], { op: 'lease', key: 'k', lasts: 3 }],
    [['PEXPIRE', 'k', '-3'], { op: 'lease', key: 'k', lasts: 0 }],
    [['PEXPIRE', 'k', '3', 'NX', 'XX'], expect.stringMatching(/not compatible$/)],
    [['PEXPIRE', 'k', '3', 'GT'], 'ERR the option GT of PEXPIRE is not supported'],
    [['PEXPIRE', 'k', '3', 'soon'], 'ERR Unsupported option soon'],
    [['PERSIST', 'k'], { op: 'lease', key: 'k', lasts: null, leased: true }],
    [['PTTL', 'k'], { op: 'lease-of', key: 'k' }],
    [['WATCH', 'k'], { op: 'watch', client: expect.any(String), keys: ['k'] }],
    [['EVALSHA', '0', '1', 'k'], 'NOSCRIPT No matching script. Please use EVAL.'],
    [['EVAL', 'return 1', '1', 'k'], expect.stringMatching(/^ERR this script is not supported/)],
    [
      ['MSET', 'a', '1', 'b', '2'],
      {
        op: 'mset',
        pairs: [
          ['a', '1'],
          ['b', '2'],
        ],
      },
    ],
    [['MSET', 'a', '1', 'b'], "ERR wrong number of arguments for 'mset' command"],
    [['GET'], "ERR wrong number of arguments for 'get' command"],
    [['GET', 'k'.repeat(16_385)], 'ERR a key of 16385 bytes; at most 16384'],
    [['KEYS', '*'], "ERR unknown command 'KEYS': not supported; COMMAND lists the supported ones"],
    [['__proto__'], "ERR unknown command '__proto__': not supported; COMMAND lists the supported ones"],
    [['PING'], '+PONG\r\n'],
    [['PING', 'hi'], '$2\r\nhi\r\n'],
    [['CLIENT', 'SETINFO', 'lib-name', 'x'], '+OK\r\n'],
    [['CLIENT', 'KILL', 'x'], "ERR unknown subcommand 'KILL' of CLIENT: not supported"],
    [['SELECT', '1'], 'ERR DB index is out of range: there is one, 0'],
    [['INFO'], '$29\r\n# Server\r\na:1\r\n\r\n# Keyspace\r\n\r\n'],
    [['INFO', 'SERVER', 'memory'], '$17\r\n# Server\r\na:1\r\n\r\n\r\n'],
    [['INFO', 'memory'], '$0\r\n\r\n'],
    [['COMMAND', 'COUNT'], ':40\r\n'],
    [['ECHO', 'hi'], '$2\r\nhi\r\n'],
    [['UNLINK', 'a', 'b'], { op: 'del', keys: ['a', 'b'] }],
    [['SETNX', 'k', 'v'], { op: 'set', key: 'k', value: 'v', if: 'absent' }],
    [['CLIENT', 'SETNAME', 'a b'], 'ERR Client names cannot contain spaces, newlines or special characters.'],
    [
      ['COMMAND', 'INFO', 'get'],
      `*1\r\n*10\r\n$3\r\nget\r\n:2\r\n*2\r\n+readonly\r\n+fast\r\n:1\r\n:1\r\n:1\r\n${'*0\r\n'.repeat(4)}`,
    ],
  ])('parses %j into the expected command, reply or error', (words, expected) => {
    expect(reply(session(), ...words)).toEqual(expected);
  });

  test('requires authentication first if a password is set', () => {
    const asked = session('secret');
    expect(reply(asked, 'GET', 'k')).toBe('NOAUTH Authentication required.');
    expect(reply(asked, 'HELLO', '3')).toMatch(/^NOAUTH/);
    const tooMany = ['HELLO', '3', 'AUTH', 'default', 'secret', 'words'];
    expect(reply(session('secret'), ...tooMany)).not.toMatch(/secret|words/i);
    expect(reply(asked, 'AUTH', 'guess')).toMatch(/^WRONGPASS/);
    expect(reply(asked, 'AUTH', 'other', 'secret')).toMatch(/^WRONGPASS/);
    expect(reply(asked, 'HELLO', '3', 'AUTH', 'default', 'secret')).toMatch(/^%7\r\n/);
    expect(reply(asked, 'GET', 'k')).toEqual({ op: 'get', key: 'k' });
  });

  test('accepts any password for the default user if none is set, as Redis does', () => {
    expect(reply(session(), 'AUTH', 'default', 'any')).toBe('+OK\r\n');
    expect(reply(session(), 'HELLO', '2', 'AUTH', 'default', 'any')).toMatch(/^\*14\r\n/);
    expect(reply(session(), 'AUTH', 'any')).toMatch(/^ERR AUTH <password> called without any password/);
    expect(reply(session(), 'AUTH', 'somebody', 'any')).toMatch(/^WRONGPASS/);
  });

  test('accepts INCRBY and DECR as additions', () => {
    expect(reply(session(), 'INCRBY', 'k', '12')).toEqual({ op: 'add', key: 'k', by: '12' });
    expect(reply(session(), 'DECR', 'k')).toEqual({ op: 'add', key: 'k', by: '-1' });
    expect(reply(session(), 'DECRBY', 'k', '-9223372036854775808')).toBe('ERR decrement would overflow');
    expect(reply(session(), 'INCRBY', 'k', '1.5')).toBe('ERR value is not an integer or out of range');
  });

  test.each(['1', '-1', 'x'])('aborts a transaction that selects database %s', (database) => {
    const own = session();
    reply(own, 'MULTI');
    expect(reply(own, 'SELECT', '0')).toBe('+QUEUED\r\n');
    expect(reply(own, 'SELECT', database)).toMatch(/^ERR DB index/);
    reply(own, 'SET', 'j', '2');
    expect(reply(own, 'EXEC')).toMatch(/^-EXECABORT/);
  });

  test('speaks version 2 until it is asked for version 3', () => {
    const own = session();
    expect(reply(own, 'HELLO')).toMatch(/^\*14\r\n/);
    expect(reply(own, 'HELLO', '4')).toMatch(/^NOPROTO/);
    for (const version of ['x', '', '2.0', '03'])
      expect(reply(own, 'HELLO', version)).toBe('ERR Protocol version is not an integer or out of range');
    expect(own.protocol).toBe(2);
    reply(own, 'HELLO', '3');
    expect(own.protocol).toBe(3);
    expect(reply(own, 'COMMAND', 'INFO', 'get')).toBe(
      `*1\r\n*10\r\n$3\r\nget\r\n:2\r\n~2\r\n+readonly\r\n+fast\r\n:1\r\n:1\r\n:1\r\n${'~0\r\n'.repeat(4)}`,
    );
  });

  test('throws only Refused, whatever the request', async () => {
    const words = fc.array(
      fc.oneof(
        fc.constantFrom(
          'hello',
          'auth',
          'client',
          'command',
          'info',
          'set',
          'get',
          'mset',
          'del',
          '3',
          'AUTH',
          'NX',
          'GET',
          'setname',
        ),
        fc.string({ maxLength: 8 }),
      ),
      { minLength: 1, maxLength: 6 },
    );
    await fc.assert(
      fc.property(words, (all) => {
        reply(session('secret'), ...all);
        reply(session(), ...all);
      }),
      { numRuns: budget({ ci: 3000, night: 100_000 }) },
    );
  });

  test('encodes replies in RESP2 and RESP3', () => {
    const get = { op: 'get' as const, key: 'k' };
    const encode = (command: StoreCommand, of: Parameters<typeof encodeReply>[0], protocol: 2 | 3) =>
      encodeReply(of, command, protocol);
    expect([encode(get, null, 2), encode(get, null, 3), encode(get, 'v', 2)]).toEqual([
      '$-1\r\n',
      '_\r\n',
      '$1\r\nv\r\n',
    ]);
    expect(encode({ op: 'mget', keys: ['a', 'b'] }, ['1', null], 2)).toBe('*2\r\n$1\r\n1\r\n$-1\r\n');
    expect(encode({ op: 'incr', key: 'k' }, '12', 2)).toBe(':12\r\n');
  });
});
