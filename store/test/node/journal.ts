import type { Machine } from '../../src/node/index.ts';

interface Journal {
  readonly lines: readonly string[];
}

/** Keeps its commands, and replies with the position of each. */
export const journal: Machine<Journal> = {
  initial: { lines: [] },
  apply({ lines }, command) {
    if (command === 'bad') throw new Error('a bad command');
    return { state: { lines: [...lines, command] }, reply: `${lines.length}` };
  },
  query: ({ lines }) => lines.join(),
};
