/** The systems with roles for other programs: single-decree Paxos, and Multi-Paxos. */
import { canonical } from '../../../model-check/index.ts';
import { announcesTo, type Topology } from '../../../spec/configuration.ts';
import {
  compareBallots,
  type MultiPaxosConfiguration,
  multiPaxos,
  type PaxosConfiguration,
  paxos,
  paxosRoles,
  topologyOf,
} from '../../../spec/index.ts';
import { type LogTopology, logTopologyOf } from '../../../spec/log/configuration.ts';
import { leaderContext, replicaContext } from '../../../spec/log/contexts.ts';
import { logFactsOf } from '../../../spec/log/facts.ts';
import { leaderProperties } from '../../../spec/log/leader-properties.ts';
import { logRoles } from '../../../spec/log/multi-paxos.ts';
import { encodeChange } from '../../../spec/log/reconfiguration.ts';
import { show } from '../../../spec/show.ts';
import { uniqueBy } from '../../collections.ts';
import { withBeginnings } from './begin-at.ts';
import { type Goal, logGoal, paxosGoal } from './goal.ts';
import {
  highestOf,
  type Labels,
  labelsFor,
  logLabelsFor,
  logTopologyUnder,
  topologyUnder,
} from './labels.ts';
import type { AnyEvent, ExternalAnswer, Input, OpaqueSystem } from './local-state.ts';
import type { Self } from './protocol.ts';
import type { Host } from './system.ts';

/** A system of our roles, and what is needed to put programs in their place. */
export interface Setup extends Required<Omit<Host, 'limits'>> {
  /** The actors that other programs may play, each with what it knows of itself and the others. */
  readonly selves: readonly Self[];
  /** The labels, if they are not the usual ones. */
  readonly labels?: Labels;
  /** The same under several other labels; `counting` if a program chooses rounds. */
  underOtherLabels(counting: boolean): readonly Setup[];
  readonly goal: Goal;
}

/** The setup of single-decree Paxos; perhaps under other labels. */
export function paxosSetup(configuration: PaxosConfiguration, labels?: Labels): Setup {
  const usual = topologyOf(configuration);
  const topology = labels ? topologyUnder(labels, usual) : usual;
  const { crashes, nacks } = configuration;
  const { acceptor, proposer, learner } = paxosRoles;
  return {
    system: withBeginnings(
      labels?.beginnings,
      paxos(configuration, paxosRoles, topology) as unknown as OpaqueSystem,
    ),
    selves: selvesOf(topology),
    ...(labels ? { labels } : {}),
    underOtherLabels(counting) {
      const { proposers, acceptors, learners } = usual;
      const values = [...new Set(Object.values(usual.values))];
      return labelsFor({ proposers, acceptors, learners, values, highest: highestOf(usual) }, counting).map(
        (each) => paxosSetup(configuration, each),
      );
    },
    nacks,
    internalEvents: (id) =>
      topology.proposers.includes(id) ? [{ type: 'start', value: topology.values[id] as string }] : [],
    isWithin: (id, _input, answer) => startsOnly(topology, id, answer),
    goal: paxosGoal(topology, crashes),
    optionalRules: {
      acceptor: rulesExcept(acceptor, '1b', '2b'),
      proposer: rulesExcept(proposer, '1a', '2a', 'learn'),
      learner: rulesExcept(learner, 'learn'),
    },
    internalProperties: {
      acceptor: ['only-grow'],
      proposer: ['only-grow', 'refusal-heeded'],
      learner: ['announcement-learned'],
    },
  };
}

