import { expect, test } from 'vitest';
import { check, type Report } from '../../../model-check/index.ts';
import { demonstration, findMutant, type Mutant } from '../../../spec/mutants/index.ts';
import { externalMutant } from './external.ts';

/**
 * Small mutants that cover a crash, a lost write, a proposer and a learner. In the long suite,
 * gallery.slow.test.ts runs every mutant as both kinds of program.
 */
const few = [
  ['promise-not-durable', 'stateless'],
  ['send-before-write', 'stateful'],
  ['own-value', 'stateless'],
  ['learner-believes-one', 'stateful'],
] as const;

/** Properties that apply only to built-in roles or only to external programs. */
const notOfBoth = ['only-grow', 'well-behaved'];

/** The parts of a report that are the same for a built-in role and for an external program. */
function comparable({ verdict, distinctStates, transitions, diameter, properties }: Report) {
  const ofMessages = properties.filter(({ name }) => !notOfBoth.includes(name));
  const found = ofMessages.map(({ name, length }) => [name, length]);
  return { verdict, distinctStates, transitions, diameter, found };
}

test.each(few)('%s gives the same result as a %s program and in process', async (name, kind) => {
  const mutant = findMutant(name) as Mutant;
  const report = await externalMutant(mutant, kind);
  expect(comparable(report)).toEqual(comparable(await check(demonstration(mutant))));
  expect(report.verdict).toBe('violated');
  expect(report.foreign?.flatMap(({ findings }) => findings)).toEqual([]);
});

test('a mutant that does not report its state is caught by an equally short run', async () => {
  const mutant = findMutant('accepts-lower') as Mutant;
  const length = ({ properties }: Report) => properties.find(({ name }) => name === 'agreement')?.length;
  const report = await externalMutant(mutant, 'history');
  expect(report.verdict).toBe('violated');
  expect(length(report)).toBe(length(await check(demonstration(mutant))));
});
