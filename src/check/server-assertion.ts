/** Implements `assertMultiPaxosSample` and `assertRaftSample`, which src/index.ts loads on their first call. */
import { z } from 'zod';
import { type SimulationReport, WARNING_NAMES } from '../../model-check/internal.ts';
import { checkPrograms } from '../conformance/frame.ts';
import { DEFAULT_CALL_LIMITS, type SampledKind } from '../conformance/index.ts';
import { ClusterSize, NoCrashes, sampleLogServers } from '../conformance/kinds/log-servers.ts';
import { sampleRaftServers } from '../conformance/kinds/raft-servers.ts';
import { formatWarnings } from '../report/caveats.ts';
import { formatReportLines } from '../report/print.ts';
import { printToStderr, renderWithoutColors } from '../report/terminal.ts';
import { withoutUndefined } from '../support/collections.ts';
import { type PlaceFormatter, parseInput } from '../support/input-error.ts';

const Command = z.string().trim().min(1);

const SampleOptions = z
  .strictObject({
    walks: z.int().min(1),
    seed: z.int().min(0),
    properties: z.array(z.string()).min(1),
    timeLimit: z.number().positive(),
    strict: z.boolean(),
    acceptedWarnings: z.array(z.enum(WARNING_NAMES)),
    skipLemmas: z.array(z.string()),
  })
  .partial();

const LogOptions = SampleOptions.extend({
  servers: ClusterSize,
  crashes: NoCrashes,
  steps: z.int().min(1),
}).partial();

export async function assertMultiPaxosSample(command: unknown, given: unknown): Promise<SimulationReport> {
  const place: PlaceFormatter = (path) => ['assertMultiPaxosSample', ...path].join(': ');
  const commands = [parseInput(Command, command, () => place(['command']))];
  const { servers, crashes, ...options } = parseInput(LogOptions, given, place);
  return await assertSample(sampleLogServers({ commands, servers, crashes }), options, place);
}

export async function assertRaftSample(command: unknown, given: unknown): Promise<SimulationReport> {
  const place: PlaceFormatter = (path) => ['assertRaftSample', ...path].join(': ');
  const commands = [parseInput(Command, command, () => place(['command']))];
  return await assertSample(sampleRaftServers({ commands }), parseInput(SampleOptions, given, place), place);
}

async function assertSample(
  kind: SampledKind,
  { strict, acceptedWarnings, skipLemmas, ...options }: z.infer<typeof SampleOptions>,
  place: PlaceFormatter,
): Promise<SimulationReport> {
  const Properties = z.array(z.enum(kind.properties.map(({ name }) => name))).optional();
  parseInput(Properties, options.properties, (path) => place(['properties', ...path]));
  const { report, system } = await checkPrograms(kind, {
    options: withoutUndefined(options),
    callOptions: DEFAULT_CALL_LIMITS,
    skipLemmas: { names: skipLemmas, place: place(['skipLemmas']) },
    acceptSampled: true,
    strict,
    acceptedWarnings,
  });
  if (!report.accepted)
    throw new Error(
      formatReportLines(report, { ...system, foldsRepeats: true })
        .map(renderWithoutColors)
        .join('\n'),
    );
  for (const line of formatWarnings(report)) printToStderr(`${report.system}: ${line}`);
  return report;
}
