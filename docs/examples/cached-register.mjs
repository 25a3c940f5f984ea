// A read may come from a stale cache, so the register is not linearizable. Each operation starts and ends in one step.
import { protocol } from 'synod';

const { action, actor, linearizable, system, view } = protocol();

const store = actor('store', { state: { value: 0, cached: 0 } });
const writer = actor('writer', { state: { operations: [] } });
const reader = actor('reader', { state: { operations: [] } });

const write = action('write', [writer, store], (self, shared) => {
  if (self.operations.length > 0) return;
  shared.value = 1;
  self.operations.push({ input: { write: 1 }, output: 'ok' });
});
const refresh = action('refresh', [store], (self) => {
  self.cached = self.value;
});
const read = action('read', [reader, store], (self, shared) => {
  if (self.operations.length === 0) self.operations.push({ input: 'read', output: shared.cached });
});

const clients = [writer, reader].map((client) => view(client, ({ operations }) => operations));

export default system('cached register', {
  actors: [store, writer, reader],
  actions: [write, refresh, read],
  properties: [
    linearizable('behaves like one register', clients, {
      state: { value: 0 },
      // Performs one operation, and returns its output.
      apply(self, input) {
        if (input === 'read') return self.value;
        self.value = input.write;
        return 'ok';
      },
    }),
  ],
});
