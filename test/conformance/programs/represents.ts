/** Checks programs that represent ballots, values or names in a way of their own. */

import type { Report } from '../../../model-check/index.ts';
import { MultiPaxosConfiguration, PaxosConfiguration } from '../../../spec/index.ts';
import { planCheck } from '../../../src/conformance/paxos/plan.ts';
import type { BuiltInRoleName } from '../../../src/conformance/programs/protocol.ts';
import { checkPlan } from '../parts.ts';

const configurationOf = (role: BuiltInRoleName, bounds: object) =>
  role === 'acceptor' || role === 'proposer' || role === 'learner'
    ? PaxosConfiguration.parse({ learners: role === 'learner' ? 1 : 0, ...bounds })
    : MultiPaxosConfiguration.parse({ slots: 1, replicas: role === 'replica' ? 1 : 0, ...bounds });

/** The report of a program in one role, with one small search and the random walks of `--quick`. */
export async function reportOn(role: BuiltInRoleName, command: string, bounds: object = {}): Promise<Report> {
  const programs = {
    commands: { [role]: command },
    callOptions: { timeout: 60, maxDeliveries: 4 },
    checkOptions: {},
  };
  return (
    await checkPlan(planCheck(configurationOf(role, bounds), programs.commands, { isQuick: true }), programs)
  ).report;
}

/** The command line of represents.mjs with a mistake. */
export const mistaken = (mistake: string) => `node test/conformance/programs/represents.mjs ${mistake}`;

/** What is found of it: the property that is violated, or the verdict. */
export const found = ({ verdict, counterexample }: Report) => counterexample?.property ?? verdict;
