/** Judges what a server reads from its disk after a crash. */
import { isSameJson, selectSent, type Warning } from '../../../model-check/internal.ts';
import {
  type Cluster,
  entryAt,
  type ServerLocalStep,
  type ServerMessage,
  type ServerProperty,
} from './cluster.ts';
import { isSameEntry, showEntry } from './history.ts';
import { isFilledList, type ObservedProgram } from './recorded-responses.ts';

/**
 * A restart may lose entries that the server has not confirmed, and `majority-keeps` notices if it loses others.
 * A crash that undoes the last write (`lost`) is exempt.
 */
export const createRestartLemma = (cluster: Cluster): ServerProperty => ({
  name: 'restart-adds-nothing',
  kind: 'lemma',
  statement:
    'A restart brings back no entry that the server has removed, unless that write was still pending.',
  step(step) {
    const { actor, event, before, after } = step;
    if (event.type !== 'crash' || event.lost) return undefined;
    const oldLog = cluster.logOf(actor, before.state);
    const log = cluster.logOf(actor, after.state);
    for (const [position, entry] of log.entries.entries()) {
      const index = log.snapshot.index + position + 1;
      if (index <= oldLog.snapshot.index || isSameEntry(entry, entryAt(oldLog, index))) continue;
      return mayWriteBePending(cluster, step, index)
        ? undefined
        : `after its restart, ${actor} has ${showEntry(entry)} at index ${index}, which was not in its log before the crash`;
    }
    return undefined;
  },
});

const selectConfirmation = ({ type, success, term, index }: ServerMessage) =>
  type === 'appended' && success === true && Number.isInteger(term) && Number.isInteger(index)
    ? { term: Number(term), index: Number(index) }
    : undefined;

/**
 * Any listed timer may be the one that writes the log, but a server must write an index before it confirms that
 * index. A confirmation of an earlier term proves nothing, since it may be about the entry that has come back.
 */
function mayWriteBePending(cluster: Cluster, { actor, before }: ServerLocalStep, index: number): boolean {
  if (!cluster.capabilitiesOf(actor).timers || !isFilledList(before.state['timers'])) return false;
  return !selectSent(before, selectConfirmation).some(
    (confirmed) => confirmed.term === before.state.term && confirmed.index >= index,
  );
}

/** Warns of programs in which no restart changes anything. That alone is normal for a follower, but not for a leader. */
export const listRestartWarnings = (programs: readonly ObservedProgram[]): Warning[] =>
  [...Map.groupBy(programs, ({ options }) => options.command)].flatMap(([command, same]): Warning[] => {
    const restarts = same.flatMap(({ transitions }) => transitions.filter(({ isRestart }) => isRestart));
    if (!restarts.some(({ before }) => before.role === 'leader')) return [];
    if (!restarts.every(({ before, after }) => isSameJson(before, after))) return [];
    const text = `${command} loses nothing in a restart, not even the role of leader, so what it writes to disk is not checked. On "restart", build a new server from its disk alone`;
    return [{ name: 'ignored-restart', text }];
  });
