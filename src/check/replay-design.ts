/** Replays a saved run of a design without external programs, and checks the design if that run now passes. */
import {
  type AcceptedWarning,
  listWarnings,
  NO_EXCEPTION,
  toAcceptedForm,
} from '../../model-check/internal.ts';
import { DEFAULT_CALL_LIMITS, type Replay } from '../conformance/index.ts';
import { replayRun } from '../runs/replay.ts';
import type { ReplayableReport } from '../runs/saved-report.ts';
import { formatCount } from '../support/words.ts';
import { checkSystem, type SystemUnderCheck } from './check-system.ts';

/** States that keep growing make even a few states slow, so the check also has a time limit. */
const SMALL_CHECK = { maxStates: 20_000, timeLimit: 10 };

export async function replayDesign(
  subject: Omit<SystemUnderCheck, 'callOptions'>,
  { counterexample, acceptedWarnings = [] }: ReplayableReport,
): Promise<Replay> {
  const { system } = subject;
  const run = { ...replayRun(system, counterexample), system };
  if (run.replayed) return run;

  const report = await checkSystem(
    { ...subject, callOptions: DEFAULT_CALL_LIMITS },
    { ...SMALL_CHECK, acceptedWarnings: acceptedWarnings as AcceptedWarning[] },
  );
  const isComplete = report.verdict === 'holds' || report.failedByWarnings === true;
  const alsoChecked = isComplete
    ? 'all reachable states'
    : [run.alsoChecked, `the first ${formatCount(report.distinctStates, 'state')} of a check`]
        .filter(Boolean)
        .join(' and ');
  if (report.counterexample) return { ...run, replayed: report.counterexample, alsoChecked };
  // A complete check settles every doubt about the run, unless the design has lost the property.
  const isChecked = [NO_EXCEPTION, ...report.properties.map(({ name }) => name)].includes(
    counterexample.property,
  );
  if (isComplete && isChecked) run.differences.doubt = undefined;
  const [warning] = listWarnings(report);
  return { ...run, alsoChecked, warning: warning && `${warning.text} [${toAcceptedForm(warning)}]` };
}
