/**
 * How far a search has come. The fields have the meaning of the `BreadthFirstSearch` fields of the same name.
 */
export interface SearchPosition {
  readonly levels: readonly number[];
  readonly cursor: number;
  readonly transitions: number;
  readonly represented: number;
  readonly deadEnds?: DeadEnds | undefined;
}

/** The number of expanded states without a successor, and the depth of the nearest. */
export interface DeadEnds {
  states: number;
  nearest?: number | undefined;
}
