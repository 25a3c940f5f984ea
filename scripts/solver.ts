/** Z3, compiled to WebAssembly. */
import { init } from 'z3-solver';

/** Far more than any query takes. It counts steps and not seconds, so that a busy machine gives the same result. */
const LIMIT = 100_000_000;

/**
 * Whether there is a model of what a script in SMT-LIB asserts. Each script gets a context of its own, and is read in this
 * thread: `eval_smtlib2_string` reads it in another, when its memory may already hold something else.
 */
export type Solve = (script: string) => Promise<'sat' | 'unsat' | 'unknown'>;

/** Its threads keep the process alive: whoever starts it ends with `process.exit`. */
export async function startSolver(): Promise<Solve> {
  const { Context, setParam } = await init();
  setParam('rlimit', LIMIT);
  return (script) => {
    const solver = new new Context('query').Solver();
    solver.fromString(script);
    return solver.check();
  };
}
