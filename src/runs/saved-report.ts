/** Validates a report that a user has saved for a replay. */
import { z } from 'zod';
import { Counterexample, Report, SimulationReport } from '../../model-check/internal.ts';
import { InputError, type PlaceFormatter, parseInput } from '../support/input-error.ts';

/** The fields that a replay needs from the report of a search or of random walks. */
const ReplayableReport = z.object({
  format: z.enum([Report.shape.format.value, SimulationReport.shape.format.value]),
  system: z.string(),
  configuration: z.record(z.string(), z.json()),
  mutant: z.string().nullable(),
  /** Present if the check explored only the runs that demonstrate a mutant. */
  restricted: z.string().optional(),
  counterexample: Counterexample,
  acceptedWarnings: Report.shape.acceptedWarnings,
  guiltyAnswers: Report.shape.guiltyAnswers,
  /** Only the checks of external programs have the property `well-behaved`. */
  properties: z.array(z.object({ name: z.string(), kind: z.string().optional() })).optional(),
});
export type ReplayableReport = z.infer<typeof ReplayableReport>;

const ReportWithoutViolation = ReplayableReport.pick({ format: true }).extend({
  verdict: z.enum(['holds', 'incomplete']),
  counterexample: z.null().optional(),
});

export function parseSavedViolation(content: unknown, locate: PlaceFormatter): ReplayableReport {
  if (ReportWithoutViolation.safeParse(content).success)
    throw new InputError(`${locate([])}: the check found no violation, so there is no run to replay`);
  parseInput(ReplayableReport, content, locate);
  // Use the original JSON rather than the parsed copy, because Zod drops keys named `__proto__`.
  return content as ReplayableReport;
}
