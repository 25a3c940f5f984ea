/** Suggests `--reduce` to a user who is waiting for a search without it. */
import { canReduce } from '../../model-check/internal.ts';
import type { AnySystem } from '../systems/registry.ts';
import type { RunOptions } from './run-options.ts';

const SUGGEST_AFTER_SECONDS = 10;

/**
 * Creates a function that is called with the duration of a search so far, and returns the suggestion at most once,
 * however many searches a command runs.
 */
export function createReduceSuggester() {
  let hasSuggested = false;
  return (system: AnySystem, run: RunOptions, seconds: number): string | undefined => {
    if (hasSuggested || seconds < SUGGEST_AFTER_SECONDS || run.reduce || run.quiet) return undefined;
    if (run.checkpoint !== undefined || run.resume !== undefined) return undefined;
    if (!canReduce(system, run.property, /* mayAddSymmetry */ run.symmetry === undefined)) return undefined;
    hasSuggested = true;
    return 'hint: --reduce gives the same verdict, often from far fewer states';
  };
}
