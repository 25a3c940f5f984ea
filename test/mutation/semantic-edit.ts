/** Edits of the rules that an engineer might make on purpose. */
import { readFileSync } from 'node:fs';
import type { Edit } from './edits.ts';

export type LogRole = 'acceptor' | 'leader' | 'replica';

type Changes = readonly (readonly [from: string, to: string])[];

/** An edit of Raft or of the locks. */
export interface RuleEdit {
  readonly name: string;
  /** What the engineer wanted. */
  readonly wanted: string;
  /** The path from the root of the project. */
  readonly file: string;
  readonly changes: Changes;
  /** The lemma that the edit breaks, or why the edit does no harm. */
  readonly outcome: { readonly breaks: string } | { readonly harmless: string };
}

/** An edit of the log. Its `file` is relative to `spec/multi-paxos/`. */
export interface SemanticEdit extends RuleEdit {
  readonly role: LogRole;
}

/** @throws Error unless the source has each text to be replaced exactly once */
export function applyChanges(name: string, path: string, changes: Changes): Edit {
  const source = readFileSync(path, 'utf8');
  const text = changes.reduce((before, [from, to]) => {
    if (before.split(from).length !== 2) throw new Error(`${name}: expected this once in ${path}: ${from}`);
    return before.replace(from, () => to);
  }, source);
  return { file: path, within: name, start: 0, end: source.length, text, change: name };
}
