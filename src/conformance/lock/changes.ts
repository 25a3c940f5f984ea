import { BreadthFirstQueue } from '../../runs/breadth-first.ts';
import type { ExternalAnswer, Input, LocalState } from '../programs/local-state.ts';
import { showPath } from '../programs/show.ts';

/** Answers with the same words count as the same. */
export interface Wording {
  input(input: Input): string;
  /** Continues "it ...". */
  answer(answer: ExternalAnswer): string;
}

/** Pairs of local states compared at most. */
const MOST_PAIRS = 20_000;

/**
 * Describes the differences between the messages of a program as it was and as it is after the same inputs, as far as both are known:
 * each difference once, after a shortest path.
 */
export function changes(before: LocalState, after: LocalState, wording: Wording): string[] {
  const found = new Map<string, string>();
  const start = { before, after, path: [] as string[] };
  const queue = new BreadthFirstQueue(start, (pair) => [pair.before.state, pair.after.state], MOST_PAIRS);
  for (const pair of queue) {
    for (const [key, { input, result: then }] of pair.before.transitions) {
      const now = pair.after.transitions.get(key)?.result;
      if (then.kind !== 'answer' || !now || now.kind === 'unexplored') continue;
      const shown = wording.input(input);
      const sent = now.kind === 'answer' ? wording.answer(now.answer) : `fails: ${now.finding.text}`;
      const sentThen = wording.answer(then.answer);
      const difference = `${shown}: ${sent}, ${sentThen}`;
      if (sent !== sentThen && !found.has(difference))
        found.set(difference, `${showPath(pair.path)}, given ${shown}, it ${sent}; before, it ${sentThen}`);
      if (now.kind === 'answer') queue.add({ before: then.to, after: now.to, path: [...pair.path, shown] });
    }
  }
  return [...found.values()];
}
