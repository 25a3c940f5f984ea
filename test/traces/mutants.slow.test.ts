import { describe, expect, test } from 'vitest';
import { findMutant } from '../../spec/mutants/index.ts';
import { createTraceRecorder } from '../../src/traces/walks.ts';
import { checked, systemOf } from './checked.ts';

/** Single-decree mutants that misbehave in what they send or remember, and in which words their traces are refused. */
const MUTANTS: readonly (readonly [string, string | RegExp])[] = [
  ['promise-not-durable', /it reports promised: none.*promised: [12]\.p[12]/s],
  ['accepted-not-durable', /it reports accepted: none.*accepted: \([12]\.p[12], v[12]\)/s],
  ['ballot-reused', /it reports ballot: none.*ballot: [12]\.p[12]/s],
  ['own-value', /it sends accept \(.*: it sends at most accept \(/s],
  ['promise-counted-twice', /it sends accept \(.*: it sends nothing/s],
  ['half-is-a-quorum', /it sends accept \(.*: it sends nothing/s],
  ['accepts-lower', /it sends accepted \(.*: it sends (nothing|at most nack)/s],
  ['promises-again', /it sends promise .*: it sends nothing/s],
  ['old-promises-counted', /it sends accept \(.*: it sends nothing/s],
  ['learner-believes-one', /it sends decision v[12].*: it sends nothing/s],
  ['shared-ballots', /it sends prepare.*: it sends at most prepare/s],
];

describe('traces of mutants', () => {
  test.each(MUTANTS)('%s is refused with the expected reason', (name, words) => {
    // Random walks crash early, so lost durable state shows only in a small system with many crashes.
    const one = name.endsWith('not-durable');
    const learning = { learners: 2, learning: 'distinguished' };
    const bounds = { acceptors: name === 'half-is-a-quorum' ? 4 : 3, ballots: 2, crashes: 2, ...learning };
    const configuration = { proposers: 2, ...(one ? { acceptors: 1, crashes: 9 } : bounds) };
    expect(findMutant(name), name).toBeDefined();
    const { header, trace } = createTraceRecorder(
      'paxos',
      configuration,
      systemOf('paxos', configuration, name),
      3,
    );
    const refusals = Array.from({ length: 25 }, (_, walk) => checked(header, trace(walk, 100))).filter(
      ({ verdict }) => verdict === 'violated',
    );
    const reasons = refusals.map(({ refusal }) => `${refusal?.because}; ${refusal?.allowed.join('; ')}`);
    expect(
      reasons.find((each) => (typeof words === 'string' ? each.includes(words) : words.test(each))),
      reasons.slice(0, 5).join('\n'),
    ).toBeDefined();
  });

  test('two chosen values are reported even after the first refused line', () => {
    const configuration = { acceptors: 1, proposers: 2, learners: 1 };
    const { header, trace } = createTraceRecorder(
      'paxos',
      configuration,
      systemOf('paxos', configuration, 'own-value'),
      3,
    );
    const reports = Array.from({ length: 40 }, (_, walk) => checked(header, trace(walk, 30)));
    const contradicted = reports.find(({ contradictions }) => contradictions.length > 0);
    expect(contradicted?.verdict).toBe('violated');
    expect(contradicted?.contradictions[0]).toMatchObject({
      property: 'agreement',
      facts: expect.stringMatching(/\(1\.p1, v1\) and \(1\.p2, v2\) are both chosen|two values are learned/),
    });
    expect(contradicted?.contradictions[0]?.line).toBeGreaterThan(contradicted?.refusal?.line ?? 99);
  });

  test('a leader that skips phase 1 and a replica that trusts one vote are refused', () => {
    const configuration = {
      acceptors: 3,
      leaders: 2,
      replicas: 2,
      slots: 2,
      ballots: 2,
      crashes: 1,
      snapshots: true,
      learning: 'distinguished',
    };
    for (const name of ['phase-1-skipped', 'believes-one']) {
      const { header, trace } = createTraceRecorder(
        'multi-paxos',
        configuration,
        systemOf('multi-paxos', configuration, name),
        3,
      );
      let refused: ReturnType<typeof checked> | undefined;
      for (let walk = 0; walk < 40 && refused?.verdict !== 'violated'; walk++)
        refused = checked(header, trace(walk, 100));
      expect(refused?.refusal?.because, name).toMatch(/^it (sends|says)|has not sent/);
    }
  });
});
