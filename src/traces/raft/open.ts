/**
 * The entry point for Raft traces: detects the format of a trace, and sets up its reader and its checker.
 *
 * There are two formats: the diagnostic log of etcd's Raft library, and Synod's own *plain* format, which
 * starts with a header. A *source* is an open file whose `first` line has been read, and a `place` is a
 * location for error messages.
 */
import { InputError, parseInput, placeWithinLine, previewValue } from '../../support/input-error.ts';
import { DEFAULT_BOUNDS, type TraceBounds } from '../bounds.ts';
import type { TraceMapping } from '../mapping.ts';
import {
  mergeTraceFiles,
  type OpenTraceFile,
  openTextFile,
  openTraceFiles,
  parseCommonHeader,
  type TextFile,
} from '../read.ts';
import { RaftTraceChecker } from './check.ts';
import { emptyLog } from './log.ts';
import { mergeLogFiles, type Omissions, seekFirstEvent, splitConcatenatedLogs } from './log-files.ts';
import { RaftTraceHeader, RaftTraceLine, toFactLine } from './plain.ts';

/**
 * Opens the files of a trace. For a Raft trace, returns the merged lines and their checker, as `raft`.
 * For any other trace, returns the `sources`.
 */
export async function openAnyTrace(
  paths: readonly string[],
  userBounds: Partial<TraceBounds> = {},
  mapping?: TraceMapping,
) {
  let files = paths.map(openTextFile);
  if (!mapping) {
    const found = [];
    for (const file of files) found.push(await seekFirstEvent(file));
    files = found.map(({ file }) => file);
    if (found.some(({ hasEvents }) => hasEvents)) {
      const other = found.find(({ hasHeader }) => hasHeader);
      if (other)
        throw new InputError(
          `${other.file.place}: starts with a header: expected a log of etcd's Raft library, like the other files`,
        );
      return { raft: await openEtcdTrace(files, userBounds) };
    }
  }
  const sources = await openTraceFiles(files, mapping);
  const isRaft = (sources[0]?.first.value as { system?: unknown } | null)?.system === 'raft';
  return isRaft ? { raft: openPlainTrace(sources, userBounds) } : { sources };
}

/**
 * The lines of a single file are in order, so the default skew is then 0. `attempts`, the limit on the hidden steps to
 * try, is 0, because the Raft checker never searches for them.
 */
function completeBounds(userBounds: Partial<TraceBounds>, fileCount: number): TraceBounds {
  return { ...DEFAULT_BOUNDS, attempts: 0, skew: fileCount === 1 ? 0 : DEFAULT_BOUNDS.skew, ...userBounds };
}

async function openEtcdTrace(files: readonly TextFile[], userBounds: Partial<TraceBounds>) {
  const logs: TextFile[] = [];
  for (const file of files) logs.push(...(await splitConcatenatedLogs(file)));
  // With --skew, the user says that even the order within a single file is uncertain.
  const omissions: Omissions = { ignored: 0, isOrderUncertain: logs.length === 1 };
  const bounds = completeBounds(userBounds, logs.length);
  const checker = new RaftTraceChecker(emptyLog(), /* reportsDurableState */ false, bounds, omissions);
  return { checker, lines: mergeLogFiles(logs, omissions, (line) => checker.isReady(line)) };
}

function openPlainTrace(sources: readonly OpenTraceFile[], userBounds: Partial<TraceBounds>) {
  const { servers } = parseCommonHeader(sources, RaftTraceHeader);
  const read = ({ value, place }: OpenTraceFile['first']) => {
    const line = parseInput(RaftTraceLine, value, placeWithinLine(place));
    if (servers.includes(line.actor)) return toFactLine(line);
    throw new InputError(
      `${place}: actor: ${previewValue(line.actor)}: expected one of ${servers.join(', ')}`,
    );
  };
  const bounds = completeBounds(userBounds, sources.length);
  const checker = new RaftTraceChecker(emptyLog([servers]), /* reportsDurableState */ true, bounds);
  return { checker, lines: mergeTraceFiles(sources, read) };
}
