/** Programs that play whole Raft servers. See docs/your-own-raft.md. */

import type { Report, SimulationReport } from '../../../model-check/internal.ts';
import type { RaftConfiguration } from '../../../spec/raft/model/configuration.ts';
import { withoutUndefined } from '../../support/collections.ts';
import { isForSingleActor } from '../../systems/assignment.ts';
import type {
  ProgramKind,
  ProgramProperty,
  SampledKind,
  SearchedKind,
  WalkedKind,
} from '../programs/kind.ts';
import { warnOfNoRestart } from '../programs/no-restart.ts';
import { describeLeftOut, withRemarks } from '../programs/plan/scope.ts';
import type { Skipped } from '../programs/skipped.ts';
import { withWalkWarnings } from '../programs/walks.ts';
import { walkWithinBounds } from '../raft/bounded-walks.ts';
import { createRaftPart } from '../raft/check.ts';
import type { ServerPrograms } from '../raft/programs.ts';
import { RAFT_PROPERTIES } from '../raft/property-names.ts';
import { listCapabilityWarnings, toObservedProgram } from '../raft/recorded-responses.ts';
import { replayRaftServers } from '../raft/replay.ts';
import { listRestartWarnings } from '../raft/restarts.ts';
import { planRaftSample } from '../raft/sample.ts';
import {
  createScenario,
  createUnboundedScenario,
  DEFAULT_SCENARIOS,
  DEFAULT_WALKS,
  QUICK_SCENARIOS,
  QUICK_WALKS,
  type ServerScenario,
  WALK_SCENARIO,
} from '../raft/scenarios.ts';
import { canTestRecovery, listShownFindings, walkServers } from '../raft/walks.ts';
import { FRESH_READS } from '../servers/reads.ts';
import { chooseStallPolicy, RECOVERS } from '../servers/recovery.ts';
import { scaleWalks, UNSEEN_SERVICE } from '../servers/sample.ts';
import type { WalkedPrograms } from '../servers/walks.ts';

export {
  createUnboundedScenario,
  DEFAULT_SCENARIOS,
  QUICK_SCENARIOS,
  type WalkPlan,
} from '../raft/scenarios.ts';
export { traceServers } from '../servers/trace.ts';

/**
 * The responses of a stateful program must depend only on the state that the program reports. To test this,
 * the checker leads the program to a local state by a different path (sequence of inputs), and repeats a call
 * there. This constant limits the number of those calls. Raft's paths are long, so with the checker's default
 * limit the repetitions would take most of the time.
 */
const MAX_REPEATED_CALLS = 2000;

/**
 * The default check reduces a scenario that has more states than this. In a smaller scenario, the additional calls
 * that the reduction makes take longer than the states that it saves.
 */
const MAX_FULL_STATES = 2_000_000;

export type ProgramFinding = NonNullable<Report['foreign']>[number]['findings'][number];

/** What a command that supplies the wrapper adds to the check. */
export interface OwnWrapper
  extends Pick<ServerPrograms, 'walkCommands' | 'walks'>,
    Pick<ServerScenario, 'wrapperGap'> {
  /** Whether a stall takes so long to confirm that `--random-walks` first looks for any other violation. */
  readonly hasSlowStalls?: boolean;
  /** Adds the wrapper's assumptions to a report, or refuses the report. */
  readonly review?: <R extends Report | SimulationReport>(
    report: R,
    findings: readonly ProgramFinding[],
  ) => R;
}

type Programs = Omit<WalkedPrograms, 'callOptions' | 'skipped' | 'onStall'>;

export interface RaftServers
  extends Programs,
    OwnWrapper,
    Pick<ServerPrograms, 'onFinished' | 'onStillRunning'> {
  /** Set if the user has given bounds, which replace the default scenarios and walks. */
  readonly configuration?: RaftConfiguration | undefined;
  /** The bounds of the optional capabilities, which apply in every scenario. */
  readonly capabilities: Partial<Pick<ServerScenario, 'timers' | 'failedCalls' | 'compactions'>>;
  readonly isQuick: boolean;
  readonly sampling: NonNullable<ServerPrograms['sampling']>;
}

const replayWith =
  (programs: Programs): ProgramKind['replay'] =>
  (saved, callOptions, locate) =>
    replayRaftServers({ ...programs, callOptions, checkOptions: {} }, saved, locate);

/** Takes the default walks, without any search. */
export function sampleRaftServers(programs: Programs): SampledKind {
  return {
    method: 'sample',
    properties: RAFT_PROPERTIES,
    skipsRequirements: true,
    plan: ({ options, callOptions, skipped, policy }) =>
      planRaftSample(
        { ...programs, callOptions, skipped, onStall: chooseStallPolicy(policy), checkOptions: {} },
        options,
      ),
    replay: replayWith(programs),
  };
}

