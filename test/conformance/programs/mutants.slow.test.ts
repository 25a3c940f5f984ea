import { expect, test } from 'vitest';
import { check, type Report } from '../../../model-check/index.ts';
import { demonstration, findMutant, type Mutant } from '../../../spec/mutants/index.ts';
import { atNight, testEach } from '../../budget.ts';
import { externalMutant } from './external.ts';

/** A crash, a write that is lost, a proposer, a learner: each in few states. The nightly tests have all of the gallery, in both kinds. */
const few = [
  ...atNight(['promise-not-durable', 'stateless'] as const),
  ['send-before-write', 'stateful'],
  ['own-value', 'stateless'],
  ...atNight(['learner-believes-one', 'stateful'] as const),
] as const;

/** Asked only of what is inside our roles, or only of other programs. */
const notOfBoth = ['only-grow', 'well-behaved', 'makes-progress'];

/** What of a report does not depend on where a role is played: the states, and what of messages was found. */
function comparable({ verdict, distinctStates, transitions, diameter, properties }: Report) {
  const ofMessages = properties.filter(({ name }) => !notOfBoth.includes(name));
  const found = ofMessages.map(({ name, length }) => [name, length]);
  return { verdict, distinctStates, transitions, diameter, found };
}

testEach(few)('%s, as a %s program, is what it is in process', async (name, kind) => {
  const mutant = findMutant(name) as Mutant;
  const report = await externalMutant(mutant, kind);
  expect(comparable(report)).toEqual(comparable(await check(demonstration(mutant))));
  expect(report.verdict).toBe('violated');
  expect(report.foreign?.flatMap(({ findings }) => findings)).toEqual([]);
});

test('a mutant that does not report its state is caught, by the same shortest run', async () => {
  const mutant = findMutant('accepts-lower') as Mutant;
  const length = ({ properties }: Report) => properties.find(({ name }) => name === 'agreement')?.length;
  const report = await externalMutant(mutant, 'history');
  expect(report.verdict).toBe('violated');
  expect(length(report)).toBe(length(await check(demonstration(mutant))));
});
