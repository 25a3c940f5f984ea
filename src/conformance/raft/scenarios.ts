/** The bounds in which external Raft servers are checked. See docs/your-own-raft.md. */
import type { z } from 'zod';
import type { Report } from '../../../model-check/index.ts';
import { RaftConfiguration } from '../../../spec/raft/model/configuration.ts';
import type { Skipped } from '../programs/skipped.ts';

/** How often each server may use an optional capability in one run, if it announces the capability. */
export interface CapabilityBounds {
  /** The firings of timers that change the server's state. */
  readonly timers: number;
  /** The failed calls that change the server's state. */
  readonly failedCalls: number;
  readonly compactions: number;
}

/** One search: a configuration of Raft, and the bounds of the optional capabilities. */
export interface ServerScenario extends CapabilityBounds {
  /** Whether the walks end with their faults. */
  readonly skipsRecovery?: true;
  /** What the wrapper may lack in any stall. It follows "Either the server has a bug, or". */
  readonly wrapperGap?: string;
  readonly configuration: RaftConfiguration;
  /** Whether all leaders get the same command for an index, as they do if a client retries. By default they differ. */
  readonly sameCommands?: true;
  /** Whether a leader's empty first entry takes the room of a command. By default it does not. */
  readonly countsEmptyEntries?: true;
  /** Whether the scenario is for walks by episodes, which bound only the crashes, and deliver every kind of message. */
  readonly isUnbounded?: true;
  readonly skipped?: Skipped;
}

/** Returns the `configuration` of a report, which has only the bounds that apply. */
export function toReportedConfiguration({
  configuration,
  isUnbounded,
  skipped,
}: ServerScenario): Report['configuration'] {
  const { servers, crashes } = configuration;
  return {
    ...(isUnbounded ? { servers, crashes } : (configuration as Report['configuration'])),
    ...(skipped && { skipped: skipped.map(({ name }) => name) }),
  };
}

export type ScenarioBounds = z.input<typeof RaftConfiguration> &
  Partial<CapabilityBounds> &
  Pick<ServerScenario, 'sameCommands' | 'countsEmptyEntries'>;

/** Completes bounds with the defaults, which apply when the user gives a configuration. */
export function createScenario({
  timers = 3,
  failedCalls = 1,
  compactions = 1,
  sameCommands,
  countsEmptyEntries,
  ...configuration
}: ScenarioBounds): ServerScenario {
  return {
    configuration: RaftConfiguration.parse(configuration),
    timers,
    failedCalls,
    compactions,
    ...(sameCommands && { sameCommands }),
    ...(countsEmptyEntries && { countsEmptyEntries }),
  };
}

/** Each capability multiplies the states, so a default scenario explores only the capabilities that it names. */
const createDefaultScenario = (bounds: ScenarioBounds) =>
  createScenario({ timers: bounds.entries === 0 ? 0 : 2, failedCalls: 0, compactions: 0, ...bounds });

/**
 * The scenarios of `--quick`, which stay small even if a server's state includes its pending calls. Two of them would
 * have many millions of states if a leader's empty entry came on top of their commands.
 */
export const QUICK_SCENARIOS: readonly ServerScenario[] = [
  { campaigns: [1, 1, 0], entries: 0, crashes: 1, failedCalls: 1 },
  { campaigns: [1, 0, 0], entries: 1, crashes: 1, timers: 3, failedCalls: 1 },
  { campaigns: [2, 0, 1], entries: 0 },
  { campaigns: [1, 0, 0], entries: 2, compactions: 1, countsEmptyEntries: true as const },
  { servers: 4, campaigns: [1, 1, 0, 0], entries: 0 },
  { campaigns: [1, 1, 0], entries: 1, countsEmptyEntries: true as const },
].map(createDefaultScenario);

/**
 * The scenarios that are checked if the user gives no bounds, with the cheapest first. They were chosen with
 * the mutation run in test/mutation/servers/.
 */
export const DEFAULT_SCENARIOS: readonly ServerScenario[] = [
  ...QUICK_SCENARIOS,
  ...[
    // Only this scenario both has an entry and delivers empty appends. See lost-messages.ts.
    { campaigns: [1, 0, 0], entries: 1 },
    { servers: 4, campaigns: [1, 0, 0, 0], entries: 1 },
    { servers: 5, campaigns: [1, 1, 0, 0, 0], entries: 0 },
    { campaigns: [1, 1, 0], entries: 0, timers: 1 },
    { campaigns: [1, 1, 0], entries: 1, sameCommands: true as const },
    { campaigns: [2, 0, 0], entries: 1, crashes: 1 },
    { campaigns: [1, 0, 0], entries: 2, crashes: 1, failedCalls: 1, compactions: 1 },
    { campaigns: [1, 1, 0], entries: 1, crashes: 1 },
    { servers: 5, campaigns: [2, 1, 0, 0, 0], entries: 0 },
    { campaigns: [2, 1, 0], entries: 1 },
    { servers: 5, campaigns: [1, 0, 0, 0, 0], entries: 2 },
    { campaigns: [1, 0, 0], entries: 3, compactions: 1 },
    { campaigns: [1, 1, 0], entries: 2, crashes: 1, compactions: 1 },
    { campaigns: [2, 2, 0], entries: 1 },
    { campaigns: [2, 1, 0], entries: 2 },
  ].map(createDefaultScenario),
];

/** The scenario of uniform random walks if the user gives no bounds. It is far too large for a search. */
export const WALK_SCENARIO: ServerScenario = createScenario({
  campaigns: 2,
  entries: 3,
  crashes: 2,
  timers: 6,
  countsEmptyEntries: true,
});

/** Returns the scenario of walks by episodes. Of its configuration, only `servers` and `crashes` apply. */
export const createUnboundedScenario = (servers: number): ServerScenario => ({
  configuration: RaftConfiguration.parse({ servers, campaigns: 99, entries: 9, crashes: 9 }),
  timers: Infinity,
  failedCalls: Infinity,
  compactions: Infinity,
  isUnbounded: true,
});

/** A number of walks by episodes through one scenario. */
export interface WalkPlan {
  readonly scenario: ServerScenario;
  readonly walks: number;
}

const planWalks = (servers: number, walks: number): WalkPlan => ({
  scenario: createUnboundedScenario(servers),
  walks,
});

export const QUICK_WALKS: readonly WalkPlan[] = [planWalks(3, 20), planWalks(5, 4)];
export const DEFAULT_WALKS: readonly WalkPlan[] = [planWalks(3, 600), planWalks(5, 300)];
