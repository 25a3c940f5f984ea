/** Finds the claims that compare a state with a string that it never has, as in `phase === 'holdng'`. */
import { isCollection } from '../../json/collections.ts';
import type { Warning } from '../../system/warning.ts';
import { SOURCE } from '../parts/claims.ts';
import { attempt } from './calls.ts';
import { isMisspelling } from './field-use.ts';
import type { Subject } from './samples.ts';
import { listHandlerTexts } from './source-text.ts';

/** The first group is set if the other operand is the result of a call, which may be a string that no state has. */
const COMPARED_STRING = /(\)\s*)?[=!]==?\s*(['"])([^'"\\\n]+)\2/g;
const RESULTS_OF_TYPEOF = ['boolean', 'function', 'number', 'object', 'string', 'undefined'];

export function findMisspeltValues(subject: Subject): Warning[] {
  const { actors, claims, explored } = subject;
  const compared = claims.flatMap(({ name, [SOURCE]: source }) =>
    (source?.readers ?? []).flatMap(({ read }) =>
      listComparedStrings(read).map((found) => ({ name, ...found })),
    ),
  );
  // A correct design may never reach a value that a property forbids, but then a handler names that value too.
  const handlerTexts = listHandlerTexts(subject);
  const suspects = compared.filter(
    ({ text }) => !new RegExp(`\\b${text.replace(/\W/g, '.')}\\b`).test(handlerTexts),
  );
  if (suspects.length === 0) return [];

  const values = new Set<string>();
  const keys = new Set([...RESULTS_OF_TYPEOF, ...actors.map(({ name }) => name)]);
  const collect = (value: unknown): void => {
    if (typeof value === 'string') values.add(value);
    else if (Array.isArray(value)) value.forEach(collectPart);
    else if (isCollection(value)) [...value].forEach(collectPart);
    else if (typeof value === 'object' && value !== null)
      for (const [key, part] of Object.entries(value)) {
        keys.add(key);
        collectPart(part);
      }
  };
  // States share their equal parts.
  const visited = new Set<unknown>();
  const collectPart = (part: unknown): void => {
    if (visited.has(part)) return;
    visited.add(part);
    collect(part);
  };
  for (const { name } of actors) explored.statesOf(name).forEach(collect);
  const readers = claims.flatMap(({ [SOURCE]: source }) => source?.readers ?? []);
  for (const { name, pick } of new Set(readers.flatMap(({ views }) => views)))
    if (pick) attempt(() => explored.statesOf(name).map(pick).forEach(collect));
  return suspects.flatMap(({ name, text, isComputed }): Warning[] => {
    if (values.has(text) || keys.has(text)) return [];
    const similar = [...values].find((value) => isMisspelling(text, value));
    if (isComputed && !similar) return [];
    const hint = similar ? `; did you mean "${similar}"?` : '';
    return [
      {
        name: 'unknown-value',
        subject: text,
        text: `"${name}" compares with "${text}", which no state contains${hint}`,
      },
    ];
  });
}

const listComparedStrings = (read: object) =>
  [...String(read).matchAll(COMPARED_STRING)].map(([, call, , text = '']) => ({
    text,
    isComputed: call !== undefined || !/^[a-z][\w -]*$/i.test(text),
  }));
