import { startSolver } from '../../scripts/solver.ts';

/** One solver for all test files of a process, because each instance of Z3 reserves 2 GB. */
export const solve = await startSolver();
