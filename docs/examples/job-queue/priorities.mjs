import { queue } from './queue.mjs';

export const queueWithPriorities = {
  ...queue,
  apply(state, command) {
    if (command === 'use priorities') {
      state.hasPriorities = true;
      for (const job of Object.values(state.jobs)) job.priority ??= 0;
      return { state, reply: 'ok' };
    }
    const result = queue.apply(state, command);
    if (state.hasPriorities && command.startsWith('add ')) state.jobs[result.reply].priority = 0;
    return result;
  },
};
