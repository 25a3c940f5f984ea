import { addWarnings, findHostCalls, type Report, withFreshRealm } from '../../../model-check/internal.ts';
import type { ExternalRole } from '../../conformance/index.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { type RealmOutcome, repeatInNewProcess } from './fresh-realm.ts';
import type { Source } from './source.ts';

/** Starts the line of a verdict which says that the fresh realm did not run. */
export const REALM_OMITTED = 'not checked: hidden state, clocks and random numbers in a second process';

/** Gives one check its fresh realm, and remembers whether the realm has run. */
export class RealmTest {
  private readonly source: Source;
  private outcome: RealmOutcome;

  constructor(source: Source) {
    this.source = source;
    const reason = source.kind === 'module' ? 'the check ended before that test' : source.reason;
    this.outcome = { kind: 'omitted', reason };
  }

  /** @param roles the running programs that the system contains */
  readonly attachTo = (system: AnySystem, roles: readonly ExternalRole[] = []): AnySystem => {
    const { source } = this;
    return withFreshRealm(system, async (recordings) => {
      // A call of an external program reads the clock for its timeout.
      const testInThisProcess = () => (roles.length === 0 ? findHostCalls(system, recordings) : []);
      if (source.kind !== 'module') return testInThisProcess();
      // Such a check cannot hold, and it hides steps from the properties, which the realm would not do.
      if (roles.some(({ findings, kind }) => findings.length > 0 || kind === 'history')) return [];
      const programs = roles.flatMap(({ actors, hello }) =>
        actors.map((name) => ({ name, canRestart: !!hello.restart })),
      );
      this.outcome = await repeatInNewProcess({ ...source.target, recordings, programs }, source.label);
      // The user may accept `not-isolated`, and then still gets the weaker test.
      const isIsolated =
        this.outcome.kind === 'passed' && !this.outcome.warnings.some(({ name }) => name === 'not-isolated');
      if (!isIsolated) return testInThisProcess();
      // `addResultTo` adds the warnings of the outcome.
      return [];
    });
  };

  addResultTo(report: Report): Report {
    const { outcome } = this;
    if (outcome.kind === 'passed') return addWarnings(report, outcome.warnings);
    if (report.verdict !== 'holds') return report;
    return { ...report, covers: [...report.covers, `${REALM_OMITTED}, because ${outcome.reason}`] };
  }
}
