import type { Predicate } from '../../../model-check/index.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import type { LogTopology } from '../../multi-paxos/model/configuration.ts';
import { type LogRoleState, logFactsOf } from '../../multi-paxos/model/facts.ts';

/** Returns the goal for the termination of Multi-Paxos: every replica has applied a command in every slot. */
export function allSlotsAppliedPredicate(topology: LogTopology): Predicate<LogRoleState, LogMessage> {
  return {
    facts: [logFactsOf(topology).applied],
    holds: (replicas) =>
      (replicas as { applied: number }[]).every((replica) => replica.applied >= topology.slots.length),
  };
}
