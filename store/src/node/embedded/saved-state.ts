/**
 * The form in which the state of a user's machine is stored and sent: a *base*, which is an earlier state as JSON,
 * and the commands since then. A command therefore writes one row, however large the state is.
 */
import type { RowChange } from '../contracts/interfaces.ts';

export interface SavedState {
  /** The JSON text in pieces. Without pieces, the base is the machine's initial state. */
  readonly base: readonly string[];
  /** Only the first `count` elements belong to this state. Later states append to the same array. */
  readonly commands: string[];
  readonly count: number;
}

const PIECE_CHARS = 64 * 1024;

export function withBase(json: string): SavedState {
  const base: string[] = [];
  for (let start = 0; start < json.length;) {
    // Rows are stored as UTF-8, which cannot hold half of a surrogate pair.
    const end = start + PIECE_CHARS + ((json.codePointAt(start + PIECE_CHARS - 1) ?? 0) > 0xffff ? 1 : 0);
    base.push(json.slice(start, end));
    start = end;
  }
  return { base, commands: [], count: 0 };
}

export function withCommand(saved: SavedState, row: string): SavedState {
  const { base, count } = saved;
  const commands =
    saved.commands.length === count && count > 0 ? saved.commands : saved.commands.slice(0, count);
  return { base, commands, count: commands.push(row) };
}

export function* diffRows(before: SavedState, after: SavedState): Generator<RowChange> {
  if (before.base !== after.base)
    for (let index = 0; index < Math.max(before.base.length, after.base.length); index++)
      yield [`base/${index}`, after.base[index] ?? null];
  const sharedCount = before.commands === after.commands ? Math.min(before.count, after.count) : 0;
  for (let index = sharedCount; index < Math.max(before.count, after.count); index++)
    yield [`command/${index}`, index < after.count ? after.commands[index]! : null];
}

/** Applies some of the rows of `diffRows`, in any order. */
export function withRows(saved: SavedState, rows: Iterable<RowChange>): SavedState {
  const base = [...saved.base];
  const commands = saved.commands.slice(0, saved.count);
  for (const [key, value] of rows) {
    const [kind, index] = key.split('/');
    const list = kind === 'base' ? base : commands;
    if (value === null) list.length = Math.min(list.length, Number(index));
    else list[Number(index)] = value;
  }
  return { base, commands, count: commands.length };
}
