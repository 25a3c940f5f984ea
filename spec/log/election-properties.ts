import type { Predicate } from '../../model-check/index.ts';
import { compareBallots, showBallot } from '../ballot.ts';
import type { Proposal } from '../proposal.ts';
import type { LogTopology } from './configuration.ts';
import { ballotsUsedUp } from './deciders/ballots.ts';
import { patience } from './election.ts';
import type { LogCoverageGoal, LogFacts, LogProperty, LogRoleState, LogStep } from './facts.ts';
import type { LogMessage } from './message.ts';

/** Properties of elections: nobody returns to a deposed leader, and a decision always remains possible. */
export function electionProperties(topology: LogTopology, { chosen }: LogFacts): LogProperty[] {
  const heartbeats = topology.election === undefined ? 'needs heartbeats' : undefined;
  const timely = topology.election === 'timely';
  return [
    {
      name: 'follows-highest',
      kind: 'requirement',
      notApplicable: heartbeats,
      statement:
        'A server that receives a heartbeat follows its sender, again with each heartbeat, unless it has begun a higher ballot or has followed the leader of one.',
      step: followsOther,
    },
    {
      name: 'clock-heeded',
      kind: 'requirement',
      notApplicable: heartbeats,
      statement:
        'When it is time, a leader says that it leads, and whoever has asked for something asks again.',
      step: ignoresClock,
    },
    {
      name: 'wait-bounded',
      kind: 'requirement',
      notApplicable: heartbeats,
      statement:
        'The time-out of a server that tries in vain grows up to a maximum, and is reset by each leader.',
      step: waitsTooLong,
    },
    {
      name: 'decision-in-reach',
      kind: 'requirement',
      notApplicable: timely
        ? undefined
        : 'needs time-outs that are not taken while a leader is alive (election "timely")',
      statement:
        'Where servers time out only if no leader is alive, a state can be reached from every reachable one in which a value is chosen in every slot, unless the last ballot that may be started was lost.',
      ...(timely
        ? {
            alwaysReachable: {
              facts: topology.slots.map((slot) => chosen(slot)),
              holds: (...all) => (all as Proposal[][]).every((proposals) => proposals.length > 0),
              unless: ballotsUsedUp(topology) as Predicate<LogRoleState, LogMessage>,
            },
          }
        : {}),
    },
  ];
}

/** The heartbeat of a step, if it has one. */
function heartbeatIn({ event }: LogStep) {
  return event.type === 'receive' && event.message.type === 'heartbeat' ? event.message : undefined;
}

function ignoresClock({ actor, rule, event, before: { state } }: LogStep): string | undefined {
  if (!('following' in state) || state.phase === 'idle') return undefined;
  if (event.type === 'resend' && rule !== 'resend') return `${actor} is to ask again, and does not`;
  return event.type === 'beat' && state.phase === 'lead' && rule !== 'heartbeat'
    ? `${actor} leads, and does not say so`
    : undefined;
}

function followsOther(step: LogStep): string | undefined {
  const heartbeat = heartbeatIn(step);
  const { actor, rule, before, after } = step;
  if (!heartbeat || !('following' in before.state)) return undefined;
  if (rule === 'follow' && 'phase' in after.state && after.state.phase !== 'idle')
    return `${actor} learns that another leads, and continues to lead`;
  const higher = [before.state.ballot, before.state.following].find(
    (known) => compareBallots(known, heartbeat.ballot) > 0,
  );
  if (rule !== 'follow')
    return higher
      ? undefined
      : `${actor} receives a heartbeat from the leader of ${showBallot(heartbeat.ballot)}, and does not follow it`;
  return higher
    ? `${actor} follows the leader of ${showBallot(heartbeat.ballot)}, though it knows of ${showBallot(higher)}`
    : undefined;
}

/** In the checker's configurations there is only the shortest wait: failed attempts are not counted there. */
function waitsTooLong({ actor, after: { state } }: LogStep): string | undefined {
  return 'attempts' in state && state.attempts > 0
    ? `${actor} waits ${patience(state)} times as long as it has to`
    : undefined;
}

/** Coverage goals of heartbeats. */
export function electionGoals({ election, leaders, ballots, crashes }: LogTopology): LogCoverageGoal[] {
  const notApplicable =
    election === undefined || leaders.length < 2 ? 'needs heartbeats and at least 2 leaders' : undefined;
  return [
    {
      name: 'deposed-by-heartbeat',
      statement: 'a leader receives a heartbeat of a higher ballot, and steps down',
      notApplicable,
      step: (step) =>
        step.rule === 'follow' && 'phase' in step.before.state && step.before.state.phase === 'lead',
    },
    {
      name: 'stale-heartbeat',
      statement: 'a server does not obey a leader, because it knows of a higher ballot',
      notApplicable,
      step: (step) => heartbeatIn(step) !== undefined && step.rule === null,
    },
    {
      name: 'led-after-following',
      statement: 'a server that has followed a leader begins a ballot, and leads',
      notApplicable:
        notApplicable ??
        (ballots.some(({ round }) => round > 1) && (election === 'asynchronous' || crashes > 0)
          ? undefined
          : 'needs a leader with at least 2 ballots and, if time-outs are timely, at least 1 crash'),
      step: ({ rule, before }) =>
        rule === '2a' && 'following' in before.state && before.state.following !== null,
    },
  ];
}

/** Coverage goals of replicas that ask one another. */
export function catchUpGoals({ catchUp, snapshots }: LogTopology): LogCoverageGoal[] {
  const notApplicable = catchUp ? undefined : 'needs replicas that ask one another';
  return [
    {
      name: 'caught-up',
      statement: 'a replica that has asked learns from another what is chosen in a slot, and applies it',
      notApplicable,
      step: ({ rule, before, after }) =>
        rule === 'learn-decision' &&
        before.sent.some(({ type }) => type === 'ask') &&
        'applied' in before.state &&
        'applied' in after.state &&
        after.state.applied > before.state.applied,
    },
    {
      name: 'caught-up-by-snapshot',
      statement: 'a replica that is asked for what it has forgotten answers with a snapshot',
      notApplicable: notApplicable ?? (snapshots ? undefined : 'needs snapshots'),
      step: ({ rule, before, event }) =>
        rule === 'supply' &&
        event.type === 'receive' &&
        event.message.type === 'ask' &&
        'truncated' in before.state &&
        event.message.after < before.state.truncated,
    },
  ];
}
