/** Gives the obligations of a role to the solver. Any answer but the expected one fails the proof, even "unknown". */
import type { Solve } from '../solver.ts';
import { Example } from './example.ts';
import { type Obligation, Obligations } from './obligations.ts';
import type { Protocol, RoleProof } from './protocol.ts';
import { createScript } from './script.ts';
import type { ReadFile } from './translator/source.ts';
import { Unsupported } from './translator/values.ts';

export interface RoleResult {
  claims: number;
  possiblePaths: number;
  deadPaths: number;
  /** Describes the first failure, after which the proof of the role stops. */
  failure?: string;
}

export async function proveRole(
  protocol: Protocol,
  role: RoleProof,
  read: ReadFile,
  solve: Solve,
): Promise<RoleResult> {
  const result: RoleResult = { claims: 0, possiblePaths: 0, deadPaths: 0 };
  const fail = (failure: string) => ({ ...result, failure });
  let obligations: Obligations;
  try {
    obligations = new Obligations(protocol, role, read);
  } catch (error) {
    if (!(error instanceof Unsupported)) throw error;
    return fail(`${error.place ?? role.file}\n  The proof does not understand this code: ${error.message}.`);
  }

  const proved = new Set<string>();
  for (const obligation of obligations.claims) {
    const script = createScript(obligations, obligation.lines);
    if (proved.has(script)) continue;
    const answer = await decide(obligations, obligation, solve);
    if (answer !== 'unsat') {
      const example = await findExample(obligations, obligation, solve);
      const reason = answer === 'sat' || example ? 'The solver has a counterexample' : 'The solver gave up';
      const inputs = example ? `:\n${example.replace(/^/gm, '    ')}` : '.';
      return fail(
        `${role.file}, ${obligation.occasion}\n  Not proved: ${obligation.claim}.\n  ${reason}${inputs}`,
      );
    }
    result.claims = proved.add(script).size;
  }

  // Contradictory assumptions would make every claim true, and every path dead.
  const idleRules = new Set(obligations.rules);
  for (const path of obligations.questions) {
    const hasExample = (await findExample(obligations, path, solve)) !== undefined;
    const answer = hasExample ? 'sat' : await decide(obligations, path, solve);
    if (answer === 'unknown')
      return fail(
        `${role.file}, ${path.occasion}\n  The solver cannot tell whether a path is possible or dead.`,
      );
    result[answer === 'sat' ? 'possiblePaths' : 'deadPaths'] += 1;
    if (answer === 'sat') idleRules.delete(path.rule);
  }
  const [idleRule] = idleRules;
  return idleRule === undefined ? result : fail(`${role.file}, rule ${idleRule}\n  The rule can never fire.`);
}

/** Returns "unsat" if a claim holds, or if a path is dead. */
export async function decide(obligations: Obligations, { lines }: Pick<Obligation, 'lines'>, solve: Solve) {
  return (await solve(createScript(obligations, lines), 'code')).result;
}

/** Returns small inputs that refute a claim or take a path, if the solver finds some. */
export async function findExample(
  obligations: Obligations,
  { lines, inputs }: Pick<Obligation, 'lines' | 'inputs'>,
  solve: Solve,
): Promise<string | undefined> {
  for (const maxElements of [1, 2]) {
    const example = new Example(obligations.code.paths, inputs, lines.join('\n'), maxElements);
    const { result, values } = await solve(
      createScript(obligations, [...lines, ...example.lines], true),
      'code',
    );
    if (result === 'sat') return example.print(values);
  }
  return undefined;
}
