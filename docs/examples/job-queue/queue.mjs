export const queue = {
  name: 'job queue',
  initial: { nextId: 1, firstId: 1, jobs: {} },
  apply(state, command) {
    if (command.startsWith('add ')) {
      const id = state.nextId++;
      state.jobs[id] = { id, body: command.slice(4) };
      return { state, reply: String(id) };
    }
    if (command !== 'take') throw new Error('unknown command');
    const job = state.jobs[state.firstId] ?? null;
    if (job) delete state.jobs[state.firstId++];
    return { state, reply: JSON.stringify(job) };
  },
  query: ({ jobs }) => JSON.stringify(Object.values(jobs)),
};
