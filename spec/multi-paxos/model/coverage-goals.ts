/**
 * The coverage goals of Multi-Paxos: states and steps that some run must reach, so that the verdict "holds"
 * is not vacuous. A goal that a configuration is too small to reach is marked as not applicable.
 */
import { compareBallots } from '../../ballot.ts';
import { newlySent, sent } from '../../model/facts.ts';
import { notApplicableUnless, predicate } from '../../shared/clause.ts';
import { NO_OP } from '../entry.ts';
import { decodeCommand } from '../state-machine.ts';
import { clientGoals } from './client-properties.ts';
import type { LogTopology } from './configuration.ts';
import { catchUpGoals, electionGoals } from './election-properties.ts';
import type { LogCoverageGoal, LogFacts, LogStep } from './facts.ts';
import { READ } from './journal.ts';
import { reconfigurationGoals } from './reconfiguration-properties.ts';
import { isNeverDeposed } from './unreached.ts';

/** Returns all coverage goals of Multi-Paxos. */
export function logCoverageGoalsOf(topology: LogTopology, facts: LogFacts): LogCoverageGoal[] {
  return [
    ...leaderGoals(topology, facts),
    ...replicaGoals(topology, facts),
    ...truncationGoals(topology),
    ...electionGoals(topology),
    ...catchUpGoals(topology),
    ...reconfigurationGoals(topology, facts),
    ...clientGoals(topology, facts),
  ];
}

/**
 * Returns the coverage goals for proposing and for leader changes. Slots 1 and 2 stand for any two
 * consecutive slots.
 */
function leaderGoals(topology: LogTopology, facts: LogFacts): LogCoverageGoal[] {
  const canPipeline = topology.slots.length >= 2 && topology.window >= 2;
  const ballotCount = topology.ballots.length;
  const pipelineNeeded = 'at least 2 slots, a window of 2 or more, and 2 ballots in total';
  return [
    {
      name: 'chosen',
      statement: 'a value is chosen in slot 1',
      state: predicate([facts.chosen(1)], (chosen) => chosen.length > 0),
    },
    {
      name: 'pipelined',
      statement: 'a command is proposed in slot 2 before a value is chosen in slot 1',
      notApplicable: notApplicableUnless(canPipeline, 'at least 2 slots and a window of 2 or more'),
      state: predicate(
        [facts.chosen(1), facts.issued(2)],
        (chosen, issued) => chosen.length === 0 && issued.length > 0,
      ),
    },
    {
      name: 'leader-changed',
      statement: 'two leaders have both completed phase 1 and proposed in slot 1',
      notApplicable: notApplicableUnless(topology.leaders.length >= 2, 'at least 2 leaders'),
      state: predicate(
        [facts.issued(1)],
        (issued) => new Set(issued.map(({ ballot }) => ballot.proposer)).size >= 2,
      ),
    },
    {
      name: 'hole-found',
      statement: 'a new leader finds an empty slot before a command, and fills the hole with a no-op',
      notApplicable: notApplicableUnless(canPipeline && ballotCount >= 2, pipelineNeeded),
      step: ({ before, after }) => {
        const accepts = newlySent(before, after, 'accept');
        return accepts.some(
          ({ slot, value }) =>
            value === NO_OP && accepts.some((next) => next.slot === slot + 1 && next.value !== NO_OP),
        );
      },
    },
    {
      name: 'no-op-chosen',
      statement: 'a no-op is chosen',
      notApplicable: notApplicableUnless(canPipeline && ballotCount >= 2, pipelineNeeded),
      state: predicate([facts.chosen(1)], (chosen) => chosen.some(({ value }) => value === NO_OP)),
    },
    {
      name: 'hole-filled-with-old-command',
      statement:
        'a value is chosen in slot 2 but not yet in slot 1, and a higher ballot re-proposes a command in slot 1',
      notApplicable: notApplicableUnless(
        canPipeline && ballotCount >= 2 && topology.quorums.phase2.every((quorum) => quorum.length >= 2),
        `${pipelineNeeded}, and phase 2 quorums of 2 or more`,
      ),
      state: predicate(
        [facts.chosen(1), facts.chosen(2), facts.issued(1)],
        (chosenIn1, chosenIn2, issued) => {
          const isProposedAgain = issued.some(
            ({ ballot, value }, index) =>
              value !== NO_OP &&
              issued
                .slice(0, index)
                .some((earlier) => earlier.value === value && compareBallots(earlier.ballot, ballot) < 0),
          );
          return chosenIn1.length === 0 && chosenIn2.length > 0 && isProposedAgain;
        },
      ),
    },
    {
      name: 'preempted',
      statement:
        'an acceptor that has promised a higher ballot rejects a proposal in a slot where it has never voted',
      notApplicable:
        notApplicableUnless(ballotCount >= 2, 'at least 2 ballots in total') ??
        notApplicableUnless(!isNeverDeposed(topology), 'a second leader or a crash'),
      step: rejectsInEmptySlot,
    },
    {
      name: 'acceptor-came-back',
      statement: 'an acceptor crashes and restarts after accepting a proposal',
      notApplicable: notApplicableUnless(topology.crashes >= 1, 'at least 1 crash'),
      step: ({ role, event, before }) =>
        role === 'acceptor' && event.type === 'crash' && sent(before, 'accepted').length > 0,
    },
  ];
}

/**
 * Returns whether an acceptor that has promised a higher ballot rejects a proposal in a slot where it has
 * never voted.
 */
