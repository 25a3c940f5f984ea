/** Clauses know the types of their facts. */
import { expect, test } from 'vitest';
import { topologyOf } from '../../spec/model/configuration.ts';
import { createPaxosFacts } from '../../spec/model/facts.ts';
import { clause } from '../../spec/shared/clause.ts';

const { chosen, inputs } = createPaxosFacts(topologyOf({}));
const validity = (proposals: { value: string }[], values: string[]) =>
  proposals.some(({ value }) => !values.includes(value)) ? 'stray' : undefined;

test('a clause compiles only if its parameters match the types and order of its facts', () => {
  expect(clause([chosen, inputs], validity)).toEqual({ facts: [chosen, inputs], check: validity });
  // @ts-expect-error swapped
  clause([inputs, chosen], validity);
  // @ts-expect-error one too few
  clause([chosen], validity);
  // @ts-expect-error an inferred value has no such field
  clause([chosen], (proposals) => proposals[0]?.vote);
});
