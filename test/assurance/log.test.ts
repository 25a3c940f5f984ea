/** Termination of the replicated log, with the shipped leader. */
import { describe, expect, test } from 'vitest';
import { endless, eventually } from '../../model-check/index.ts';
import { logTopologyOf, multiPaxos } from '../../spec/index.ts';
import { raiseRounds } from '../../spec/verification/bounded/duel.ts';
import { allSlotsAppliedPredicate } from '../../spec/verification/bounded/termination.ts';
import type { IsDue } from '../model-check/untyped.ts';

const goalOf = (bounds: Parameters<typeof multiPaxos>[0]) => allSlotsAppliedPredicate(logTopologyOf(bounds));

describe('a stable leader', () => {
  const bounds = { acceptors: 3, leaders: 1, replicas: 1, slots: 2, commands: 2 };
  const verdict = (isDue: IsDue) => eventually(multiPaxos(bounds), goalOf(bounds), isDue).verdict;

  test('decides each command', () => expect(verdict(() => true)).toBe('holds'));

  test('does not decide each command if its accept messages may be lost forever', () =>
    expect(verdict(({ event }) => event.message?.type !== 'accept')).toBe('violated'));
});

describe('an election', () => {
  const bounds = {
    acceptors: 1,
    leaders: 2,
    replicas: 1,
    slots: 1,
    commands: 1,
    ballots: [2, 1],
    nacks: true,
  };
  const run = (election: NonNullable<Parameters<typeof multiPaxos>[0]['election']>) => {
    const system = multiPaxos({ ...bounds, election });
    return endless(system, goalOf(bounds), raiseRounds);
  };

  test('can go on forever if timeouts fire while messages are in flight', () =>
    expect(run('asynchronous')?.cycle.map(({ rule }) => rule)).toContain('1a'));

  test('ends within these bounds if timeouts fire only when no message is in flight', () => {
    expect(run('timely')).toBeUndefined();
    const system = multiPaxos({ ...bounds, election: 'timely' });
    expect(eventually(system, goalOf(bounds), () => true).verdict).toBe('holds');
  });
});
