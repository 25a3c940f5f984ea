/** The lemmas that every step of a leader must satisfy. leader.ts supplies the environment. */
import { compareBallots, showBallot } from '../../../ballot.ts';
import { showSlotProposal } from '../../../log/entry.ts';
import { needsNewBallot } from '../../../log/leader.ts';
import type { LogTopology } from '../../../log/model/configuration.ts';
import { quorumsOf } from '../../../log/model/facts.ts';
import type { LeaderEvent, LeaderState } from '../../../log/states.ts';
import { meetsEvery } from '../../../quorum.ts';
import {
  firstUnknownSlot,
  isKnownDecided,
  type LeaderHistory,
  type LeaderReference,
  type LeaderStep,
  readKey,
} from './leader-history.ts';
import type { Lemma } from './open-actor.ts';

type LeaderLemma = Lemma<LeaderState, LeaderHistory, LeaderEvent>;

const formatActors = (items: readonly unknown[]) => items.join(', ') || 'nobody';

/**
 * Returns the lemmas of a leader. `changesAfter` is the number of slots after which a reconfiguration takes
 * effect, or undefined if the acceptors never change.
 */
export const leaderLemmas = (
  topology: LogTopology,
  reference: LeaderReference,
  changesAfter: number | undefined,
): LeaderLemma[] => [
  {
    name: 'ballot-is-new',
    statement:
      'A leader starts only ballots that belong to it and are higher than any ballot that it has started before. A ballot covers all slots that the leader does not know to be decided.',
    wrong({ sent, before: { history } }) {
      const prepare = sent.find((message) => message.type === 'prepare');
      if (!prepare) return undefined;
      const { from, ballot, first } = prepare;
      const order = compareBallots(ballot, history.ballot);
      if (ballot.proposer !== from || order < 0 || (order === 0 && first !== history.first))
        return `${from} starts ballot ${showBallot(ballot)}, which is not a new ballot of its own: its previous ballot is ${showBallot(history.ballot)}`;
      const firstOpenSlot = firstUnknownSlot(history);
      return order > 0 && first > firstOpenSlot
        ? `${from} starts phase 1 at slot ${first}, but does not know that slot ${firstOpenSlot} is decided`
        : undefined;
    },
  },
  {
    name: 'proposal-is-phase-2a',
    statement:
      "A proposal is a Phase 2a step of Lamport's Paxos in its slot: a quorum of that slot's acceptors has promised the ballot, and the value is that of the highest-numbered proposal that they report, or any value if they report none. A leader proposes only one value per ballot and slot.",
    wrong({ sent, before, after: { history } }) {
      for (const accept of sent) {
        if (accept.type !== 'accept') continue;
        const { from, ballot, slot, value } = accept;
        const proposed = before.history.proposed[slot];
        if (compareBallots(ballot, history.ballot) !== 0)
          return `${from} proposes ${showSlotProposal(accept)}, but its current ballot is ${showBallot(history.ballot)}`;
        if (history.proposed[slot] !== value)
          return `${from} proposes ${showSlotProposal(accept)} after ${history.proposed[slot]} in the same ballot`;
        if (proposed === value) continue;

        const allowed = reference.allowedValues(history, slot);
        if (allowed.includes(value)) continue;
        const promised = Object.keys(history.promises);
        return allowed.length === 0
          ? `${from} proposes ${showSlotProposal(accept)} with the promises of ${formatActors(promised)}, but needs reports on slot ${slot} from a quorum of that slot's acceptors (${formatActors(reference.acceptorsOf(slot))})`
          : `${from} proposes ${showSlotProposal(accept)}, though a proposal of ${allowed.join(' or ')} was reported in that slot`;
      }
      return undefined;
    },
  },
  {
    name: 'acceptors-of-the-slot-asked',
    statement:
      'A proposal is sent to the acceptors of its slot, as determined by the reconfigurations that were decided at least one window earlier.',
    wrong({ sent }) {
      const misdirected = sent.find(
        (message) =>
          message.type === 'accept' && message.to.join() !== reference.acceptorsOf(message.slot).join(),
      );
      return misdirected?.type === 'accept'
        ? `${misdirected.from} asks ${formatActors(misdirected.to)} to accept a proposal in slot ${misdirected.slot}, whose acceptors are ${formatActors(reference.acceptorsOf(misdirected.slot))}`
        : undefined;
    },
  },
  {
    name: 'read-index-covers-decisions',
    statement:
      "A read index is high enough: no value could have been chosen in the next slot when the leader requested confirmations. The reports and the leader's own proposals rule this out for its ballot and lower ballots. The confirmations, which intersect every phase 1 or every phase 2 quorum of that slot, rule it out for higher ballots.",
    wrong({ sent, after: { history } }) {
      const readIndex = sent.find((message) => message.type === 'read-index');
      if (!readIndex) return undefined;
      const { free = [], confirmed = [] } = history.reads[readKey(readIndex)] ?? {};
      const freeSlots = free.filter((slot) => slot <= readIndex.index + 1);
      if (freeSlots.length === 0)
        return `${readIndex.from} gives a read of ${readIndex.client} the index ${readIndex.index}, though a value may have been chosen in slot ${readIndex.index + 1} before the read arrived`;

      // A leader that got a value chosen in a higher ballot had the promises of a phase 1 quorum and the
      // votes of a phase 2 quorum. Confirmations that intersect every quorum of either phase therefore rule
      // that out.
      const isConfirmed = freeSlots.some((slot) => {
        const { phase1, phase2 } = quorumsOf(topology, reference.acceptorsOf(slot));
        return meetsEvery(phase1, confirmed) || meetsEvery(phase2, confirmed);
      });
      return isConfirmed
        ? undefined
        : `${readIndex.from} gives a read of ${readIndex.client} the index ${readIndex.index} with confirmations from ${formatActors(confirmed)}, which are too few: another leader may already have got a value chosen in a later slot`;
    },
  },
  {
    name: 'no-hole-left',
    statement:
      'Within its window, a leader leaves no hole before a slot in which a value was reported or proposed.',
    wrong({ before, after: { state, history } }) {
      if (state === before.state || state.phase !== 'lead' || needsNewBallot({ changesAfter }, state))
        return undefined;
      const reported = Object.values(history.promises).flatMap(({ accepted }) => accepted);
      const lastSlotToFill = Math.min(
        Math.max(0, ...reported.map(({ slot }) => slot), ...Object.keys(history.proposed).map(Number)),
        state.chosenUpTo + topology.window,
      );
      for (let slot = state.chosenUpTo + 1; slot <= lastSlotToFill; slot++)
        if (
          !isKnownDecided(history, slot) &&
          !(slot in history.proposed) &&
          reference.allowedValues(history, slot).length > 0
        )
          return `the leader leaves slot ${slot} empty, although a value was reported or proposed in that slot or a later one`;
      return undefined;
    },
  },
  {
    name: 'asks-again',
    statement:
      'A leader can resend its prepare request, and every proposal that it does not know to be decided.',
    wrong({ event, sent, after: { state, history } }: LeaderStep) {
      if (event.type !== 'resend' || state.phase === 'idle') return undefined;
      if (state.phase === 'prepare')
        return sent.some(({ type }) => type === 'prepare')
          ? undefined
          : 'the leader does not resend its prepare request';
      const missingSlot = Object.keys(history.proposed).find(
        (slot) =>
          !isKnownDecided(history, Number(slot)) &&
          !sent.some((message) => message.type === 'accept' && message.slot === Number(slot)),
      );
      return missingSlot && `the leader does not resend its proposal for slot ${missingSlot}`;
    },
  },
];
