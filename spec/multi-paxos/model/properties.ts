import type { Proposal } from '../../proposal.ts';
import { clause } from '../../shared/clause.ts';
import { showProposal } from '../../single-decree/show.ts';
import { NO_OP, type Slot, showSlotProposal } from '../entry.ts';
import { clientProperties } from './client-properties.ts';
import type { LogTopology } from './configuration.ts';
import { electionProperties } from './election-properties.ts';
import type { LogFacts, LogProperty } from './facts.ts';
import { leaderProperties } from './leader-properties.ts';
import { logLemmas } from './lemmas.ts';
import { progressProperties } from './progress-properties.ts';
import { readProperties } from './read-properties.ts';
import { reconfigurationProperties } from './reconfiguration-properties.ts';
import { needsReplicas, replicaProperties } from './replica-properties.ts';

/**
 * Returns all properties of Multi-Paxos: consensus in each slot, the properties of each role and feature, and
 * the lemmas. Section numbers refer to Lamport's "Paxos Made Simple".
 */
export function logPropertiesOf(topology: LogTopology, facts: LogFacts): LogProperty[] {
  return [
    ...consensusInEachSlot(topology, facts),
    ...leaderProperties(topology, facts),
    ...replicaProperties(topology, facts),
    ...progressProperties(topology, facts),
    ...clientProperties(topology, facts),
    ...readProperties(topology),
    ...electionProperties(topology, facts),
    ...reconfigurationProperties(topology, facts),
    ...logLemmas(topology, facts),
  ];
}

/** Returns the safety requirements of section 2.1, for each slot. */
function consensusInEachSlot(topology: LogTopology, { chosen, learned }: LogFacts): LogProperty[] {
  const validValues = [...topology.commands, NO_OP];
  const validity = (slot: Slot) => (proposals: Proposal[]) => {
    const invalid = proposals.find(({ value }) => !validValues.includes(value));
    return (
      invalid &&
      `${showSlotProposal({ slot, ...invalid })} is chosen, but the only commands are ${topology.commands.join(', ')}`
    );
  };
  const agreement = (slot: Slot) => (proposals: Proposal[]) => {
    const conflicting = proposals.find(({ value }) => value !== proposals[0]?.value);
    return (
      conflicting &&
      `${showProposal(proposals[0] as Proposal)} and ${showProposal(conflicting)} are both chosen in slot ${slot}`
    );
  };
  const learnedIsChosen =
    (slot: Slot) => (replicas: { replica: string; value: string | null }[], proposals: Proposal[]) => {
      const mistaken = replicas.find(
        ({ value }) => value !== null && !proposals.some((proposal) => proposal.value === value),
      );
      if (!mistaken) return undefined;
      const chosen =
        proposals.length === 0
          ? 'no value is chosen there'
          : `what is chosen there is ${proposals.map(showProposal).join(', ')}`;
      return `${mistaken.replica} has learned ${mistaken.value} in slot ${slot}, but ${chosen}`;
    };
  return [
    {
      name: 'validity',
      kind: 'requirement',
      statement: "Only a client's command, or the no-op, may be chosen in a slot.",
      clauses: topology.slots.map((slot) => clause([chosen(slot)], validity(slot))),
    },
    {
      name: 'agreement',
      kind: 'requirement',
      statement: 'Only a single value is chosen in a slot.',
      clauses: topology.slots.map((slot) => clause([chosen(slot)], agreement(slot))),
    },
    {
      name: 'learned-is-chosen',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 1),
      statement: 'A replica never learns that a value has been chosen in a slot unless it actually has been.',
      clauses: topology.slots.map((slot) => clause([learned(slot), chosen(slot)], learnedIsChosen(slot))),
    },
  ];
}
