/** The published format of test vectors for Raft servers. See docs/vectors.md. */
import { z } from 'zod';
import { RaftServerState } from '../programs/server-state.ts';
import { StandardMessage } from './messages.ts';

/** The expected response to one call. A test runner compares only the fields that are present. */
const Expectation = z.strictObject({
  /** The expected values of some fields of the server's state after the call. */
  state: RaftServerState.partial().optional(),
  /**
   * All vote requests, granted votes and successful responses to AppendEntries (`appended`) that the server
   * must send. Other messages are not compared.
   */
  send: z.array(StandardMessage).optional(),
});
export type Expectation = z.infer<typeof Expectation>;

/**
 * A test vector: a sequence of calls to one server, starting in its initial state, with expected responses.
 */
export const RaftVector = z.strictObject({
  /** The identity of the server under test, as in the `reset` call of the protocol of external programs. */
  self: z.strictObject({
    role: z.literal('server'),
    id: z.string(),
    servers: z.array(z.string()).readonly(),
  }),
  steps: z
    .array(
      z.discriminatedUnion('type', [
        Expectation.extend({ type: z.literal('step'), event: z.looseObject({ type: z.string() }) }),
        Expectation.extend({ type: z.literal('restart') }),
      ]),
    )
    .min(1),
});
export type RaftVector = z.infer<typeof RaftVector>;

/** Converts an input of a server to a step of a vector that has no expectations yet. */
export const toVectorStep = (input: { readonly type: string } | 'restart'): RaftVector['steps'][number] =>
  input === 'restart' ? { type: 'restart' } : { type: 'step', event: input };
