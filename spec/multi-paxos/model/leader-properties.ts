/**
 * The properties that a leader needs in order to make progress despite lost messages and competing leaders.
 * Each `check...` function returns a description of the violation in a step, or undefined.
 */

import type { Clause } from '../../../model-check/index.ts';
import { compareBallots, showBallot } from '../../ballot.ts';
import { newlySent, sent } from '../../model/facts.ts';
import type { Proposal } from '../../proposal.ts';
import { includesQuorum } from '../../quorum.ts';
import { clause, notApplicableUnless } from '../../shared/clause.ts';
import type { Slot } from '../entry.ts';
import { nextLeaderRound } from '../full/leader.ts';
import type { LeaderState } from '../full/states.ts';
import type { LogMessage } from '../message.ts';
import type { LogTopology } from './configuration.ts';
import type { LogFacts, LogProperty, LogRoleState, LogStep } from './facts.ts';

export function leaderProperties(topology: LogTopology, facts: LogFacts): LogProperty[] {
  const { nacks = true, leaders, ballots, election, changed, decisionRecipients, snapshots } = topology;
  const hasRivals = leaders.length >= 2;
  return [
    {
      name: 'quorum-elects',
      kind: 'requirement',
      // After a reconfiguration, a candidate may not know all acceptors yet.
      notApplicable: notApplicableUnless(!changed, 'a fixed set of acceptors'),
      statement: 'A candidate with promises from a phase 1 quorum becomes the leader.',
      step: (step) => (changed ? undefined : checkQuorumElects(topology, step)),
    },
    {
      name: 'above-refusal',
      kind: 'requirement',
      notApplicable: notApplicableUnless(
        hasRivals && (nacks || !!election),
        'at least 2 leaders, and nacks or heartbeats',
      ),
      statement:
        'A leader that steps down notes the round that deposed it, so that its next ballot can be higher.',
      step: checkNextBallotIsHigher,
    },
    {
      name: 'refusal-justified',
      kind: 'requirement',
      notApplicable: notApplicableUnless(nacks && ballots.length >= 2, 'nacks and at least 2 ballots'),
      statement: 'A nack names a ballot that is higher than the refused one.',
      step: checkNackJustified,
    },
    {
      name: 'refusal-deposes',
      kind: 'requirement',
      notApplicable: notApplicableUnless(nacks && hasRivals, 'nacks and at least 2 leaders'),
      statement:
        'A leader steps down when an acceptor of a slot in its window rejects its current ballot. It ignores nacks for other ballots.',
      step: (step) => checkNackDeposes(topology, step),
    },
    {
      name: 'known-is-chosen',
      kind: 'requirement',
      notApplicable: notApplicableUnless(decisionRecipients.length > 0, 'leaders that receive decisions'),
      statement: 'A leader considers a slot decided only if a value has been chosen in that slot.',
      clauses:
        decisionRecipients.length === 0 ? [] : topology.slots.map((slot) => knownIsChosenClause(facts, slot)),
    },
    {
      name: 'decisions-known',
      kind: 'requirement',
      notApplicable: notApplicableUnless(
        decisionRecipients.length > 0 || snapshots,
        'leaders that receive decisions',
      ),
      statement:
        'A leader that is told of a decision or a truncation knows that those slots are decided, and forgets this only in a crash.',
      step: (step) => checkDecisionsKnown(topology, step),
    },
    {
      name: 'proposals-remembered',
      kind: 'requirement',
      statement:
        'An active leader remembers its proposals in all slots that it does not know to be decided, so that it can resend them.',
      step: checkProposalsRemembered,
    },
    {
      name: 'reports-proposed',
      kind: 'requirement',
      notApplicable: notApplicableUnless(
        !changed && ballots.length >= 2,
        'a fixed set of acceptors and at least 2 ballots',
      ),
      statement: 'A leader re-proposes the values reported in phase 1 as soon as its window allows.',
      step: (step) => checkReportsProposed(topology, step),
    },
    {
      name: 'within-window',
      kind: 'requirement',
      notApplicable: notApplicableUnless(
        topology.window < topology.slots.length,
        'a window that is smaller than the log',
      ),
      statement: 'A leader proposes in slot i only if it knows that all slots up to i - window are decided.',
      step: (step) => checkWithinWindow(topology, step),
    },
  ];
}

const asLeaderState = (state: LogRoleState) => ('chosenUpTo' in state ? state : undefined);
const receivedMessage = ({ event }: LogStep) => (event.type === 'receive' ? event.message : undefined);

const isKnownDecided = ({ chosenUpTo, chosen }: LeaderState, slot: Slot) =>
  slot <= chosenUpTo || chosen.includes(slot);

function checkQuorumElects({ quorums }: LogTopology, { actor, after }: LogStep): string | undefined {
  const state = asLeaderState(after.state);
  const promised = Object.keys(state?.promises ?? {});
  return state?.phase === 'prepare' && includesQuorum(quorums.phase1, promised)
    ? `${actor} has promises from the quorum ${promised.join(', ')}, but does not become the leader`
    : undefined;
}

function checkNackJustified({ actor, before, after }: LogStep): string | undefined {
  const unjustified = newlySent(before, after, 'nack').find(
    ({ ballot, promised }) => compareBallots(promised, ballot) <= 0,
  );
  return (
    unjustified &&
    `${actor} rejects ballot ${showBallot(unjustified.ballot)}, although it has only promised ${showBallot(unjustified.promised)}`
  );
}

