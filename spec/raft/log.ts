import { z } from 'zod';
import { ActorId } from '../ballot.ts';
import { Value } from '../proposal.ts';

/** Terms are numbered from 1; 0 is before the first. */
export const Term = z.int().min(0);
/** The first index of a log is 1; 0 is before it. */
export const Index = z.int().min(0);

/** "Each log entry stores a state machine command along with the term number when the entry was received by the leader" (section 5.3). */
export const Entry = z.strictObject({
  term: Term.min(1),
  command: Value,
  /** Of a membership change: the new members. */
  members: z.array(ActorId).readonly().optional(),
});
export type Entry = z.infer<typeof Entry>;

export const Log = z.array(Entry).readonly();
export type Log = z.infer<typeof Log>;

/** The term of the entry at an index; 0 if there is none. */
export const termAt = (log: Log, index: number) => log[index - 1]?.term ?? 0;

/** The index and term of the last entry, which elections compare. */
export const lastOf = (log: Log) => ({ lastIndex: log.length, lastTerm: termAt(log, log.length) });

export const isSameEntry = (a: Entry | undefined, b: Entry | undefined) =>
  a?.term === b?.term && a?.command === b?.command && a?.members?.join() === b?.members?.join();

/** An entry as people write it: `x@1`, or `{s1,s2}@1` for a membership change. */
export const showEntry = ({ term, command, members }: Entry) =>
  `${members ? `{${members}}` : command}@${term}`;

export const showLog = (log: Log) => (log.length === 0 ? 'nothing' : log.map(showEntry).join(' '));
