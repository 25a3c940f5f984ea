import { clause, predicate } from '../clause.ts';
import type { Proposal } from '../proposal.ts';
import type { LogTopology } from './configuration.ts';
import {
  acceptorsNamed,
  type IssuedTo,
  type LogClause,
  type LogCoverageGoal,
  type LogFacts,
  type LogProperty,
  type LogStep,
} from './facts.ts';
import { changesIn, encodeChange } from './reconfiguration.ts';

const NEEDED = 'needs a change of the acceptors (reconfigure)';

/** Properties of reconfiguration. */
export function reconfigurationProperties(topology: LogTopology, facts: LogFacts): LogProperty[] {
  const { issuedTo, chosen } = facts;
  const notApplicable = topology.changed ? undefined : NEEDED;
  const oneConfiguration = (slot: number) => (issued: IssuedTo[]) => {
    const other = issued.find(({ to }) => to.join() !== issued[0]?.to.join());
    return (
      other &&
      `in slot ${slot} ${issued[0]?.ballot.proposer} asks ${issued[0]?.to.join(', ')} and ${other.ballot.proposer} asks ${other.to.join(', ')}`
    );
  };
  return [
    {
      name: 'removed-cannot-disturb',
      kind: 'requirement',
      notApplicable,
      statement:
        'A leader is not deposed by one who is an acceptor in no slot that it does not know to be decided.',
      step: (step) => (topology.changed ? disturbed(topology, step) : undefined),
    },
    {
      name: 'one-configuration',
      kind: 'lemma',
      notApplicable,
      statement: 'At most one set of acceptors is asked to accept proposals in a slot.',
      clauses: topology.changed
        ? topology.slots.map((slot) => clause([issuedTo(slot)], oneConfiguration(slot)))
        : [],
    },
    {
      name: 'acceptors-of-the-log',
      kind: 'lemma',
      notApplicable,
      statement:
        'Those who are asked to accept proposals in a slot are the acceptors that the log names for it: by a change that is chosen a window before it, or earlier.',
      clauses: topology.changed
        ? topology.slots.map((slot) => askedAsNamed(topology, slot, { issuedTo, chosen }))
        : [],
    },
    {
      name: 'changes-known',
      kind: 'lemma',
      notApplicable,
      statement:
        'A leader that takes a slot for decided in which a change of the acceptors is chosen knows of the change.',
      clauses: topology.changed ? topology.slots.map((slot) => changeKnown(topology, slot, facts)) : [],
    },
    {
      name: 'read-after-change',
      kind: 'requirement',
      notApplicable,
      statement: 'A leader takes a read only if it knows the outcome of each change that it has proposed.',
      step: ({ actor, rule, before: { state } }) =>
        rule === 'read' && 'proposed' in state && changesIn([...state.proposed, ...state.reported]).length > 0
          ? `${actor} takes a read while it does not know whether the acceptors change`
          : undefined,
    },
  ];
}

function changeKnown(
  { changed = [] }: LogTopology,
  slot: number,
  { chosen, knownUnchanged }: LogFacts,
): LogClause {
  const check = (leaders: string[], proposals: Proposal[]) =>
    leaders.length > 0 && proposals.some(({ value }) => value === encodeChange(changed))
      ? `${leaders.join(' and ')} takes slot ${slot} for decided, and does not know that the acceptors change there`
      : undefined;
  return clause([knownUnchanged(slot), chosen(slot)], check);
}

function askedAsNamed(
  topology: LogTopology,
  slot: number,
  { issuedTo, chosen }: Pick<LogFacts, 'issuedTo' | 'chosen'>,
): LogClause {
  const before = topology.slots.filter((each) => each + topology.window <= slot);
  const check = (issued: IssuedTo[], ...proposals: Proposal[][]) => {
    const decided = before.flatMap((each, at) =>
      (proposals[at] ?? []).map(({ value }) => ({ slot: each, value })),
    );
    const named = acceptorsNamed(topology, decided, slot);
    const wrong = issued.find(({ to }) => to.join() !== named.join());
    return (
      wrong &&
      `in slot ${slot} ${wrong.ballot.proposer} asks ${wrong.to.join(', ')}, and the log names ${named.join(', ')}`
    );
  };
  return clause([issuedTo(slot), ...before.map((each) => chosen(each))], check);
}

/** Whether a leader obeys the nack of an acceptor that was removed from all open slots. There is one change of the acceptors. */
function disturbed({ window }: LogTopology, { actor, rule, event, before }: LogStep): string | undefined {
  if (rule !== 'preempted' || event.type !== 'receive' || !('chosenUpTo' in before.state)) return undefined;
  const { from } = event.message;
  const { chosenUpTo, changes } = before.state;
  const [change] = changes;
  return change && change.slot + window <= chosenUpTo + 1 && !change.acceptors.includes(from)
    ? `${actor} steps down because of ${from}, which is no acceptor from slot ${change.slot + window} on; slots are open from ${chosenUpTo + 1} on`
    : undefined;
}

/** Coverage goals of reconfiguration. */
export function reconfigurationGoals(
  { changed = [], slots, window, leaders, ballots, crashes }: LogTopology,
  { applied, chosen, issuedTo }: LogFacts,
): LogCoverageGoal[] {
  const change = encodeChange(changed);
  const last = slots.length;
  const notApplicable =
    changed.length === 0 ? NEEDED : last <= window ? 'needs more slots than the window has' : undefined;
  const again = ballots.length > 1 ? undefined : 'needs at least 2 ballots in all';
  const byChanged = ({ to }: IssuedTo) => to.join() === changed.join();
  return [
    {
      name: 'reconfigured',
      statement: 'a value is chosen by the acceptors that a change has put in the place of others',
      notApplicable: notApplicable ?? again,
      state: predicate(
        [chosen(last), issuedTo(last)],
        (values, issued) => values.length > 0 && issued.some(byChanged),
      ),
    },
    {
      name: 'applied-after-the-change',
      statement:
        'a replica applies what is chosen by the acceptors that a change has put in the place of others',
      notApplicable: notApplicable ?? again,
      state: predicate(
        [applied, issuedTo(last)],
        (views, issued) =>
          views.some((view) => view.applied === last) && issued.length > 0 && issued.every(byChanged),
      ),
    },
    {
      name: 'changed-while-a-leader-falls',
      statement:
        'the change is chosen in the ballot of one leader, and it is another that leads the new acceptors',
      notApplicable: notApplicable ?? (leaders.length < 2 ? 'needs at least 2 leaders' : undefined),
      state: predicate([chosen(1), issuedTo(last)], (first, issued) => {
        const decided = first.find(({ value }) => value === change);
        return (
          decided !== undefined &&
          issued.some((each) => byChanged(each) && each.ballot.proposer !== decided.ballot.proposer)
        );
      }),
    },
    {
      name: 'change-survives-a-crash',
      statement: 'a leader that knows of the change crashes, and forgets it',
      notApplicable: notApplicable ?? (crashes < 1 ? 'needs at least 1 crash' : undefined),
      step: ({ event, before }) =>
        event.type === 'crash' && 'changes' in before.state && before.state.changes.length > 0,
    },
  ];
}
