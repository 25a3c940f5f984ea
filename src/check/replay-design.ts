/** Replays a saved run of a design without external programs, and checks the design if that run now passes. */
import { type AcceptedWarning, listWarnings } from '../../model-check/internal.ts';
import { DEFAULT_CALL_LIMITS, type Replay } from '../conformance/index.ts';
import { describeLivenessDoubt, replayRun } from '../runs/replay.ts';
import type { ReplayableReport } from '../runs/saved-report.ts';
import { formatCount } from '../support/words.ts';
import { checkSystem, type SystemUnderCheck } from './check-system.ts';

const MAX_CHECKED_STATES = 20_000;

export async function replayDesign(
  subject: Omit<SystemUnderCheck, 'callOptions'>,
  { counterexample, acceptedWarnings = [] }: ReplayableReport,
): Promise<Replay> {
  const { system } = subject;
  const run = { ...replayRun(system, counterexample), system };
  if (run.replayed) return run;

  const report = await checkSystem(
    { ...subject, callOptions: DEFAULT_CALL_LIMITS },
    { maxStates: MAX_CHECKED_STATES, acceptedWarnings: acceptedWarnings as AcceptedWarning[] },
  );
  const isComplete = report.verdict === 'holds' || report.failedByWarnings === true;
  const alsoChecked = isComplete
    ? 'all reachable states'
    : [run.alsoChecked, `the first ${formatCount(report.distinctStates, 'state')} of a check`]
        .filter(Boolean)
        .join(' and ');
  if (report.counterexample) return { ...run, replayed: report.counterexample, alsoChecked };
  const { eventually, finalStates } =
    system.properties.find(({ name }) => name === counterexample.property) ?? {};
  if (!isComplete && (eventually ?? finalStates))
    run.differences.doubt ??= describeLivenessDoubt(counterexample);
  const [warning] = listWarnings(report);
  return { ...run, alsoChecked, warning: warning && `${warning.text} [${warning.name}]` };
}
