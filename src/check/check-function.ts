import {
  type CheckOptions,
  checkWithRealm,
  type Envelope,
  type FreshRealm,
  markAsOwn,
  type Report,
  type System,
} from '../../model-check/internal.ts';
import { withLoopWatchdog } from '../support/loop-watchdog.ts';
import type { AnySystem } from '../systems/registry.ts';

/**
 * Checks a system by exploring every state that is reachable within its bounds. The report has the verdict
 * and, if a property is violated, a shortest counterexample, unless a limit or a signal stops the search for
 * that run. A warning makes the verdict `incomplete`, unless the system or the options accept the warning.
 *
 * @throws SystemError if the system is invalid or has a function that is not pure, or if an option is unknown
 *   or invalid
 */
export async function check<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: CheckOptions = {},
): Promise<Report> {
  const { stack } = new Error();
  const realm: FreshRealm = async (recordings) => {
    const { createRealm } = await import('./realm/realm-test.ts');
    const { findSource } = await import('./realm/source.ts');
    return await createRealm(findSource(system as AnySystem, stack))(recordings);
  };
  const limit = { seconds: options?.handlerTimeout, option: 'handlerTimeout' };
  return await withLoopWatchdog(limit, () => checkWithRealm(system, options, realm));
}
markAsOwn(check);
