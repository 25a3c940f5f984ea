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
  seekFirstEvent,
  type TextFile,
} from '../read.ts';
import { RaftTraceChecker } from './check.ts';
import { emptyLog, type Log } from './log.ts';
import { classifyLine, mergeLogFiles, type Omissions, splitConcatenatedLogs } from './log-files.ts';
import { RaftTraceHeader, RaftTraceLine, toFactLine } from './plain.ts';

/**
 * Opens the files of a trace. For a Raft trace, returns the merged lines and a function that creates their
 * checker, as `raft`. For any other trace, returns the `sources`.
 */
export async function openAnyTrace(paths: readonly string[], mapping?: TraceMapping) {
  let files = paths.map(openTextFile);
  if (!mapping) {
    const found = [];
    for (const file of files) found.push(await seekFirstEvent(file, classifyLine));
    files = found.map(({ file }) => file);
    if (found.some(({ hasEvents }) => hasEvents)) {
      const other = found.find(({ hasHeader }) => hasHeader);
      if (other)
        throw new InputError(
          `${other.file.place}: starts with a header: expected a log of etcd's Raft library, like the other files`,
        );
      return { raft: await openEtcdTrace(files) };
    }
  }
  const sources = await openTraceFiles(files, mapping);
  const isRaft = (sources[0]?.first.value as { system?: unknown } | null)?.system === 'raft';
  return isRaft ? { raft: openPlainTrace(sources) } : { sources };
}

/**
 * Returns a function that creates the checker from the user's bounds. The lines of a single file are in
 * order, so the default skew is then 0. `attempts`, the limit on the hidden steps to try, is 0, because the
 * Raft checker never searches for them.
 *
 * @param initialLog the Raft log with which each server starts
 * @param reportsDurableState whether the state that a line reports is already on disk
 */
const createCheckerFactory =
  (sources: readonly unknown[], initialLog: Log, reportsDurableState: boolean, omissions?: Omissions) =>
  (userBounds: Partial<TraceBounds>) => {
    const skew = sources.length === 1 ? 0 : DEFAULT_BOUNDS.skew;
    return new RaftTraceChecker(
      initialLog,
      reportsDurableState,
      {
        ...DEFAULT_BOUNDS,
        attempts: 0,
        skew,
        ...userBounds,
      },
      omissions,
    );
  };

async function openEtcdTrace(files: readonly TextFile[]) {
  const logs: TextFile[] = [];
  for (const file of files) logs.push(...(await splitConcatenatedLogs(file)));
  // With --skew, the user says that even the order within a single file is uncertain.
  const omissions: Omissions = { ignored: 0, isOrderUncertain: logs.length === 1 };
  const createChecker = createCheckerFactory(logs, emptyLog(), /* reportsDurableState */ false, omissions);
  let checker: RaftTraceChecker | undefined;
  return {
    lines: mergeLogFiles(logs, omissions, (line) => checker?.isReady(line) ?? true),
    checker: (userBounds: Partial<TraceBounds>) => {
      checker = createChecker(userBounds);
      return checker;
    },
  };
}

function openPlainTrace(sources: readonly OpenTraceFile[]) {
  const { servers } = parseCommonHeader(sources, RaftTraceHeader);
  const read = ({ value, place }: OpenTraceFile['first']) => {
    const line = parseInput(RaftTraceLine, value, placeWithinLine(place));
    if (servers.includes(line.actor)) return toFactLine(line);
    throw new InputError(
      `${place}: actor: ${previewValue(line.actor)}: expected one of ${servers.join(', ')}`,
    );
  };
  return {
    // The common header counts as line 1 of the merged trace, so the other lines start at 2.
    lines: mergeTraceFiles(sources, read, 2),
    checker: createCheckerFactory(
      sources,
      emptyLog(/* configuration */ [servers]),
      /* reportsDurableState */ true,
    ),
  };
}
