/**
 * Decides which unknown fields of a history may be ignored. Ignoring a condition such as `"nx": true`, or a
 * reply under another name, would give a verdict on a different history.
 */
import { getOrAdd } from '../support/collections.ts';
import { InputError, previewValue } from '../support/input-error.ts';

/** The words in the name of a field that gives an operation a condition, a lifetime or another target. */
const ARGUMENT_WORDS = new Set(
  `nx xx ex px exat pxat keepttl ttl lease expire expires expiry expiration
   if unless cond condition conditional precondition expect expected compare overwrite
   k key keys prefix range register`.split(/\s+/),
);

/** The words in the name of a field that says who ran an operation, where or when, or what went wrong. */
const LABEL_WORDS = new Set(
  `id uuid index idx seq sequence number num tag label comment note description debug info meta metadata
   client process pid thread worker session caller user conn connection
   node server host hostname addr address peer leader replica shard region endpoint via
   time timestamp ts at start end latency duration elapsed timeout deadline ms us ns
   attempt attempts retry retries tries final phase consistency concern isolation
   level logger msg message error errors err exception cause reason trace stack`.split(/\s+/),
);

/** Words that may precede those, as in `requestId`. Any other word may name a target, as in `lockId`. */
const QUALIFIER_WORDS = new Set(
  `op operation request req response rpc call command cmd txn tx transaction correlation span
   read write log wall test run commit raft goroutine coordinator sent received`.split(/\s+/),
);

/** The names of fields that say whether an operation has succeeded. */
export const SUCCESS_FLAG = /^(ok|success|successful|succeeded|applied|swapped|acquired|result)\??$/i;

/** The positions in its log that a store adds to a reply. The model of the store has no such positions. */
export const LOG_POSITION = /(revision|rev|version|term|slot|ballot|epoch|offset)$/i;

type FieldKind = 'argument' | 'label' | 'unknown';

function classifyField(name: string): FieldKind {
  const words = name.split(/[^a-zA-Z]+|(?<=[a-z])(?=[A-Z])/).flatMap((word) => word.toLowerCase() || []);
  if (words.some((word) => ARGUMENT_WORDS.has(word))) return 'argument';
  const isLabel =
    LABEL_WORDS.has(words.at(-1) ?? '') &&
    words.every((word) => LABEL_WORDS.has(word) || QUALIFIER_WORDS.has(word));
  return isLabel ? 'label' : 'unknown';
}

/** The rules for the unknown fields of one history. */
export class FieldRules {
  private readonly ignored: readonly string[];
  private readonly kinds: Map<string, FieldKind>;

  /** @param ignored the fields that the user has declared harmless */
  constructor(ignored: readonly string[]) {
    this.kinds = new Map(ignored.map((name) => [name, 'label']));
    this.ignored = ignored;
  }

  /** Returns whether the user has declared a field harmless. */
  isIgnored(name: string): boolean {
    return this.ignored.includes(name);
  }

  /** Returns whether a field is known to have no effect on the verdict. */
  isLabel(name: string): boolean {
    return getOrAdd(this.kinds, name, classifyField) === 'label';
  }

  /** Returns whether a field looks like an argument of the operation. */
  isArgument(name: string): boolean {
    return getOrAdd(this.kinds, name, classifyField) === 'argument';
  }
}

/** Returns whether a field has the text of an error. Go prints the absence of an error as `<nil>`, and the MIT lab as `OK`. */
export const reportsError = (name: string, value: unknown): boolean =>
  /(err|error|exception)([-_]?(message|msg))?$/i.test(name) &&
  Boolean(value) &&
  value !== '<nil>' &&
  value !== 'OK';

/** Returns whether a field of a completion says that the operation has failed. */
export function reportsFailure(name: string, value: unknown): boolean {
  if (SUCCESS_FLAG.test(name) && (value === false || value === 'false')) return true;
  const isOutcome = /^(status|code|outcome|result)$/i.test(name);
  return (
    isOutcome &&
    typeof value !== 'object' &&
    /^[45]\d\d$|fail|err|time.?out|timed|abort|refus|reject/i.test(String(value))
  );
}

export function createFieldError(place: string, name: string, expected: string): InputError {
  return new InputError(
    `${place}: the field ${previewValue(name)} might change the verdict: expected ${expected}; if the field cannot matter, name it in --ignore-fields`,
  );
}
