/** Finds the responses that are to blame for the counterexample of a built-in mutant. */
export { withWrongMutantResponses } from './paxos/causes/versions.ts';
