import { z } from 'zod';

/** The reply to a command: a value or none, values, a count, success, or an error. Values are bytes, one for each character. */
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
