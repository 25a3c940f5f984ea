/** Implements `assertFixed`, which src/index.ts loads on its first call. */
import { fileURLToPath } from 'node:url';
import { toPlainSystem } from '../../model-check/internal.ts';
import { replayPrograms } from '../conformance/frame.ts';
import {
  type CallOptions,
  DEFAULT_CALL_LIMITS,
  filterProgramActors,
  type Replay,
} from '../conformance/index.ts';
import { searchDesignPrograms } from '../conformance/kinds/design-programs.ts';
import { sampleLogServers } from '../conformance/kinds/log-servers.ts';
import { sampleRaftServers } from '../conformance/kinds/raft-servers.ts';
import { formatCounterexampleLines } from '../report/counterexample.ts';
import { formatReplaySummary, type ReplayResult, toReplayResult } from '../report/replay.ts';
import { renderWithoutColors } from '../report/terminal.ts';
import { parseSavedViolation, type ReplayableReport } from '../runs/saved-report.ts';
import { assertServiceFixed } from '../service/check.ts';
import { InputError, type PlaceFormatter } from '../support/input-error.ts';
import { withLoopWatchdog } from '../support/loop-watchdog.ts';
import { readJson } from '../support/read-input.ts';
import type { AnySystem } from '../systems/registry.ts';
import { findSource } from './realm/source.ts';
import { replayDesign } from './replay-design.ts';

type Subject = string | NonNullable<CallOptions['createServer']> | AnySystem;

export async function assertFixed(
  file: string | URL,
  subject: Subject,
  callerStack?: string,
): Promise<Pick<ReplayResult, 'replayed' | 'skipped'>> {
  if (!subject) throw new InputError('assertFixed: expected a server or a system as the second argument');
  const path = file instanceof URL ? fileURLToPath(file) : file;
  const locate: PlaceFormatter = (field) => [path, ...field.map(String)].join(': ');
  const json = readJson(path);
  if (Object(json).system === 'service' && !('counterexample' in Object(json)))
    return await assertServiceFixed(json, subject, locate);
  const saved = parseSavedViolation(json, locate);
  const replay = await withLoopWatchdog({}, () =>
    typeof subject === 'object'
      ? replaySystem(saved, subject, locate, callerStack)
      : replayServers(saved, subject, locate),
  );
  const result = toReplayResult(replay, saved.counterexample.steps.length);
  if (result.outcome === 'passed') return result;

  const { replayed, system } = replay;
  const run = replayed
    ? formatCounterexampleLines(replayed, { ...system, foldsRepeats: typeof subject !== 'object' }, '')
    : [];
  const summary = formatReplaySummary(result, 'the current code', saved.counterexample.property);
  throw new Error([`${path}: ${summary}`, ...run].map(renderWithoutColors).join('\n'));
}

async function replaySystem(
  saved: ReplayableReport,
  declared: AnySystem,
  locate: PlaceFormatter,
  callerStack: string | undefined,
): Promise<Replay> {
  const system = toPlainSystem(declared);
  if (system.name !== saved.system)
    throw new InputError(`assertFixed: expected the system ${saved.system}, which the report is about`);
  if (filterProgramActors(system.actors).length > 0)
    return await replayPrograms(searchDesignPrograms(system), saved, DEFAULT_CALL_LIMITS, locate);
  return await replayDesign({ system, source: findSource(declared, callerStack) }, saved);
}

function replayServers(
  saved: ReplayableReport,
  server: Exclude<Subject, AnySystem>,
  locate: PlaceFormatter,
): Promise<Replay> {
  if (!['raft', 'multi-paxos'].includes(saved.system) || !('servers' in saved.configuration))
    throw new InputError(`${locate([])}: expected the report of a check of servers`);
  const isCommand = typeof server === 'string';
  const programs = { commands: [isCommand ? server : 'your server'] };
  const kind = saved.system === 'raft' ? sampleRaftServers(programs) : sampleLogServers(programs);
  return replayPrograms(
    kind,
    saved,
    { ...DEFAULT_CALL_LIMITS, flag: 'assertFixed', ...(!isCommand && { createServer: server }) },
    locate,
  );
}
