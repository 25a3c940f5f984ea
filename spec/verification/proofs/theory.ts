/**
 * The form in which paxos.ts, multi-paxos.ts and raft.ts state an algorithm in first-order logic. queries.ts
 * turns such a theory into queries for an SMT solver.
 */
/** A formula in SMT-LIB, the language of SMT solvers. */
export type Formula = string;
export type Named<T> = Readonly<Record<string, T>>;

/** One kind of step of the algorithm. */
export interface Action {
  /** The action's name, such as "Phase 1b". */
  readonly name: string;
  /**
   * The action's parameters with their sorts, such as `(A Acceptor) (N Ballot)`. Their names are capitals, to
   * set them apart from bound variables.
   */
  readonly parameters: string;
  /** The conditions that must all hold for the action to be enabled. */
  readonly guard: readonly Formula[];
  /**
   * Set if the action reads the promises of a phase 1 quorum `S`. For each member `a`, `reports` describes
   * the member's promise, and `therefore` what the promise implies about the member's votes. The implication
   * is proved as a separate lemma.
   */
  readonly quorum?: { readonly reports: Formula; readonly therefore: Formula };
  /**
   * The new definition of each relation that changes, in terms of the old state and the relation's own
   * parameters.
   */
  readonly next: Named<Formula>;
}

/** An algorithm, its requirements, and the invariant that proves them. */
export interface Theory {
  /** The constants with their sorts, such as `(none Ballot) (nothing Value)`. */
  readonly constants: string;
  /** The parameter list of each immutable relation, by name. */
  readonly fixed: Named<string>;
  /** The parameter list of each relation that actions may change, by name. */
  readonly state: Named<string>;
  readonly axioms: Named<Formula>;
  readonly initially: Formula;
  readonly actions: readonly Action[];
  /** The conjuncts of the inductive invariant, by name. */
  readonly invariant: Named<Formula>;
  /** Consequences of the invariant that are proved once, and then help the solver with each action. */
  readonly lemmas?: Named<Formula>;
  readonly requirements: Named<Formula>;
  /**
   * Whether two elements of each sort are enough for every example: a state that enables an action, or the
   * counterexample of a control. Outside a decidable fragment, the solver may otherwise search forever.
   */
  readonly hasSmallExamples?: boolean;
}
