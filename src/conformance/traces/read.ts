import type { z } from 'zod';
import { canonical } from '../../../model-check/index.ts';
import type { ActorId } from '../../../spec/index.ts';
import { InputError, parseInput, preview, within } from '../../input-error.ts';
import { parseJson } from '../../json.ts';
import { linesOf, nameOf } from '../../read-input.ts';
import { LogTraceLine, PaxosTraceLine, TraceHeader, type TraceLine } from '../../systems/trace-format.ts';
import { mapped, type TraceMapping } from './mapping.ts';
import { type Participants, participantsOf } from './participants.ts';
import type { Line } from './run.ts';

/** A line of a trace, as a line of one of these participants. @throws InputError if it is none */
export function lineFrom(value: unknown, place: string, participants: Participants): TraceLine {
  const schema = participants.header.system === 'paxos' ? PaxosTraceLine : LogTraceLine;
  try {
    return checkRole(parseInput(schema, value, within(place)), place, participants);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new InputError(`${place}: nested too deeply: expected a line of a trace`);
  }
}

/** The roles that have an event; all if absent. */
const ROLES_OF: Readonly<Record<string, readonly string[]>> = {
  'timed-out': ['proposer', 'leader'],
  requested: ['leader'],
  heartbeat: ['leader'],
  resent: ['leader'],
  truncated: ['replica'],
  asked: ['replica'],
  learned: ['learner', 'replica'],
  applied: ['replica'],
};

/** @throws InputError if the role of the actor does not have this event, or these fields */
function checkRole(line: TraceLine, place: string, { byName }: Participants): TraceLine {
  const role = byName.get(line.actor)?.role;
  const wrong = (field: string, expected: string) =>
    new InputError(`${place}: ${field}: ${preview(line[field as keyof TraceLine])}: ${expected}`);
  if (role === undefined) throw wrong('actor', `expected one of ${[...byName.keys()].join(', ')}`);
  const roles = ROLES_OF[line.event];
  if (roles && !roles.includes(role))
    throw wrong('event', `${line.actor} is ${an(role)}: expected ${roles.map(an).join(' or ')}`);
  if (line.event === 'timed-out' && (role === 'proposer') !== (line.value !== undefined))
    throw wrong(
      'value',
      role === 'proposer' ? 'expected the value to propose' : 'expected none for a leader',
    );
  if (line.event === 'learned' && (role === 'replica') !== (line.slot !== undefined))
    throw wrong('slot', role === 'replica' ? 'expected a slot' : 'expected none for a learner');
  return line;
}

const an = (role: string) => (role === 'acceptor' ? `an ${role}` : `a ${role}`);

/** A line as JSON. */
interface Value {
  readonly place: string;
  readonly value: unknown;
}

/** A file of a trace, of which the first line has been read. */
export interface Source {
  readonly place: string;
  readonly first: Value;
  readonly rest: AsyncGenerator<Value>;
}

/** Opens the files of a trace. @throws InputError if there is nothing in one */
export async function sourcesOf(paths: readonly string[], mapping?: TraceMapping): Promise<Source[]> {
  const sources: Source[] = [];
  for (const path of paths) {
    const place = nameOf(path);
    const rest = valuesOf(path, mapping);
    const first = await rest.next();
    if (first.done) throw new InputError(`${place}: is empty: expected the header of a trace`);
    sources.push({ place, first: first.value, rest });
  }
  return sources;
}

/** The lines of one file as JSON, translated by a mapping if there is one. */
async function* valuesOf(path: string, mapping: TraceMapping | undefined) {
  const name = nameOf(path);
  if (mapping) yield { place: `${name}: header of the mapping`, value: mapping.header as unknown };
  for await (const { number, text } of linesOf(path, 'a trace file')) {
    const place = `${name}: line ${number}`;
    const value = parseJson(text, place);
    const becomes = mapping ? mapped(mapping, value) : value;
    if (becomes === undefined)
      throw new InputError(`${place}: ${preview(value)}: expected a line that the mapping has a rule for`);
    if (mapping && becomes === null) continue;
    yield { place, value: becomes };
  }
}

/**
 * Opens a trace: one file, or one for each process. Several files are merged by timestamp if all lines have one, and
 * otherwise round-robin.
 *
 * @throws InputError naming the line, its value and the expected one; so does reading the lines
 */
export function openTrace(sources: readonly Source[]) {
  const participants = participantsOf(commonHeader(sources, TraceHeader));
  const lines = merged(sources, ({ place, value }) => lineFrom(value, place, participants), 2);
  return { participants, lines };
}

/** The header that all files begin with. */
export function commonHeader<H>(sources: readonly Source[], schema: z.ZodType<H>): H {
  const [header, ...others] = sources.map(({ first }) =>
    parseInput(schema, first.value, within(first.place)),
  );
  const other = others.findIndex((each) => canonical(each) !== canonical(header));
  if (other >= 0)
    throw new InputError(
      `${sources[other + 1]?.first.place}: expected the header that ${sources[0]?.place} has`,
    );
  return header as H;
}

/** Merges the remaining lines of the files, numbering them from `next`. */
export async function* merged<E extends { readonly actor: ActorId; readonly time?: number | undefined }>(
  sources: readonly Pick<Source, 'rest'>[],
  read: (value: Value) => E,
  next: number,
): AsyncGenerator<Line<E>> {
  const ordinals = new Map<ActorId, number>();
  const heads: { source: Pick<Source, 'rest'>; place: string; entry: E; taken: number }[] = [];
  const pull = async (source: Pick<Source, 'rest'>, taken: number) => {
    const next = await source.rest.next();
    if (!next.done) heads.push({ source, place: next.value.place, entry: read(next.value), taken });
  };
  for (const source of sources) await pull(source, 0);
  for (let number = next; heads.length > 0; number++) {
    const timed = heads.every(({ entry }) => entry.time !== undefined);
    heads.sort((a, b) => (timed ? (a.entry.time as number) - (b.entry.time as number) : a.taken - b.taken));
    const { source, place, entry, taken } = heads.shift() as (typeof heads)[number];
    const ordinal = ordinals.get(entry.actor) ?? 0;
    ordinals.set(entry.actor, ordinal + 1);
    yield { number, place, ordinal, entry };
    await pull(source, taken + 1);
  }
}
