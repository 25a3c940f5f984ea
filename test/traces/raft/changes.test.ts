/** A random change to a valid trace is either refused as soon as it has an effect, or allowed by Raft. */
import { expect, test } from 'vitest';
import type { RaftTraceLine } from '../../../src/traces/raft/plain.ts';
import { budget } from '../../budget.ts';
import { type Chance, chance } from '../corrupt.ts';
import { checkedRaft } from './checked.ts';
import { randomRun, THREE } from './cluster.ts';

type Path = readonly string[];

/** The paths of all primitive values in a line. */
function placesIn(value: unknown, path: Path = []): Path[] {
  if (typeof value !== 'object' || value === null) return [path];
  return Object.entries(value).flatMap(([key, item]) => placesIn(item, [...path, key]));
}

const ROLES = ['follower', 'candidate', 'leader'];

function another(value: unknown, pick: Chance): unknown {
  if (typeof value === 'number') return value === 0 || pick(2) === 0 ? value + 1 : value - 1;
  if (typeof value === 'boolean') return !value;
  const names = ROLES.includes(value as string) ? ROLES : THREE;
  return names.filter((name) => name !== value)[pick(2)];
}

/** A line with one change, and where. */
function changed(line: RaftTraceLine, pick: Chance): { path: Path; after: RaftTraceLine } {
  const after = structuredClone(line);
  const places = placesIn(after).filter(
    (path) => !['event', 'type', 'actor'].includes(path.at(-1) as string),
  );
  const path = places[pick(places.length)] as Path;
  const holder = path.slice(0, -1).reduce<unknown>((at, key) => (at as never)[key], after);
  const key = path.at(-1) as string;
  (holder as Record<string, unknown>)[key] = another((holder as never)[key], pick);
  return { path, after };
}

const text = (value: unknown) => JSON.stringify(value);
const sends = (lines: readonly RaftTraceLine[], message: unknown) =>
  lines.some(({ sent }) => sent.some((each) => text(each) === text(message)));
const receives = (line: RaftTraceLine, message: unknown) =>
  line.event === 'received' && text(line.message) === text(message);

/** Whether the change is evidently allowed, judged without the rules of the checker. */
function isHarmless(
  lines: readonly RaftTraceLine[],
  at: number,
  { path, after }: ReturnType<typeof changed>,
) {
  const [what, field] = path;
  const before = lines[at] as RaftTraceLine;
  const { state, actor } = after;
  // The other message was sent, too; or nobody receives the one that was changed.
  if (what === 'message') return after.event === 'received' && sends(lines.slice(0, at), after.message);
  if (what === 'sent') {
    const original = before.sent[Number(field)];
    const rest = lines.filter((_, index) => index !== at);
    return sends(rest, original) || !lines.some((line) => receives(line, original));
  }
  const next = lines.slice(at + 1).find((line) => line.actor === actor);
  const isFirst = !lines.slice(0, at).some((line) => line.actor === actor);
  switch (field) {
    // A server may learn of a commit earlier or later.
    case 'commit':
      return lines.slice(0, at + 1).some((line) => line.state.commit >= state.commit);
    // A server may step down, unless its next line continues in the old role and term.
    case 'role':
      return (
        state.role === 'follower' && (next?.state.role !== before.state.role || next.state.term > state.term)
      );
    // A leader may append entries earlier or later.
    case 'log':
      return state.role === 'leader' && (next?.state.log ?? state.log) >= state.log;
    // A server may campaign earlier, or start from any state.
    default:
      return (after.event === 'restarted' && isFirst) || (field === 'term' && state.role === 'candidate');
  }
}

test('a random change is harmless, or refused no later than the line at which it has an effect', () => {
  const changes = budget({ ci: 60, night: 500 });
  let refused = 0;
  for (let number = 0; number < changes; number++) {
    const pick = chance(23, number);
    const lines = randomRun(pick, 60);
    const at = pick(lines.length);
    const change = changed(lines[at] as RaftTraceLine, pick);
    const { refusal } = checkedRaft(lines.with(at, change.after));
    const label = `number ${number}: line ${at + 2}: ${change.path.join('.')}: ${text(change.after)}`;
    if (!refusal) {
      expect(isHarmless(lines, at, change), label).toBe(true);
      continue;
    }
    refused += 1;
    const { actor } = change.after;
    const next = lines.findIndex((line, index) => index > at && line.actor === actor);
    // A changed sent message may be detected at any later line.
    const latest = change.path[0] === 'sent' ? lines.length : Math.max(at, next);
    expect(refusal.line, label).toBeGreaterThanOrEqual(at + 2);
    expect(refusal.line, `${label}: ${refusal.because}`).toBeLessThanOrEqual(latest + 2);
  }
  expect(refused).toBeGreaterThan(0.75 * changes);
});
