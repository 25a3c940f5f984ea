/** Commands and replies of the store as they are in the log. */

import { z } from 'zod';
import { preview } from '../../input-error.ts';
import { tryParseJson } from '../../json.ts';
import { commands, StoreCommand } from './commands.ts';
import { UnsupportedVersion } from './protocol.ts';
import { StoreReply } from './reply.ts';

const Commands = z.array(StoreCommand).readonly();
const Replies = z.array(StoreReply);

/** Several commands as one operation, or one query: they take effect in their order, atomically. */
export function encodeCommands(all: readonly StoreCommand[]): string {
  return JSON.stringify(all);
}

/** The replies to them, in their order. */
export function decodeReplies(reply: string): StoreReply[] {
  return Replies.parse(JSON.parse(reply));
}

/**
 * The commands in an operation; none if it is invalid.
 *
 * @throws UnsupportedVersion for a command of a later version: since other nodes execute it, this one must not ignore it
 */
export function decode(operation: string): readonly StoreCommand[] {
  const given = [tryParseJson(operation) ?? []].flat();
  const parsed = Commands.safeParse(given);
  if (parsed.success) return parsed.data;
  const ops = given.map((command) => Object(command).op).filter((op) => typeof op === 'string');
  const unknown = ops.find((op) => !Object.hasOwn(commands, op));
  if (unknown === undefined) return [];
  throw new UnsupportedVersion(
    `the log has the command ${preview(unknown)}, which this version does not know: start a later one`,
  );
}
