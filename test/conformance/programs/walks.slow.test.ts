import { expect, test } from 'vitest';
import { PaxosConfiguration } from '../../../spec/index.ts';
import { createScenario } from '../../../src/conformance/paxos/scenario.ts';
import { withStartedRoles } from '../../../src/conformance/paxos/startup.ts';
import { DEFAULT_CALL_LIMITS } from '../../../src/conformance/programs/limits.ts';
import { withPrograms } from '../../../src/conformance/programs/system.ts';
import { walkPrograms } from '../../../src/conformance/programs/walks.ts';
import { relayCommand } from '../../check/faulty-systems.ts';

const WRONG_ACCEPTOR =
  "node test/conformance/programs/misbehaving.mjs stateless 'stale prepare lowers the promise'";

test('an interrupt keeps the violation of a program whose calls cannot be repeated', async () => {
  const { setup } = createScenario(PaxosConfiguration.parse({ acceptors: 3 }));
  const acceptor = `${relayCommand({ program: 'unrepeatable' })} ${WRONG_ACCEPTOR}`;
  const interrupt = new AbortController();
  const report = await withStartedRoles(setup, { acceptor }, DEFAULT_CALL_LIMITS, (roles) =>
    walkPrograms(withPrograms(setup, roles), roles, {
      walks: 100_000_000,
      properties: ['agreement'],
      signal: interrupt.signal,
      onProgress: ({ violated }) => violated.length > 0 && interrupt.abort(),
    }),
  );
  expect(report).toMatchObject({
    counterexample: { property: 'agreement' },
    namedWarnings: [
      { name: 'unrepeated-walk', text: expect.stringContaining('timers or retries of its own') },
    ],
  });
});
