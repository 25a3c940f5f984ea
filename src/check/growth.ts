import { findGrowingFields, type Report } from '../../model-check/internal.ts';
import type { AnySystem } from '../systems/registry.ts';

/** How long to look for variables of an actor that grow without bound, after an incomplete search. */
const GROWTH_TIMEOUT_MS = 500;

/** Adds the counters, lists and links that seem to grow without bound to the report of an incomplete search. */
export function withGrowingFields(report: Report, system: AnySystem): Report {
  if (report.verdict !== 'incomplete' || report.growing) return report;
  const growing = findGrowingFields(system, GROWTH_TIMEOUT_MS);
  return growing.length === 0 ? report : { ...report, growing };
}
