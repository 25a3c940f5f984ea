import type { z } from 'zod';
import type { ActorId } from '../ballot.ts';
import type { PaxosConfiguration, Topology } from '../model/configuration.ts';
import type { PaxosProperty } from '../model/properties.ts';
import type { Roles } from '../model/system.ts';
import { highest, type Value } from '../proposal.ts';
import { type ProposerRule, type ProposerState, promisesWith } from '../proposer.ts';
import { includesQuorum, type QuorumSystem } from '../quorum.ts';
import { createRuleReplacer, type MutantOf } from '../shared/mutant.ts';

/** A configuration in which omitted fields have their defaults. */
export type Bounds = z.input<typeof PaxosConfiguration>;

/** A mutant of single-decree Paxos, which has either a faulty role or a wrong quorum system. */
export interface Mutant extends MutantOf<Bounds> {
  /** Takes the correct roles, and returns them with a rule or the durable part of a state replaced. */
  readonly roles?: (roles: Roles, topology: Topology) => Roles;
  /** Returns a wrong quorum system for the acceptors. */
  readonly quorums?: (acceptors: readonly ActorId[]) => QuorumSystem;
  /** Returns additional properties, which are checked for this mutant only. */
  readonly statements?: (topology: Topology) => readonly PaxosProperty[];
}

/** Each of these functions returns the roles with some rules of one role replaced. */
export const withAcceptor = createRuleReplacer<Roles, 'acceptor'>('acceptor');
export const withProposer = createRuleReplacer<Roles, 'proposer'>('proposer');
export const withLearner = createRuleReplacer<Roles, 'learner'>('learner');

/** What phase 2a does, in parts that a mutant may replace one at a time. */
export interface Phase2a {
  /** Returns the promises including the one just received, or undefined if the event adds no promise. */
  readonly collectPromises: typeof promisesWith;
  /** Returns whether the promises come from a phase 1 quorum. */
  readonly hasQuorum: (promises: ProposerState['promises'], quorums: QuorumSystem) => boolean;
  /** Returns the value to propose. `ownValue` is the value that the proposer would like to have chosen. */
  readonly value: (promises: ProposerState['promises'], ownValue: Value) => Value;
  /** Returns the recipients of the accept request. */
  readonly to: (promises: ProposerState['promises'], acceptors: readonly ActorId[]) => readonly ActorId[];
}

/** The correct phase 2a (a test compares it with `spec/proposer.ts`). */
const correctPhase2a: Phase2a = {
  collectPromises: promisesWith,
  hasQuorum: (promises, { phase1 }) => includesQuorum(phase1, Object.keys(promises)),
  value: (promises, ownValue) => highest(Object.values(promises))?.value ?? ownValue,
  to: (_promises, acceptors) => acceptors,
};

/**
 * Returns the roles with some parts of phase 2a replaced. This rebuilds the proposer's rule `2a`, and also
 * `collect` if promises are collected differently.
 */
export function withPhase2a(roles: Roles, overrides: Partial<Phase2a>): Roles {
  const {
    collectPromises,
    hasQuorum,
    value: chooseValue,
    to: chooseRecipients,
  } = { ...correctPhase2a, ...overrides };
  const phase2a: ProposerRule = ({ id, acceptors, quorums }, state, event) => {
    const promises = collectPromises(state, event);
    if (!promises || !hasQuorum(promises, quorums) || state.ballot === null || state.value === null)
      return undefined;
    const value = chooseValue(promises, state.value);
    const to = chooseRecipients(promises, acceptors);
    return {
      state: { ...state, phase: 'accept', value, promises: {} },
      send: [{ type: 'accept', from: id, to, ballot: state.ballot, value }],
    };
  };
  const collect: ProposerRule = (_context, state, event) => {
    const promises = collectPromises(state, event);
    return promises && { state: { ...state, promises }, send: [] };
  };
  return withProposer(roles, { '2a': phase2a, ...(overrides.collectPromises && { collect }) });
}
