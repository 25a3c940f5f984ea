/**
 * The properties and coverage goals for reconfiguration (reconfiguration.ts). A configuration of the checker
 * has at most one reconfiguration, from `topology.first` to `topology.changed`.
 */

import type { Proposal } from '../../proposal.ts';
import { clause, predicate } from '../../shared/clause.ts';
import { changesIn, encodeChange } from '../reconfiguration.ts';
import type { LogTopology } from './configuration.ts';
import {
  acceptorsAccordingToLog,
  type IssuedTo,
  type LogClause,
  type LogCoverageGoal,
  type LogFacts,
  type LogProperty,
  type LogStep,
} from './facts.ts';

const NEEDS_RECONFIGURATION = 'needs a reconfiguration (reconfigure)';

/** Returns the properties of reconfiguration. */
export function reconfigurationProperties(topology: LogTopology, facts: LogFacts): LogProperty[] {
  const { issuedTo, chosen } = facts;
  const notApplicable = topology.changed ? undefined : NEEDS_RECONFIGURATION;
  const oneConfiguration = (slot: number) => (issued: IssuedTo[]) => {
    const conflicting = issued.find(({ to }) => to.join() !== issued[0]?.to.join());
    return (
      conflicting &&
      `in slot ${slot}, ${issued[0]?.ballot.proposer} sends its proposal to ${issued[0]?.to.join(', ')}, but ${conflicting.ballot.proposer} sends its proposal to ${conflicting.to.join(', ')}`
    );
  };
  return [
    {
      name: 'removed-cannot-disturb',
      kind: 'requirement',
      notApplicable,
      statement:
        'A leader is not deposed by an acceptor that has been removed from all slots that the leader does not know to be decided.',
      step: (step) => (topology.changed ? checkRemovedAcceptorIgnored(topology, step) : undefined),
    },
    {
      name: 'one-configuration',
      kind: 'lemma',
      notApplicable,
      statement: 'All proposals in a slot are sent to the same set of acceptors.',
      clauses: topology.changed
        ? topology.slots.map((slot) => clause([issuedTo(slot)], oneConfiguration(slot)))
        : [],
    },
    {
      name: 'acceptors-of-the-log',
      kind: 'lemma',
      notApplicable,
      statement:
        'Proposals in a slot are sent to the acceptors that the log specifies for it: a reconfiguration counts if it is chosen at least one window before the slot.',
      clauses: topology.changed
        ? topology.slots.map((slot) => acceptorsMatchLogClause(topology, slot, { issuedTo, chosen }))
        : [],
    },
    {
      name: 'changes-known',
      kind: 'lemma',
      notApplicable,
      statement:
        'If a reconfiguration is chosen in a slot, every leader that considers the slot decided knows of the reconfiguration.',
      clauses: topology.changed ? topology.slots.map((slot) => changeKnownClause(topology, slot, facts)) : [],
    },
    {
      name: 'read-after-change',
      kind: 'requirement',
      notApplicable,
      statement: 'A leader does not accept a read while a reconfiguration that it has proposed is undecided.',
      step: ({ actor, rule, before: { state } }) =>
        rule === 'read' && 'proposed' in state && changesIn([...state.proposed, ...state.reported]).length > 0
          ? `${actor} accepts a read while its own reconfiguration is undecided`
          : undefined,
    },
  ];
}

function changeKnownClause(
  { changed = [] }: LogTopology,
  slot: number,
  { chosen, knownUnchanged }: LogFacts,
): LogClause {
  const check = (leaders: string[], proposals: Proposal[]) =>
    leaders.length > 0 && proposals.some(({ value }) => value === encodeChange(changed))
      ? `slot ${slot} is considered decided by ${leaders.join(' and ')}, without knowledge of the reconfiguration chosen in it`
      : undefined;
  return clause([knownUnchanged(slot), chosen(slot)], check);
}

