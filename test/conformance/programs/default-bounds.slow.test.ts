/** Each harmful mutant of the gallery, as another program, is caught without options for the bounds. */

import { expect, test } from 'vitest';
import { PaxosConfiguration } from '../../../spec/index.ts';
import { mutants } from '../../../spec/mutants/index.ts';
import { listMutatedRoles } from '../../../src/conformance/paxos/known-mistakes.ts';
import { planCheck } from '../../../src/conformance/paxos/plan.ts';
import { budget } from '../../budget.ts';
import { checkPlan } from '../parts.ts';
import { ours } from './external.ts';

// Skip mutants that change only the quorums: the checker defines the quorums, not the program.
const harmful = mutants.filter(({ harmless, roles }) => harmless === undefined && roles);

/** Each mutant takes seconds. The one that CI runs needs a crash, so only the bounds of known mistakes expose it. */
const cases = budget({ ci: harmful.filter(({ name }) => name === 'promise-not-durable'), night: harmful });

test.each(cases)('the default bounds catch $name', async (mutant) => {
  const configuration = PaxosConfiguration.parse({ learners: 1 });
  const program = ours(mutant.name, 'stateless', configuration);
  const commands = Object.fromEntries(listMutatedRoles(mutant).map((role) => [role, program]));
  const { report } = await checkPlan(planCheck(configuration, commands), {
    commands,
    callOptions: { timeout: 60, maxDeliveries: 4 },
    checkOptions: {},
  });
  expect(report.verdict).toBe('violated');
});
