/** Validates the lines of a history in Synod's own format (format.ts), including what the schema leaves out. */
import { isDeepStrictEqual } from 'node:util';
import { InputError, parseInput, placeWithinLine, previewValue } from '../support/input-error.ts';
import {
  createFieldError,
  type FieldRules,
  LOG_POSITION,
  reportsError,
  reportsFailure,
  SUCCESS_FLAG,
} from './fields.ts';
import { HistoryCommand, HistoryLine, HistoryReply } from './format.ts';

type JsonObject = Readonly<Record<string, unknown>>;
type ReturnLine = Extract<HistoryLine, { type: 'return' }>;

/** Says that a key is absent, as the last part of an error. A later part could name another key, such as that of a cipher. */
const NO_SUCH_KEY =
  /^\d*(err(or)?)?(no(such)?key|(thespecified)?key(notfound|doesnotexist|notexists?))(error|exception)?\d*$/;
/** Says so only as a whole error, because a prefix may name something else that was not found. */
const NOT_FOUND = /^(404|5|key|record|redis|leveldb|pebble)?(err)?(notfound|nil)(404|error|exception)?$/;

const normalize = (text: string): string => text.toLowerCase().replace(/[^\p{L}\d]/gu, '');

/** Ignores the key itself, and the spelling of the words, as in `ErrNoKey` and `KEY_NOT_FOUND`. */
function saysKeyIsAbsent(error: string, key: string): boolean {
  const normalKey = normalize(key);
  const withoutKey = error.replace(/\S+/g, (word) =>
    normalize(word) !== normalKey ? word : word.endsWith(':') ? ':' : '',
  );
  const withoutPackage = error.replace(/^(\w+\.)+(?=\w+$)/, '');
  const findLastPart = (text: string) => text.split(/[:=]/).map(normalize).findLast(Boolean) ?? '';
  return (
    [error, withoutKey].some((text) => NOT_FOUND.test(normalize(text))) ||
    [withoutPackage, withoutKey].some((text) => NO_SUCH_KEY.test(findLastPart(text)))
  );
}

/** Converts the JSON objects of one history to its lines. */
export class JsonLineParser {
  private readonly fields: FieldRules;
  private readonly lastCommands = new Map<string, HistoryCommand>();

  constructor(fields: FieldRules) {
    this.fields = fields;
  }

  /** @throws InputError if the line is malformed, or has a part that might matter and would be ignored */
  parse(value: unknown, place: string): HistoryLine {
    const line = parseInput(HistoryLine, value, placeWithinLine(place));
    const raw = value as JsonObject;
    if (line.type !== 'return' && 'reply' in raw) {
      const reply = HistoryReply.safeParse(raw['reply']).data;
      if (reply && !('refused' in reply)) throw createFieldError(place, 'reply', 'it only in a "return"');
    }

    if (line.type === 'invoke') {
      this.checkCommand(raw['command'] as JsonObject, line.command, place);
      // A logger may add any field to a line, so only names that look like arguments are refused there.
      for (const name in raw)
        if (this.fields.isArgument(name) && raw[name] !== (line.command as JsonObject)[name])
          throw createFieldError(place, name, 'the whole operation in "command"');
      this.lastCommands.set(line.client, line.command);
    }

    // A line without an invocation is refused when the lines are paired.
    const command = this.lastCommands.get(line.client);
    if (line.type === 'return' && command) this.checkReturn(raw, line, command, place);
    return line;
  }

  private checkCommand(raw: JsonObject, command: HistoryCommand, place: string): void {
    // Only the checker creates leases and expiries.
    if (command.op === 'expire')
      throw new InputError(`${place}: command.op: "expire": expected a "set" with a "ttl"`);
    for (const name in raw) {
      const isUnderstood = Object.hasOwn(command, name) && name !== 'lease';
      if (!isUnderstood && !this.fields.isLabel(name))
        throw createFieldError(place, name, `only the documented fields of "${command.op}"`);
    }
    if ('lease' in command) delete command.lease;
    if (command.op !== 'all') return;
    for (const [index, part] of command.operations.entries())
      this.checkCommand((raw['operations'] as JsonObject[])[index]!, part, place);
  }

  private checkReturn(raw: JsonObject, line: ReturnLine, command: HistoryCommand, place: string): void {
    const { reply } = line;
    const repeated = 'command' in raw ? HistoryCommand.safeParse(raw['command']).data : undefined;
    if (repeated && !isDeepStrictEqual(repeated, command))
      throw createFieldError(place, 'command', "the command of the client's invocation");

    const hasNoResult = command.op === 'append' || command.op === 'acquire' || command.op === 'release';
    if (hasNoResult && ('value' in reply || 'values' in reply))
      throw new InputError(
        `${place}: reply: ${previewValue(reply)}: expected no reply, {"done":true} or a refusal for "${command.op}"`,
      );

    const succeeded = !('refused' in reply);
    const rawReply = raw['reply'] as JsonObject | undefined;
    // A client that has timed out may log an empty reply, which would look like the read of an absent key.
    const isEmpty = 'value' in reply && reply.value === null;
    const isAbsence = (error: unknown) =>
      isEmpty && 'key' in command && saysKeyIsAbsent(String(error), command.key);
    for (const [name, value] of [...Object.entries(raw), ...Object.entries(rawReply ?? {})]) {
      if (!succeeded || !reportsError(name, value) || isAbsence(value) || this.fields.isIgnored(name))
        continue;
      const hint = isEmpty
        ? 'leave out an error which means that the key is absent'
        : '--ignore-fields skips a harmless one';
      const expected = rawReply ? `no error next to a successful reply (${hint})` : 'a "reply"';
      throw new InputError(
        `${place}: ${name}: ${previewValue(value)}: expected ${expected}, or the type "fail" or "unknown"`,
      );
    }
    for (const name in rawReply) {
      if (Object.hasOwn(reply, name) || rawReply[name] === null) continue;
      const isConsistentFlag = (SUCCESS_FLAG.test(name) || name === 'done') && rawReply[name] === succeeded;
      if (!isConsistentFlag && !this.fields.isLabel(name) && !LOG_POSITION.test(name))
        throw createFieldError(place, name, 'a reply with one of "value", "values", "refused" and "done"');
    }

    // A `return` without `reply` matches any success, so an outcome under another name would go unchecked.
    const alwaysSucceeds = command.op === 'append' || (command.op === 'set' && !command.if);
    const lacksResult = 'done' in reply;
    const hasWholeOutcome = alwaysSucceeds || (hasNoResult && rawReply !== undefined);
    for (const name in raw) {
      if (Object.hasOwn(line, name) || name === 'command') continue;
      if (this.fields.isLabel(name)) continue;
      const isFlag = SUCCESS_FLAG.test(name) && typeof raw[name] === 'boolean';
      const mightBeReply = name === 'refused' || (lacksResult && !hasWholeOutcome);
      const contradictsReply = (isFlag || lacksResult) && succeeded && reportsFailure(name, raw[name]);
      if (contradictsReply || (mightBeReply && !isFlag))
        throw createFieldError(place, name, 'the outcome in "reply"');
    }
  }
}
