import { declaredRules } from '../gateway/declaration.ts';
import { getOwn } from '../json/get-own.ts';
import type { CoverageGoal, Envelope, Property, System } from '../system/system.ts';
import type { SimulationReport } from './simulation-report.ts';

/** What one finished walk adds to the totals. */
export interface FinishedWalk {
  readonly walk: number;
  readonly length: number;
  readonly isDeadEnd: boolean;
  /** The properties that the walk has violated and the goals that it has reached, each after `length` steps. */
  readonly matches: readonly { readonly name: string; readonly length: number }[];
  readonly firedRules: ReadonlySet<string>;
}

/** If random walks cannot decide a property, returns what the property is about, for use in a message. */
export function describeIfUndecidable<S, M extends Envelope, E>(property: Property<S, M, E>) {
  if (property.alwaysReachable) return 'what remains reachable';
  return property.eventually
    ? 'what happens eventually'
    : property.possibleRun && 'whether a run is possible';
}

/** Adds up finished walks, for the fields of the same names in a `SimulationReport`. */
export class WalkTotals {
  readonly counts = { walked: 0, stepsTaken: 0, longest: 0, deadEnds: 0 };
  private readonly matchesByName = new Map<
    string,
    { walks: number; first: { walk: number; length: number } }
  >();
  private readonly walksByRule = new Map<string, number>();

  add({ walk, length: stepCount, isDeadEnd, matches, firedRules }: FinishedWalk): void {
    const { counts, matchesByName, walksByRule } = this;
    counts.walked += 1;
    counts.stepsTaken += stepCount;
    counts.longest = Math.max(counts.longest, stepCount);
    if (isDeadEnd) counts.deadEnds += 1;
    for (const rule of firedRules) walksByRule.set(rule, (walksByRule.get(rule) ?? 0) + 1);
    for (const { name, length } of matches) {
      const { walks = 0, first = { walk, length } } = matchesByName.get(name) ?? {};
      matchesByName.set(name, { walks: walks + 1, first });
    }
  }

  isMatched(name: string): boolean {
    return this.matchesByName.has(name);
  }

  describeProperties<S, M extends Envelope, E>(
    properties: readonly Property<S, M, E>[],
  ): SimulationReport['properties'] {
    return properties.map((property) => {
      const { name, kind, statement } = property;
      const violations = this.matchesByName.get(name);
      // A violation refutes the claim that the property is not applicable.
      if (violations) return { name, kind, statement, verdict: 'violated', ...violations };
      const subject = describeIfUndecidable(property);
      const notApplicable =
        subject === undefined ? property.notApplicable : `a walk cannot decide ${subject}`;
      return {
        name,
        kind,
        statement,
        verdict: 'incomplete',
        ...(notApplicable !== undefined && { notApplicable }),
        walks: 0,
      };
    });
  }

  describeGoals<S, M extends Envelope, E>(
    goals: readonly CoverageGoal<S, M, E>[],
  ): SimulationReport['reached'] {
    return goals.map(({ name, statement, notApplicable }) => {
      const walks = this.matchesByName.get(name)?.walks ?? 0;
      return { name, statement, walks, ...(notApplicable !== undefined && walks === 0 && { notApplicable }) };
    });
  }

  describeRules<S, M extends Envelope, E>(system: System<S, M, E>): SimulationReport['rules'] {
    return [...new Set([...declaredRules(system), ...this.walksByRule.keys()])].sort().map((name) => {
      const idle = getOwn(system.idleRules, name);
      return { name, walks: this.walksByRule.get(name) ?? 0, ...(idle !== undefined && { idle }) };
    });
  }
}
