import { describe, test } from 'vitest';
import { logMutants } from '../../../spec/log/mutants/index.ts';
import { leading } from '../../../spec/log/mutants/leading.ts';
import { byTurns, expectAsInProcess, expectBrokenAlike, plays } from './log.ts';

/** One is about time-outs that a program cannot be asked for; the others have too many states for what this shows. */
const OTHERS = [
  'deposed-leader-stays',
  'read-confirmed-by-one',
  'read-nonce-reused',
  'read-confirmed-by-phase-1-quorum',
];

describe('our roles as other programs are those of Multi-Paxos', () => {
  test.each(byTurns(plays, 'stateful'))('$kind: $each', ({ kind, each: [roles, bounds] }) =>
    expectAsInProcess(kind, roles, bounds),
  );
});

describe('mutants break in as many steps as in process', () => {
  // What those of `leading` break is inside of a leader.
  const tested = logMutants.filter((mutant) => !OTHERS.includes(mutant.name) && !leading.includes(mutant));
  test.each(byTurns(tested, 'stateful'))('$kind: $each.name', ({ kind, each }) =>
    expectBrokenAlike(kind, each),
  );
});
