import { SystemTables } from '../search/system-tables.ts';
import type { Envelope, LocalStep, System } from '../system/system.ts';
import { Walker } from './walk.ts';

/** One actor's part in a step of a random walk. */
export interface WalkedStep<S, M, E> {
  readonly step: LocalStep<S, M, E>;
  /** The messages that the step sends and that the actor had not sent before. */
  readonly newMessages: readonly M[];
}

/**
 * Returns a function that takes a random walk, the same that `synod check --random-walks` takes, without
 * checking any property, and returns its steps. The walk ends after `maxSteps` steps, or when no enabled step
 * changes the state. Each step is a list of local steps, which has several elements when actors step
 * together, as they do in an action or in a joint crash.
 *
 * @throws SystemError if the system is invalid
 */
export function createWalkRecorder<S, M extends Envelope, E>(
  system: System<S, M, E>,
  seed = 1,
): (walkIndex: number, maxSteps: number) => (readonly WalkedStep<S, M, E>[])[] {
  const tables = new SystemTables({ ...system, properties: [], coverageGoals: [] });
  const walker = new Walker(tables, seed);
  return (walkIndex, maxSteps) => {
    walker.start(walkIndex);
    const steps: WalkedStep<S, M, E>[][] = [];
    while (steps.length < maxSteps) {
      const transitionIds = walker.step();
      if (!transitionIds) break;
      steps.push(
        transitionIds.map((id) => ({
          step: tables.tabulation.transitionOf(id).step,
          newMessages: tables.tabulation.newMessagesOf(id),
        })),
      );
    }
    return steps;
  };
}
