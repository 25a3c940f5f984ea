/** Implements `assertMultiPaxosSample` and `assertRaftSample`, which src/index.ts loads on their first call. */
import { z } from 'zod';
import { createAcceptedWarningsSchema, type SimulationReport } from '../../model-check/internal.ts';
import { checkPrograms } from '../conformance/frame.ts';
import { type CreateServer, DEFAULT_CALL_LIMITS, type SampledKind } from '../conformance/index.ts';
import { ClusterSize, NoCrashes, sampleLogServers } from '../conformance/kinds/log-servers.ts';
import { sampleRaftServers } from '../conformance/kinds/raft-servers.ts';
import { formatWarnings } from '../report/caveats.ts';
import { formatReportLines } from '../report/print.ts';
import { printToStderr, renderWithoutColors } from '../report/terminal.ts';
import { withoutUndefined } from '../support/collections.ts';
import { type PlaceFormatter, parseInput } from '../support/input-error.ts';

const Command = z.string({ error: 'expected a command, or a function that makes respond' }).trim().min(1);

const SampleOptions = z
  .strictObject({
    walks: z.int().min(1),
    seed: z.int().min(0),
    properties: z.array(z.string()).min(1),
    timeLimit: z.number().positive(),
    strict: z.boolean(),
    acceptedWarnings: createAcceptedWarningsSchema('expected the name of a warning'),
    skipLemmas: z.array(z.string()),
  })
  .partial();

const LogOptions = SampleOptions.extend({
  servers: ClusterSize,
  crashes: NoCrashes,
  steps: z.int().min(1),
}).partial();

/** The name of a function in reports, in the place of a command. */
const FUNCTION_NAME = 'the function';

export async function assertMultiPaxosSample(
  given: unknown,
  givenOptions: unknown,
): Promise<SimulationReport> {
  const place: PlaceFormatter = (path) => ['assertMultiPaxosSample', ...path].join(': ');
  const { commands, createServer } = parseServer(given, place);
  const { servers, crashes, ...options } = parseInput(LogOptions, givenOptions, place);
  return await assertSample(sampleLogServers({ commands, servers, crashes }), createServer, options, place);
}

export async function assertRaftSample(given: unknown, givenOptions: unknown): Promise<SimulationReport> {
  const place: PlaceFormatter = (path) => ['assertRaftSample', ...path].join(': ');
  const { commands, createServer } = parseServer(given, place);
  const options = parseInput(SampleOptions, givenOptions, place);
  return await assertSample(sampleRaftServers({ commands }), createServer, options, place);
}

/** Reads a command, or a function that makes a server's `respond`. */
function parseServer(
  server: unknown,
  place: PlaceFormatter,
): { commands: string[]; createServer?: CreateServer<never> } {
  if (typeof server === 'function')
    return { commands: [FUNCTION_NAME], createServer: server as CreateServer<never> };
  return { commands: [parseInput(Command, server, () => place(['server']))] };
}

async function assertSample(
  kind: SampledKind,
  createServer: CreateServer<never> | undefined,
  { strict, acceptedWarnings, skipLemmas, ...options }: z.infer<typeof SampleOptions>,
  place: PlaceFormatter,
): Promise<SimulationReport> {
  const Properties = z.array(z.enum(kind.properties.map(({ name }) => name))).optional();
  parseInput(Properties, options.properties, (path) => place(['properties', ...path]));
  let latestException: unknown;
  const onException = (error: unknown) => {
    latestException = error;
  };
  const { report, system } = await checkPrograms(kind, {
    options: withoutUndefined(options),
    callOptions: {
      ...DEFAULT_CALL_LIMITS,
      flag: place(['server']),
      ...(createServer && { createServer, onException }),
    },
    skipLemmas: { names: skipLemmas, place: place(['skipLemmas']) },
    acceptSampled: true,
    strict,
    acceptedWarnings,
  });
  if (!report.accepted) {
    const lines = formatReportLines(report, { ...system, foldsRepeats: true, isAssertion: true }).map(
      renderWithoutColors,
    );
    const cause = report.counterexample?.property === 'well-behaved' ? latestException : undefined;
    throw Object.assign(new Error(lines.join('\n'), cause === undefined ? {} : { cause }), { report });
  }
  for (const line of formatWarnings(report, /* isAssertion */ true))
    printToStderr(`${report.system}: ${line}`);
  return report;
}
