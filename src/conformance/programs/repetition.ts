/** Tests that Raft servers give the same response whenever a call is repeated. */
import type { Counterexample } from '../../../model-check/index.ts';
import { type CheckLimits, repeatBackwards } from './check.ts';
import type { Transition } from './local-state.ts';
import { repeatRun } from './repeat-run.ts';
import type { ExternalRole } from './role.ts';
import { WELL_BEHAVED_PROPERTY } from './system.ts';
import type { RepetitionResult } from './verdict.ts';

/** The repetitions of one check. A response that differs becomes a finding of its program. */
export class ServerRepetitions {
  /** The totals of each program. */
  readonly results = new Map<ExternalRole, RepetitionResult>();
  private readonly repeated = new Set<Transition>();
  private readonly limits: CheckLimits;
  private readonly maxAlternativePaths: number | undefined;

  constructor(limits: CheckLimits, maxAlternativePaths: number | undefined) {
    this.limits = limits;
    this.maxAlternativePaths = maxAlternativePaths;
  }

  /** Repeats the calls that have not been repeated yet, in a new process and in reverse order. */
  async repeatNewCalls(roles: readonly ExternalRole[]): Promise<void> {
    const { getStopReason } = this.limits;
    for (const role of roles) {
      const transitions = role.successfulTransitions();
      const earlier = this.results.get(role) ?? { calls: 0, isComplete: true };
      if (transitions.every(({ transition }) => this.repeated.has(transition)) && this.results.has(role))
        continue;
      if (role.isAbandoned || getStopReason() !== null) {
        this.results.set(role, { ...earlier, isComplete: false });
        continue;
      }

      role.startNewProcess();
      const { calls, isComplete, alternativePaths } = await repeatBackwards(
        role,
        transitions,
        getStopReason,
        this.maxAlternativePaths,
        this.repeated,
      );
      for (const { transition } of transitions) this.repeated.add(transition);
      const { asked = 0, of = 0 } = earlier.alternativePaths ?? {};
      this.results.set(role, {
        calls: earlier.calls + calls,
        isComplete: earlier.isComplete && isComplete,
        ...(alternativePaths && {
          alternativePaths: { asked: asked + alternativePaths.asked, of: of + alternativePaths.of },
        }),
      });
    }
  }

  /** Shows that the run of a counterexample is real. No other call matters then. */
  replay(counterexample: Counterexample, roles: readonly ExternalRole[]): void {
    if (counterexample.property === WELL_BEHAVED_PROPERTY) return;
    for (const role of roles) {
      const { calls, isComplete } = repeatRun(role, counterexample);
      const earlier = this.results.get(role);
      this.results.set(role, { ...earlier, calls: Math.max(earlier?.calls ?? 0, calls), isComplete });
    }
  }
}
