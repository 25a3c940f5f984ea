/** Progress of replicas, despite message loss and log truncation. */
import { sent } from '../facts.ts';
import { includesQuorum } from '../quorum.ts';
import type { LogTopology } from './configuration.ts';
import { type SlotProposal, showSlotProposal } from './entry.ts';
import {
  acceptorsNamed,
  type LogFacts,
  type LogProperty,
  type LogStep,
  quorumsOf,
  type ReplicaView,
} from './facts.ts';
import { needsReplicas } from './replica-properties.ts';
import type { ReplicaState } from './states.ts';

const NEEDS_CATCH_UP = 'needs replicas that ask one another (catchUp)';

/** Every decision reaches every replica. */
export function progressProperties(topology: LogTopology, { applied, chosen }: LogFacts): LogProperty[] {
  return [
    {
      name: 'votes-counted',
      kind: 'requirement',
      notApplicable: needsReplicas(topology, 1),
      statement:
        'A replica that has the votes of a quorum in a slot, and can know who its acceptors are, has learned what is chosen there.',
      step: (step) => uncounted(topology, step),
    },
    {
      name: 'counted-as-named',
      kind: 'lemma',
      notApplicable: topology.changed ? undefined : 'needs a change of the acceptors (reconfigure)',
      statement:
        'The same of the votes of a quorum of those whom the log, as far as the replica knows it, names for the slot.',
      step: ({ actor, after: { state } }) => {
        const found =
          topology.changed &&
          'votes' in state &&
          state.votes.find(({ proposal }) => isNamed(topology, state, proposal));
        return found
          ? `${actor} has the votes of all that it takes for ${showSlotProposal(found.proposal)}, and has not learned it`
          : undefined;
      },
    },
    {
      name: 'answer-suffices',
      kind: 'requirement',
      notApplicable: topology.catchUp ? undefined : NEEDS_CATCH_UP,
      statement:
        'A replica that is asked by one that has applied less sends it all that it needs to apply as much.',
      step: insufficient,
    },
    {
      name: 'applied-in-reach',
      kind: 'requirement',
      notApplicable: topology.catchUp ? undefined : NEEDS_CATCH_UP,
      statement:
        'From every reachable state one can be reached in which every replica has applied all slots before the first in which nothing is chosen.',
      ...(topology.catchUp
        ? {
            alwaysReachable: {
              facts: [applied, ...topology.slots.map((slot) => chosen(slot))],
              holds: (views, ...slots) => {
                const open = (slots as unknown[][]).findIndex((proposals) => proposals.length === 0);
                const last = open === -1 ? slots.length : open;
                return (views as ReplicaView[]).every((view) => view.applied >= last);
              },
            },
          }
        : {}),
    },
  ];
}

function uncounted(topology: LogTopology, { actor, after: { state } }: LogStep): string | undefined {
  if (!('votes' in state)) return undefined;
  const found = state.votes.find(({ proposal }) => isDue(topology, state, proposal));
  return (
    found &&
    `${actor} has the votes of a quorum for ${showSlotProposal(found.proposal)}, and has not learned it`
  );
}

/** Whether a quorum has voted for a proposal, whoever the acceptors of its slot are; and a replica can know who they are. */
function isDue(topology: LogTopology, state: ReplicaState, proposal: SlotProposal): boolean {
  const { first, changed = first } = topology;
  return [first, changed].every((members) => isVotedForBy(topology, state, proposal, members));
}

/** Whether a quorum of the acceptors that the log names has voted for it. */
function isNamed(topology: LogTopology, state: ReplicaState, proposal: SlotProposal): boolean {
  return isVotedForBy(topology, state, proposal, acceptorsNamed(topology, state.decided, proposal.slot));
}

function isVotedForBy(
  topology: LogTopology,
  { votes, applied }: ReplicaState,
  proposal: SlotProposal,
  members: readonly string[],
): boolean {
  if (topology.changed && proposal.slot > applied + topology.window) return false;
  const text = showSlotProposal(proposal);
  const voters = votes
    .filter((vote) => showSlotProposal(vote.proposal) === text)
    .map(({ acceptor }) => acceptor);
  return includesQuorum(quorumsOf(topology, members).phase2, voters);
}

/**
 * Whether a replica leaves one that has asked it behind. Earlier messages may be lost, but count like those of this
 * step.
 */
function insufficient({ actor, rule, event, before, after }: LogStep): string | undefined {
  if (event.type !== 'receive' || event.message.type !== 'ask' || !('applied' in before.state))
    return undefined;
  const { from, after: known } = event.message;
  const { applied } = before.state;
  if (applied <= known) return undefined;
  const isForIt = ({ to }: { readonly to: readonly string[] }) => to.includes(from);
  const decisions = sent(after, 'decision').filter(isForIt);
  let last = Math.max(
    known,
    ...sent(after, 'snapshot')
      .filter(isForIt)
      .map((snapshot) => snapshot.last),
  );
  while (decisions.some(({ slot }) => slot === last + 1)) last += 1;
  return rule !== null && last >= applied
    ? undefined
    : `${actor} has applied slot ${applied}, and ${from}, which asks for what comes after slot ${known}, gets no further than slot ${rule === null ? known : last}`;
}
