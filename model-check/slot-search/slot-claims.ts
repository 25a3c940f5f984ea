import { type PropertyChecker, recordDepth, type TrackedProperty } from '../properties/property-checker.ts';
import { findGlobalStep } from '../protocol/parts/claims.ts';
import type { Any } from '../protocol/parts/types.ts';
import type { Trie } from '../slots/tries.ts';
import type { SlotSpace } from './slot-space.ts';
import type { AnySystem } from './translation.ts';

interface Claim {
  readonly tracked: TrackedProperty;
  readonly trie: Trie;
}

/** Decides the properties, coverage goals and constraints of a design in vectors of slots. */
export class SlotClaims {
  /** The clauses and the coverage goals. A result of 1 is a violation, or a reached goal. */
  readonly onStates: Claim[] = [];
  /** The claims that there is no deadlock. A result of 1 is a final state. */
  readonly onDeadEnds: Claim[] = [];
  readonly onSteps: Claim[] = [];
  readonly constraints: readonly Trie[];
  /** All tries that take one state. */
  readonly stateTests: readonly Trie[];
  private readonly space: SlotSpace;
  /** The vectors before and after a step. */
  private readonly pair: Int32Array;

  /** @param system the system whose functions are not wrapped, since the gateway would keep the proxies */
  constructor(system: AnySystem, space: SlotSpace, checker: PropertyChecker<Any, Any, Any>) {
    this.space = space;
    this.pair = new Int32Array(2 * space.width);
    for (const [index, property] of system.properties.entries()) {
      const { name, clauses = [], finalStates } = property;
      const tracked = checker.properties[index]!;
      const globalStep = findGlobalStep(property);
      for (const clause of clauses) this.onStates.push({ tracked, trie: space.addClause(name, clause) });
      if (finalStates) this.onDeadEnds.push({ tracked, trie: space.addPredicate(name, finalStates) });
      if (globalStep) this.onSteps.push({ tracked, trie: space.addStepClaim(name, globalStep) });
    }
    for (const [index, { name, state }] of (system.coverageGoals ?? []).entries())
      if (state)
        this.onStates.push({ tracked: checker.coverageGoals[index]!, trie: space.addPredicate(name, state) });
    this.constraints = (system.stateConstraints ?? []).map((each) => space.addPredicate(each.name, each));
    this.stateTests = [
      ...this.constraints,
      ...[...this.onStates, ...this.onDeadEnds].map(({ trie }) => trie),
    ];
  }

  isBeyondConstraints(vector: Int32Array): boolean {
    return this.constraints.some((trie) => !this.space.passes(trie, vector));
  }

  /** Records the violations and the reached goals in a new state. */
  checkState(vector: Int32Array, depth: number): void {
    for (let index = 0; index < this.onStates.length; index++) {
      const { tracked, trie } = this.onStates[index]!;
      if (this.space.passes(trie, vector)) recordDepth(tracked, depth);
    }
  }

  /** Records the violations in the steps that the space has just found for a state at `depth`. */
  checkSteps(vector: Int32Array, depth: number): void {
    if (this.onDeadEnds.length + this.onSteps.length === 0) return;
    for (const claim of this.onDeadEnds)
      if (this.isDeadlock(claim, vector)) recordDepth(claim.tracked, depth);
    for (const claim of this.onSteps)
      if (this.hasViolatingStep(claim, vector)) recordDepth(claim.tracked, depth + 1);
  }

  /** Returns whether the state violates a property or reaches a goal. The space must just have expanded the state. */
  isViolatedIn(property: TrackedProperty, vector: Int32Array): boolean {
    return (
      this.onStates.some(({ tracked, trie }) => tracked === property && this.space.passes(trie, vector)) ||
      this.onDeadEnds.some((claim) => claim.tracked === property && this.isDeadlock(claim, vector))
    );
  }

  private isDeadlock({ trie }: Claim, vector: Int32Array): boolean {
    const { steps, handlers } = this.space;
    for (let step = 0; step < steps.length; step = steps.data[step + 1]!)
      if (handlers[steps.data[step]!]!.kind !== 'crash') return false;
    return !this.space.passes(trie, vector) && !this.isBeyondConstraints(vector);
  }

  /** The space must just have expanded the state. */
  hasViolatingStep({ trie }: Claim, vector: Int32Array): boolean {
    const { pair } = this;
    const { steps, width } = this.space;
    const { data } = steps;
    pair.set(vector);
    for (let step = 0; step < steps.length; step = data[step + 1]!) {
      pair.copyWithin(width, 0, width);
      for (let word = step + 2; word < data[step + 1]!; word += 2)
        pair[width + data[word]!] = data[word + 1]!;
      if (this.space.passes(trie, pair)) return true;
    }
    return false;
  }
}
