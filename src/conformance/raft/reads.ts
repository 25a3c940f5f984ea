/** The property `fresh-reads` of Raft servers that announce reads. Only walks without bounds send reads. */
import { canonical } from '../../../model-check/internal.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { type Cluster, entryAt } from './cluster.ts';

/** A command that a server has applied. */
export interface Applied {
  readonly server: string;
  readonly index: number;
  readonly command: unknown;
}

interface Step {
  readonly actor: string;
  readonly before: RaftServerState;
  readonly after: RaftServerState;
}

const commitOf = (cluster: Cluster, server: string, state: RaftServerState): number =>
  Math.max(state.commit, cluster.logOf(server, state).snapshot.index);

/** Returns the last command that a step has applied. A server without the field `applied` applies what it commits. */
export function findNewlyApplied(cluster: Cluster, { actor, before, after }: Step): Applied | undefined {
  const lastAppliedOf = (state: RaftServerState) =>
    Number.isInteger(state['applied']) ? Number(state['applied']) : commitOf(cluster, actor, state);
  const lastBefore = lastAppliedOf(before);
  for (let index = lastAppliedOf(after); index > lastBefore; index--) {
    const [oldLog, log] = [cluster.logOf(actor, before), cluster.logOf(actor, after)];
    // A step may apply entries and compact them at once.
    const isOwnSnapshot = entryAt(oldLog, log.snapshot.index)?.term === log.snapshot.term;
    const entry = entryAt(log, index) ?? (isOwnSnapshot ? entryAt(oldLog, index) : undefined);
    if (entry && entry.command !== null) return { server: actor, index, command: entry.command };
  }
  return undefined;
}

/**
 * Describes what is wrong with the answer to a read, if anything is.
 *
 * @param required the applied command that had the highest index when the read was requested
 */
export function checkAnswer(
  cluster: Cluster,
  { actor, after }: Step,
  index: number,
  required: Applied | undefined,
): string | undefined {
  const commit = commitOf(cluster, actor, after);
  if (index > commit) return `at index ${index}, but its own commit index is ${commit}`;
  if (!required || index >= required.index) return undefined;
  return `at index ${index}, but ${required.server} had applied ${canonical(required.command)} at index ${required.index} before the request`;
}
