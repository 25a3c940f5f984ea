import { z } from 'zod';

/** Uses of a schema after which compiling it pays. */
const OFTEN = 300;

const schemas = new WeakMap<z.ZodType, { uses: number; compiled?: z.ZodType }>();

/**
 * `schema.parse`, with the same results and errors. A schema is interpreted at first, and compiled once it is used often.
 *
 * @throws z.ZodError
 */
export function parse<T>(schema: z.ZodType<T>, value: unknown): T {
  let known = schemas.get(schema);
  if (!known) {
    known = { uses: 0 };
    schemas.set(schema, known);
  }
  if (++known.uses < OFTEN) return schema.parse(value, { jitless: true });
  known.compiled ??= z.compile(schema);
  return known.compiled.parse(value) as T;
}
