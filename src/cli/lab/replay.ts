/** Replays a counterexample on a lab solution, and collects what the solution prints in each step. */
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Counterexample,
  type CounterexampleStep,
  canonical,
  describeStep,
  isSameJson,
} from '../../../model-check/internal.ts';
import { RaftConfiguration, raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import { ChildProgram } from '../../conformance/programs/child.ts';
import { PROTOCOL_VERSION } from '../../conformance/programs/protocol.ts';
import { withRunningServers } from '../../conformance/raft/programs.ts';
import { findScenario } from '../../conformance/raft/replay.ts';
import type { ServerScenario } from '../../conformance/raft/scenarios.ts';
import { createExternalRaftSystem } from '../../conformance/raft/system.ts';
import { findViolationAfterStep, followRecordedSteps } from '../../runs/follow.ts';
import { EXACT_WALK_COMMAND, SERVER_COMMAND } from './build.ts';
import { VIOLATION_LINE } from './cause.ts';

const CALL_TIMEOUT_SECONDS = 10;

export interface Replay {
  /** The steps that the solution takes as recorded. They end at the first step that is no longer possible. */
  readonly steps: readonly CounterexampleStep[];
  /** The description of the violation, or undefined if the run no longer violates the property. */
  readonly facts: string | undefined;
}

/** The scenario and the command with which a run was found. */
export interface Origin {
  readonly scenario: ServerScenario;
  readonly command: string;
}

/** Takes the configuration as it stands in the report, without defaults */
export function findOrigin(
  { skipped: _, ...reported }: Partial<RaftConfiguration> & { skipped?: unknown },
  stepCount: number,
): Origin {
  const configuration = RaftConfiguration.parse(reported);
  // The report of an unbounded walk leaves out the bounds that do not apply.
  const isUnbounded = reported.campaigns === undefined;
  return {
    scenario: findScenario(configuration, isUnbounded, stepCount),
    command: isUnbounded ? EXACT_WALK_COMMAND : SERVER_COMMAND,
  };
}

/** Takes the steps of a counterexample on the built server, and evaluates the property again. */
export function followCounterexample(
  { scenario, command }: Origin,
  { steps, property: propertyName, facts, recovery }: Counterexample,
): Promise<Replay> {
  const callOptions = { timeout: CALL_TIMEOUT_SECONDS, maxDeliveries: steps.length };
  return withRunningServers({ commands: [command], callOptions, checkOptions: {} }, async (servers) => {
    const roles = servers.getRoles(scenario);
    for (const role of roles) role.prepareForWalks();
    const system = createExternalRaftSystem(scenario, roles);
    const taken = [...followRecordedSteps(system, steps)];
    const described = taken.map((step, index) => describeStep(system, step, index + 1));
    if (recovery) {
      // The run of `recovers` ends with a round that repeats, as long as the servers send what they did then.
      const listSent = (run: readonly CounterexampleStep[]) =>
        run.map(({ sent }) => sent.map(canonical).sort());
      return {
        steps: described,
        facts: isSameJson(listSent(described), listSent(steps)) ? facts : undefined,
      };
    }
    const last = taken.length === steps.length ? taken.at(-1) : undefined;
    const property = system.properties.find(({ name }) => name === propertyName);
    return { steps: described, facts: last && property && findViolationAfterStep(property, last.next, last) };
  });
}

/** The lines that the servers print: while they start, and then in each step. */
export interface Logs {
  readonly start: readonly string[];
  readonly steps: readonly (readonly string[])[];
}

/**
 * Gives each server a process of its own and exactly its steps of a run. The checker's processes cannot
 * supply the output, because they also try the steps that the run does not take.
 */
export async function collectLogs(
  folder: string,
  { scenario, command }: Origin,
  steps: readonly CounterexampleStep[],
): Promise<Logs> {
  const { servers } = raftTopologyOf(scenario.configuration);
  const logFile = join(folder, 'replay.log');
  writeFileSync(logFile, '');
  const programs = new Map(
    servers.map((id) => [id, new ChildProgram(`${command} replay.log`, CALL_TIMEOUT_SECONDS)]),
  );
  const call = (server: string, request: object): string[] => {
    programs.get(server)?.exchange([JSON.stringify({ id: 0, ...request })]);
    // The adapter's own report of a violation is not output of the solution.
    const [output = ''] = readFileSync(logFile, 'utf8').split(new RegExp(`\n${VIOLATION_LINE.source}`));
    truncateSync(logFile);
    return output === '' ? [] : output.replace(/\r?\n$/, '').split(/\r?\n/);
  };
  try {
    return {
      start: servers.flatMap((id) => [
        ...call(id, { type: 'hello', protocol: PROTOCOL_VERSION, role: 'server' }),
        ...call(id, { type: 'reset', self: { role: 'server', id, servers } }),
      ]),
      steps: steps.map(({ actor, event }) =>
        call(actor, Object(event).type === 'crash' ? { type: 'restart' } : { type: 'step', event }),
      ),
    };
  } finally {
    await Promise.all([...programs.values()].map((program) => program.stop()));
  }
}