function rejectsInEmptySlot({ role, event, before, after }: LogStep): boolean {
  if (role !== 'acceptor' || event.type !== 'receive' || event.message.type !== 'accept') return false;
  const { ballot, slot } = event.message;
  return (
    sent(before, 'promise').some((promise) => compareBallots(promise.ballot, ballot) > 0) &&
    sent(after, 'accepted').every((vote) => vote.slot !== slot)
  );
}

/** Returns the coverage goals for replicas. */
function replicaGoals(topology: LogTopology, { applied }: LogFacts): LogCoverageGoal[] {
  const replicaCount = topology.replicas.length;
  const slotCount = topology.slots.length;
  return [
    {
      name: 'applied',
      statement: 'a replica has applied a command',
      notApplicable: notApplicableUnless(replicaCount >= 1, 'at least 1 replica'),
      state: predicate([applied], (views) => views.some(({ journal }) => journal !== '')),
    },
    {
      name: 'waiting',
      statement: 'a replica knows what is chosen in slot 2, and waits for slot 1',
      notApplicable: notApplicableUnless(
        replicaCount >= 1 && slotCount >= 2 && topology.window >= 2,
        'at least 1 replica, 2 slots and a window of 2',
      ),
      state: predicate([applied], (views) =>
        views.some((view) => view.applied === 0 && view.decided.some(({ slot }) => slot === 2)),
      ),
    },
    {
      name: 'retried',
      statement:
        "a command that has taken effect is chosen again, and gets the reply stored in its client's session",
      notApplicable: notApplicableUnless(
        replicaCount >= 1 && mayBeRetried(topology),
        'at least 1 replica, and a command that can be proposed in two slots',
      ),
      step: ({ before, after }) => {
        if (!('applied' in before.state) || !('applied' in after.state)) return false;
        const from = before.state.applied;
        const upTo = after.state.applied;
        const newlyApplied = after.state.decided.filter(({ slot }) => slot > from && slot <= upTo);
        const writeCount = newlyApplied.filter(
          ({ value }) => (decodeCommand(value)?.operation ?? READ) !== READ,
        ).length;
        // Each write that takes effect adds one letter to the machine's state, so any other write was a
        // retry.
        return writeCount > String(after.state.machine).length - String(before.state.machine).length;
      },
    },
    {
      name: 'behind',
      statement: 'one replica has applied a command while another has applied nothing',
      notApplicable: notApplicableUnless(replicaCount >= 2, 'at least 2 replicas'),
      state: predicate(
        [applied],
        (views) =>
          views.some(({ applied: last }) => last === 0) && views.some(({ journal }) => journal !== ''),
      ),
    },
    {
      name: 'window-moved',
      statement: 'a leader learns that slot 1 is decided, and proposes beyond its first window',
      notApplicable: notApplicableUnless(
        topology.decisionRecipients.length > 0 && slotCount > topology.window,
        'leaders that receive decisions (learning "distinguished") and more slots than the window',
      ),
      step: ({ rule, after }) =>
        rule === 'propose' && 'next' in after.state && after.state.next > topology.window + 1,
    },
  ];
}

/** Returns the coverage goals for snapshots and log truncation. */
function truncationGoals({ snapshots, replicas, slots, ballots }: LogTopology): LogCoverageGoal[] {
  const needed = 'snapshots';
  return [
    {
      name: 'snapshot-installed',
      statement: "a replica that has applied nothing installs another replica's snapshot",
      notApplicable: notApplicableUnless(
        snapshots && replicas.length >= 2,
        `${needed} and at least 2 replicas`,
      ),
      step: ({ rule, before }) =>
        rule === 'install' && 'applied' in before.state && before.state.applied === 0,
    },
    {
      name: 'truncation-reported',
      statement: 'a new leader learns from a promise that the first slot it asked about is truncated',
      notApplicable: notApplicableUnless(
        snapshots && ballots.length >= 2,
        `${needed} and 2 ballots in total`,
      ),
      step: ({ rule, before, event }) =>
        (rule === '2a' || rule === 'collect') &&
        'next' in before.state &&
        event.type === 'receive' &&
        event.message.type === 'promise' &&
        event.message.truncated >= before.state.next,
    },
    {
      name: 'refused-as-truncated',
      statement: 'an acceptor rejects a proposal only because it has truncated the slot',
      notApplicable: notApplicableUnless(snapshots, needed),
      step: ({ rule, before, event }) =>
        rule === null &&
        event.type === 'receive' &&
        event.message.type === 'accept' &&
        'promised' in before.state &&
        event.message.slot <= before.state.truncated &&
        compareBallots(event.message.ballot, before.state.promised) >= 0,
    },
    {
      name: 'led-on-after-truncation',
      statement: 'an acceptor that has truncated slot 1 accepts a proposal in slot 2',
      notApplicable: notApplicableUnless(snapshots && slots.length >= 2, `${needed} and at least 2 slots`),
      step: ({ rule, before, event }) =>
        rule === '2b' &&
        'promised' in before.state &&
        before.state.truncated >= 1 &&
        event.type === 'receive' &&
        event.message.type === 'accept' &&
        event.message.slot === 2,
    },
  ];
}

/**
 * Returns whether a command can be proposed in two slots: either one leader is asked for it twice, or a
 * second leader adopts it from phase 1 and is then asked for it again.
 */
function mayBeRetried({ slots, leaders, ballots, commands, asked, window }: LogTopology): boolean {
  const bySameLeader = leaders.some((leader) =>
    commands.some(
      (command) => slots.filter((slot) => slot <= window && asked(leader, slot).includes(command)).length > 1,
    ),
  );
  return bySameLeader || (slots.length >= 2 && window >= 2 && leaders.length >= 2 && ballots.length >= 2);
}