function checkNackDeposes({ first, changed = [], window }: LogTopology, step: LogStep): string | undefined {
  const before = asLeaderState(step.before.state);
  const message = receivedMessage(step);
  if (!before || message?.type !== 'nack') return undefined;
  const isCurrentBallot = compareBallots(message.ballot, before.ballot) === 0;
  if (step.rule === 'preempted' && !isCurrentBallot)
    return `${step.actor} steps down because of a nack that is not for its current ballot`;
  if (step.rule === 'preempted' || before.phase === 'idle') return undefined;
  // The leader ignored the nack. That is wrong if the sender is an acceptor of some slot in the leader's
  // window.
  const slots = Array.from({ length: window }, (_, offset) => before.chosenUpTo + 1 + offset);
  const isReconfigured = (slot: Slot) => before.changes.some((change) => change.slot + window <= slot);
  const isFromVoter = slots.some((slot) => (isReconfigured(slot) ? changed : first).includes(message.from));
  return isFromVoter && isCurrentBallot
    ? `${step.actor} receives a nack for its current ballot from ${message.from}, but does not step down`
    : undefined;
}

function checkNextBallotIsHigher(step: LogStep): string | undefined {
  const state = asLeaderState(step.after.state);
  const message = receivedMessage(step);
  if (!state || (step.rule !== 'preempted' && step.rule !== 'follow')) return undefined;
  const heartbeatBallot = message?.type === 'heartbeat' ? message.ballot : undefined;
  const deposingBallot = message?.type === 'nack' ? message.promised : heartbeatBallot;
  return deposingBallot && nextLeaderRound(state) <= deposingBallot.round
    ? `${step.actor} is deposed by ballot ${showBallot(deposingBallot)}, but its next round would only be ${nextLeaderRound(state)}`
    : undefined;
}

function knownIsChosenClause(
  { chosen, takenForDecided }: LogFacts,
  slot: Slot,
): Clause<LogRoleState, LogMessage> {
  const check = (leaders: string[], proposals: Proposal[]) =>
    leaders.length > 0 && proposals.length === 0
      ? `slot ${slot} is considered decided by ${leaders.join(' and ')}, but no value is chosen in it`
      : undefined;
  return clause([takenForDecided(slot), chosen(slot)], check);
}

/** Returns the slots that a message names as decided. */
function listAnnouncedSlots(message: LogMessage | undefined): number[] {
  if (message?.type === 'decision') return [message.slot];
  if (message?.type === 'truncated') return [message.last];
  return message?.type === 'ask' ? [message.after] : [];
}

function checkDecisionsKnown({ slots }: LogTopology, step: LogStep): string | undefined {
  const before = asLeaderState(step.before.state);
  const after = asLeaderState(step.after.state);
  if (!before || !after || step.event.type === 'crash') return undefined;
  const announcedSlots = listAnnouncedSlots(receivedMessage(step));
  const forgottenSlot = [before.chosenUpTo, ...before.chosen, ...announcedSlots].find(
    (slot) => !isKnownDecided(after, slot),
  );
  if (forgottenSlot !== undefined) return `${step.actor} does not know that slot ${forgottenSlot} is decided`;
  const unusedSlot = [after.chosenUpTo, ...after.chosen].find((slot) => slot > slots.length);
  if (unusedSlot !== undefined)
    return `${step.actor} considers slot ${unusedSlot} decided, although no leader proposes in it`;
  // `chosen` may list only slots beyond a gap; any other slot belongs in `chosenUpTo`.
  const redundantSlot = after.chosen.find((slot) => slot <= after.chosenUpTo + 1);
  return redundantSlot === undefined
    ? undefined
    : `${step.actor} lists slot ${redundantSlot} as decided beyond a gap, but there is no gap after its decided prefix, which ends at slot ${after.chosenUpTo}`;
}

function checkProposalsRemembered({ actor, after }: LogStep): string | undefined {
  const state = asLeaderState(after.state);
  if (state?.phase !== 'lead') return undefined;
  const pending = sent(after, 'accept').filter(
    ({ ballot, slot }) => compareBallots(ballot, state.ballot) === 0 && !isKnownDecided(state, slot),
  );
  const forgotten = pending.find(({ slot }) => !state.proposed.some((proposal) => proposal.slot === slot));
  return forgotten && `${actor} has proposed in slot ${forgotten.slot}, but has forgotten the proposal`;
}

function checkWithinWindow({ window }: LogTopology, { actor, before, after }: LogStep): string | undefined {
  const state = asLeaderState(after.state);
  if (!state) return undefined;
  const outsideWindow = newlySent(before, after, 'accept').find(
    ({ slot }) => slot > state.chosenUpTo + window,
  );
  return (
    outsideWindow &&
    `${actor} proposes in slot ${outsideWindow.slot}, outside its window: it knows the log to be decided only up to slot ${state.chosenUpTo}`
  );
}

function checkReportsProposed(
  { window, changed }: LogTopology,
  { actor, after }: LogStep,
): string | undefined {
  const state = asLeaderState(after.state);
  if (changed || state?.phase !== 'lead') return undefined;
  const unproposed = state.reported.find(({ slot }) => slot <= state.chosenUpTo + window);
  return (
    unproposed &&
    `${actor} does not re-propose the value reported for slot ${unproposed.slot}, although the slot is within its window`
  );
}
