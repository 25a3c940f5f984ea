import { join } from 'node:path';
import { z } from 'zod';
import { PaxosConfiguration, RaftConfiguration } from '../../../spec/index.ts';
import { RaftVector } from '../../conformance/raft/vector-format.ts';
import { raftVectors } from '../../conformance/raft/vectors.ts';
import { VectorLine, VectorManifest } from '../../conformance/vectors/format.ts';
import { vectorFiles } from '../../conformance/vectors/write.ts';
import { InputError, preview } from '../../input-error.ts';
import { digits } from '../../words.ts';
import { print } from '../report/terminal.ts';
import { checkRequest, EVERY_RULE } from '../request.ts';
import { writeVectorFolder } from '../vector-folder.ts';
import { systemOf } from './check.ts';

/** `synod vectors`: writes what our roles do, for implementations to be tested against. Returns the exit status. */
export async function runVectors(
  system: string,
  { out, ...given }: { out: string } & Record<string, unknown>,
): Promise<number> {
  const name = system.toLowerCase();
  if (name !== 'paxos' && name !== 'raft')
    throw new InputError(`system: ${preview(system)}: expected paxos or raft`);
  await (name === 'paxos' ? writePaxos : writeRaft)(out, given);
  return 0;
}

const json = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;

async function writePaxos(out: string, given: Record<string, unknown>): Promise<void> {
  const built = await systemOf(checkRequest('paxos', { ...EVERY_RULE, ...given }));
  const { manifest, files } = await vectorFiles(PaxosConfiguration.parse(built.configuration));
  writeVectorFolder(out, [
    ...[...files].map(([name, text]) => ({ name, text, format: VectorLine })),
    { name: 'vector.schema.json', text: json(z.toJSONSchema(VectorLine, { io: 'input' })) },
    { name: 'manifest.schema.json', text: json(z.toJSONSchema(VectorManifest, { io: 'input' })) },
    {
      name: 'manifest.json',
      text: json(manifest),
      format: z.object({ format: VectorManifest.shape.format }),
    },
  ]);
  const rows = manifest.files.map(
    ({ file, vectors, steps, states, questions }) =>
      `${join(out, file)}: ${digits(vectors)} vectors of ${digits(steps)} steps in all, for ${digits(questions)} calls in ${digits(states)} states`,
  );
  print(...rows, `digest ${manifest.digest}`);
}

async function writeRaft(out: string, given: Record<string, unknown>): Promise<void> {
  const defaults = 'servers' in given ? {} : { campaigns: [1, 1, 0], entries: 2, crashes: 1 };
  const built = await systemOf(checkRequest('raft', { ...defaults, ...given }));
  const byServer = await raftVectors(RaftConfiguration.parse(built.configuration));
  const files = [...byServer].map(([id, vectors]) => ({
    name: `server-${id}.jsonl`,
    text: vectors.map((vector) => `${JSON.stringify(vector)}\n`).join(''),
    format: RaftVector,
    count: vectors.length,
  }));
  const schema = { name: 'raft-vector.schema.json', text: json(z.toJSONSchema(RaftVector, { io: 'input' })) };
  writeVectorFolder(out, [...files, schema]);
  for (const { name, count } of files) print(`${join(out, name)}: ${digits(count)} vectors`);
}
