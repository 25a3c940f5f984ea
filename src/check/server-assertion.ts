/** Implements `assertMultiPaxosSample` and `assertRaftSample`, which src/index.ts loads on their first call. */
import { z } from 'zod';
import { type SimulationReport, WARNING_NAMES } from '../../model-check/internal.ts';
import {
  ClusterSize,
  LOG_SERVER_PROPERTIES,
  NoCrashes,
  sampleLogServers,
} from '../conformance/log-servers/check.ts';
import { resolveSkippedLemmas } from '../conformance/programs/lemmas.ts';
import { DEFAULT_CALL_LIMITS } from '../conformance/programs/limits.ts';
import type { SampleResult } from '../conformance/programs/plan/report.ts';
import { RAFT_PROPERTIES } from '../conformance/raft/property-names.ts';
import { sampleRaftServers } from '../conformance/raft/sample.ts';
import { formatWarnings } from '../report/caveats.ts';
import { formatReportLines } from '../report/print.ts';
import { printToStderr, renderWithoutColors } from '../report/terminal.ts';
import { withoutUndefined } from '../support/collections.ts';
import { parseInput } from '../support/input-error.ts';

const Options = z
  .strictObject({
    servers: ClusterSize,
    crashes: NoCrashes,
    walks: z.int().min(1),
    steps: z.int().min(1),
    seed: z.int().min(0),
    properties: z.array(z.enum(LOG_SERVER_PROPERTIES.map(({ name }) => name))).min(1),
    timeLimit: z.number().positive(),
    strict: z.boolean(),
    acceptedWarnings: z.array(z.enum(WARNING_NAMES)),
    skipLemmas: z.array(z.string()),
  })
  .partial();

export async function assertMultiPaxosSample(command: unknown, options: unknown): Promise<SimulationReport> {
  const place = (path: readonly PropertyKey[]) => ['assertMultiPaxosSample', ...path].join(': ');
  const commands = [parseInput(z.string().trim().min(1), command, () => place(['command']))];
  const { servers, crashes, skipLemmas, ...walkOptions } = parseInput(Options, options, place);
  const skippedLemmas = resolveSkippedLemmas(
    skipLemmas,
    LOG_SERVER_PROPERTIES,
    walkOptions.properties,
    place(['skipLemmas']),
  );
  const result = await sampleLogServers(
    { commands, callOptions: DEFAULT_CALL_LIMITS, crashes, skippedLemmas },
    { ...withoutUndefined(walkOptions), acceptSampled: true },
    servers,
  );
  return assertAccepted(result);
}

const RaftOptions = Options.pick({
  walks: true,
  seed: true,
  timeLimit: true,
  strict: true,
  acceptedWarnings: true,
  skipLemmas: true,
}).extend({
  properties: z
    .array(z.enum(RAFT_PROPERTIES.map(({ name }) => name)))
    .min(1)
    .optional(),
});

export async function assertRaftSample(command: unknown, options: unknown): Promise<SimulationReport> {
  const place = (path: readonly PropertyKey[]) => ['assertRaftSample', ...path].join(': ');
  const commands = [parseInput(z.string().trim().min(1), command, () => place(['command']))];
  const { skipLemmas, ...walkOptions } = parseInput(RaftOptions, options, place);
  const skippedLemmas = resolveSkippedLemmas(
    skipLemmas,
    RAFT_PROPERTIES,
    walkOptions.properties,
    place(['skipLemmas']),
  );
  const result = await sampleRaftServers(
    { commands, callOptions: DEFAULT_CALL_LIMITS, checkOptions: {}, skippedLemmas },
    { ...withoutUndefined(walkOptions), acceptSampled: true },
  );
  return assertAccepted(result);
}

function assertAccepted({ report, system }: SampleResult): SimulationReport {
  if (!report.accepted)
    throw new Error(
      formatReportLines(report, { ...system, foldsRepeats: true })
        .map(renderWithoutColors)
        .join('\n'),
    );
  for (const line of formatWarnings(report)) printToStderr(`${report.system}: ${line}`);
  return report;
}
