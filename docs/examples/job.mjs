import { protocol } from 'synod';

const { actor, eventually, system } = protocol();

const client = actor('client', {
  state: { hasSent: false },
  steps: {
    submit(self, send) {
      if (self.hasSent) return;
      self.hasSent = true;
      send('worker', { type: 'job' });
    },
  },
});

const worker = actor('worker', {
  state: { phase: 'starting' },
  steps: {
    start(self) {
      if (self.phase === 'starting') self.phase = 'ready';
    },
  },
  receive: {
    job(self) {
      if (self.phase === 'ready') self.phase = 'done';
    },
  },
});

export default system('job', {
  actors: [client, worker],
  fairness: { weak: ['submit', 'start'] },
  properties: [eventually('the job is done', [worker], (w) => w.phase === 'done')],
});
