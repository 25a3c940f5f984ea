import { EntryKind } from '../system/replay-log.ts';
import type { Action, Envelope, System } from '../system/system.ts';
import { TupleInterner } from '../tables/interner.ts';
import type { Tabulation } from '../tables/tabulation.ts';
import type { JointVisitor } from './finder.ts';

interface ActionTable<S> {
  readonly action: Action<S>;
  readonly of: readonly number[];
  /** The local states of these actors. */
  readonly joint: TupleInterner;
  readonly scratch: Int32Array;
  /** By joint state: for each way to take the action, the transitions of the actors that it changes. */
  readonly ways: (readonly (readonly number[])[])[];
}

/** The steps by actions: one look-up for each action and state, and one call for each combination of local states. */
export class Actions<S, M extends Envelope, E> {
  private readonly tables: readonly ActionTable<S>[];
  private readonly tabulation: Tabulation<S, M, E>;

  /** Called for each new combination of local states. */
  onNew: ((action: number, locals: Int32Array) => void) | null = null;

  constructor({ actions = [] }: System<S, M, E>, tabulation: Tabulation<S, M, E>) {
    this.tabulation = tabulation;
    this.tables = actions.map((action) => ({
      action,
      of: action.of.map((name) => tabulation.actorNumber(name, `the action "${action.name}"`)),
      joint: new TupleInterner(action.of.length),
      scratch: new Int32Array(action.of.length),
      ways: [],
    }));
  }

  /** By action: the actors that it reads. */
  get actors(): readonly (readonly number[])[] {
    return this.tables.map(({ of }) => of);
  }

  /** Visits the steps by all actions that are enabled in `locals`. */
  visit(locals: Int32Array, visitor: JointVisitor): void {
    for (let number = 0; number < this.tables.length; number++) {
      const ways = this.waysIn(number, locals);
      for (let way = 0; way < ways.length; way++) visitor.jointly(ways[way] as readonly number[], false);
    }
  }

  waysIn(number: number, locals: Int32Array): readonly (readonly number[])[] {
    const { of, joint, scratch, ways } = this.tables[number] as ActionTable<S>;
    for (let at = 0; at < of.length; at++) scratch[at] = locals[of[at] as number] as number;
    const id = joint.id(scratch);
    let known = ways[id];
    if (known === undefined) {
      this.tabulation.replayLog?.note(EntryKind.act, [number], locals);
      known = this.tabulate(number, locals);
      ways[id] = known;
      this.onNew?.(number, locals);
    }
    return known;
  }

  nameOf(number: number): string {
    return (this.tables[number] as ActionTable<S>).action.name;
  }

  /** The actions of the same name on the images of its actors, in any order. */
  imagesOf(number: number, toField: Int32Array): number[] {
    const text = (of: readonly number[]) => [...of].sort((a, b) => a - b).join();
    const { action, of } = this.tables[number] as ActionTable<S>;
    const images = text(of.map((actor) => toField[actor] as number));
    return [...this.tables.keys()].filter((other) => {
      const table = this.tables[other] as ActionTable<S>;
      return table.action.name === action.name && text(table.of) === images;
    });
  }

  private tabulate(number: number, locals: Int32Array): readonly (readonly number[])[] {
    const { actors } = this.tabulation;
    const { action, of } = this.tables[number] as ActionTable<S>;
    const tables = of.map((actor) => actors[actor] as (typeof actors)[number]);
    const before = of.map((actor, at) => tables[at]?.locals[locals[actor] as number]?.state as number);
    const states = before.map((state, at) => tables[at]?.states.values[state] as S);
    const ways = action.next(states).map((way) =>
      // Most actions leave most of their actors as they are.
      way.map((state, at) =>
        state === states[at] ? (before[at] as number) : (tables[at]?.states.id(state) as number),
      ),
    );
    const text = (way: readonly number[]) => `[${way.map((state, at) => tables[at]?.states.textOf(state))}]`;
    const distinct =
      ways.length < 2
        ? ways
        : [...new Map(ways.map((way) => [text(way), way]))]
            .sort(([a], [b]) => (a < b ? -1 : 1))
            .map(([, way]) => way);
    return distinct
      .map((way, at) => {
        const event = this.eventOf(action, distinct.length > 1 ? { way: at + 1 } : {});
        const changed = way.flatMap((state, k) => (state === before[k] ? [] : [k]));
        return (changed.length > 0 ? changed : [0]).map((k) => {
          const actor = of[k] as number;
          return this.tabulation.write(actor, locals[actor] as number, way[k] as number, event, action.name);
        });
      })
      .filter((taken) => taken.some((id) => this.tabulation.isListed(id)));
  }

  private eventOf({ name, of }: Action<S>, way: { readonly way?: number }): number {
    return this.tabulation.eventNumber({ type: 'action', name, actors: of, ...way } as E);
  }
}
