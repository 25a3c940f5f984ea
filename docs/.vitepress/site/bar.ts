/** The bar of any system, read from the same facts as its properties. */
import type { Proposal } from '../../../spec/proposal.ts';
import { showEntry } from '../../../spec/raft/log.ts';
import type { IndexedEntry } from '../../../spec/raft/model/properties.ts';
import type { Moment } from '../../../src/runs/stepping.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import type { Bar } from './frame.ts';
import { listed } from './words.ts';

type State = Moment['state'];

interface Decisions {
  /** Such as `v1`, or `x in slot 2`. */
  readonly chosen: readonly string[];
  /** By learner, what it has learned. */
  readonly learned: ReadonlyMap<string, readonly string[]>;
}

export function barOf(system: AnySystem, state: State, violation?: string): Bar {
  const isRaft = system.name === 'raft';
  const decisions = (isRaft ? raftDecisions : paxosDecisions)(system, state);
  const knowledge = decisions ? knowledgeOf(decisions) : '';
  if (violation) return { tone: 'broken', fact: violation, knowledge };
  if (!decisions) return { tone: 'open', fact: 'No invariant is violated', knowledge };
  const { chosen } = decisions;
  const verb = isRaft ? 'applied' : 'chosen';
  return chosen.length === 0
    ? { tone: 'open', fact: `Nothing is ${verb} yet`, knowledge }
    : { tone: 'chosen', fact: `${listed(chosen)} ${chosen.length > 1 ? 'are' : 'is'} ${verb}`, knowledge };
}

function knowledgeOf({ chosen, learned }: Decisions): string {
  for (const [name, values] of learned) {
    const stray = values.find((value) => !chosen.includes(value));
    if (stray !== undefined) return `${name} believes ${stray}`;
  }
  if (chosen.length === 0) return 'Nothing to know yet';
  if (learned.size === 0) return 'No learner in this run';
  return [...learned]
    .map(([name, values]) => {
      if (values.length === 0) return `${name} does not know yet`;
      return chosen.every((value) => values.includes(value))
        ? `${name} knows`
        : `${name} knows only ${listed(values)}`;
    })
    .join(', ');
}

/** The facts of a name, also slot by slot, with their values in a state. */
function read<T>({ properties, coverageGoals = [] }: AnySystem, { actors }: State, name: string) {
  const facts = [
    ...properties.flatMap(({ clauses = [] }) => clauses),
    ...coverageGoals.flatMap(({ state }) => state ?? []),
  ]
    .flatMap((reader) => reader.facts)
    .filter((fact) => fact.name.replace(/ in slot \d+$/, '') === name);
  return [...new Set(facts)].map((fact) => ({
    place: fact.name.slice(name.length),
    of: fact.of,
    items: fact.combine(fact.of.map((id) => fact.view(actors[id]!, id))) as readonly T[],
  }));
}

function paxosDecisions(system: AnySystem, state: State): Decisions | undefined {
  const slots = read<Proposal | string>(system, state, 'chosen');
  if (slots.length === 0) return undefined;
  const chosen = [
    ...new Set(
      slots.flatMap(({ place, items }) =>
        items.map((item) => `${typeof item === 'string' ? item : item.value}${place}`),
      ),
    ),
  ];
  const learned = new Map<string, string[]>();
  for (const { place, of, items } of read<{ value: string | null }>(system, state, 'learned'))
    for (const [at, id] of of.entries()) {
      const value = items[at]?.value ?? null;
      // A truncated slot is part of the replica's snapshot.
      const { truncated = 0 } = state.actors[id]!.state as { truncated?: number };
      const inSnapshot = chosen.find(
        (each) => each.endsWith(place) && Number(place.match(/\d+/)?.[0]) <= truncated,
      );
      learned.set(
        id,
        (learned.get(id) ?? []).concat(value === null ? (inSnapshot ?? []) : `${value}${place}`),
      );
    }
  return { chosen, learned };
}

function raftDecisions(system: AnySystem, state: State): Decisions | undefined {
  const [applied] = read<IndexedEntry[]>(system, state, 'applied');
  if (!applied) return undefined;
  const entries = applied.items.map((all) => [
    ...new Set(all.map(({ index, entry }) => `${showEntry(entry)} at index ${index}`)),
  ]);
  return {
    chosen: [...new Set(entries.flat())],
    learned: new Map(applied.of.map((id, at) => [id, entries[at] ?? []])),
  };
}
