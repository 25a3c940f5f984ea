export const queue = {
  name: 'job queue',
  initial: { nextId: 1, jobs: [] },
  apply(state, command) {
    const { nextId, jobs } = state;
    if (command.startsWith('add ')) {
      const job = { id: nextId, body: command.slice(4) };
      return { state: { nextId: nextId + 1, jobs: [...jobs, job] }, reply: String(job.id) };
    }
    if (command === 'take')
      return { state: { nextId, jobs: jobs.slice(1) }, reply: JSON.stringify(jobs[0] ?? null) };
    return { state, reply: 'unknown command' };
  },
  query: ({ jobs }) => JSON.stringify(jobs),
};
