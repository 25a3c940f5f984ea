/**
 * The names of the mutants in mutants.ts. They have their own file so that the command line can list them
 * without loading the code of the node.
 */
export const RUNTIME_MUTANTS = [
  'send-before-sync',
  'skip-the-sync',
  'reads-without-a-quorum',
  'apply-over-a-gap',
  'forget-sessions',
  'discard-at-once',
  'forget-changes',
  'end-any-lease',
] as const;

export type RuntimeMutantName = (typeof RUNTIME_MUTANTS)[number];
