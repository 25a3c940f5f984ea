/** Properties of a leader's state that its progress depends on, despite message loss and other leaders. */

import type { Clause } from '../../model-check/index.ts';
import { compareBallots, showBallot } from '../ballot.ts';
import { clause } from '../clause.ts';
import { newlySent, sent } from '../facts.ts';
import type { Proposal } from '../proposal.ts';
import { includesQuorum } from '../quorum.ts';
import type { LogTopology } from './configuration.ts';
import type { Slot } from './entry.ts';
import type { LogFacts, LogProperty, LogRoleState, LogStep } from './facts.ts';
import { nextLeaderRound } from './leader.ts';
import type { LogMessage } from './message.ts';
import type { LeaderState } from './states.ts';

export function leaderProperties(topology: LogTopology, facts: LogFacts): LogProperty[] {
  return [
    {
      name: 'quorum-elects',
      kind: 'requirement',
      statement:
        'Whoever has the promises of a phase 1 quorum leads, unless acceptors change and it does not know them all.',
      step: (step) => (topology.changed ? undefined : unusedQuorum(topology, step)),
    },
    {
      name: 'above-refusal',
      kind: 'requirement',
      notApplicable: topology.leaders.length < 2 ? 'needs at least 2 leaders' : undefined,
      statement: 'A leader that is deposed begins its next ballot above the one that has deposed it.',
      step: belowRefusal,
    },
    {
      name: 'refusal-justified',
      kind: 'requirement',
      statement: 'An acceptor refuses a ballot only if it has promised a higher one, which it names.',
      step: unjustifiedRefusal,
    },
    {
      name: 'refusal-deposes',
      kind: 'requirement',
      notApplicable: topology.leaders.length < 2 ? 'needs at least 2 leaders' : undefined,
      statement:
        'A leader stops when its present ballot is refused, and for no other refusal: by an acceptor of a slot that it does not know to be decided.',
      step: (step) => ignoredRefusal(topology, step),
    },
    {
      name: 'known-is-chosen',
      kind: 'requirement',
      notApplicable:
        topology.decisionRecipients.length === 0 ? 'needs leaders that receive decisions' : undefined,
      statement: 'A leader takes a slot for decided only if a value has been chosen there.',
      clauses:
        topology.decisionRecipients.length === 0
          ? []
          : topology.slots.map((slot) => knownIsChosen(facts, slot)),
    },
    {
      name: 'decisions-known',
      kind: 'requirement',
      statement:
        'A leader that is informed of a decision, or that slots are truncated, knows that these slots are decided, and forgets it only in a crash.',
      step: (step) => forgottenDecision(topology, step),
    },
    {
      name: 'proposals-remembered',
      kind: 'requirement',
      statement:
        'While it leads, a leader remembers what it has proposed in slots that it does not know to be decided, to ask for it again.',
      step: forgottenProposal,
    },
    {
      name: 'reports-proposed',
      kind: 'requirement',
      statement: 'What was reported to a leader it proposes again as soon as its window allows.',
      step: (step) => leftUnproposed(topology, step),
    },
    {
      name: 'within-window',
      kind: 'requirement',
      statement:
        'A leader proposes in a slot only if it knows that a value is chosen in each slot that is a window or more before it.',
      step: (step) => beyondWindow(topology, step),
    },
  ];
}

const leaderIn = (state: LogRoleState) => ('chosenUpTo' in state ? state : undefined);
const messageOf = ({ event }: LogStep) => (event.type === 'receive' ? event.message : undefined);

const isKnown = ({ chosenUpTo, chosen }: LeaderState, slot: Slot) =>
  slot <= chosenUpTo || chosen.includes(slot);

function unusedQuorum({ quorums }: LogTopology, { actor, after }: LogStep): string | undefined {
  const state = leaderIn(after.state);
  const promised = Object.keys(state?.promises ?? {});
  return state?.phase === 'prepare' && includesQuorum(quorums.phase1, promised)
    ? `${actor} has the promises of ${promised.join(', ')}, and does not lead`
    : undefined;
}

function unjustifiedRefusal({ actor, before, after }: LogStep): string | undefined {
  const wrong = newlySent(before, after, 'nack').find(
    ({ ballot, promised }) => compareBallots(promised, ballot) <= 0,
  );
  return (
    wrong &&
    `${actor} refuses ballot ${showBallot(wrong.ballot)}, and has promised ${showBallot(wrong.promised)}`
  );
}

