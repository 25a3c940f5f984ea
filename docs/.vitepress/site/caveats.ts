/** What qualifies a verdict on a page, in the words of the command line. */
import type { Report } from '../../../model-check/index.ts';
import {
  type AssumptionGroup,
  describeExtent,
  formatGrowth,
  formatSearchEnds,
  formatWarnings,
  groupAssumptions,
} from '../../../src/report/caveats.ts';
import { formatReductions, formatRepresentedStates } from '../../../src/report/reductions.ts';
import { describeMinimality, findCycle } from '../../../src/report/run-shape.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';

export interface Caveats {
  /** The bounds and faults that a verdict other than `violated` applies to. */
  readonly scope: readonly string[];
  readonly assumptions: readonly AssumptionGroup[];
  readonly warnings: readonly string[];
  /** The reductions that ran, and the states in which the search ended. */
  readonly search: readonly string[];
  /** Completes "No violation ..." for an incomplete check. */
  readonly extent: string;
  /** Says whether the counterexample is a shortest run. It is empty if that is not known. */
  readonly minimality: string;
  /** Says which steps of the counterexample repeat forever. */
  readonly cycle: string | undefined;
}

export function collectCaveats(report: Report, system: AnySystem): Caveats {
  const { verdict, covers, restricted, counterexample } = report;
  const trim = (lines: readonly string[]) => lines.map((line) => line.trim());
  return {
    scope: verdict === 'violated' ? [] : [...covers, ...(restricted ? [restricted] : [])],
    assumptions: groupAssumptions(report),
    warnings: trim([...formatGrowth(report), ...formatWarnings(report)]),
    search: trim([
      ...formatRepresentedStates(report),
      ...formatReductions(report, system),
      ...formatSearchEnds(report, system),
    ]),
    extent: describeExtent(report),
    minimality: describeMinimality(report, system),
    cycle: counterexample && findCycle(counterexample)?.text,
  };
}