export function searchRaftServers(subject: RaftServers): SearchedKind {
  const { configuration, isQuick, review, sampling } = subject;
  const defaults = isQuick ? QUICK_SCENARIOS : DEFAULT_SCENARIOS;
  const scenarios = configuration
    ? [createOwnScenario(configuration)]
    : defaults.filter((scenario) => hasProgramsFor(subject, scenario));
  const planned = subject.walks ?? (isQuick ? QUICK_WALKS : DEFAULT_WALKS);
  const possible = planned.filter(({ scenario }) => hasProgramsFor(subject, scenario));
  const walks = configuration ? [] : scaleWalks(possible, sampling.walks);
  const count = configuration ? defaults.length : defaults.length - scenarios.length;
  const leftOut = describeLeftOut(count, /* hasSingleActors */ !configuration);
  return {
    method: 'search',
    properties: listProperties(walks.map(({ scenario }) => withOwnOptions(subject, scenario))),
    skipsRequirements: true,
    plan({ options, callOptions, skipped, policy }) {
      const complete = (scenario: ServerScenario) => withOwnOptions(subject, scenario, skipped);
      const part = createRaftPart(scenarios.map(complete), {
        ...subject,
        callOptions,
        checkOptions: { ...options, maxAlternativePaths: MAX_REPEATED_CALLS },
        ...(!configuration && { maxFullStates: MAX_FULL_STATES }),
        leftOut: review ? leftOut : [...leftOut, UNSEEN_SERVICE],
        onStall: chooseStallPolicy(policy),
        walks: walks.map((plan) => ({ ...plan, scenario: complete(plan.scenario) })),
      });
      return {
        parts: [part],
        combine([result]) {
          const { report } = result!;
          const reviewed =
            review?.(report, report.foreign?.flatMap(({ findings }) => findings) ?? []) ?? report;
          return {
            ...result!,
            report: withRemarks(reviewed, 'notChecked', suggestNextCheck(subject, reviewed)),
          };
        },
      };
    },
    replay: replayWith(subject),
  };
}

/** @param unboundedServers the size of the cluster, if the walks have no other bound */
export function walkRaftServers(subject: RaftServers, unboundedServers?: number): WalkedKind {
  const { configuration, hasSlowStalls, review } = subject;
  const bounded = configuration ? createOwnScenario(configuration) : WALK_SCENARIO;
  const chosen = unboundedServers ? createUnboundedScenario(unboundedServers) : bounded;
  return {
    method: 'walks',
    properties: listProperties([withOwnOptions(subject, chosen)]),
    skipsRequirements: true,
    plan: ({ options, callOptions, skipped, policy }) => ({
      async walk() {
        const scenario = withOwnOptions(subject, chosen, skipped);
        const programs = { ...subject, callOptions, onStall: chooseStallPolicy(policy), checkOptions: {} };
        const walk = scenario.isUnbounded ? walkServers : walkWithinBounds;
        const first = hasSlowStalls && (await walk({ ...scenario, skipsRecovery: true }, programs, options));
        const isEnded = first && first.report.stopped.length > 0;
        const { report: walked, system, roles } = isEnded ? first : await walk(scenario, programs, options);
        const observed = roles.map((role) => ('transitions' in role ? role : toObservedProgram(role)));
        const report = withWalkWarnings(walked, [
          ...warnOfNoRestart(system.crashes?.budget ? roles : []),
          ...listCapabilityWarnings(observed),
          ...listRestartWarnings(observed),
        ]);
        const findings = roles.flatMap((role) => listShownFindings(role, report.counterexample));
        return { report: review?.(report, findings) ?? report, system };
      },
    }),
    replay: replayWith(subject),
  };
}

/** `--entries` limits the whole log. One more entry could make a user's search a hundred times as large. */
const createOwnScenario = (configuration: RaftConfiguration): ServerScenario =>
  createScenario({ ...configuration, countsEmptyEntries: true });

const withOwnOptions = (
  { capabilities, wrapperGap }: RaftServers,
  scenario: ServerScenario,
  skipped?: Skipped,
): ServerScenario => ({ ...scenario, ...capabilities, ...withoutUndefined({ skipped, wrapperGap }) });

/** If every program is assigned to a single server (`s1=COMMAND`), none is left for the servers of a larger cluster. */
const hasProgramsFor = ({ commands }: RaftServers, { configuration }: ServerScenario): boolean =>
  configuration.servers === 3 || !commands.every(isForSingleActor);

/** `recovers` and `fresh-reads` need walks without bounds. */
function listProperties(walked: readonly ServerScenario[]): readonly ProgramProperty[] {
  if (walked.some(canTestRecovery)) return RAFT_PROPERTIES;
  const notApplicable =
    'it is tested by the default check, by --quick and by --episodes, without bounds of your own';
  return RAFT_PROPERTIES.map((each) =>
    each.name === RECOVERS.name || each.name === FRESH_READS.name ? { ...each, notApplicable } : each,
  );
}

/** Says how to check the bounds that are left. */
function suggestNextCheck({ configuration, isQuick }: RaftServers, { verdict, frontier }: Report): string[] {
  if (configuration)
    return verdict === 'incomplete' && frontier > 0
      ? ['the remaining states; to sample them, add --random-walks --episodes']
      : [];
  if (verdict !== 'holds') return [];
  return isQuick
    ? ['larger configurations; to search them and take more walks, leave out --quick']
    : ['larger configurations; to sample more runs, use --random-walks --episodes'];
}
