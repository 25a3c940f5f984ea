/** Validates the lines of a history in Synod's own format (format.ts), including what the schema leaves out. */
import { isDeepStrictEqual } from 'node:util';
import { InputError, parseInput, placeWithinLine, previewValue } from '../support/input-error.ts';
import type { UnknownFields } from './fields.ts';
import { HistoryCommand, HistoryLine, type HistoryReply } from './format.ts';

type JsonObject = Readonly<Record<string, unknown>>;

/** Converts the JSON objects of one history to its lines. */
export class JsonLineParser {
  private readonly fields: UnknownFields;
  private readonly lastCommands = new Map<string, HistoryCommand>();

  constructor(fields: UnknownFields) {
    this.fields = fields;
  }

  /** @throws InputError if the line is malformed, or has a part that might matter and would be ignored */
  parse(value: unknown, place: string): HistoryLine {
    const line = parseInput(HistoryLine, value, placeWithinLine(place));
    const raw = value as JsonObject;
    if (line.type === 'invoke') {
      this.checkCommand(raw['command'] as JsonObject, line.command, place);
      this.lastCommands.set(line.client, line.command);
    }

    // A line without an invocation is refused when the lines are paired.
    const command = this.lastCommands.get(line.client);
    if (line.type === 'return' && command) this.checkReply(raw['reply'] ?? {}, line.reply, command, place);

    const isKnown = (name: string) => {
      if (Object.hasOwn(line, name)) return true;
      if (name === 'command') return isDeepStrictEqual(HistoryCommand.safeParse(raw[name]).data, command);
      // The type of these lines already says what the error means for the operation.
      return name === 'error' && (line.type === 'fail' || line.type === 'unknown');
    };
    this.fields.note(raw, isKnown, place);
    return line;
  }

  private checkCommand(raw: JsonObject, command: HistoryCommand, place: string): void {
    // Only the checker creates leases and expiries.
    if (command.op === 'expire')
      throw new InputError(`${place}: command.op: "expire": expected a "set" with a "ttl"`);
    if ('lease' in command) delete command.lease;
    this.fields.note(raw, (name) => Object.hasOwn(command, name), place);
    if (command.op !== 'all') return;
    for (const [index, part] of command.operations.entries())
      this.checkCommand((raw['operations'] as JsonObject[])[index]!, part, place);
  }

  private checkReply(raw: object, reply: HistoryReply, command: HistoryCommand, place: string): void {
    const hasNoResult = command.op === 'append' || command.op === 'acquire' || command.op === 'release';
    if (hasNoResult && ('value' in reply || 'values' in reply))
      throw new InputError(
        `${place}: reply: ${previewValue(reply)}: expected no reply, {"done":true} or a refusal for "${command.op}"`,
      );
    this.fields.note(raw, (name) => Object.hasOwn(reply, name), place);
  }
}
