/** Validates the arguments of a role's step, with caches that keep the validation fast. */

import { z } from 'zod';
import { describeZodError } from './issues.ts';
import { disjointPair, type QuorumSystem } from './quorum.ts';

/** Compiling a schema takes time, which pays off only for a schema that is used about this many times. */
const COMPILE_AFTER_USES = 300;

const cache = new WeakMap<z.ZodType, { uses: number; compiled?: z.ZodType }>();

/**
 * Parses a value with the same results and issues as `schema.parse`. A schema is interpreted at first, and
 * compiled once it has been used often.
 *
 * @throws z.ZodError if the value does not match the schema
 */
export function parse<T>(schema: z.ZodType<T>, value: unknown): T {
  let entry = cache.get(schema);
  if (!entry) {
    entry = { uses: 0 };
    cache.set(schema, entry);
  }
  try {
    if (++entry.uses < COMPILE_AFTER_USES) return schema.parse(value, { jitless: true });
    entry.compiled ??= z.compile(schema);
    return entry.compiled.parse(value) as T;
  } catch (error) {
    if (error instanceof z.ZodError) {
      // Zod's own message is the JSON of all issues. An uncaught error is printed as its stack.
      const frames = error.stack?.slice(error.stack.indexOf('\n    at ')) ?? '';
      error.message = describeZodError(error);
      error.stack = `${error.name}: ${error.message}${frames}`;
    }
    throw error;
  }
}

/** The settings on which safety depends. A context may lack them, and may have further fields. */
interface SafetySettings {
  readonly quorums?: QuorumSystem;
  readonly window?: number;
  readonly changesAfter?: number;
}

/** Comparing all quorums takes far longer than a step, so safe systems are remembered, by identity and by content. */
const safeQuorums = { objects: new WeakSet<QuorumSystem>(), texts: new Set<string>() };
const MAX_REMEMBERED_TEXTS = 100;

/** @throws RangeError if roles with this context could let two values be chosen */
export function refuseUnsafeContext(context: object): void {
  const { quorums, window = 1, changesAfter = window }: SafetySettings = context;
  if (window > changesAfter)
    throw new RangeError(`window: ${window}: expected at most changesAfter, which is ${changesAfter}`);

  const { objects, texts } = safeQuorums;
  if (!quorums || objects.has(quorums)) return;
  // A role of the user's own may give its quorums another form.
  if (!Array.isArray(quorums.phase1?.[0]) || !Array.isArray(quorums.phase2?.[0])) return;
  const text = JSON.stringify(quorums);
  const pair = texts.has(text) ? undefined : disjointPair(quorums);
  if (pair)
    throw new RangeError(
      `quorums: {${pair[0]}} and {${pair[1]}}: expected every phase 1 quorum to meet every phase 2 quorum`,
    );
  if (texts.size >= MAX_REMEMBERED_TEXTS) texts.clear();
  texts.add(text);
  objects.add(quorums);
}
