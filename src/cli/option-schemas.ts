/** The schemas of the values of the options in run-options.ts. */
import { z } from 'zod';
import { createAcceptedWarningsSchema, MAX_SHARDS, type Shard } from '../../model-check/internal.ts';
import { parseByteSize } from './quantities.ts';

// `what` describes the expected value in the error message.
export const positiveNumber = (what: string) =>
  z.number({ error: `expected ${what}` }).positive({ error: `expected ${what}, greater than 0` });
export const optionalDuration = () => positiveNumber('a time such as 90s, 5m or 1h30m').optional();
export const integer = (what: string) => z.int({ error: `expected ${what}` });
export const optionalPath = () => z.string().optional();
/** An option that is left out is off, unless `--reduce` turns it on. */
export const onOff = () => z.enum(['on', 'off']).optional();
export const booleanFlag = () => z.boolean({ error: 'expected true or false' }).default(false);

export const propertyNames = z.array(z.string()).min(1, { error: 'expected the name of a property' });

/** A config file may give one name instead of a list. */
export const warningNames = z.preprocess(
  (value) => [value].flat(),
  createAcceptedWarningsSchema('expected the name that a report prints in brackets after a warning'),
);

const SHARD_ERROR = `expected i/n such as 0/8, with i from 0 to n - 1 and n at most ${MAX_SHARDS}`;
const SIZE_ERROR = 'expected a size such as 500MB or 4GB';

/** A bare number is rejected, because `--acceptor 3` is almost certainly a typo for `--acceptors 3`. */
export const commandLine = z
  .string({ error: 'expected a command line' })
  .refine((text) => text.trim() !== '' && !/^\d+$/.test(text), {
    error:
      'expected a command line (to set the number of actors, use --acceptors, --proposers, --learners, --leaders, --replicas or --servers)',
  });

export const byteSize = z
  .string({ error: SIZE_ERROR })
  .transform(parseByteSize)
  .pipe(z.number({ error: SIZE_ERROR }).positive({ error: SIZE_ERROR }));

export const shard = z
  .string({ error: SHARD_ERROR })
  .regex(/^\d+\/\d+$/, { error: SHARD_ERROR })
  .transform((text): Shard => ({ index: Number(text.split('/')[0]), of: Number(text.split('/')[1]) }))
  .refine(({ index, of }) => index < of && of <= MAX_SHARDS, { error: SHARD_ERROR });
