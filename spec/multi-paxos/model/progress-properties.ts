/**
 * The properties that replicas need in order to make progress despite lost messages and log truncation. Each
 * `check...` function returns a description of the violation in a step, or undefined.
 */

import { sent } from '../../model/facts.ts';
import { includesQuorum } from '../../quorum.ts';
import { type SlotProposal, showSlotProposal } from '../entry.ts';
import type { ReplicaState } from '../full/states.ts';
import type { LogTopology } from './configuration.ts';
import {
  acceptorsAccordingToLog,
  type LogFacts,
  type LogProperty,
  type LogStep,
  quorumsOf,
  type ReplicaView,
} from './facts.ts';
import { needsReplicas } from './replica-properties.ts';

const NEEDS_CATCH_UP = 'needs catch-up between replicas (--catch-up)';

/** Returns the properties which ensure that every decision can reach every replica. */
export function progressProperties(topology: LogTopology, { applied, chosen }: LogFacts): LogProperty[] {
  return [
    {
      name: 'votes-counted',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 1),
      statement:
        'A replica that has received the votes of a quorum for a proposal, and is able to know the acceptors of its slot, has learned the value. With a reconfiguration, this is checked only for a quorum of both the old and the new acceptors.',
      step: (step) => checkVotesCounted(topology, step),
    },
    {
      name: 'counted-as-named',
      kind: 'lemma',
      notApplicable: topology.changed ? undefined : 'needs a reconfiguration (reconfigure)',
      statement:
        'A replica has learned a value once it has the votes of a quorum of the acceptors that its own log specifies for the slot.',
      step: ({ actor, after: { state } }) => {
        const unlearnedVote =
          topology.changed &&
          'votes' in state &&
          state.votes.find(({ proposal }) => hasQuorumAccordingToLog(topology, state, proposal));
        return unlearnedVote
          ? `${actor} has the votes of a quorum of the slot's acceptors for ${showSlotProposal(unlearnedVote.proposal)}, but has not learned the value`
          : undefined;
      },
    },
    {
      name: 'answer-suffices',
      kind: 'requirement',
      notApplicable: topology.catchUp ? undefined : NEEDS_CATCH_UP,
      statement:
        'A replica responds to a catch-up request with everything that the sender needs to apply the log equally far, up to the limit of one response.',
      step: checkCatchUpResponse,
    },
    {
      name: 'applied-in-reach',
      kind: 'requirement',
      notApplicable: topology.catchUp ? undefined : NEEDS_CATCH_UP,
      statement:
        'If every message sent can still arrive, it always remains possible for every replica to apply all slots before the first slot in which no value is chosen.',
      ...(topology.catchUp
        ? {
            alwaysReachable: {
              facts: [applied, ...topology.slots.map((slot) => chosen(slot))],
              holds: (views, ...chosenBySlot) => {
                const firstOpenIndex = (chosenBySlot as unknown[][]).findIndex(
                  (proposals) => proposals.length === 0,
                );
                const lastChosen = firstOpenIndex === -1 ? chosenBySlot.length : firstOpenIndex;
                return (views as ReplicaView[]).every((view) => view.applied >= lastChosen);
              },
            },
          }
        : {}),
    },
  ];
}

function checkVotesCounted(topology: LogTopology, { actor, after: { state } }: LogStep): string | undefined {
  if (!('votes' in state)) return undefined;
  const unlearnedVote = state.votes.find(({ proposal }) => hasQuorumInEverySet(topology, state, proposal));
  return (
    unlearnedVote &&
    `${actor} has the votes of a quorum for ${showSlotProposal(unlearnedVote.proposal)}, but has not learned the value`
  );
}

/** Returns whether a proposal has the votes of a quorum of both the initial and the new acceptors. */
function hasQuorumInEverySet(topology: LogTopology, state: ReplicaState, proposal: SlotProposal): boolean {
  const { first, changed = first } = topology;
  return [first, changed].every((members) => hasQuorumAmong(topology, state, proposal, members));
}

/** Returns whether a proposal has the votes of a quorum of the acceptors that the replica's log specifies. */
function hasQuorumAccordingToLog(
  topology: LogTopology,
  state: ReplicaState,
  proposal: SlotProposal,
): boolean {
  return hasQuorumAmong(
    topology,
    state,
    proposal,
    acceptorsAccordingToLog(topology, state.decided, proposal.slot),
  );
}

/**
 * Returns whether a replica has the votes of a phase 2 quorum of `members` for a proposal. Returns false if
 * the slot is too far ahead for the replica to know its acceptors.
 */
function hasQuorumAmong(
  topology: LogTopology,
  { votes, applied }: ReplicaState,
  proposal: SlotProposal,
  members: readonly string[],
): boolean {
  if (topology.changed && proposal.slot > applied + topology.window) return false;
  const proposalText = showSlotProposal(proposal);
  const voters = votes
    .filter((vote) => showSlotProposal(vote.proposal) === proposalText)
    .map(({ acceptor }) => acceptor);
  return includesQuorum(quorumsOf(topology, members).phase2, voters);
}

/**
 * Checks that a replica's response to a catch-up request lets the sender apply as many slots as the replica
 * has. Decisions and snapshots from earlier steps count as part of the response, even though they may have
 * been lost.
 */
function checkCatchUpResponse({ actor, rule, event, before, after }: LogStep): string | undefined {
  if (event.type !== 'receive' || event.message.type !== 'ask' || !('applied' in before.state))
    return undefined;
  const { from, after: peerApplied } = event.message;
  const { applied } = before.state;
  if (applied <= peerApplied) return undefined;

  const isForPeer = ({ to }: { readonly to: readonly string[] }) => to.includes(from);
  const decisions = sent(after, 'decision').filter(isForPeer);
  let lastReachable = Math.max(
    peerApplied,
    ...sent(after, 'snapshot')
      .filter(isForPeer)
      .map((snapshot) => snapshot.last),
  );
  while (decisions.some(({ slot }) => slot === lastReachable + 1)) lastReachable += 1;

  return rule !== null && lastReachable >= applied
    ? undefined
    : `${actor} has applied the log up to slot ${applied}, but when ${from} asks for the slots after ${peerApplied}, the response only reaches slot ${rule === null ? peerApplied : lastReachable}`;
}
