/** The published format of test vectors for the roles of the replicated log. See docs/vectors.md. */
import { z } from 'zod';
import { CatchUp, LeaderEvent, Truncate } from '../../../../spec/multi-paxos/full/states.ts';
import { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { Self } from '../../programs/protocol.ts';

/** All steps of one actor in a run. The steps have the same fields as those of single-decree Paxos. */
export const LogVector = z.strictObject({
  self: Self,
  steps: z
    .array(
      z.discriminatedUnion('type', [
        z.strictObject({
          type: z.literal('step'),
          event: z.discriminatedUnion('type', [...LeaderEvent.options, Truncate, CatchUp]),
          send: z.array(LogMessage).readonly(),
          may: z.array(LogMessage).optional(),
        }),
        z.strictObject({ type: z.literal('restart'), send: z.array(LogMessage).length(0) }),
      ]),
    )
    .min(1),
});
export type LogVector = z.infer<typeof LogVector>;
