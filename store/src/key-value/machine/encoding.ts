/**
 * Converts between the store's commands and replies and the JSON strings that the replicated log carries. An
 * *operation* is one value of the log: a list of commands, as JSON. A *query* is such a list that only reads,
 * and bypasses the log.
 */

import { z } from 'zod';
import { previewValue } from '../../../../src/support/input-error.ts';
import { tryParseJson } from '../../../../src/support/json.ts';
import { UnsupportedVersion } from '../../node/contracts/node-protocol.ts';
import { commands, StoreCommand } from './commands.ts';
import { StoreReply } from './reply.ts';

const Commands = z.array(StoreCommand).readonly();
const Replies = z.array(StoreReply);

/**
 * Encodes commands as one operation of the log, or as one query. They take effect atomically and in order.
 */
export function encodeCommands(batch: readonly StoreCommand[]): string {
  return JSON.stringify(batch);
}

/**
 * Encodes replies without escaping their values. The first line is the JSON of the replies, in which each
 * value is replaced by `{ length }`. The values follow. Earlier releases cannot decode this form, so it is
 * only for the replies to queries, which never leave their node.
 */
export function encodeRepliesUnescaped(replies: readonly StoreReply[]): string {
  let values = '';
  const json = JSON.stringify(replies, (_, part) => {
    if (typeof part !== 'string') return part;
    values += part;
    return { length: part.length };
  });
  return `${json}\n${values}`;
}

/** Decodes the reply to an operation or a query into the replies to its commands, in order. */
export function decodeReplies(reply: string): StoreReply[] {
  // `JSON.stringify` never writes a raw newline.
  let offset = reply.indexOf('\n') + 1;
  if (offset === 0) return Replies.parse(JSON.parse(reply));
  const restoreValue = (_: string, part: { length?: number } | null) => {
    if (Array.isArray(part) || part?.length === undefined) return part;
    offset += part.length;
    return reply.slice(offset - part.length, offset);
  };
  return Replies.parse(JSON.parse(reply.slice(0, offset), restoreValue));
}

/**
 * Decodes the commands of an operation, which is a list of commands or a single command. Returns an empty
 * list if the operation is invalid for any reason but an unknown command.
 *
 * @throws UnsupportedVersion if a command comes from a later version. Other nodes execute that command, so
 * this node would diverge if it ignored the command.
 */
export function decodeCommands(operation: string): readonly StoreCommand[] {
  const candidates = [tryParseJson(operation) ?? []].flat();
  const parsed = Commands.safeParse(candidates);
  if (parsed.success) return parsed.data;

  const ops = candidates.map((command) => Object(command).op).filter((op) => typeof op === 'string');
  const unknownOp = ops.find((op) => !Object.hasOwn(commands, op));
  if (unknownOp === undefined) return [];
  throw new UnsupportedVersion(
    `the log contains the command ${previewValue(unknownOp)}, which this version does not know: start a later version of synod`,
  );
}
