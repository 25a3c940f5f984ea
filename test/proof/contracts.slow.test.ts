/** A contract is proved exactly of those small functions that satisfy it in Node. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { declareUnknowns } from '../../scripts/proof/script.ts';
import type { Contract } from '../../scripts/proof/translator/contracts.ts';
import { call } from '../../scripts/proof/translator/operators.ts';
import { Program } from '../../scripts/proof/translator/program.ts';
import { arrayOf, createArbitrary, INT } from '../../scripts/proof/translator/schemas.ts';
import { and, EXACT_PRELUDE } from '../../scripts/proof/translator/terms.ts';
import { asList, termOf, type Value } from '../../scripts/proof/translator/values.ts';
import { solve } from './solver.ts';

const int = (value: Value) => termOf(value, 'number');

/** From a start that is not negative, `bound` returns a number that is neither negative nor below an element. */
function describeBound({ paths }: Program): Contract {
  const isBound = (result: Value, numbers: Value) => ({
    'the result is a bound': and(
      `(>= ${int(result)} 0)`,
      paths.every(asList(numbers), (each) => `(<= ${int(each)} ${int(result)})`),
    ),
  });
  return {
    parameters: [arrayOf(INT), INT],
    result: INT,
    requires: (_numbers, start) => ({ 'the start is not negative': `(>= ${int(start)} 0)` }),
    ensures: isBound,
    loop: { accumulator: INT, holds: isBound },
  };
}

const LOOP = 'numbers.reduce((last, next) => Math.max(last, next), start)';
const RECURSION = 'numbers.some((each) => each > start) ? bound(numbers, start + 1) : start';

test.each([
  ['a loop', LOOP, 0, true],
  ['a recursion', RECURSION, 0, true],
  ['a call that breaks the precondition', LOOP, -1, false],
  ['a loop with a wrong start', LOOP.replace('start', 'start - 1'), 0, false],
  ['a loop with a wrong step', LOOP.replace('last, next),', '0, next),'), 0, false],
  ['a loop over too few elements', LOOP.replace('.reduce', '.slice(1).reduce'), 0, false],
  ['a wrong result after the loop', `${LOOP} - 1`, 0, false],
  ['a recursion that ends early', RECURSION.replace('> start', '> start + 1'), 0, false],
  ['a recursion that breaks the precondition', `start === 0 ? bound(numbers, -1) : ${LOOP}`, 0, false],
])('Z3 and Node agree about %s', async (_name, body, start, isRight) => {
  const source = `const bound = (numbers, start) => ${body}; const run = (numbers) => bound(numbers, ${start});`;
  const run = new Function(`${source} return run;`)();
  const inputs = await fc.sample(fc.array(fc.integer({ min: -3, max: 3 })), { numRuns: 100, seed: 1 });
  expect(inputs.every((numbers) => run(numbers) >= Math.max(0, ...numbers))).toBe(isRight);

  const program = new Program({
    read: () => `export ${source}`,
    hasExactSums: true,
    contracts: { file: 'this test', functions: { 'test.ts#bound': describeBound } },
  });
  const { paths } = program;
  paths.explore(() =>
    call(program.import('test.ts', 'run'), createArbitrary(paths, arrayOf(INT), 'numbers')),
  );
  const denial = `(assert (not ${and(...paths.goals.map(({ formula }) => formula))}))`;
  const { result } = await solve([EXACT_PRELUDE, declareUnknowns(paths, denial), denial].join('\n'), 'code');
  expect(result).toBe(isRight ? 'unsat' : 'sat');
});
