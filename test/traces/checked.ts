import { type AnySystem, buildSystem } from '../../src/systems/registry.ts';
import type { TraceHeader, TraceLine } from '../../src/systems/trace-format.ts';
import type { TraceBounds } from '../../src/traces/bounds.ts';
import { TraceChecker } from '../../src/traces/check.ts';
import { createParticipants } from '../../src/traces/participants.ts';
import { openTextFile, openTrace, openTraceFiles, parseTraceLine } from '../../src/traces/read.ts';
import { TraceReport } from '../../src/traces/report.ts';

/** Checks lines as if they were read from a file. */
export function checked(
  header: TraceHeader,
  entries: readonly unknown[],
  bounds: Partial<TraceBounds> = {},
): TraceReport {
  const participants = createParticipants(header);
  const checker = new TraceChecker(participants, bounds);
  const ordinals = new Map<string, number>();
  entries.forEach((value, at) => {
    const place = `line ${at + 2}`;
    const line: TraceLine = parseTraceLine(JSON.parse(JSON.stringify(value)), place, participants);
    const ordinal = ordinals.get(line.actor) ?? 0;
    ordinals.set(line.actor, ordinal + 1);
    checker.feed({ number: at + 2, place, ordinal, content: line });
  });
  return TraceReport.parse(checker.finish());
}

/** Checks files, one for each process. */
export async function checkedFiles(paths: readonly string[]): Promise<TraceReport> {
  const { participants, lines } = openTrace(await openTraceFiles(paths.map(openTextFile)));
  const checker = new TraceChecker(participants);
  for await (const line of lines) checker.feed(line);
  return TraceReport.parse(checker.finish());
}

/** A system in a configuration, or a mutant of it. */
export function systemOf(
  system: string,
  configuration: Record<string, unknown>,
  mutant: string | null = null,
): AnySystem {
  return buildSystem({ system, configuration, mutant, demonstration: false }, String).system;
}