function acceptorsMatchLogClause(
  topology: LogTopology,
  slot: number,
  { issuedTo, chosen }: Pick<LogFacts, 'issuedTo' | 'chosen'>,
): LogClause {
  const earlierSlots = topology.slots.filter((earlierSlot) => earlierSlot + topology.window <= slot);
  const check = (issued: IssuedTo[], ...proposals: Proposal[][]) => {
    const decided = earlierSlots.flatMap((earlierSlot, index) =>
      (proposals[index] ?? []).map(({ value }) => ({ slot: earlierSlot, value })),
    );
    const expectedAcceptors = acceptorsAccordingToLog(topology, decided, slot);
    const misaddressed = issued.find(({ to }) => to.join() !== expectedAcceptors.join());
    return (
      misaddressed &&
      `in slot ${slot}, ${misaddressed.ballot.proposer} sends its proposal to ${misaddressed.to.join(', ')}, but the log specifies the acceptors ${expectedAcceptors.join(', ')}`
    );
  };
  return clause([issuedTo(slot), ...earlierSlots.map((earlierSlot) => chosen(earlierSlot))], check);
}

/**
 * Returns a violation if a leader steps down on the nack of an acceptor that is removed from all undecided
 * slots.
 */
function checkRemovedAcceptorIgnored(
  { window }: LogTopology,
  { actor, rule, event, before }: LogStep,
): string | undefined {
  if (rule !== 'preempted' || event.type !== 'receive' || !('chosenUpTo' in before.state)) return undefined;
  const { from } = event.message;
  const { chosenUpTo, changes } = before.state;
  const [change] = changes;
  return change && change.slot + window <= chosenUpTo + 1 && !change.acceptors.includes(from)
    ? `${actor} steps down on a nack from ${from}, although ${from} is removed from slot ${change.slot + window} on and the first undecided slot is ${chosenUpTo + 1}`
    : undefined;
}

/** Returns the coverage goals for reconfiguration. */
export function reconfigurationGoals(
  { changed = [], slots, window, leaders, ballots, crashes }: LogTopology,
  { applied, chosen, issuedTo }: LogFacts,
): LogCoverageGoal[] {
  const change = encodeChange(changed);
  const lastSlot = slots.length;
  const needsMoreSlots = lastSlot <= window ? 'needs more slots than the window' : undefined;
  const notApplicable = changed.length === 0 ? NEEDS_RECONFIGURATION : needsMoreSlots;
  const needsTwoBallots = ballots.length > 1 ? undefined : 'needs at least 2 ballots in total';
  const isSentToNewAcceptors = ({ to }: IssuedTo) => to.join() === changed.join();
  return [
    {
      name: 'reconfigured',
      statement: 'the new acceptors choose a value after a reconfiguration',
      notApplicable: notApplicable ?? needsTwoBallots,
      state: predicate(
        [chosen(lastSlot), issuedTo(lastSlot)],
        (values, issued) => values.length > 0 && issued.some(isSentToNewAcceptors),
      ),
    },
    {
      name: 'applied-after-the-change',
      statement: 'a replica applies a value that the new acceptors chose after a reconfiguration',
      notApplicable: notApplicable ?? needsTwoBallots,
      state: predicate(
        [applied, issuedTo(lastSlot)],
        (views, issued) =>
          views.some((view) => view.applied === lastSlot) &&
          issued.length > 0 &&
          issued.every(isSentToNewAcceptors),
      ),
    },
    {
      name: 'changed-while-a-leader-falls',
      statement:
        'the reconfiguration is chosen under one leader, and a different leader proposes to the new acceptors',
      notApplicable: notApplicable ?? (leaders.length < 2 ? 'needs at least 2 leaders' : undefined),
      state: predicate([chosen(1), issuedTo(lastSlot)], (chosenIn1, issued) => {
        const chosenChange = chosenIn1.find(({ value }) => value === change);
        return (
          chosenChange !== undefined &&
          issued.some(
            (proposal) =>
              isSentToNewAcceptors(proposal) && proposal.ballot.proposer !== chosenChange.ballot.proposer,
          )
        );
      }),
    },
    {
      name: 'change-survives-a-crash',
      statement: 'a leader that knows of the reconfiguration crashes, and forgets it',
      notApplicable: notApplicable ?? (crashes < 1 ? 'needs at least 1 crash' : undefined),
      step: ({ event, before }) =>
        event.type === 'crash' && 'changes' in before.state && before.state.changes.length > 0,
    },
  ];
}
