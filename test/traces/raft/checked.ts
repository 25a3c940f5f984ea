import { DEFAULT_BOUNDS } from '../../../src/traces/bounds.ts';
import { RaftTraceChecker } from '../../../src/traces/raft/check.ts';
import { emptyLog } from '../../../src/traces/raft/log.ts';
import { RaftTraceLine, toFactLine } from '../../../src/traces/raft/plain.ts';
import { TraceReport } from '../../../src/traces/report.ts';
import { THREE } from './cluster.ts';

/** The lines are in order. */
export const BOUNDS = { ...DEFAULT_BOUNDS, skew: 0 };

/** Checks lines as if they were read from a file after its header. */
export function checkedRaft(lines: readonly unknown[], servers = THREE): TraceReport {
  const checker = new RaftTraceChecker(emptyLog([servers]), true, BOUNDS);
  lines.forEach((line, at) => {
    const content = toFactLine(RaftTraceLine.parse(line));
    checker.feed({ number: at + 2, place: `line ${at + 2}`, ordinal: 0, content });
  });
  return TraceReport.parse(checker.finish());
}
