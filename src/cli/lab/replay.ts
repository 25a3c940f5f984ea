/** Replays a counterexample on a lab solution, and collects what the solution prints in each step. */
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replayPrograms } from '../../conformance/frame.ts';
import {
  DEFAULT_CALL_LIMITS,
  type Replay,
  type SavedViolation,
  type Trace,
} from '../../conformance/index.ts';
import { sampleRaftServers, traceServers } from '../../conformance/kinds/raft-servers.ts';
import type { PlaceFormatter } from '../../support/input-error.ts';
import { EXACT_WALK_COMMAND, SERVER_COMMAND } from './build.ts';
import { VIOLATION_LINE } from './cause.ts';

const LOG_FILE = 'replay.log';

/** @param folder the folder of the built server, which is the current one */
export async function replaySolution(
  folder: string,
  saved: SavedViolation,
  locate: PlaceFormatter,
): Promise<Replay & { trace: Trace }> {
  // The report of an unbounded walk leaves out the bounds that do not apply.
  const isSearched = 'campaigns' in saved.configuration && !saved.counterexample.recovery;
  const command = isSearched ? SERVER_COMMAND : EXACT_WALK_COMMAND;
  const programs = { commands: [command], walkCommands: [command] };
  const replay = await replayPrograms(sampleRaftServers(programs), saved, DEFAULT_CALL_LIMITS, locate);

  const logFile = join(folder, LOG_FILE);
  writeFileSync(logFile, '');
  const readOutput = () => {
    // The adapter's own report of a violation is not output of the solution.
    const [output = ''] = readFileSync(logFile, 'utf8').split(new RegExp(`\n${VIOLATION_LINE.source}`));
    truncateSync(logFile);
    return output;
  };
  const logging = { commands: [`${command} ${LOG_FILE}`], callOptions: DEFAULT_CALL_LIMITS };
  const servers = replay.system.actors.map(({ name }) => name);
  const steps = replay.replayed?.steps ?? replay.steps;
  return { ...replay, steps, trace: await traceServers(logging, servers, steps, { readOutput }) };
}
