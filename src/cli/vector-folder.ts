/** The output folder of `synod vectors`. Synod chooses the file names, so a name may belong to a file of the user. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { z } from 'zod';
import { InputError } from '../input-error.ts';
import { tryParseJson } from '../json.ts';
import { readText } from '../read-input.ts';
import { makeFolder, writeWhole } from './files.ts';

export interface VectorFile {
  readonly name: string;
  readonly text: string;
  /** Recognizes the file of an earlier run. A JSON schema has no such format. */
  readonly format?: z.ZodType;
}

/**
 * Writes files, and replaces those of an earlier run.
 *
 * @throws InputError before writing anything, if a name belongs to another file
 */
export function writeVectorFolder(folder: string, files: readonly VectorFile[]): void {
  const existing = files
    .filter(({ name }) => existsSync(join(folder, name)))
    .map((file) => ({ ...file, isOurs: isFromEarlierRun(join(folder, file.name), file) }));
  // The schemas change between versions, and belong to the vectors next to them.
  const hasVectors = existing.some(({ format, isOurs }) => format && isOurs);
  const foreign = existing.find(({ format, isOurs }) => !isOurs && (format || !hasVectors));
  if (foreign)
    throw new InputError(
      `--out: ${join(folder, foreign.name)} was not written by synod vectors: move it, or name another folder`,
    );
  makeFolder('--out', folder);
  for (const { name, text } of files) writeWhole(join(folder, name), text);
}

function isFromEarlierRun(path: string, { name, text, format }: VectorFile): boolean {
  const present = readText(path, 'a file of synod vectors');
  if (present === text || present === '') return true;
  const [firstValue = ''] = name.endsWith('.jsonl') ? present.split('\n', 1) : [present];
  return format?.safeParse(tryParseJson(firstValue)).success ?? false;
}
