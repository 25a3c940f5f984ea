/**
 * A run as data. Each step names its cause by the id of an earlier step, so the list can be replayed after steps have
 * been removed, or after the service has changed. Saved reports have this format.
 */
import { z } from 'zod';
import { tryParseJson } from '../support/json.ts';
import { MAX_SERVERS } from './options.ts';

const id = z.int().min(0);
const json = z.string().refine((text) => tryParseJson(text) !== undefined, 'expected a text of JSON');

/** `cause` is the step that has sent the message, set the timer, or asked for the last sync that is now complete. `nth` counts the timers of that step. */
const Event = z.discriminatedUnion('type', [
  z.object({ type: z.literal('start') }),
  /** `keeps` is the fraction of the unsynced writes that survives. */
  z.object({ type: z.literal('crash'), keeps: z.number().min(0).max(1) }),
  z.object({ type: z.literal('receive'), cause: id, from: z.string(), message: json }),
  z.object({ type: z.literal('timer'), cause: id, nth: id, ms: z.number(), name: z.string().optional() }),
  z.object({ type: z.literal('sync'), cause: id }),
  z.object({ type: z.literal('request'), operation: id, client: z.string(), input: json }),
  z.object({ type: z.literal('members'), change: id, members: z.array(z.string()) }),
]);
/** What a server is given in a step. */
export type Event = z.infer<typeof Event>;
export type EventOf<Type extends Event['type']> = Extract<Event, { type: Type }>;

/** A step of one server, at a simulated time in milliseconds. */
export const Step = z.object({
  id,
  time: z.number().min(0),
  server: z.string(),
  event: Event,
  /** The operations whose replies in this step do not reach their clients. */
  lostReplies: z.array(id).optional(),
});
export type Step = z.infer<typeof Step>;

/** What is fixed before the first step of a run. */
export const Setup = z.object({
  seed: id,
  members: z.int().min(1).max(MAX_SERVERS),
  /** The number of further servers, which a change of members may add. */
  spares: z.int().min(0).max(MAX_SERVERS),
  failoverMs: z.number().positive(),
  /** Whether many of the servers' random numbers are near 0, which makes random timeouts short and nearly equal. */
  isHasty: z.boolean().optional(),
});
export type Setup = z.infer<typeof Setup>;
