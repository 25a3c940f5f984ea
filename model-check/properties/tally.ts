import { type FactTable, internFactValue, project } from './facts.ts';

/**
 * Counts the states of a search by one fact, the system's `tally`. States are counted together if the fact
 * has the same joint view in them. The greatest depth of these states is tracked as well.
 */
export class Tally {
  private readonly table: FactTable;
  /** The number of states, indexed by joint view id. */
  private readonly stateCounts: number[] = [];
  /**
   * The depth of the state that was added last, indexed by joint view id. States arrive in order of depth.
   */
  private readonly depths: number[] = [];

  constructor(table: FactTable) {
    this.table = table;
  }

  get name(): string {
    return this.table.name;
  }

  /**
   * The hook of the symmetry check, which verifies that renaming a state does not change the fact. It is
   * called for the first state with each joint view, with the id of the fact's value in that state.
   */
  onNewViews: ((valueId: number, locals: Int32Array) => void) | null = null;

  /** Counts a state `weight` times. With symmetry reduction, the weight is the size of the state's orbit. */
  add(locals: Int32Array, weight: number, depth: number): void {
    // `project` leaves the id of the state's joint view in `currentId`.
    project(this.table.projection, locals);
    const { currentId } = this.table.projection;
    if (this.depths[currentId] === undefined) {
      // This is the first counted state with this joint view. The view's id need not be new, because the
      // symmetry check may have interned the view for a renamed version of another state.
      this.stateCounts[currentId] = 0;
      const valueId = internFactValue(this.table);
      this.onNewViews?.(valueId, locals);
    }
    this.stateCounts[currentId] = this.stateCounts[currentId]! + weight;
    this.depths[currentId] = depth;
  }

  /** Forgets the counted states. */
  clear(): void {
    this.stateCounts.length = 0;
    this.depths.length = 0;
  }

  /** Returns the id of the fact's value in a state, without counting the state. */
  valueIdIn(locals: Int32Array): number {
    project(this.table.projection, locals);
    return internFactValue(this.table);
  }

  /** Visits each counted joint view with the fact's value, the number of states, and their greatest depth. */
  forEach(visit: (value: unknown, states: number, depth: number) => void): void {
    const { table } = this;
    this.stateCounts.forEach((states, jointViewId) => {
      if (states > 0)
        visit(table.values.values[table.valueIds.data[jointViewId]!], states, this.depths[jointViewId]!);
    });
  }
}
