import type { z } from 'zod';
import { asMutant, type MutantOf, restrictDeliveries } from '../../shared/mutant.ts';
import type { RaftMessage } from '../message.ts';
import type { RaftConfiguration } from '../model/configuration.ts';
import { type RaftSystem, raft } from '../model/system.ts';
import { server } from '../server.ts';
import type { ServerRole, ServerRule } from '../states.ts';

/** A mutant of Raft: the server with one rule, or the durable part of its state, replaced. */
export interface RaftMutant extends MutantOf<z.input<typeof RaftConfiguration>> {
  readonly server: ServerRole;
}

/** Builds the Raft system for a configuration, with every server running the mutant's rules. */
export function raftMutated(
  configuration: z.input<typeof RaftConfiguration>,
  mutant: RaftMutant,
): RaftSystem {
  return asMutant(raft(configuration, mutant.server), mutant);
}

/**
 * Describes a request in the form that a mutant's `hears` lists use, or returns undefined if the message is
 * not a request. Examples are `request-vote 2 from s1`, `append 2 with 1,2` (the indices of the entries), and
 * `append 2 after 1` (no entries). The first number is the term.
 */
function describeRequest(message: RaftMessage): string | undefined {
  const { type, term, from } = message;
  if (type !== 'append')
    return ['request-vote', 'request-pre-vote', 'snapshot', 'ping'].includes(type)
      ? `${type} ${term} from ${from}`
      : undefined;
  const indices = message.entries.map((_, offset) => message.prevIndex + offset + 1);
  return `append ${term} ${indices.length > 0 ? `with ${indices}` : `after ${message.prevIndex}`}`;
}

/**
 * Restricts a system to the runs in which each server receives only the requests listed for it, such as
 * `request-vote 2`. Without `delivered`, returns the system unchanged.
 */
export const restrictRaftDeliveries = (
  system: RaftSystem,
  delivered: MutantOf<unknown>['hears'],
): RaftSystem => restrictDeliveries(system, delivered, describeRequest);

/**
 * Builds the system that demonstrates a mutant's bug: its smallest configuration, restricted to the requests
 * in `hears` if the mutant has such a list.
 */
export const raftDemonstration = (mutant: RaftMutant): RaftSystem =>
  restrictRaftDeliveries(raftMutated(mutant.smallest, mutant), mutant.hears);

/** Returns the server role with the named rules replaced. */
export function withRules(rules: Readonly<Record<string, ServerRule>>): ServerRole {
  return { ...server, rules: { ...server.rules, ...rules } };
}
