import type { z } from 'zod';
import { asMutant, type MutantOf, restrictedTo } from '../../mutant.ts';
import type { RaftConfiguration } from '../configuration.ts';
import type { RaftMessage } from '../message.ts';
import { server } from '../server.ts';
import type { ServerRole, ServerRule } from '../states.ts';
import { type RaftSystem, raft } from '../system.ts';

/** A mutant of Raft: the server with one rule, or the durable part of its state, replaced. */
export interface RaftMutant extends MutantOf<z.input<typeof RaftConfiguration>> {
  readonly server: ServerRole;
}

/** Raft in a configuration, with the mutant as every server. */
export function raftMutated(given: z.input<typeof RaftConfiguration>, mutant: RaftMutant): RaftSystem {
  return asMutant(raft(given, mutant.server), mutant);
}

/** A request in words: `request-vote 2 from s1`, `append 2 with 1,2` (the indices of its entries), or `append 2 after 1` if it has none. */
function requestIn(message: RaftMessage): string | undefined {
  const { type, term, from } = message;
  if (type !== 'append')
    return ['request-vote', 'request-pre-vote', 'snapshot', 'ping'].includes(type)
      ? `${type} ${term} from ${from}`
      : undefined;
  const indices = message.entries.map((_, at) => message.prevIndex + at + 1);
  return `append ${term} ${indices.length > 0 ? `with ${indices}` : `after ${message.prevIndex}`}`;
}

/** Raft in the runs in which each server receives certain requests, as `request-vote 2`, if these are given. */
export const raftRestrictedTo = (system: RaftSystem, delivered: MutantOf<unknown>['hears']): RaftSystem =>
  restrictedTo(system, delivered, requestIn);

/** The mutant in its smallest configuration; if that has too many runs, only those that it names. */
export const raftDemonstration = (mutant: RaftMutant): RaftSystem =>
  raftRestrictedTo(raftMutated(mutant.smallest, mutant), mutant.hears);

/** The server with some rules replaced, by name. */
export function withRules(rules: Readonly<Record<string, ServerRule>>): ServerRole {
  return { ...server, rules: { ...server.rules, ...rules } };
}
