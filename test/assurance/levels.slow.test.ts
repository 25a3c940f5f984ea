/** From the shipped roles up to consensus: each level does only what the next allows. */
import { describe, expect, test } from 'vitest';
import { refines } from '../../model-check/index.ts';
import { AbstractConfiguration } from '../../spec/abstract/bounds.ts';
import { consensus, lamportPaxos, PaxosConfiguration, paxos, topologyOf, voting } from '../../spec/index.ts';
import { demonstration, findMutant } from '../../spec/mutants/index.ts';
import {
  lamportPaxosAsVoting,
  rolesAsLamportPaxos,
  votingAsConsensus,
} from '../../spec/verification/bounded/mappings.ts';
import type { AnySystem } from '../model-check/untyped.ts';

const bounds = AbstractConfiguration.parse({ acceptors: 3, values: 2, ballots: 2 });

function asLamportPaxos(given: unknown, system: AnySystem) {
  const configuration = PaxosConfiguration.parse(given);
  const topology = topologyOf(configuration);
  const values = new Set(Object.values(topology.values)).size;
  const level = lamportPaxos({
    acceptors: topology.acceptors.length,
    ballots: topology.ballots.length,
    values,
  });
  return refines(system, level, rolesAsLamportPaxos(topology));
}

test.each<[object, number]>([
  [{ acceptors: 3, proposers: 2, ballots: 1 }, 2905],
  [{ acceptors: 2, proposers: 2, ballots: 1, crashes: 1 }, 546],
])('the roles refine Lamport’s Paxos: %o', (configuration, distinctStates) => {
  const found = asLamportPaxos(configuration, paxos(configuration));
  expect(found).toMatchObject({ verdict: 'holds', distinctStates });
});

test('Lamport’s Paxos refines voting', () => {
  const found = refines(lamportPaxos(bounds), voting(bounds), lamportPaxosAsVoting(bounds));
  expect(found).toMatchObject({ verdict: 'holds', distinctStates: 3921 });
});

test('voting refines consensus', () => {
  const found = refines(voting(bounds), consensus({ values: 2 }), votingAsConsensus(bounds));
  expect(found).toMatchObject({ verdict: 'holds', distinctStates: 599 });
});

describe('mutants', () => {
  const found = (name: string) => {
    const mutant = findMutant(name)!;
    return asLamportPaxos(mutant.smallest, demonstration(mutant)).counterexample?.at(-1)?.rule;
  };

  test.each([
    ['own-value', '2a'],
    ['accepts-lower', '2b'],
    ['promise-not-durable', 'crash'],
    ['half-is-a-quorum', '2a'],
    ['shared-ballots', '2a'],
    ['old-promises-counted', '2a'],
  ])('%s takes a step that Lamport’s Paxos does not allow', (name, rule) => expect(found(name)).toBe(rule));

  test('a harmless mutant can break the refinement: Lamport’s acceptor never repeats a promise', () =>
    expect(found('promises-again')).toBe('1b'));

  test.each(['refusal-forgotten', 'learner-believes-one'])('%s still refines Lamport’s Paxos', (name) =>
    expect(found(name)).toBeUndefined(),
  );
});
