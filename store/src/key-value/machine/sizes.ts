import type { StoreCommand } from './commands.ts';
import { countReplyBytes, type StoreReply } from './reply.ts';

/** The approximate memory of a string apart from its characters, including the lists that refer to it. */
export const STRING_OVERHEAD_BYTES = 64;

/** The number of characters by which JSON lengthens each byte. */
const ESCAPE_CHARS = Uint8Array.from(
  { length: 256 },
  (_, byte) => JSON.stringify(String.fromCharCode(byte)).length - '"x"'.length,
);

/** Returns the number of characters that escaping adds to binary strings in JSON. */
function countEscapeChars(texts: readonly (string | null)[]): number {
  let chars = 0;
  for (const text of texts)
    for (let index = 0; text !== null && index < text.length; index++)
      chars += ESCAPE_CHARS[text.charCodeAt(index)] ?? 0;
  return chars;
}

/** Estimates the memory of some strings. */
export function estimateStringBytes(texts: readonly string[]): number {
  return texts.reduce((sum, { length }) => sum + length + STRING_OVERHEAD_BYTES, 0);
}

/** Returns the keys and values in a command. */
function listStrings(command: StoreCommand): readonly string[] {
  if ('keys' in command) return command.keys;
  if ('pairs' in command) return command.pairs.flat();
  if (command.op === 'end-leases') return command.leases.map(({ key }) => key);
  if (!('key' in command)) return [];
  const strings = [command.key];
  if ('value' in command) strings.push(command.value);
  if ('equals' in command) strings.push(command.equals);
  if ('if' in command && typeof command.if === 'object') strings.push(...Object.values(command.if));
  return strings;
}

/** Estimates the memory of commands that are held as objects. */
export function estimateCommandBytes(commands: readonly StoreCommand[]): number {
  return commands.reduce((sum, command) => sum + estimateStringBytes(listStrings(command)), 0);
}

/** Estimates the memory of commands that are held as JSON. This reads every byte of the commands. */
export function estimateEncodedCommandBytes(commands: readonly StoreCommand[]): number {
  const escapeChars = commands.reduce((sum, command) => sum + countEscapeChars(listStrings(command)), 0);
  return estimateCommandBytes(commands) + escapeChars;
}

/** Works like `countReplyBytes`, for a reply that is held as JSON. This reads every byte of the reply. */
export function countEncodedReplyBytes(reply: StoreReply): number {
  const values = [reply].flat().filter((value) => typeof value === 'string');
  return countReplyBytes(reply) + countEscapeChars(values);
}