function ignoredRefusal({ first, changed = [], window }: LogTopology, step: LogStep): string | undefined {
  const [before, message] = [leaderIn(step.before.state), messageOf(step)];
  if (!before || message?.type !== 'nack') return undefined;
  const isPresent = compareBallots(message.ballot, before.ballot) === 0;
  if (step.rule === 'preempted' && !isPresent) return `${step.actor} steps down because of an old refusal`;
  if (step.rule === 'preempted' || before.phase === 'idle') return undefined;
  const slots = Array.from({ length: window }, (_, at) => before.chosenUpTo + 1 + at);
  const isChanged = (slot: Slot) => before.changes.some((change) => change.slot + window <= slot);
  const hasSay = slots.some((slot) => (isChanged(slot) ? changed : first).includes(message.from));
  return hasSay && isPresent ? `${step.actor} is refused by ${message.from}, and continues` : undefined;
}

function belowRefusal(step: LogStep): string | undefined {
  const state = leaderIn(step.after.state);
  const message = messageOf(step);
  if (!state || (step.rule !== 'preempted' && step.rule !== 'follow')) return undefined;
  const higher =
    message?.type === 'nack' ? message.promised : message?.type === 'heartbeat' ? message.ballot : undefined;
  return higher && nextLeaderRound(state) <= higher.round
    ? `${step.actor} is deposed by ${showBallot(higher)}, and begins round ${nextLeaderRound(state)} next`
    : undefined;
}

function knownIsChosen({ chosen, takenForDecided }: LogFacts, slot: Slot): Clause<LogRoleState, LogMessage> {
  const check = (leaders: string[], proposals: Proposal[]) =>
    leaders.length > 0 && proposals.length === 0
      ? `${leaders.join(' and ')} takes slot ${slot} for decided, and nothing is chosen there`
      : undefined;
  return clause([takenForDecided(slot), chosen(slot)], check);
}

function forgottenDecision({ slots }: LogTopology, step: LogStep): string | undefined {
  const [before, after] = [leaderIn(step.before.state), leaderIn(step.after.state)];
  if (!before || !after || step.event.type === 'crash') return undefined;
  const message = messageOf(step);
  const learned =
    message?.type === 'decision' ? [message.slot] : message?.type === 'truncated' ? [message.last] : [];
  const unknown = [before.chosenUpTo, ...before.chosen, ...learned].find((slot) => !isKnown(after, slot));
  if (unknown !== undefined) return `${step.actor} does not know that slot ${unknown} is decided`;
  const beyond = [after.chosenUpTo, ...after.chosen].find((slot) => slot > slots.length);
  if (beyond !== undefined) return `${step.actor} takes slot ${beyond} for decided, in which nobody proposes`;
  const twice = after.chosen.find((slot) => slot <= after.chosenUpTo + 1);
  return twice === undefined
    ? undefined
    : `${step.actor} knows slots 1 to ${after.chosenUpTo} to be decided, and slot ${twice} once more`;
}

function forgottenProposal({ actor, after }: LogStep): string | undefined {
  const state = leaderIn(after.state);
  if (state?.phase !== 'lead') return undefined;
  const open = sent(after, 'accept').filter(
    ({ ballot, slot }) => compareBallots(ballot, state.ballot) === 0 && !isKnown(state, slot),
  );
  const forgotten = open.find(({ slot }) => !state.proposed.some((each) => each.slot === slot));
  return forgotten && `${actor} has proposed in slot ${forgotten.slot}, and does not remember it`;
}

function beyondWindow({ window }: LogTopology, { actor, before, after }: LogStep): string | undefined {
  const state = leaderIn(after.state);
  if (!state) return undefined;
  const beyond = newlySent(before, after, 'accept').find(({ slot }) => slot > state.chosenUpTo + window);
  return (
    beyond &&
    `${actor} proposes in slot ${beyond.slot}, and knows only slots 1 to ${state.chosenUpTo} to be decided`
  );
}

function leftUnproposed({ window, changed }: LogTopology, { actor, after }: LogStep): string | undefined {
  const state = leaderIn(after.state);
  if (changed || state?.phase !== 'lead') return undefined;
  const left = state.reported.find(({ slot }) => slot <= state.chosenUpTo + window);
  return left && `${actor} may propose in slot ${left.slot} what was reported there, and does not`;
}
