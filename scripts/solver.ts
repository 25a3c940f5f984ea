/** Runs the SMT solver Z3, compiled to WebAssembly, for `npm run prove`. */
import { init, Z3_error_code, Z3_lbool } from 'z3-solver';

/**
 * Z3's resource limit, far above what any query needs. It counts steps instead of seconds, so that a busy
 * machine gives the same result.
 */
const MAX_SOLVER_STEPS = 100_000_000;

/**
 * Decides whether an SMT-LIB script is satisfiable. Each script gets its own context and is parsed in the
 * calling thread. Z3's `eval_smtlib2_string` is avoided because it parses in another thread, by which time
 * the script's memory may have been reused.
 */
export type Solve = (script: string) => Promise<'sat' | 'unsat' | 'unknown'>;

/** Starts Z3. Its threads keep the process alive, so the caller must end with `process.exit`. */
export async function startSolver(): Promise<Solve> {
  const { Z3 } = await init();
  Z3.global_param_set('rlimit', `${MAX_SOLVER_STEPS}`);
  const configuration = Z3.mk_config();
  // Only the low-level API can free a context at once. Two hundred contexts would fill the solver's memory.
  return async (script) => {
    const context = Z3.mk_context_rc(configuration);
    const solver = Z3.mk_solver(context);
    Z3.solver_inc_ref(context, solver);
    try {
      Z3.solver_from_string(context, solver, script);
      const error = Z3.get_error_code(context);
      if (error !== Z3_error_code.Z3_OK) throw new Error(Z3.get_error_msg(context, error));
      const result = await Z3.solver_check(context, solver);
      if (result === Z3_lbool.Z3_L_UNDEF) return 'unknown';
      return result === Z3_lbool.Z3_L_TRUE ? 'sat' : 'unsat';
    } finally {
      Z3.solver_dec_ref(context, solver);
      Z3.del_context(context);
    }
  };
}