/** The setup of Multi-Paxos; perhaps under other labels. */
export function logSetup(configuration: MultiPaxosConfiguration, labels?: Labels): Setup {
  const usual = logTopologyOf(configuration);
  const topology = labels ? logTopologyUnder(labels, usual) : usual;
  const { nacks } = configuration;
  const leaderEvents = leaderEventsOf(topology);
  const { acceptor, leader, replica } = logRoles;
  return {
    system: withBeginnings(labels?.beginnings, {
      ...(multiPaxos(configuration, logRoles, topology) as unknown as OpaqueSystem),
      show,
    }),
    selves: logSelvesOf(topology),
    ...(labels ? { labels } : {}),
    underOtherLabels: (counting) =>
      logLabelsFor(usual, counting).map((each) => logSetup(configuration, each)),
    nacks,
    internalEvents: (id) =>
      topology.leaders.includes(id) ? leaderEvents : topology.replicas.includes(id) ? undefined : [],
    isWithin: (id, input, answer) =>
      startsOnly(topology, id, answer) && proposesOnly(topology, id, input, answer),
    goal: logGoal(topology),
    optionalRules: {
      'log-acceptor': rulesExcept(acceptor, '1b', '2b'),
      leader: rulesExcept(leader, '1a', '2a'),
      replica: rulesExcept(replica),
    },
    internalProperties: {
      'log-acceptor': ['only-grow', 'refused-as-truncated', 'led-on-after-truncation'],
      leader: [
        'only-grow',
        ...leaderProperties(topology, logFactsOf(topology)).map(({ name }) => name),
        ...['reads-served', 'reads-remembered', 'clock-heeded', 'wait-bounded'],
        ...['changes-known', 'read-after-change'],
        'follows-highest',
        'removed-cannot-disturb',
        'deposed-by-heartbeat',
        'stale-heartbeat',
        'led-after-following',
        'window-moved',
        'truncation-reported',
        'change-survives-a-crash',
      ],
      replica: [
        ...['votes-counted', 'counted-as-named', 'decisions-kept', 'decisions-announced', 'reads-served'],
        'snapshot-installed',
        'caught-up',
        'caught-up-by-snapshot',
        'read-too-early',
      ],
    },
  };
}

const rulesExcept = ({ rules }: { readonly rules: object }, ...required: string[]) =>
  Object.keys(rules).filter((name) => !required.includes(name));

/** The actors of single-decree Paxos, each with what it knows of itself and the others. */
export function selvesOf(topology: Topology): Self[] {
  const { proposers, acceptors, learners, quorums, voteRecipients: tells } = topology;
  return [
    ...proposers.map((id): Self => ({ role: 'proposer', id, acceptors, quorums })),
    ...acceptors.map((id): Self => ({ role: 'acceptor', id, tells })),
    ...learners.map((id): Self => ({ role: 'learner', id, quorums, announcesTo: announcesTo(topology, id) })),
  ];
}

/**
 * One representative of the actors that differ only in their names, as acceptors do. Proposers and leaders are all kept,
 * since their ballots are ordered.
 */
export const representatives = (selves: readonly Self[]): Self[] =>
  uniqueBy(selves, (self) =>
    canonical(self.role === 'proposer' || self.role === 'leader' ? self : { ...self, id: '' }),
  );

/** The actors of Multi-Paxos. */
function logSelvesOf(topology: LogTopology): Self[] {
  return [
    ...topology.leaders.map((id): Self => {
      const { election, ...known } = leaderContext(topology, id);
      return { role: 'leader', ...known, ...(election ? { peers: election.peers } : {}) };
    }),
    ...topology.acceptors.map((id): Self => ({ role: 'log-acceptor', id, tells: topology.voteRecipients })),
    ...topology.replicas.map((id): Self => ({ role: 'replica', ...replicaContext(topology, id) })),
  ];
}

/** A leader may begin a ballot or receive a request at any time. Its answer shows whether the event was enabled. */
function leaderEventsOf({ election, clients, commands, changed }: LogTopology): AnyEvent[] {
  const requested = clients.length === 0 ? commands : changed ? [encodeChange(changed)] : [];
  return [
    { type: 'time-out' },
    ...(election === undefined ? [] : ([{ type: 'beat' }, { type: 'resend' }] as const)),
    ...requested.map((value) => ({ type: 'request' as const, value })),
  ];
}

/** Whether all ballots of a proposer's messages are among those of the configuration, and none is above its bound. */
function startsOnly(
  { bounds, ballots }: Pick<Topology, 'bounds' | 'ballots'>,
  id: string,
  { send }: ExternalAnswer,
): boolean {
  if (!Object.hasOwn(bounds, id)) return true;
  const bound = bounds[id] as number;
  return send.every(
    (message) =>
      !('ballot' in message) ||
      (message.ballot.round <= bound &&
        ballots.some((ballot) => compareBallots(ballot, message.ballot) === 0)),
  );
}

/** Whether a leader proposes in slots of the configuration only, and a requested value only where the configuration has it. */
function proposesOnly(
  { slots, clients, asked }: LogTopology,
  id: string,
  input: Input,
  { send }: ExternalAnswer,
) {
  const value = input !== 'restart' && input.type === 'request' ? input.value : undefined;
  const isDue = (slot: number) => clients.length > 0 || asked(id, slot).includes(value as string);
  return send.every(
    (message) =>
      message.type !== 'accept' ||
      !('slot' in message) ||
      (message.slot <= slots.length && (message.value !== value || isDue(message.slot))),
  );
}
