/**
 * Gives the verdict on a history that a user has recorded. A linearizable history (check.ts) holds only if some
 * reply is evidence about the store, and a violation counts only if no likely initial value explains it.
 */
import { checkIncrementally } from './check.ts';
import type { HistoryCommand, HistoryReport, Operation } from './format.ts';
import type { Operations } from './operations.ts';
import type { Budget } from './search.ts';
import { listReadValues } from './values.ts';

/** A report, and the history with the initial values that the report assumes. */
export interface Judgement {
  readonly report: HistoryReport;
  readonly history: Operations;
}

/** Yields periodically, like `checkIncrementally`. */
export function* judgeHistory(history: Operations, budget: Budget): Generator<void, Judgement> {
  const report = yield* checkIncrementally(history, budget);
  const { violation } = report;
  if (!violation) {
    if (history.operations.some(dependsOnState)) return { report, history };
    return { report: { ...report, verdict: 'incomplete', vacuous: true }, history };
  }

  const { guessed = [] } = history;
  const violatedKeys = new Set(violation.keys);
  if (!guessed.some(([key]) => violatedKeys.has(key))) return { report, history };

  const withGuesses = { ...history, initial: guessed };
  const second = yield* checkIncrementally(withGuesses, budget);
  // If the history is wrong either way, the later violation is the one that does not depend on the guesses.
  if (second.violation && second.violation.line <= violation.line) return { report, history };
  const verdict = second.violation ? 'violated' : 'incomplete';
  return { report: { ...second, verdict, guessed: true }, history: withGuesses };
}

/** Returns whether an operation got a reply that a store without any state could not always give. */
function dependsOnState(operation: Operation): boolean {
  const { command, reply } = operation;
  if (reply === null) return false;
  if ('refused' in reply || listReadValues(operation).length > 0) return true;
  const parts: readonly HistoryCommand[] = command.op === 'all' ? command.operations : [command];
  return parts.some((part) => {
    if (part.op === 'set') return part.if !== undefined;
    if (part.op === 'delete' || part.op === 'increment') return !('done' in reply);
    return part.op === 'compare-and-set' || part.op === 'acquire' || part.op === 'release';
  });
}
