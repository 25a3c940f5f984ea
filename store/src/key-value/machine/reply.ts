import { z } from 'zod';

/**
 * The reply to a command of the store: a value (null for an absent key), an integer, a list of values, OK, or
 * an error. A value is binary data, with one character per byte.
 */
export const StoreReply = z.union([
  z.string().nullable(),
  z.int(),
  z.array(z.string().nullable()).readonly(),
  z.strictObject({ ok: z.literal(true) }),
  z.strictObject({ error: z.string() }),
]);
export type StoreReply = z.infer<typeof StoreReply>;

export function isError(reply: StoreReply): reply is { error: string } {
  return typeof reply === 'object' && reply !== null && 'error' in reply;
}

/** Returns the total size of the values in a reply. Numbers, errors and OK count as 0. */
export function countReplyBytes(reply: StoreReply): number {
  if (typeof reply === 'string') return reply.length;
  return Array.isArray(reply) ? reply.reduce((sum, value) => sum + (value?.length ?? 0), 0) : 0;
}
