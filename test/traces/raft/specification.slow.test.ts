/** Traces of the specification are accepted, and traces of its mutants are refused. */
import { expect, test } from 'vitest';
import { raftMutants } from '../../../spec/index.ts';
import { extensionsOf } from '../../../spec/raft/model/configuration.ts';
import { createRaftWalkRecorder } from '../../../src/traces/raft/walks.ts';
import { budget, everyNth } from '../../budget.ts';
import { systemOf } from '../checked.ts';
import { checkedRaft } from './checked.ts';

const configuration = { servers: 3, campaigns: 2, entries: 3, crashes: 1 };

// A leader that ignores a refusal only gets stuck, as if the message had been lost.
test.each([undefined, 'refusal-ignored'])('random walks are allowed, mutant: %s', (name) => {
  const { trace } = createRaftWalkRecorder(configuration, systemOf('raft', configuration, name), 3);
  for (let walk = 0; walk < budget({ ci: 4, night: 50 }); walk++) {
    const { refusal } = checkedRaft(trace(walk, 60));
    expect(refusal, `walk ${walk}`).toBeUndefined();
  }
});

// Random walks do not get as far as an old answer that counts: mistakes.slow.test.ts has that run.
const ofFigure2 = raftMutants.filter(
  ({ name, smallest }) =>
    extensionsOf(smallest).length === 0 && !['old-answers-counted', 'refusal-ignored'].includes(name),
);

test.each(
  everyNth(
    ofFigure2.map(({ name }) => name),
    4,
  ),
)('%s is refused', (name) => {
  const { trace } = createRaftWalkRecorder(configuration, systemOf('raft', configuration, name), 3);
  const isRefused = (walk: number) => checkedRaft(trace(walk, 60)).verdict === 'violated';
  expect(Array.from({ length: 400 }).some((_, walk) => isRefused(walk))).toBe(true);
});
