import type { StateMachine } from '../state-machine.ts';

/**
 * The read operation: it returns the machine's state and changes nothing. It serves as a command or as a
 * query.
 */
export const READ = '?';

/**
 * The state machine that the checker replicates. Its state is the string of all applied writes, one letter
 * each, and it replies with the whole string. So no two orders of operations look the same to a client. It is
 * unrelated to the store's journal on disk.
 */
export const journal: StateMachine<string> = {
  initial: '',
  apply(state, operation) {
    const after = operation === READ ? state : `${state}${operation}`;
    return { state: after, reply: after };
  },
  query: (state) => `${state}`,
};
