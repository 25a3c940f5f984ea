import { IntArray } from '../containers/int-array.ts';
import type { Local } from '../system/system.ts';
import { Interner } from './interner.ts';

/** The result of tabulating one view function. */
export interface ViewIds {
  /** The id of the view, indexed by the id of the local state. */
  readonly ids: IntArray;
  /** The distinct views. */
  readonly interner: Interner<unknown>;
}

/** Tabulates a view function over the local states of one actor, as the search finds them. */
export class ViewTable<S, M> implements ViewIds {
  readonly ids = new IntArray();
  readonly interner = new Interner<unknown>();
  private readonly computeView: (local: Local<S, M>, localId: number) => unknown;

  constructor(computeView: (local: Local<S, M>, localId: number) => unknown) {
    this.computeView = computeView;
  }

  /**
   * Computes the view of a new local state. Must be called for each local state, in the order of their ids.
   */
  add(local: Local<S, M>): void {
    this.ids.push(this.interner.id(this.computeView(local, /* localId */ this.ids.length)));
  }
}
