/**
 * The condition under which Paxos terminates: "If enough of the system (proposer, acceptors, and
 * communication network) is working properly, liveness can therefore be achieved by electing a single
 * distinguished proposer" (section 2.4). Here the distinguished proposer is p1.
 */

import type { Predicate, System } from '../../model-check/index.ts';
import type { ActorId } from '../ballot.ts';
import type { Message } from '../message.ts';
import type { ProposerState } from '../proposer.ts';
import { includesQuorum, powerSet } from '../quorum.ts';
import { predicate } from '../shared/clause.ts';
import { plural, type Topology } from './configuration.ts';
import { createPaxosFacts, type RoleState } from './facts.ts';
import type { PaxosEvent, PaxosProperty, PaxosStep } from './properties.ts';

type PaxosSystem = System<RoleState, Message, PaxosEvent>;

const DISTINGUISHED = 'p1';

/**
 * Restricts the given proposers so that they start a ballot only when they have none in progress: initially,
 * after a nack, and after a crash.
 */
export function withPatientProposers(
  system: PaxosSystem,
  proposers: readonly ActorId[] = [DISTINGUISHED],
): PaxosSystem {
  const isIdle = (state: RoleState) => (state as ProposerState).phase === 'idle';
  const actors = system.actors.map((actor) =>
    proposers.includes(actor.name)
      ? { ...actor, internal: (state: RoleState) => (isIdle(state) ? (actor.internal?.(state) ?? []) : []) }
      : actor,
  );
  return { ...system, actors };
}

/**
 * Returns whether a step is subject to fairness, that is, whether a fair run may not postpone it forever.
 * This is what "working properly" means: the distinguished proposer takes its steps, and the messages of its
 * ballots are delivered. Nothing is required of the other proposers, which may do anything at any time, or
 * stop.
 */
export function isDue({ role, actor, event }: PaxosStep): boolean {
  if (event.type === 'receive' && ['prepare', 'accept'].includes(event.message.type))
    return event.message.from === DISTINGUISHED;
  return role !== 'proposer' || actor === DISTINGUISHED;
}

/** Returns the predicate that a value is chosen and that every learner has learned a value. */
export function chosenAndLearnedPredicate(topology: Topology): Predicate<RoleState, Message> {
  const { chosen, learned } = createPaxosFacts(topology);
  return predicate(
    [chosen, learned],
    (proposals, learners) => proposals.length > 0 && learners.every(({ value }) => value !== null),
  );
}

/**
 * Returns whether a learner can receive the votes of all `voters` and never hold a quorum, because each of its
 * `crashes` erases the votes that it has counted.
 */
function canMissQuorum(quorums: Topology['quorums'], voters: readonly ActorId[], crashes: number): boolean {
  if (!includesQuorum(quorums.phase2, voters)) return true;
  if (crashes === 0) return false;
  // The order of the crashes does not matter, so the first crash may as well erase the first vote.
  const [first, ...others] = voters as [ActorId, ...ActorId[]];
  return powerSet(others).some((erased) => {
    const remaining = others.filter((voter) => !erased.includes(voter));
    return (
      !includesQuorum(quorums.phase2, [first, ...erased]) && canMissQuorum(quorums, remaining, crashes - 1)
    );
  });
}

/**
 * Makes p1 the distinguished proposer of a system, and adds the property that a value is chosen eventually.
 */
export function withDistinguishedProposer(system: PaxosSystem, topology: Topology): PaxosSystem {
  const { acceptors, learners, quorums, nacks, crashes } = topology;
  const otherMaxRounds = topology.proposers
    .filter((id) => id !== DISTINGUISHED)
    .map((id) => topology.bounds[id] ?? 0);
  // p1 must be able to outbid the highest round of any other proposer, and each crash may cost it a ballot.
  const ballotsNeeded = Math.max(0, ...otherMaxRounds) + crashes + 1;
  const tooFewBallots =
    (topology.bounds[DISTINGUISHED] ?? 0) < ballotsNeeded && `needs ${plural(ballotsNeeded, 'ballot')} of p1`;
  // After such a crash, only a further ballot would bring new votes, and p1 has no reason to start one.
  const tooManyCrashes =
    learners.length > 0 &&
    canMissQuorum(quorums, acceptors, crashes) &&
    'needs fewer crashes or no learners: a crash can erase votes that a learner needs';

  const property: PaxosProperty = {
    name: 'eventually-chosen',
    kind: 'requirement',
    statement: 'In every fair run a value is chosen, and every learner learns it.',
    notApplicable:
      (!nacks && 'needs nacks: a proposer that is refused in silence waits forever') ||
      tooManyCrashes ||
      tooFewBallots ||
      undefined,
    eventually: { ...chosenAndLearnedPredicate(topology), isDue },
  };
  return {
    ...withPatientProposers(system),
    covers: [
      ...system.covers,
      'p1 is the distinguished proposer: it begins a ballot only when it has none in progress',
    ],
    properties: [...system.properties, property],
  };
}
