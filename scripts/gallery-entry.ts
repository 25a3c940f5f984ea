/** The results that `npm run gallery` records for each mutant. */

export type Configuration = Readonly<Record<string, unknown>>;

/** A violated property, and the length of its shortest counterexample. */
export interface Broken {
  readonly name: string;
  readonly length: number;
}

/** The result of checking a mutant in one configuration. */
export interface Run {
  readonly configuration: Configuration;
  readonly runs: 'all' | 'those of "hears"';
  /** `all explored`, or why the search stopped early. */
  readonly ended: string;
  readonly distinctStates: number;
  /** The diameter; if the search stopped early, the depth explored. */
  readonly steps: number;
  readonly requirements: readonly Broken[];
  readonly lemmas: readonly Broken[] | 'not checked';
  /** A shortest counterexample to the first violated requirement, or else lemma. */
  readonly story?: { readonly property: string; readonly steps: readonly string[]; readonly facts: string };
}

/** Evidence of minimality in single-decree Paxos: no smaller configuration shows the bug. */
export interface Smaller {
  readonly which: 'all that are smaller' | 'those with one thing less';
  readonly safe: number;
  readonly distinctStates: number;
  /** The configurations that were too large to explore. */
  readonly undecided: readonly Configuration[];
}

/** A minimal configuration of the log that shows the bug. */
export interface Reduced {
  readonly configuration: Configuration;
  /** The bounds for which one less violates no requirement. */
  readonly safe: readonly string[];
  /** The bounds for which one less is undecided. */
  readonly undecided: readonly string[];
}

export interface Entry {
  readonly name: string;
  readonly harmless: boolean;
  readonly smallest: Run;
  readonly hears?: Readonly<Record<string, readonly string[]>>;
  readonly also: readonly Run[];
  readonly large: readonly Run[];
  readonly smaller?: Smaller;
  readonly reduced?: Reduced;
}
