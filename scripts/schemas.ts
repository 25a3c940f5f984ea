/**
 * npm run schemas: generates the JSON Schemas of the published formats from their Zod schemas, and writes
 * them to docs/schemas/. With --check, lists the stale files instead, and exits with 1 if there are any.
 */

import { mkdirSync } from 'node:fs';
import { z } from 'zod';
import { Counterexample, Report, SimulationReport } from '../model-check/index.ts';
import {
  AbstractConfiguration,
  ConsensusConfiguration,
  LogMessage,
  Message,
  MultiPaxosConfiguration,
  PaxosConfiguration,
  QuorumForm,
  RaftConfiguration,
  ReplicatedLogConfiguration,
} from '../spec/index.ts';
import { VectorLine, VectorManifest } from '../src/conformance/paxos/vectors/format.ts';
import { Call, ProgramResponse } from '../src/conformance/programs/protocol.ts';
import { HistoryLine, HistoryReport } from '../src/histories/format.ts';
import { LogTraceLine, PaxosTraceLine, TraceHeader } from '../src/systems/trace-format.ts';
import { TraceMapping } from '../src/traces/mapping.ts';
import { RaftTraceHeader, RaftTraceLine } from '../src/traces/raft/plain.ts';
import { TraceReport } from '../src/traces/report.ts';
import { NodeSimulationReport } from '../store/src/simulation/report.ts';
import { writeOrCheck } from './generated.ts';

/** The title and the Zod schema of each format, indexed by the base name of its file. */
const formats: Readonly<Record<string, readonly [string, z.ZodType]>> = {
  report: ['What synod check --json prints', Report],
  simulation: ['What synod check --random-walks --json and synod merge --json print', SimulationReport],
  counterexample: ['A counterexample, as in a report', Counterexample],
  'paxos-configuration': ['The configuration of the system paxos', PaxosConfiguration],
  'multi-paxos-configuration': ['The configuration of the system multi-paxos', MultiPaxosConfiguration],
  'replicated-log-configuration': [
    'The configuration of the system replicated-log',
    ReplicatedLogConfiguration,
  ],
  'raft-configuration': ['The configuration of the system raft', RaftConfiguration],
  'abstract-configuration': [
    'The configuration of the systems voting and lamport-paxos',
    AbstractConfiguration,
  ],
  'consensus-configuration': ['The configuration of the system consensus', ConsensusConfiguration],
  quorums: ['A quorum file, for --quorums', QuorumForm],
  message: ['A message of single-decree Paxos', Message],
  vector: ['A line of a file of synod vectors', VectorLine],
  'vector-manifest': ['The manifest of synod vectors', VectorManifest],
  'foreign-question': ['A call to an external program', Call],
  'foreign-answer': ['An answer of an external program', ProgramResponse],
  'trace-header': ['The first line of a trace, for synod trace check', TraceHeader],
  'trace-line': ['Any other line of a trace of single-decree Paxos', PaxosTraceLine],
  'trace-mapping': ['A mapping, for synod trace check --map', TraceMapping],
  'trace-report': ['What synod trace check --json prints', TraceReport],
  'log-trace-line': ['Any other line of a trace of Multi-Paxos', LogTraceLine],
  'raft-trace-header': ['The first line of a trace of Raft', RaftTraceHeader],
  'raft-trace-line': ['Any other line of a trace of Raft', RaftTraceLine],
  history: ['A line of a history, for synod history check', HistoryLine],
  'history-report': ['What synod history check --json prints', HistoryReport],
  'node-simulation': ['What synod simulate --json prints', NodeSimulationReport],
  'log-message': ['A message of Multi-Paxos', LogMessage],
};

mkdirSync(new URL('../docs/schemas/', import.meta.url), { recursive: true });
for (const [name, [title, schema]] of Object.entries(formats)) {
  const text = `${JSON.stringify({ title, ...z.toJSONSchema(schema, { io: 'input' }) }, null, 2)}\n`;
  writeOrCheck(`docs/schemas/${name}.schema.json`, text, 'schemas');
}
