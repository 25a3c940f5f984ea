/**
 * `synod lab`: checks a solution of the Raft lab of MIT 6.5840 through the adapter in src/lab-adapter/. See
 * docs/mit-lab.md.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { Counterexample } from '../../../model-check/internal.ts';
import { RaftConfiguration } from '../../../spec/raft/model/configuration.ts';
import type { SavedViolation } from '../../conformance/index.ts';
import { colors } from '../../report/colors.ts';
import { explainSteps } from '../../report/counterexample.ts';
import { EXIT_STATUS_BY_OUTCOME, formatReplaySummary, toReplayResult } from '../../report/replay.ts';
import { print, printToStderr } from '../../report/terminal.ts';
import { InputError, parseInput, previewValue } from '../../support/input-error.ts';
import { parseJson } from '../../support/json.ts';
import { requirePosix } from '../../support/posix.ts';
import { describeInputPath, readText } from '../../support/read-input.ts';
import { shellQuote } from '../../support/shell-quote.ts';
import { EXIT_STATUS_BY_VERDICT } from '../exit-status.ts';
import { placeInFile } from '../files.ts';
import { buildCheckRequest } from '../request.ts';
import { ADAPTER_FOLDER, installAdapter } from './adapter.ts';
import { SERVER_COMMAND, withBuiltServer } from './build.ts';
import { describeCause } from './cause.ts';
import { checkSolution, FULL_CHECK_EXTRAS } from './check.ts';
import { replaySolution } from './replay.ts';
import { describeRpcs } from './rpcs.ts';
import { findSolution } from './solution.ts';

/** Runs `synod lab install`, and returns the exit status. */
export function runLabInstall(path: string): number {
  const solution = findSolution(path);
  const writtenCount = installAdapter(solution);
  const folder = join(solution.folder, ADAPTER_FOLDER);
  print(
    writtenCount === 0 ? `${folder} already has the adapter.` : `Wrote the adapter to ${folder}.`,
    'Check your solution:',
    '',
    `  npx synod lab check ${shellQuote(solution.folder)} --quick`,
    '',
    'If that holds, leave out --quick to find the bugs that need longer runs.',
  );
  return 0;
}

/** Runs `synod lab check`, and returns the exit status. */
export async function runLabCheck(
  path: string,
  { withoutPersistence = false, ...options }: Record<string, unknown>,
): Promise<number> {
  requirePosix('synod lab check');
  const given = buildCheckRequest('raft', { ...options, server: [SERVER_COMMAND] });
  // The user has asked for a check without crashes, so their absence needs no warning.
  const acceptWarning = [...(given.run.acceptWarning ?? []), 'no-restart' as const];
  const request = withoutPersistence ? { ...given, run: { ...given.run, acceptWarning } } : given;
  const solution = findSolution(path);
  const isQuick = request.run.quick === true;
  const buildOptions = { enableDebug: false, allowCrashes: !withoutPersistence, isQuick };
  const status = await withBuiltServer(solution, buildOptions, (server) => {
    if (!server.probe.persists && !withoutPersistence)
      throw new InputError(
        `${solution.folder}: the solution saves nothing to its persister, so it would forget its votes in a crash: finish persist(), or check it without crashes by adding --without-persistence`,
      );
    return checkSolution(solution, server, request);
  });
  if (request.run.json || request.run.quiet) return status;

  const folder = shellQuote(solution.folder);
  if (status === EXIT_STATUS_BY_VERDICT.violated)
    printToStderr(
      '',
      'To see this run with your own logging, repeat the command with --json > found.json, and then:',
      `  npx synod lab replay ${folder} found.json`,
    );
  if (status === EXIT_STATUS_BY_VERDICT.holds && isQuick)
    printToStderr(
      '',
      `The full check adds ${FULL_CHECK_EXTRAS}:`,
      `  npx synod lab check ${folder} --time-limit 10m${withoutPersistence ? ' --without-persistence' : ''}`,
    );
  return status;
}

const EXPECTED_REPORT = 'a report of synod lab check --json';

/** The fields that a replay needs from a report of `synod lab check --json`. */
const LabReport = z.object({
  system: z.literal('raft', { error: `expected ${EXPECTED_REPORT}` }),
  configuration: RaftConfiguration.safeExtend({ skipped: z.array(z.string()).optional() }),
  counterexample: Counterexample,
  properties: z.array(z.object({ name: z.string() })).optional(),
});

/** @throws InputError unless the file has the JSON report of a violation */
function readViolation(file: string): SavedViolation {
  const name = describeInputPath(file);
  const text = readText(file, EXPECTED_REPORT);
  if (!text.trimStart().startsWith('{'))
    throw new InputError(`${name} is ${text.trim() ? 'not JSON' : 'empty'}: expected ${EXPECTED_REPORT}`);
  const report = parseJson(text, name);
  const { verdict, counterexample } = Object(report);
  if (verdict !== undefined && !counterexample)
    throw new InputError(`${name} has no run to replay: its verdict is ${previewValue(verdict)}`);
  parseInput(LabReport, report, placeInFile(name));
  return report as SavedViolation;
}

/** Runs `synod lab replay`, and returns the exit status. */
export async function runLabReplay(path: string, file: string): Promise<number> {
  requirePosix('synod lab replay');
  const solution = findSolution(path);
  const locate = placeInFile(describeInputPath(file));
  const saved = readViolation(file);

  return await withBuiltServer(
    solution,
    { enableDebug: true, allowCrashes: true, isQuick: false },
    async (server) => {
      const replay = await replaySolution(server.folder, saved, locate);
      const { steps, replayed, trace, system } = replay;
      server.assertNoProblem();

      const numberWidth = String(steps.length).length;
      const indent = ' '.repeat(numberWidth + 6);
      const quote = (lines: readonly string[] = []) =>
        lines.map((line) => `${indent}| ${line.replaceAll('\t', '    ')}`);
      print(
        `${system.actors.map(({ name }, index) => `${name} is peer ${index}`).join(', ')}. Lines with | are the solution's own output.`,
        '',
        quote(trace.start),
        explainSteps(describeRpcs(steps), {}).flatMap(({ number, text, details }, index) => [
          `  ${String(number).padStart(numberWidth)}  ${text}`,
          ...details.map((detail) => colors.dim(`${indent}${detail}`)),
          ...quote(trace.steps[index]?.output),
        ]),
        '',
      );

      const { property, length } = saved.counterexample;
      const result = toReplayResult(replay, length);
      if (replayed) print(`  => ${describeCause(replayed.facts, steps.at(-1)?.actor)}`, '');
      print(formatReplaySummary(result, solution.folder, property));
      return EXIT_STATUS_BY_OUTCOME[result.outcome];
    },
  );
}
