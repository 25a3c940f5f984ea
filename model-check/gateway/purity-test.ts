/**
 * Tests the purity of a user's functions by looking for the causes of impurity: state that the functions change, and
 * calls of the host. Only if there is such a cause does the check pay for a fresh realm (fresh-realm.ts).
 */
import { HiddenState } from '../purity/hidden-state.ts';
import { HostWatch } from '../purity/host-functions.ts';
import { Reuse } from '../purity/reuse.ts';
import type { Report } from '../report/report.ts';
import { addWarnings } from '../report/warnings.ts';
import type { Envelope, System } from '../system/system.ts';
import type { Warning } from '../system/warning.ts';
import { type Recordings, withPurityTest } from './fresh-realm.ts';

/** Starts the line of a verdict which says that purity is assumed. */
export const PURITY_ASSUMED = 'not checked: that the functions are pure';

export type RealmOutcome =
  | { readonly kind: 'passed'; readonly warnings: readonly Warning[] }
  | { readonly kind: 'omitted'; readonly reason: string };

/**
 * Repeats the calls in a fresh realm.
 *
 * @throws SystemError if a function is not pure
 */
export type FreshRealm = (recordings: Recordings) => Promise<RealmOutcome>;

export interface PurityOptions {
  readonly realm: FreshRealm;
  /** Whether the functions call external programs, and therefore use the host themselves. */
  readonly callsPrograms?: boolean;
  /** Whether building the system has changed some state, such as a cache that may ignore a parameter. */
  readonly hasStatefulBuild?: boolean | undefined;
}

/** The test of one check. */
export class PurityTest {
  private warnings: readonly Warning[] = [];
  /** Why nothing is known about hidden state, if that is so. */
  private whyAssumed: string | undefined = 'the check ended before that test';

  /** Records the hidden state of a plain system, and returns a copy whose search ends with this test. */
  attachTo<S, M extends Envelope, E>(system: System<S, M, E>, options: PurityOptions): System<S, M, E> {
    const hiddenState = options.callsPrograms ? undefined : HiddenState.record(listCheckedParts(system));
    const isRecorded = hiddenState?.isIncomplete === false;
    const reuse = new Reuse(hiddenState);
    reuse.isAllowed &&= isRecorded;
    const hostWatch = options.callsPrograms ? undefined : new HostWatch(/* mutesConsole */ true);
    const conclude = async (recordings: Recordings) => {
      const suspicion = hiddenState?.compare();
      const hostWarnings = [...(hostWatch?.warnings ?? []), ...reuse.hostWatch.warnings];
      const hasCause =
        suspicion || hostWarnings.length > 0 || hiddenState?.hasTimer || options.hasStatefulBuild;
      const outcome = hasCause || !isRecorded ? await options.realm(recordings) : undefined;

      const warnings = [...(outcome?.kind === 'passed' ? outcome.warnings : []), ...hostWarnings];
      const reason = outcome?.kind === 'omitted' ? outcome.reason : undefined;
      if (suspicion && reason) {
        const text = `${suspicion}, and that could not be tested in a second process, because ${reason}`;
        warnings.push({ name: 'not-isolated', text });
      }
      this.warnings = warnings.filter(
        ({ name }, index) => warnings.findIndex((each) => each.name === name) === index,
      );
      this.whyAssumed = isRecorded ? undefined : reason;
    };
    return withPurityTest(system, { reuse, hostWatch, conclude });
  }

  addResultTo(report: Report): Report {
    const { whyAssumed } = this;
    if (whyAssumed === undefined || report.verdict !== 'holds') return addWarnings(report, this.warnings);
    const line = `${PURITY_ASSUMED}, which the verdict assumes, because ${whyAssumed}`;
    return addWarnings({ ...report, covers: [...report.covers, line] }, this.warnings);
  }
}

/** The other fields of a system only produce text. */
function listCheckedParts<S, M extends Envelope, E>(system: System<S, M, E>): unknown[] {
  const { actors, jointSteps, actions, observers, stateConstraints, symmetry, properties, coverageGoals } =
    system;
  return [actors, jointSteps, actions, observers, stateConstraints, symmetry, properties, coverageGoals];
}
