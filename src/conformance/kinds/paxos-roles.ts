/** Programs, or roles in this process, that play some roles of Paxos or Multi-Paxos. */
import { MultiPaxosConfiguration, PaxosConfiguration } from '../../../spec/index.ts';
import { uniqueBy, withoutUndefined } from '../../support/collections.ts';
import { type PortOptions, planPort, planRoles, withDefaultLearners } from '../paxos/port.ts';
import { replayRoles } from '../paxos/replay.ts';
import { createScenario, type PaxosPrograms } from '../paxos/scenario.ts';
import type { Setup } from '../paxos/setup/setup.ts';
import { type RoleCommands, withStartedRoles } from '../paxos/startup.ts';
import { createPaxosPart } from '../paxos/suite.ts';
import { listRunProperties } from '../paxos/walks/report.ts';
import type { ProgramProperty, SearchedKind, WalkedKind } from '../programs/kind.ts';
import { withNestedChanges } from '../programs/nested-changes.ts';
import { withRemarks } from '../programs/plan/scope.ts';
import type { ExternalRoleName } from '../programs/protocol.ts';
import { describeSkipped, withoutSkipped } from '../programs/skipped.ts';
import { withPrograms } from '../programs/system.ts';
import { walkPrograms } from '../programs/walks.ts';
import { WELL_BEHAVED } from '../programs/well-behaved.ts';

export { ROLES_BY_SYSTEM, refuseBuiltInBounds, withDefaultLearners } from '../paxos/port.ts';
export { optionNameOf, type RoleCommands } from '../paxos/startup.ts';

export interface PaxosRoles
  extends Pick<PortOptions, 'system' | 'bounds'>,
    Pick<PaxosPrograms, 'commands' | 'sampling'> {
  readonly isQuick?: boolean;
  /** Whether one program plays all these roles, so that each role is first checked by itself. */
  readonly isPort?: boolean;
}

export function searchPaxosRoles(subject: PaxosRoles): SearchedKind {
  const { system, bounds, commands, sampling = {}, isQuick = false, isPort } = subject;
  return {
    method: 'search',
    properties: listProperties(createSetup(subject), commands),
    plan({ options, callOptions, skipped, policy }) {
      const programs = { commands, callOptions, sampling, skipped, checkOptions: options };
      const portOptions = { system, bounds, isQuick, ...policy };
      if (isPort) return planPort(programs, portOptions);
      return { parts: [createPaxosPart(planRoles(commands, portOptions), programs)] };
    },
    replay: (...context) => replayRoles(subject, ...context),
  };
}

export function walkPaxosRoles(subject: PaxosRoles): WalkedKind {
  const { commands } = subject;
  const setup = createSetup(subject);
  return {
    method: 'walks',
    properties: listProperties(setup, commands, 'only a check without --random-walks tests it'),
    plan: ({ options, callOptions, skipped }) => ({
      walk: () =>
        withStartedRoles(setup, commands, callOptions, async (roles) => {
          const system = withoutSkipped(withPrograms(setup, roles), skipped);
          const isWalked = (name: string) =>
            system.properties.some((each) => each.name === name && !each.notApplicable);
          const properties = options.properties?.filter(isWalked);
          const report = await walkPrograms(system, roles, {
            ...options,
            ...withoutUndefined({ properties }),
          });
          const leftOut = [
            'progress, other configurations, and unusual rounds, values and names, because of --random-walks',
            ...describeSkipped(skipped),
          ];
          return { report: withRemarks(withNestedChanges(report), 'notChecked', leftOut), system };
        }),
    }),
    replay: (...context) => replayRoles(subject, ...context),
  };
}

function createSetup({ system, bounds, commands }: PaxosRoles): Setup {
  const schema = system === 'paxos' ? PaxosConfiguration : MultiPaxosConfiguration;
  return createScenario(schema.parse(withDefaultLearners(bounds, commands))).setup;
}

/** @param whyNotSampled the reason why the properties of the planned walks are not checked, if they are not */
function listProperties(setup: Setup, commands: RoleCommands, whyNotSampled?: string): ProgramProperty[] {
  const externalRoles = Object.keys(commands) as ExternalRoleName[];
  const searched = setup.system.properties.map(({ name, kind, notApplicable, alwaysReachable }) => {
    const isInternal = externalRoles.some((role) => setup.internalProperties[role]?.includes(name));
    const needsGraph =
      alwaysReachable && 'the state graph of external programs is explored only within the bounds';
    return {
      name,
      kind,
      notApplicable: notApplicable ?? (isInternal ? 'it reads the internal state of a program' : needsGraph),
    };
  });
  const sampled = listRunProperties(setup.system.name === 'multi-paxos').map((property) => ({
    ...property,
    notApplicable: whyNotSampled,
  }));
  const all = [{ ...WELL_BEHAVED, notApplicable: undefined }, ...sampled, ...searched];
  return uniqueBy(
    [...all.filter(({ notApplicable }) => !notApplicable), ...searched, ...sampled],
    ({ name }) => name,
  );
}
