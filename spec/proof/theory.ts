/** A formula in SMT-LIB, the language of SMT solvers. */
export type Formula = string;
type Named<T> = Readonly<Record<string, T>>;

export interface Action {
  /** The phase, as in the paper. */
  readonly name: string;
  /** Its parameters, in capitals. */
  readonly of: string;
  readonly guard: readonly Formula[];
  /** For each member `a` of the phase 1 quorum `S`: its promise, and what that implies about its votes. */
  readonly quorum?: { readonly reports: Formula; readonly therefore: Formula };
  /** The new definition of each relation that changes. */
  readonly next: Named<Formula>;
}

/** An algorithm, its requirements, and the invariant that proves them. */
export interface Theory {
  /** With their sorts, written like parameters. */
  readonly constants: string;
  /** The immutable relations and the state relations, by name, with their parameters. */
  readonly fixed: Named<string>;
  readonly state: Named<string>;
  readonly axioms: Named<Formula>;
  readonly initially: Formula;
  readonly actions: readonly Action[];
  /** By the name of each conjunct. */
  readonly invariant: Named<Formula>;
  readonly requirements: Named<Formula>;
}
