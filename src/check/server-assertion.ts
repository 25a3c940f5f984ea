/** Implements `assertMultiPaxosSample`, which src/index.ts loads on its first call. */
import { z } from 'zod';
import type { SimulationReport } from '../../model-check/internal.ts';
import { withoutUndefined } from '../collections.ts';
import { ClusterSize, LOG_SERVER_PROPERTIES, sampleLogServers } from '../conformance/log-servers/check.ts';
import { DEFAULT_CALL_LIMITS } from '../conformance/programs/limits.ts';
import { parseInput } from '../input-error.ts';
import { formatWarnings } from '../report/caveats.ts';
import { formatReportLines } from '../report/print.ts';
import { printToStderr, renderWithoutColors } from '../report/terminal.ts';

const Options = z
  .strictObject({
    servers: ClusterSize,
    walks: z.int().min(1),
    steps: z.int().min(1),
    seed: z.int().min(0),
    properties: z.array(z.enum(LOG_SERVER_PROPERTIES.map(({ name }) => name))).min(1),
    timeLimit: z.number().positive(),
    strict: z.boolean(),
  })
  .partial();

export async function assertMultiPaxosSample(command: unknown, options: unknown): Promise<SimulationReport> {
  const place = (path: readonly PropertyKey[]) => ['assertMultiPaxosSample', ...path].join(': ');
  const commands = [parseInput(z.string().trim().min(1), command, () => place(['command']))];
  const { servers, ...walkOptions } = parseInput(Options, options, place);
  const { report, system } = await sampleLogServers(
    { commands, callOptions: DEFAULT_CALL_LIMITS },
    { ...withoutUndefined(walkOptions), acceptSampled: true },
    servers,
  );
  if (!report.accepted)
    throw new Error(
      formatReportLines(report, { ...system, foldsRepeats: true })
        .map(renderWithoutColors)
        .join('\n'),
    );
  for (const warning of formatWarnings(report)) printToStderr(`${report.system}: ${warning}`);
  return report;
}
