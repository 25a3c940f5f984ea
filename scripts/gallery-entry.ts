/**
 * The results that `npm run gallery` records for each mutant. These types describe the committed gallery.json
 * files, so their field names and string values are fixed.
 */

export type Configuration = Readonly<Record<string, unknown>>;

/** A violated property, and the length of its shortest counterexample. */
export interface ViolatedProperty {
  readonly name: string;
  readonly length: number;
}

/** A shortest counterexample to a requirement, or to a lemma if no requirement is violated. */
export interface GalleryStory {
  readonly property: string;
  readonly steps: readonly string[];
  readonly facts: string;
  /** The numbers, from 1, of the steps in which the mutant acts differently from the correct role. */
  readonly faultySteps: readonly number[];
}

/** The result of checking a mutant in one configuration. */
export interface GalleryResult {
  readonly configuration: Configuration;
  /** Whether all runs were searched, or only those that `GalleryEntry.hears` allows. */
  readonly runs: 'all' | 'those of "hears"';
  /** `all explored`, or why the search stopped early. */
  readonly ended: string;
  readonly distinctStates: number;
  /** The diameter of the state space, or the depth that was reached if the search stopped early. */
  readonly steps: number;
  /** The violated requirements, with the shortest counterexample first. */
  readonly requirements: readonly ViolatedProperty[];
  /** The violated lemmas, in the same order. */
  readonly lemmas: readonly ViolatedProperty[] | 'not checked';
  readonly story?: GalleryStory;
  /** The coverage gaps that make the verdict `incomplete` although nothing is violated. Only `smallest` has them. */
  readonly gaps?: readonly string[];
}

/** The evidence that a configuration of single-decree Paxos is minimal: no smaller one shows the bug. */
export interface SmallerSearchResult {
  /** Whether all smaller configurations were searched, or only those with one bound reduced by 1. */
  readonly which: 'all that are smaller' | 'those with one thing less';
  /** The number of smaller configurations in which all requirements hold. */
  readonly safe: number;
  /** The total number of states in those safe configurations. */
  readonly distinctStates: number;
  /** The configurations that were too large to explore. */
  readonly undecided: readonly Configuration[];
}

/**
 * A configuration of Multi-Paxos or Raft that shows the bug, after reducing its bounds as far as possible.
 */
export interface ReducedConfiguration {
  readonly configuration: Configuration;
  /** The names of the bounds that, when reduced by 1, give a configuration that violates no requirement. */
  readonly safe: readonly string[];
  /** The names of the bounds that, when reduced by 1, give a configuration that is too large to explore. */
  readonly undecided: readonly string[];
}

/** Everything that the gallery records about one mutant. */
export interface GalleryEntry {
  readonly name: string;
  /** Whether the mutant's change is known to keep the system safe. */
  readonly harmless: boolean;
  /** The result in the configuration that demonstrates the mutant. */
  readonly smallest: GalleryResult;
  /** If the search of `smallest` was restricted: the only requests that each acceptor or server receives. */
  readonly hears?: Readonly<Record<string, readonly string[]>>;
  /** The results in the mutant's additional configurations. */
  readonly also: readonly GalleryResult[];
  /** The results in configurations that take minutes. Only the requirements are checked there. */
  readonly large: readonly GalleryResult[];
  /** Present for the harmful mutants of single-decree Paxos. */
  readonly smaller?: SmallerSearchResult;
  /** Present for the harmful mutants of Multi-Paxos and Raft. */
  readonly reduced?: ReducedConfiguration;
}

/** The folder with each system's mutants, its gallery.json and its README.md. */
export const GALLERY_FOLDERS: Readonly<Record<string, string>> = {
  paxos: 'spec/mutants',
  'multi-paxos': 'spec/multi-paxos/mutants',
  raft: 'spec/raft/mutants',
};
