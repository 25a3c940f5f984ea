/** A run keeps a replica's log after every step, which fits into memory only if the logs share their parts. */
import { isSameJson } from '../../../../model-check/internal.ts';
import type { Replicated } from '../../../../spec/index.ts';

type Entries = Replicated['decided'];

/** Returns an equal log that uses the unchanged parts of the log before the step. */
export function shareLog(log: Replicated, before: Replicated | undefined): Replicated {
  if (!before) return log;
  return {
    ...log,
    decided: shareEntries(log.decided, before.decided),
    machine: isSameJson(log.machine, before.machine) ? before.machine : log.machine,
    sessions: isSameJson(log.sessions, before.sessions) ? before.sessions : log.sessions,
  };
}

/** Both lists are sorted by slot. */
function shareEntries(entries: Entries, earlier: Entries): Entries {
  if (entries === earlier) return earlier;
  let position = 0;
  const shared = entries.map((entry) => {
    while (position < earlier.length && earlier[position]!.slot < entry.slot) position += 1;
    const known = earlier[position];
    return known?.slot === entry.slot && known.value === entry.value ? known : entry;
  });
  const isUnchanged =
    shared.length === earlier.length && shared.every((entry, index) => entry === earlier[index]);
  return isUnchanged ? earlier : shared;
}
