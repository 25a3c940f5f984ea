/** What it means to run any deterministic state machine on the chosen log. This is the specification of `decide`. */
import { expand } from '../../../spec/verification/proofs/statement.ts';
import { logTheorem } from '../../../spec/verification/proofs/theorem.ts';
import type { Formula } from '../../../spec/verification/proofs/theory.ts';
import { get, getNumber, getString } from '../protocol.ts';
import { exactly } from '../translator/library.ts';
import type { Claims, Paths } from '../translator/paths.ts';
import { and, equals } from '../translator/terms.ts';
import {
  either,
  entriesOf,
  native,
  opaque,
  openObject,
  refuse,
  string,
  termOf,
  tokenOf,
  UNDEFINED,
  type Value,
} from '../translator/values.ts';

export const MACHINE_SYMBOLS = {
  /** The results of `apply` and `query`, for a state and an operation. Nothing is assumed about these functions. */
  'new-state': '(Int Int) Int',
  output: '(Int Int) Int',
  'has-query': '() Bool',
  'query-result': '(Int Int) Int',
  /** The result of `decodeCommand`. */
  'is-command': '(Value) Bool',
  'client-of': '(Value) Int',
  'number-of': '(Value) Int',
  'operation-of': '(Value) Int',
  /** The machine's state after a slot. Slot 0 stands for the start. */
  'machine-after': '(Slot) Int',
  /** The number of a client's last command that has run up to a slot, or 0, and the output of that command. */
  'last-number': '(Slot Int) Int',
  'last-reply': '(Slot Int) Int',
};

const apply = exactly((state, operation) => {
  const args = `${tokenOf(state)} ${termOf(operation, 'string')}`;
  return openObject({ state: opaque(`(new-state ${args})`), reply: string(`(output ${args})`) });
});
const query = exactly((state, text) => string(`(query-result ${tokenOf(state)} ${termOf(text, 'string')})`));

/** The machine's methods may use `this`. */
const detached = native(() => refuse('a method of the machine that is not called on the machine'));

export const ANY_MACHINE: Value = {
  ...openObject({
    initial: opaque('(machine-after 0)'),
    apply: detached,
    query: either('has-query', detached, UNDEFINED),
  }),
  methods: new Map([
    ['apply', apply],
    ['query', either('has-query', query, UNDEFINED)],
  ]),
};

export const NO_SESSIONS_AT_START: Formula = logTheorem.assumptions['no sessions at the start'].formula;

const MACHINE_STEP = expand(logTheorem, logTheorem.assumptions['the machine takes a step'].formula);

/**
 * Defines the machine and the sessions after slot k + 1. The solver gets only the instances that it needs, because it
 * would unfold the definition forever.
 */
export const defineSlotAfter = (k: Formula): Formula => `(let ((k ${k})) (=> (>= k 0) ${MACHINE_STEP}))`;

/** Says that `answer` has the number and the output of the client's last command up to a slot. */
export const isAnswerAt = (slot: Formula, client: Formula, answer: Value): Formula =>
  and(
    equals(`(last-number ${slot} ${client})`, getNumber(answer, 'number')),
    equals(`(last-reply ${slot} ${client})`, getString(answer, 'reply')),
  );

/** Says that a state or a snapshot has the machine and the sessions that result from the slots up to `last`. */
export function isResultOfPrefix(holder: Value, last: Formula, paths: Paths): Claims {
  const sessions = entriesOf(get(holder, 'sessions'));
  const hasSession = paths.some(sessions, (entry) => equals(getString(entry, 'key'), 'c'));
  return {
    'the machine results from the chosen commands, in order': equals(
      tokenOf(get(holder, 'machine')),
      `(machine-after ${last})`,
    ),
    'the sessions result from the chosen commands': and(
      paths.every(sessions, (entry) => isAnswerAt(last, getString(entry, 'key'), get(entry, 'value'))),
      `(forall ((c Int)) (or (= (last-number ${last} c) 0) ${hasSession}))`,
    ),
  };
}
