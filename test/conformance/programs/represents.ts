/** Checks programs that represent ballots, values or names in a way of their own. */
import type { Report } from '../../../model-check/index.ts';
import { MultiPaxosConfiguration, PaxosConfiguration } from '../../../spec/index.ts';
import type { Scenario } from '../../../src/conformance/paxos/scenario.ts';
import { createLogSetup, createPaxosSetup } from '../../../src/conformance/paxos/setup/setup.ts';
import { checkPlan } from '../../../src/conformance/paxos/suite.ts';
import type { BuiltInRoleName } from '../../../src/conformance/programs/protocol.ts';

function scenarioOf(role: BuiltInRoleName, bounds: object): Scenario {
  if (role === 'acceptor' || role === 'proposer' || role === 'learner') {
    const configuration = PaxosConfiguration.parse({ learners: role === 'learner' ? 1 : 0, ...bounds });
    return { configuration, setup: createPaxosSetup(configuration) };
  }
  const replicas = role === 'replica' ? 1 : 0;
  const configuration = MultiPaxosConfiguration.parse({ slots: 1, replicas, ...bounds });
  return { configuration, setup: createLogSetup(configuration) };
}

/** The report of a program in one role, in small bounds. */
export async function reportOn(role: BuiltInRoleName, command: string, bounds: object = {}): Promise<Report> {
  const callOptions = { timeout: 60, maxDeliveries: 4 };
  const programs = { commands: { [role]: command }, callOptions, checkOptions: {} };
  return (await checkPlan({ main: scenarioOf(role, bounds), further: [], leftOut: [] }, programs)).report;
}

/** The command line of represents.mjs with a mistake. */
export const mistaken = (mistake: string) => `node test/conformance/programs/represents.mjs ${mistake}`;

/** What is found of it: the property that is violated, or the verdict. */
export const found = ({ verdict, counterexample }: Report) => counterexample?.property ?? verdict;
