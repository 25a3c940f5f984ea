/**
 * Reconstructs the same shortest run as search/counterexample.ts does. The backward pass uses the slots. The forward
 * pass uses the tables, so every step of the run is confirmed by a plain call of its handler.
 */
import type { TrackedProperty } from '../properties/property-checker.ts';
import type { Any } from '../protocol/parts/types.ts';
import { ReuseRefuted, withoutTries } from '../purity/reuse.ts';
import { walkToViolation } from '../search/counterexample.ts';
import type { Path } from '../search/path.ts';
import { StateSet } from '../states/state-set.ts';
import { explainFailure, toVector } from './audit.ts';
import type { SlotSearch } from './slot-search.ts';

export function findPathThroughSlots(search: SlotSearch<Any, Any, Any>, property: TrackedProperty): Path {
  const { space, claims, layout } = search;
  const packed = new Int32Array(layout.words);
  /** For each level, the states from which the violation is reachable in the remaining steps. */
  const marked: StateSet[] = [];
  const isMarked = (vector: Int32Array, depth: number) =>
    search.pack(vector, packed) && marked[depth]!.has(packed);
  const stepClaim = claims.onSteps.find(({ tracked }) => tracked === property);
  const isAboutDeadlocks = claims.onDeadEnds.some(({ tracked }) => tracked === property);

  const isDeadlock = (vector: Int32Array): boolean => {
    try {
      space.expand(vector);
    } catch (error) {
      if (error instanceof ReuseRefuted) throw error;
      // The search may not have expanded this state. A step that changes the shape of the slots, or throws, is no dead end.
      return false;
    }
    return claims.isViolatedIn(property, vector);
  };
  const leadsToViolation = (vector: Int32Array, depth: number): boolean => {
    if (depth === property.depth && !isAboutDeadlocks) return claims.isViolatedIn(property, vector);
    if (claims.isBeyondConstraints(vector)) return false;
    if (depth === property.depth) return isDeadlock(vector);
    space.expand(vector);
    if (depth + 1 === property.depth && stepClaim && claims.hasViolatingStep(stepClaim, vector)) return true;
    return space.hasSuccessor(vector, (next) => isMarked(next, depth + 1));
  };
  for (let depth = property.depth; depth >= 0; depth--) {
    const states = new StateSet(layout);
    marked[depth] = states;
    search.forEachState(depth, /* onlyExpanded */ depth < property.depth, (vector) => {
      if (leadsToViolation(vector, depth) && search.pack(vector, packed)) states.add(packed);
    });
  }
  let lastMarked: Int32Array | undefined;
  const isMarkedInTables = (locals: Int32Array, depth: number) => {
    const vector = toVector(search, space, locals);
    if (isMarked(vector, depth)) lastMarked = vector;
    return lastMarked === vector;
  };
  const path = withoutTries(() => walkToViolation(search, property, isMarkedInTables));
  if (path) return path;
  // The general search would find no violation, and might miss the mistake for which the tables disagree.
  search.reuse.confirm();
  if (lastMarked) explainFailure(search.declared, search, space, lastMarked);
  return search.reuse.refute();
}
