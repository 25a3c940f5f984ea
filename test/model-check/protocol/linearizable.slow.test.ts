/** `linearizable` against a search that tries all orders of each reachable history. */

import { expect, test } from 'vitest';
import type { SequentialModel } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { budget } from '../../budget.ts';
import type { Any } from '../untyped.ts';
import { action, actor, createPicker, expectReplay, linearizable, range, system, view } from './helpers.ts';

/** The input 0 is a read, and any other input writes that number. */
const READ = 0;
const register: SequentialModel<{ value: number }, number> = {
  state: { value: 0 },
  apply(self, input) {
    if (input === READ) return self.value;
    self.value = input;
    return null;
  },
};

const CLIENT = { operations: [], position: 0, result: null };
const STORE = { cells: [0, 0], delayed: 0 };
const isOpen = ({ output, isAborted }: Any) => output === undefined && !isAborted;

type Client = { script: number[]; reads: number[]; writes: number[]; abort: string };
type Steps = Record<string, (self: Any, store: Any) => void>;

/**
 * Returns the steps of a client. An operation visits some of the store's cells, one in each step. `abort` says
 * whether a write may give up, and whether it may still take effect afterwards.
 */
function createSteps({ script, reads, writes, abort }: Client): Steps {
  const openOf = ({ operations }: Any) => operations.find(isOpen);
  const reset = (self: Any) => Object.assign(self, { position: 0, result: null });
  return {
    start(self) {
      const input = script[self.operations.length];
      if (!openOf(self) && input !== undefined) self.operations.push({ input });
    },
    work(self, store) {
      const operation = openOf(self);
      if (!operation) return;
      const cell = (operation.input === READ ? reads : writes)[self.position++];
      if (cell === undefined) {
        operation.output = self.result;
        reset(self);
      } else if (operation.input === READ) self.result = store.cells[cell];
      else store.cells[cell] = operation.input;
    },
    abort(self, store) {
      const operation = openOf(self);
      if (abort === 'never' || !operation || operation.input === READ) return;
      if (abort === 'late' && self.position === 0) store.delayed = operation.input;
      operation.isAborted = true;
      reset(self);
    },
    flush(_, store) {
      if (store.delayed !== 0) Object.assign(store, { cells: [store.delayed, store.delayed], delayed: 0 });
    },
  };
}

function createSystem(stepsByClient: Steps[]) {
  const store = actor('store', { state: STORE });
  const clients = stepsByClient.map((_, index) => actor(`client ${index}`, { state: CLIENT }));
  const actions = stepsByClient.flatMap((steps, index) =>
    Object.entries(steps).map(([name, step]) => action(name, [clients[index]!, store], step)),
  );
  const histories = clients.map((client) => view(client, ({ operations }) => operations));
  const properties = [linearizable('linearizable', histories, register)];
  return system('register', { actors: [store, ...clients], actions, properties });
}

/** Returns whether the operations have a valid order. An operation without an output may be left out. */
function hasValidOrder(operations: Any[], value: number): boolean {
  if (operations.length === 0) return true;
  return operations.some(({ input, output, follows }, index) => {
    const rest = operations.toSpliced(index, 1);
    if (output === undefined && hasValidOrder(rest, value)) return true;
    if (rest.some(({ id }) => follows.includes(id))) return false;
    if (input === READ && output !== value) return false;
    return hasValidOrder(rest, input === READ ? value : input);
  });
}

const listOperations = ({
  clients,
  follows,
}: {
  clients: { operations: Any[] }[];
  follows: Record<string, string[]>;
}) =>
  clients.flatMap(({ operations }, client) =>
    operations.map((operation, index) => {
      const id = `${client}.${index}`;
      return { ...operation, id, follows: follows[id] };
    }),
  );

/** Returns the length of the shortest run whose history has no valid order, or undefined if there is none. */
function findShortestViolation(stepsByClient: Steps[]) {
  // `follows` holds, for each operation, the operations that had ended when it started.
  const depths = new Map([[JSON.stringify({ clients: [CLIENT, CLIENT], store: STORE, follows: {} }), 0]]);
  for (const [text, depth] of depths) {
    const operations = listOperations(JSON.parse(text));
    if (!hasValidOrder(operations, 0)) return depth;
    const ended = operations.filter((operation) => !isOpen(operation)).map(({ id }) => id);
    for (const [client, steps] of stepsByClient.entries())
      for (const step of Object.values(steps)) {
        const next = JSON.parse(text);
        step(next.clients[client], next.store);
        next.follows = Object.fromEntries(
          listOperations(next).map(({ id, follows = ended }) => [id, follows]),
        );
        const key = JSON.stringify(next);
        if (!depths.has(key)) depths.set(key, depth + 1);
      }
  }
  return undefined;
}

test('verdicts and lengths equal those of trying all orders', async () => {
  const verdicts = new Set();
  for (const seed of range(budget({ ci: 24, night: 300 }))) {
    const pick = createPicker(seed);
    const hasOneCell = seed % 2 === 0;
    const scripts = [pick([[1, READ], [1, 2], [1]]), pick([[READ, READ], [3, READ], [READ]])];
    const stepsByClient = scripts.map((script) =>
      createSteps({
        script,
        reads: hasOneCell ? [0] : pick([[0], [1], [1, 0]]),
        writes: hasOneCell ? [0] : pick([[0], [0, 1], [1, 0]]),
        abort: pick(['never', 'cleanly', 'late']),
      }),
    );
    const design = createSystem(stepsByClient);
    const report = await searchSystem(design);
    expect(report.counterexample?.length, `seed ${seed}`).toBe(findShortestViolation(stepsByClient));
    if (report.counterexample) expectReplay(design, report);
    verdicts.add(report.verdict);
  }
  expect([...verdicts].sort()).toEqual(['holds', 'violated']);
});

test.each([
  ['cleanly', 'holds'],
  ['late', 'violated'],
])('a write that is aborted %s: %s', async (abort, verdict) => {
  const steps = createSteps({ script: [1, READ, READ], reads: [0], writes: [0], abort });
  expect((await searchSystem(createSystem([steps]))).verdict).toBe(verdict);
});

test('a client that rewrites its history is refused', async () => {
  const { start } = createSteps({ script: [1], reads: [], writes: [], abort: 'never' });
  const forget = (self: Any) => (self.operations = []);
  await expect(searchSystem(createSystem([{ start: start!, forget }]))).rejects.toThrow(
    'removes or rewrites its operation',
  );
});
