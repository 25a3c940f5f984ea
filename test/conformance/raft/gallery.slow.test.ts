/** The default bounds, wrong answers and vectors, against the gallery of broken servers. */
import { beforeAll, describe, expect, test } from 'vitest';
import { RaftConfiguration } from '../../../spec/raft/model/configuration.ts';
import { withRules } from '../../../spec/raft/mutants/mutant.ts';
import { backUp } from '../../../spec/raft/replication.ts';
import { server } from '../../../spec/raft/server.ts';
import { findRuleViolation } from '../../../src/conformance/raft/rules.ts';
import {
  createScenario,
  DEFAULT_SCENARIOS,
  QUICK_SCENARIOS,
} from '../../../src/conformance/raft/scenarios.ts';
import { RaftVector } from '../../../src/conformance/raft/vector-format.ts';
import { generateRaftVectors } from '../../../src/conformance/raft/vectors.ts';
import { budget, everyNth } from '../../budget.ts';
import { firstFailure, passes, stepsOf, stuck, unsafe } from './in-process.ts';

test('the built-in server holds', async () => {
  const scenarios = budget({ ci: QUICK_SCENARIOS, night: DEFAULT_SCENARIOS });
  expect(await firstFailure(server, scenarios)).toBeUndefined();
});

// old-answers-counted needs five servers and three terms, so only the vectors catch it.
const withinBounds = unsafe.filter(({ name }) => name !== 'old-answers-counted');

test.each(everyNth(withinBounds, 24))(
  '$name is caught, with a vector that only it fails',
  async ({ server: mutant }) => {
    const report = await firstFailure(mutant);
    expect(report?.verdict).toBe('violated');
    const answers = report?.guiltyAnswers?.answers ?? [];
    expect(answers).not.toEqual([]);
    for (const answer of answers) {
      const vector = RaftVector.parse(answer.vector);
      expect([passes(mutant, vector), passes(server, vector)], answer.text).toEqual([false, true]);
    }
  },
);

test.each(everyNth(stuck, 24))('$name does not hold', async ({ server: mutant }) => {
  const scenarios = budget({
    ci: [createScenario({ campaigns: [1, 1, 0], entries: 2 })],
    night: DEFAULT_SCENARIOS,
  });
  expect(await firstFailure(mutant, scenarios)).toBeDefined();
});

test('a leader that backs up with empty appends reaches a follower with an empty log', async () => {
  expect(await firstFailure(server, [createScenario({ campaigns: [1, 1, 0], entries: 2 })])).toBeUndefined();
});

test('a leader that never retries is reported as incomplete', async () => {
  const mutant = withRules({
    'back-up': (context, state, event) => backUp(context, state, event) && { state, send: [] },
  });
  expect(await firstFailure(mutant, [createScenario({ campaigns: [1, 1, 0], entries: 2 })])).toMatchObject({
    verdict: 'incomplete',
    stopped: expect.stringContaining('"caught-up"'),
  });
});

describe('vectors', () => {
  const vectors: RaftVector[] = [];
  beforeAll(async () => {
    const allBounds = budget<object[]>({
      ci: [{ campaigns: [1, 1, 0], entries: 1 }],
      night: [{ campaigns: [1, 1, 0], entries: 2, crashes: 1 }, { campaigns: [2, 1, 0] }],
    });
    for (const bounds of allBounds)
      vectors.push(...[...(await generateRaftVectors(RaftConfiguration.parse(bounds))).values()].flat());
  });

  test('the built-in server passes all vectors, and none of its responses is judged wrong', () => {
    for (const vector of vectors) {
      expect(passes(server, RaftVector.parse(vector))).toBe(true);
      const steps = stepsOf(server, vector);
      expect(steps.flatMap((_, at) => findRuleViolation(steps.slice(0, at + 1), 3) ?? [])).toEqual([]);
    }
  });

  test.each(everyNth(unsafe, 24))('$name fails at least one vector', ({ server: mutant }) => {
    expect(vectors.some((vector) => !passes(mutant, vector))).toBe(true);
  });
});
