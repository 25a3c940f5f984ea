/** Scripts that the store recognizes, for tests. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { splitInlineRequest } from '../../../src/key-value/resp/inline.ts';

export const RELEASE =
  'if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end';
export const RENEW =
  'if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("pexpire",KEYS[1],ARGV[2]) else return 0 end';

const recorded = readFileSync(new URL('../../fixtures/redis-8.8.txt', import.meta.url), 'latin1');

/** Every script in the recorded session with Redis. */
export const RECORDED_SCRIPTS: readonly string[] = [
  ...new Set(
    [...recorded.matchAll(/^\w+> (?:EVAL|SCRIPT LOAD) (".*)$/gm)].map(
      ([, rest = '']) => splitInlineRequest(rest)?.[0] ?? '',
    ),
  ),
];

/** The script of redis-py's `Lock.extend`. With "0" as its third argument it adds to the remaining time. */
export const EXTEND = RECORDED_SCRIPTS.find((script) => script.includes('ARGV[3]')) as string;

export const sha1 = (script: string): string => createHash('sha1').update(script, 'latin1').digest('hex');
