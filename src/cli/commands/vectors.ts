/**
 * `synod vectors`: writes test vectors to a folder. A vector is a sequence of inputs for one role, with the
 * outputs of Synod's own role, against which another implementation can be tested.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { PaxosConfiguration, RaftConfiguration } from '../../../spec/index.ts';
import {
  generateLogVectors,
  generateRaftVectors,
  generateVectorFiles,
  LogVector,
  RaftVector,
  VectorLine,
  VectorManifest,
} from '../../conformance/vectors.ts';
import { print } from '../../report/terminal.ts';
import { InputError, previewValue } from '../../support/input-error.ts';
import { formatInteger } from '../../support/words.ts';
import { loadRequestedSystem } from '../load-system.ts';
import { BOUNDS_FIRING_EVERY_RULE, buildCheckRequest } from '../request.ts';
import { writeVectorFolder } from '../vector-folder.ts';

/** Runs `synod vectors`, and returns the exit status. */
export async function runVectors(
  system: string,
  { out: folder, ...options }: { out: string } & Record<string, unknown>,
): Promise<number> {
  const name = system.toLowerCase();
  if (name === 'paxos') await writePaxosVectors(folder, options);
  else if (name === 'multi-paxos') writeLogVectors(folder, options);
  else if (name === 'raft') await writeRaftVectors(folder, options);
  else throw new InputError(`system: ${previewValue(system)}: expected paxos, multi-paxos or raft`);
  return 0;
}

const toIndentedJson = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;

/**
 * Writes the Paxos vectors, their manifest (a file that lists the vector files), and a JSON schema for each
 * of the two. Then prints a summary.
 */
async function writePaxosVectors(folder: string, options: Record<string, unknown>): Promise<void> {
  const built = await loadRequestedSystem(
    buildCheckRequest('paxos', { ...BOUNDS_FIRING_EVERY_RULE, ...options }),
  );
  const { manifest, files } = await generateVectorFiles(PaxosConfiguration.parse(built.configuration));

  writeVectorFolder(folder, [
    // `format` is the schema by which an existing file is recognized as an earlier output.
    ...[...files].map(([name, text]) => ({ name, text, format: VectorLine })),
    { name: 'vector.schema.json', text: toIndentedJson(z.toJSONSchema(VectorLine, { io: 'input' })) },
    { name: 'manifest.schema.json', text: toIndentedJson(z.toJSONSchema(VectorManifest, { io: 'input' })) },
    {
      name: 'manifest.json',
      text: toIndentedJson(manifest),
      format: z.object({ format: VectorManifest.shape.format }),
    },
  ]);

  const rows = manifest.files.map(
    ({ file, vectors, steps, states, questions: calls }) =>
      `${join(folder, file)}: ${formatInteger(vectors)} vectors of ${formatInteger(steps)} steps in all, for ${formatInteger(calls)} calls in ${formatInteger(states)} states`,
  );
  print(...rows, `digest ${manifest.digest}`);
}

/** Writes one file of vectors for each feature and role of the log. */
function writeLogVectors(folder: string, options: Record<string, unknown>): void {
  if (Object.keys(options).length > 0)
    throw new InputError('the vectors of multi-paxos are a fixed sample, so --out is their only option');
  writeWithSchema(folder, [...generateLogVectors()], 'log-vector', LogVector);
}

/** Writes one file of Raft vectors for each server. */
async function writeRaftVectors(folder: string, options: Record<string, unknown>): Promise<void> {
  // `campaigns` gives the number of elections that each server starts. The default has three numbers, so no
  // defaults are applied if the user sets `--servers`.
  const defaults = 'servers' in options ? {} : { campaigns: [1, 1, 0], entries: 2, crashes: 1 };
  const built = await loadRequestedSystem(buildCheckRequest('raft', { ...defaults, ...options }));
  const vectorsByServer = await generateRaftVectors(RaftConfiguration.parse(built.configuration));
  const named = [...vectorsByServer].map(([id, vectors]) => [`server-${id}`, vectors] as const);
  writeWithSchema(folder, named, 'raft-vector', RaftVector);
}

/** Writes files of vectors that need no manifest, and one JSON schema for all. Then prints a summary. */
function writeWithSchema<Vector>(
  folder: string,
  vectorsByName: readonly (readonly [string, readonly Vector[]])[],
  schemaName: string,
  format: z.ZodType<Vector>,
): void {
  const files = vectorsByName.map(([name, vectors]) => ({
    name: `${name}.jsonl`,
    text: vectors.map((vector) => `${JSON.stringify(vector)}\n`).join(''),
    format,
    count: vectors.length,
  }));
  const schemaFile = {
    name: `${schemaName}.schema.json`,
    text: toIndentedJson(z.toJSONSchema(format, { io: 'input' })),
  };
  writeVectorFolder(folder, [...files, schemaFile]);

  for (const { name, count } of files) print(`${join(folder, name)}: ${formatInteger(count)} vectors`);
}
