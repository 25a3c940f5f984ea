import type { z } from 'zod';
import type { ActorId } from '../ballot.ts';
import type { PaxosConfiguration, Topology } from '../configuration.ts';
import { type MutantOf, replacingRules } from '../mutant.ts';
import type { PaxosProperty } from '../properties.ts';
import { highest, type Value } from '../proposal.ts';
import { type ProposerRule, type ProposerState, promisesWith } from '../proposer.ts';
import { includesQuorum, type QuorumSystem } from '../quorum.ts';
import type { Roles } from '../single-decree.ts';

/** A configuration in which omitted fields have their defaults. */
export type Bounds = z.input<typeof PaxosConfiguration>;

/** A mutant of single-decree Paxos: the same roles with one rule replaced, or a wrong quorum system. */
export interface Mutant extends MutantOf<Bounds> {
  /** The same roles with one rule, or the durable part of one state, replaced. */
  readonly roles?: (roles: Roles, topology: Topology) => Roles;
  /** A wrong quorum system. */
  readonly quorums?: (acceptors: readonly ActorId[]) => QuorumSystem;
  /** Additional statements, checked for this mutant only. */
  readonly statements?: (topology: Topology) => readonly PaxosProperty[];
}

export const withAcceptor = replacingRules<Roles, 'acceptor'>('acceptor');
export const withProposer = replacingRules<Roles, 'proposer'>('proposer');
export const withLearner = replacingRules<Roles, 'learner'>('learner');

/** What phase 2a does, in parts that a mutant may replace one at a time. */
export interface Phase2a {
  /** The promises including the one just received; undefined if the event adds none. */
  readonly collects: typeof promisesWith;
  /** Whether these are the promises of a phase 1 quorum. */
  readonly suffice: (promises: ProposerState['promises'], quorums: QuorumSystem) => boolean;
  /** The value to propose. */
  readonly value: (promises: ProposerState['promises'], own: Value) => Value;
  /** The recipients of the accept request. */
  readonly to: (promises: ProposerState['promises'], acceptors: readonly ActorId[]) => readonly ActorId[];
}

/** The correct phase 2a (a test compares it with `spec/proposer.ts`). */
const right: Phase2a = {
  collects: promisesWith,
  suffice: (promises, { phase1 }) => includesQuorum(phase1, Object.keys(promises)),
  value: (promises, own) => highest(Object.values(promises))?.value ?? own,
  to: (_promises, acceptors) => acceptors,
};

/** The roles with a part of phase 2a replaced: the rules `2a` and `collect`. */
export function withPhase2a(roles: Roles, wrong: Partial<Phase2a>): Roles {
  const { collects, suffice, value: choose, to: recipients } = { ...right, ...wrong };
  const phase2a: ProposerRule = ({ id, acceptors, quorums }, state, event) => {
    const promises = collects(state, event);
    if (!promises || !suffice(promises, quorums) || state.ballot === null || state.value === null)
      return undefined;
    const value = choose(promises, state.value);
    const to = recipients(promises, acceptors);
    return {
      state: { ...state, phase: 'accept', value, promises: {} },
      send: [{ type: 'accept', from: id, to, ballot: state.ballot, value }],
    };
  };
  const collect: ProposerRule = (_context, state, event) => {
    const promises = collects(state, event);
    return promises && { state: { ...state, promises }, send: [] };
  };
  return withProposer(roles, { '2a': phase2a, collect });
}
