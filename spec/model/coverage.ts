/**
 * Describes what a check covers: the `covers` lines of a report, and the rules that cannot fire in a
 * configuration.
 */

import type { QuorumSystem } from '../quorum.ts';
import { listNotChecked } from '../shared/unreached.ts';
import { type PaxosConfiguration, plural, type Topology } from './configuration.ts';
import { listUnreachedOfPaxos } from './unreached.ts';

/** Returns whether every acceptor is a quorum of the family by itself. */
export function isEveryAcceptorAQuorum(
  acceptors: readonly string[],
  family: readonly (readonly string[])[],
): boolean {
  return acceptors.every((id) => family.some((quorum) => quorum.length === 1 && quorum[0] === id));
}

/** Takes a map from each rule to the reason why it cannot fire, and drops the entries that are `false`. */
export function keepIdleReasons(
  reasonByRule: Readonly<Record<string, string | false>>,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(reasonByRule).filter((entry): entry is [string, string] => Boolean(entry[1])),
  );
}

/** The `covers` line that describes the network. */
export const NETWORK_COVERAGE =
  'every order, delay, duplication and loss of messages (any message sent may be received at any later time, often or never)';

/** Returns the `covers` line for a quorum system. Undefined stands for majorities. */
export function describeQuorumCoverage(quorums: QuorumSystem | undefined): string {
  const showFamily = (sets: readonly (readonly string[])[]) =>
    sets.map((set) => `{${set.join(', ')}}`).join(' ');
  return quorums
    ? `phase 1 quorums ${showFamily(quorums.phase1)}; phase 2 quorums ${showFamily(quorums.phase2)}`
    : 'quorums: majorities';
}

/** Returns the `covers` line for a crash budget. `processes` says which processes may crash. */
export function describeCrashCoverage(
  crashes: number,
  processes: string | readonly string[] = 'any process',
): string {
  return crashes === 0 || processes.length === 0
    ? 'no crashes'
    : `up to ${plural(crashes, 'crash')}, of ${[processes].flat().join(' or ')} at any point; only durable state survives a crash`;
}

/** Returns the `covers` line that says whether acceptors send nacks. */
export const describeNackCoverage = (nacks: boolean): string =>
  nacks ? 'acceptors answer refused requests with nacks' : 'no nacks: a refused request gets no response';

/** Returns the rules that cannot fire in a configuration, each with the reason. */
export function findIdlePaxosRules(topology: Topology): Record<string, string> {
  const { acceptors, quorums, learners, crashes, nacks, proposers, ballots } = topology;
  const hasSingletonQuorums = (family: readonly (readonly string[])[]) =>
    isEveryAcceptorAQuorum(acceptors, family);
  const voteRecipientCount = topology.voteRecipients.length;
  return keepIdleReasons({
    collect: hasSingletonQuorums(quorums.phase1) && 'every acceptor alone is a phase 1 quorum',
    learn: voteRecipientCount === 0 && 'no learners',
    count:
      (voteRecipientCount === 0 && 'no learners') ||
      (hasSingletonQuorums(quorums.phase2) && 'every acceptor alone is a phase 2 quorum'),
    remind: learners.length === voteRecipientCount && 'no learner is informed by a distinguished one',
    'learn-decision':
      learners.length === voteRecipientCount && 'no learner is informed by a distinguished one',
    nack: (!nacks && 'nacks are off') || (ballots.length < 2 && 'only one ballot'),
    preempted: (!nacks && 'nacks are off') || (proposers.length < 2 && 'only one proposer'),
    crash: crashes === 0 && 'no crashes',
  });
}

/** What a verdict of "holds" covers for single-decree Paxos, with one line of text for each aspect. */
export interface PaxosCoverage {
  /** The actors, and the ballots that each proposer may start. */
  readonly bounds: string;
  readonly quorums: string;
  readonly network: string;
  readonly crashes: string;
  readonly nacks: string;
  readonly notChecked: readonly string[];
}

/** Returns the lines in the order in which a report lists them. */
export function listPaxosCoverage({
  bounds,
  quorums,
  network,
  crashes,
  nacks,
  notChecked,
}: PaxosCoverage): string[] {
  return [bounds, quorums, network, crashes, nacks, ...notChecked];
}

/** Describes each aspect of a configuration for the `covers` lines of a report. By default, all actors may crash. */
export function describePaxosCoverage(
  configuration: PaxosConfiguration,
  topology: Topology,
  crashing?: readonly string[],
): PaxosCoverage {
  const { acceptors, learners, crashes, nacks, learning, quorums } = configuration;
  const bounds = topology.proposers.map((id) => {
    const rounds = topology.bounds[id] as number;
    return `${id} tries ${topology.values[id]} in ${rounds === 1 ? '1 ballot (round 1)' : `up to ${rounds} ballots (rounds 1 to ${rounds})`}`;
  });
  const recipients =
    learning === 'all'
      ? 'every learner receives every vote'
      : `votes go to ${topology.voteRecipients.join(', ')}, decisions from there to the others`;
  const learnerText = learners === 0 ? 'no learners' : `${plural(learners, 'learner')}; ${recipients}`;

  return {
    bounds: `${plural(acceptors, 'acceptor')}; ${bounds.join(', ')}; ${learnerText}`,
    quorums: describeQuorumCoverage(quorums),
    network: NETWORK_COVERAGE,
    crashes: describeCrashCoverage(crashes, crashing),
    nacks: describeNackCoverage(nacks),
    notChecked: listNotChecked(listUnreachedOfPaxos(configuration)),
  };
}
