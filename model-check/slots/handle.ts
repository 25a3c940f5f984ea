import type { Observation } from './observation.ts';

/** Says what a run has read from a part or assigned to it. The uses of the children of one proxy form a linked list. */
export interface Use {
  readonly handle: Handle;
  value: unknown;
  readonly next: Use | undefined;
}

interface Parent {
  uses: Use | undefined;
}

/** A *handle* gives one part of a state to an observed run, and finds out afterwards what the run has made of it. */
export abstract class Handle {
  readonly run: Observation;
  /** The stamps of the latest runs that have used the part, and that have opened it. */
  private stamp = 0;
  private openStamp = 0;
  private use: Use | undefined;

  constructor(run: Observation) {
    this.run = run;
  }

  /** Whether the current run has read the part before any assignment. */
  protected get isOpen(): boolean {
    return this.openStamp === this.run.stamp;
  }

  read(parent?: Parent): unknown {
    if (this.stamp === this.run.stamp) return this.use!.value;
    this.openStamp = this.run.stamp;
    const value = this.open();
    this.assign(value, parent);
    return value;
  }

  assign(value: unknown, parent?: Parent): void {
    if (this.stamp === this.run.stamp) {
      this.use!.value = value;
      return;
    }
    this.stamp = this.run.stamp;
    this.use = { handle: this, value, next: parent?.uses };
    if (parent) parent.uses = this.use;
  }

  protected abstract open(): unknown;

  /** Returns a plain copy of the part's value in a vector. */
  abstract recall(vector: readonly number[]): unknown;

  /**
   * Adds the writes that turn this part into a value.
   *
   * @throws ShapeChange
   */
  abstract collect(value: unknown): void;
}
