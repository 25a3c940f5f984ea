/** Random sequences of requests on several connections, for the comparison with Redis. */
import * as fc from 'fast-check';
import type { Request } from './client.ts';
import { EXTEND, RECORDED_SCRIPTS, RELEASE, RENEW, sha1 } from './lock-scripts.ts';

export const CONNECTIONS = 3;
export const KEYS = ['a', 'b', 'ab', '', '\0\xff\r\n*'] as const;

export type Step =
  | { readonly kind: 'send'; readonly connection: number; readonly requests: readonly Request[] }
  | { readonly kind: 'reconnect'; readonly connection: number }
  /** Gives a key one millisecond to live, and waits until it is gone. */
  | { readonly kind: 'expire'; readonly key: string }
  /** A whole iteration of SCAN, since the cursors and the pages of two servers differ. */
  | { readonly kind: 'scan'; readonly options: Request };

type Part = string | fc.Arbitrary<string | Request>;

const words = (...parts: Part[]): fc.Arbitrary<Request> =>
  fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)))
    .map((all) => all.flat());
const repeat = (part: fc.Arbitrary<string | Request>, minLength: number, maxLength: number) =>
  fc.array(part, { minLength, maxLength }).map((all): Request => all.flat());
const one = fc.constantFrom<string[]>;
const mostly = <T>(usual: fc.Arbitrary<T>, rare: fc.Arbitrary<T>) =>
  fc.oneof({ arbitrary: usual, weight: 4 }, { arbitrary: rare, weight: 1 });

const key = mostly(one('a', 'b'), one(...KEYS));
const notInteger = one('', 'x', '1.5', '+1', '01', '-0', ' 1', '1e3', '9223372036854775808');
const integer = one('0', '1', '-1', '7', '9223372036854775807', '-9223372036854775808');
const value = mostly(one('1', ''), fc.oneof(integer, notInteger, one('\0\xff\r\n', 'NX')));
const amount = mostly(integer, notInteger);
/** No key expires by itself during a test: a time is either far away, or already over. */
const oddTime = fc.oneof(notInteger, one('0', '-1'));
const seconds = mostly(one('10000', '900000'), oddTime);
const milliseconds = mostly(one('30000000', '2000000000'), oddTime);

const glob = fc.string({ unit: one('a', 'b', '*', '?', '[', ']', '^', '-', '\\'), maxLength: 6 });
const scanOption = fc.oneof(
  words(one('MATCH', 'match'), glob),
  words('COUNT', mostly(one('1', '2', '1000000'), oddTime)),
  words('TYPE', one('string', 'STRING', 'hash')),
);

/** Redis 8.8 accepts NX or XX after a comparison. The store refuses two conditions in any order. */
const isComparisonAlone = (options: Request): boolean =>
  !/\bIF(EQ|NE)\b.*\b(NX|XX)\b/s.test(options.join(' '));

/** `hasComparisons`: whether the server has DELEX, and IFEQ and IFNE for SET, which came with Redis 8.4. */
function requests(hasComparisons: boolean): fc.Arbitrary<Request> {
  const comparison = words(one('IFEQ', 'IFNE'), value);
  const setOption = fc.oneof(
    words(one('NX', 'XX', 'GET', 'get', 'KEEPTTL', 'EX', 'other')),
    words(one('EX', 'ex'), seconds),
    words('PX', milliseconds),
    // Redis 7.0 stores a key whose time is over, and counts it until it is next read. So these times are not over.
    words('EXAT', one('9000000000', '0')),
    words('PXAT', one('9000000000000', 'x')),
    ...(hasComparisons ? [comparison] : []),
  );
  const expireOptions = repeat(mostly(one('NX', 'XX', 'xx'), one('other')), 0, 2);
  const script = fc.oneof(
    words('EVAL', one(RELEASE, RENEW, ...RECORDED_SCRIPTS.filter((text) => text !== EXTEND))),
    words('EVALSHA', one(sha1(RELEASE), sha1(RENEW).toUpperCase(), '0'.repeat(40))),
  );
  const valid = fc.oneof(
    {
      weight: 3,
      arbitrary: words(one('SET', 'set'), key, value, repeat(setOption, 0, 3).filter(isComparisonAlone)),
    },
    words(one('GET', 'INCR', 'DECR', 'PERSIST'), key),
    words(one('TTL', 'PTTL'), key),
    words(one('MGET', 'EXISTS', 'DEL', 'UNLINK'), repeat(key, 1, 3)),
    words(one('INCRBY', 'DECRBY'), key, amount),
    fc.oneof(words('SETNX', key, value), words('MSET', repeat(words(key, value), 1, 2))),
    fc.oneof(words('SETEX', key, seconds, value), words('PSETEX', key, milliseconds, value)),
    fc.oneof(
      words('EXPIRE', key, seconds, expireOptions),
      words('PEXPIRE', key, milliseconds, expireOptions),
    ),
    words(script, '1', key, mostly(words(value, milliseconds), repeat(value, 0, 1))),
    words('EVAL', EXTEND, '1', key, value, '30000000', one('0', '1')),
    { weight: 2, arbitrary: words('WATCH', repeat(key, 1, 2)) },
    fc.oneof(words(one('MULTI', 'EXEC', 'DISCARD', 'UNWATCH', 'DBSIZE', 'PING')), words('ECHO', value)),
    ...(hasComparisons ? [words('DELEX', key, repeat(comparison, 0, 1))] : []),
  );
  const isScript = ([name]: Request) => name?.startsWith('EVAL') === true;
  const damaged = fc.oneof(
    valid.filter((request) => request.length > 1).map((request) => request.slice(0, -1)),
    words(valid, 'surplus'),
    words(one('NOSUCH', '', 'SCAN'), one('x', '1x')),
  );
  return fc.oneof(
    { weight: 9, arbitrary: valid },
    { weight: 1, arbitrary: damaged.filter((request) => !isScript(request)) },
  );
}

export function randomSessions(hasComparisons: boolean): fc.Arbitrary<Step[]> {
  const request = requests(hasComparisons);
  const connection = fc.nat(CONNECTIONS - 1);
  const transaction = fc.array(request, { maxLength: 3 }).map((body) => [['MULTI'], ...body, ['EXEC']]);
  const send = (sent: fc.Arbitrary<readonly Request[]>): fc.Arbitrary<Step> =>
    fc.record({ kind: fc.constant('send'), connection, requests: sent });
  const step = fc.oneof(
    { weight: 20, arbitrary: send(fc.array(request, { minLength: 1, maxLength: 4 })) },
    { weight: 8, arbitrary: send(transaction) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('reconnect'), connection }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('expire'), key }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('scan'), options: repeat(scanOption, 0, 2) }) },
  );
  return fc.array(step, { maxLength: 50, size: 'max' });
}
