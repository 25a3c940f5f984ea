import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { MultiPaxosConfiguration } from '../../../spec/multi-paxos/model/configuration.ts';
import { multiPaxos } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { logMutants } from '../../../spec/multi-paxos/mutants/index.ts';
import { findMutant } from '../../../src/systems/registry.ts';
import { everyNth } from '../../budget.ts';

test('two replicas that skip gaps violate prefix, no-gap, in-order and same-replies', async () => {
  const system = findMutant('multi-paxos', 'gap-applied')?.build({ acceptors: 1, leaders: 1, replicas: 2 });
  if (!system) throw new Error('no mutant gap-applied');
  const { properties } = await check(system, { enough: () => false });
  const found = properties.flatMap(({ name, length }) => (length === undefined ? [] : [[name, length]]));
  expect(Object.fromEntries(found)).toEqual({ prefix: 9, 'no-gap': 7, 'in-order': 9, 'same-replies': 10 });
});

const caught = logMutants.filter(({ harmless }) => harmless === undefined);
const bounds = new Set(caught.map(({ smallest }) => JSON.stringify(MultiPaxosConfiguration.parse(smallest))));
test.each(everyNth([...bounds], 8))(
  'the correct rules hold in a configuration that catches a mutant: %s',
  async (text) => {
    // Bounds that are just large enough for one mutant often leave a goal unreached, which `check` calls incomplete.
    expect((await searchSystem(multiPaxos(JSON.parse(text)))).verdict).toBe('holds');
  },
);
