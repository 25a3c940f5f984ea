/**
 * Writes the output folder of `synod vectors`. Synod chooses the file names, so it must take care not to
 * overwrite a user's file that happens to have one of those names.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { z } from 'zod';
import { InputError } from '../support/input-error.ts';
import { tryParseJson } from '../support/json.ts';
import { readText } from '../support/read-input.ts';
import { makeFolder, writeOutputFile } from './files.ts';

/** A file to write: either test vectors, or the JSON schema that describes them. */
export interface VectorFile {
  readonly name: string;
  readonly text: string;
  /** The schema by which an earlier output under this name is recognized. Absent for a JSON schema file. */
  readonly format?: z.ZodType;
}

/**
 * Writes files into a folder, replacing the output of an earlier `synod vectors`.
 *
 * @throws InputError before writing anything, if that would overwrite a file that does not look like Synod's
 *   output
 */
export function writeVectorFolder(folder: string, files: readonly VectorFile[]): void {
  const existing = files
    .filter(({ name }) => existsSync(join(folder, name)))
    .map((file) => ({ ...file, isEarlierOutput: looksLikeEarlierOutput(join(folder, file.name), file) }));
  // JSON schema files change between versions, so their content does not identify them. They count as Synod's
  // output if the folder also holds vectors that Synod wrote.
  const hasVectors = existing.some(({ format, isEarlierOutput }) => format && isEarlierOutput);
  const userFile = existing.find(
    ({ format, isEarlierOutput }) => !isEarlierOutput && (format || !hasVectors),
  );
  if (userFile)
    throw new InputError(
      `--out: ${join(folder, userFile.name)} was not written by synod vectors: move it, or name another folder`,
    );

  makeFolder('--out', folder);
  for (const { name, text } of files) writeOutputFile(join(folder, name), text);
}

/**
 * Returns whether an existing file is empty, has the new content already, or starts with a JSON value that
 * matches the schema `format`.
 */
function looksLikeEarlierOutput(path: string, { name, text, format }: VectorFile): boolean {
  const existingText = readText(path, 'a file of synod vectors');
  if (existingText === text || existingText === '') return true;
  const [firstValue = ''] = name.endsWith('.jsonl') ? existingText.split('\n', 1) : [existingText];
  return format?.safeParse(tryParseJson(firstValue)).success ?? false;
}
