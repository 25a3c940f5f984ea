/** What the checks of reads share. A server that announces `reads` gets the event `read`, and answers in `reads`. */
import type { SimulationReport, Warning } from '../../../model-check/internal.ts';

export interface ReadEvent {
  readonly type: 'read';
  readonly id: string;
}

/** The reads of `s1` are s1r1, s1r2 and so on, also across its crashes. */
export const createRead = (server: string, earlierCount: number): ReadEvent => ({
  type: 'read',
  id: `${server}r${earlierCount + 1}`,
});

/** Witnesses notice a stale read so soon that most walks after the opening ones can spend their steps on other faults. */
const LATER_WALKS_PER_READING_WALK = 5;

export const isReadingWalk = (walk: number, isOpening: boolean): boolean =>
  isOpening || walk % LATER_WALKS_PER_READING_WALK === 0;

export const FRESH_READS = {
  name: 'fresh-reads',
  kind: 'requirement',
  statement: 'The answer to a read includes every command that any server had applied before the request.',
} as const;

/** A server that announces reads and answers none would satisfy `fresh-reads` vacuously. */
export const ANSWERS_READ = { name: 'answers-read', statement: 'A read is answered.' } as const;

/** @param reports the reports of all walks of a check, which have the goal only if they check reads */
export function warnOfUnansweredReads(reports: readonly SimulationReport[]): Warning[] {
  const goals = reports.flatMap(({ reached }) => reached.filter(({ name }) => name === ANSWERS_READ.name));
  if (goals.length === 0 || goals.some(({ walks }) => walks > 0)) return [];
  const text = `the servers announce reads, but answer none, so ${FRESH_READS.name} is not checked. Put each answer into the field "reads" of a response`;
  return [{ name: 'unchecked-property', text }];
}
