import { electionMutants } from './election.ts';
import { leadingMutants } from './leading.ts';
import type { LogMutant } from './mutant.ts';
import { phaseMutants } from './phases.ts';
import { readMutants } from './reads.ts';
import { reconfigurationMutants } from './reconfiguration.ts';
import { snapshotMutants } from './snapshots.ts';

export { type LogMutant, logMutated } from './mutant.ts';

/** A group of mutants in the gallery. The introduction says, in Markdown, what the correct roles do. */
interface LogMutantTopic {
  readonly title: string;
  readonly introduction: string;
  readonly mutants: readonly LogMutant[];
}

export const logMutantTopics: readonly LogMutantTopic[] = [
  {
    title: 'Choosing and applying entries',
    introduction:
      "A new leader runs phase 1 once for all slots. It proposes again the highest-numbered proposal that is reported for each slot, and fills the holes with no-ops. A replica applies the chosen commands in the order of their slots, and each client's command only once.",
    mutants: phaseMutants,
  },
  {
    title: 'Reads and replies',
    introduction:
      'A read is not written to the log. By [the rules of reads](../../../docs/reading/full-log.md#reads), the leader notes a slot, the *read index*, and the acceptors *confirm* that it still leads. A client that retries a command must get the original reply.',
    mutants: readMutants,
  },
  {
    title: 'Snapshots and truncation',
    introduction:
      'A replica that has applied the first slots may save its state as a *snapshot*. The acceptors can then *truncate* the log, which means that they discard their votes in those slots. They must tell every new leader so, or it would take the slots for empty. These mutants break [the rules of snapshots](../../../docs/reading/full-log.md#snapshots).',
    mutants: snapshotMutants,
  },
  {
    title: 'Leading, and the messages that it depends on',
    introduction:
      'Most of these mistakes choose no wrong value. Instead, a command or a read waits forever, because an actor forgets it, or waits for more than it needs. Their runs end at the step that a correct actor would have taken differently.',
    mutants: leadingMutants,
  },
  {
    title: 'Elections, retransmission and catching up',
    introduction:
      'A leader sends heartbeats, resends its requests until they are answered, and steps down when it learns of a higher ballot. A replica that has missed decisions *catches up* by asking the other replicas.',
    mutants: electionMutants,
  },
  {
    title: 'Changing the acceptors',
    introduction:
      'A command in the log can replace the acceptors, by [the rules of reconfiguration](../../../docs/reading/full-log.md#reconfiguration). These mutants are checked with a single change, so a harmless verdict says nothing about several changes in a row.',
    mutants: reconfigurationMutants,
  },
];

/** All mutants of Multi-Paxos. Each one breaks a rule in the way that a common bug does. */
export const logMutants: readonly LogMutant[] = logMutantTopics.flatMap(({ mutants }) => mutants);
