/** Z3, compiled to WebAssembly. */
import { init } from 'z3-solver';

/** The resource limit, far above what any query needs. It counts steps instead of seconds, so that a busy machine gives the same result. */
const LIMIT = 100_000_000;

/**
 * Decides whether an SMT-LIB script is satisfiable. Each script gets its own context, and is parsed in this thread:
 * `eval_smtlib2_string` parses it in another, when its memory may already have been reused.
 */
export type Solve = (script: string) => Promise<'sat' | 'unsat' | 'unknown'>;

/** Its threads keep the process alive, so the caller must end with `process.exit`. */
export async function startSolver(): Promise<Solve> {
  const { Context, setParam } = await init();
  setParam('rlimit', LIMIT);
  return (script) => {
    const solver = new new Context('query').Solver();
    solver.fromString(script);
    return solver.check();
  };
}
