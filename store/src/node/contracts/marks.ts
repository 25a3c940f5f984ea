/**
 * A node's *mark* is the latest that another node has seen of it. A ballot or a vote is on the node's disk before its
 * message leaves, so a node whose data lacks it runs on an older copy (../runtime/older-copy.ts).
 */
import { z } from 'zod';
import { Ballot } from '../../../../spec/ballot.ts';

const Vote = z.object({ ballot: Ballot, slot: z.int() });

export const Mark = z.object({
  /** The highest ballot that the node has started, promised or voted in. */
  ballot: Ballot.optional(),
  /** The vote in the highest slot of the highest ballot. */
  vote: Vote.optional(),
  /** The last vote of an earlier ballot. A returning peer may hear of newer votes before it has sent its own marks. */
  earlierVote: Vote.optional(),
  /** The highest sequence number of a read. It proves nothing, but the node must continue above it. */
  read: z.int().optional(),
  /** Set by a node in its own mark, so that a restart does not clear the node. */
  isOlderCopy: z.boolean().optional(),
});
export type Mark = z.infer<typeof Mark>;

/** The marks by the name of their node. */
export const Marks = z.record(z.string(), Mark);
export type Marks = Readonly<z.infer<typeof Marks>>;

/** The side of a node in the exchange of marks, which takes place whenever a connection is made. */
export interface MarkExchange {
  getMarks(): Marks;
  onMarks(peer: string, marks: Marks): void;
  /** Called when an attempt to connect shows that the peer will send no marks soon. */
  onUnreachable(peer: string): void;
}
