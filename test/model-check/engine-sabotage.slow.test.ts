/** Plants faults in the engine. The comparison with the reference checker must detect each fault. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { IntArray } from '../../model-check/containers/int-array.ts';
import { PairTable } from '../../model-check/containers/pair-table.ts';
import { CheckSets } from '../../model-check/properties/check-sets.ts';
import { ResultCache } from '../../model-check/properties/result-cache.ts';
import type { BreadthFirstSearch } from '../../model-check/search/breadth-first-search.ts';
import { Reachability } from '../../model-check/search/reachability.ts';
import { Layout } from '../../model-check/states/layout.ts';
import { StateSet } from '../../model-check/states/state-set.ts';
import { Actions } from '../../model-check/steps/actions.ts';
import { Expansion } from '../../model-check/steps/expansion.ts';
import { StepFinder } from '../../model-check/steps/finder.ts';
import { type SleepSetElement, SleepSets } from '../../model-check/steps/sleep-sets.ts';
import { StepSources } from '../../model-check/steps/step-sources.ts';
import type { Local } from '../../model-check/system/system.ts';
import { Fields } from '../../model-check/tables/fields.ts';
import { TupleInterner } from '../../model-check/tables/interner.ts';
import { OrderedLink } from '../../model-check/tables/ordered-link.ts';
import { Tabulation } from '../../model-check/tables/tabulation.ts';
import { budget } from '../budget.ts';
import { byEngine } from './compare.ts';
import type { Event, Msg, State } from './random-system.ts';
import { extendedSystems, firstSeen, systems } from './sabotage.ts';

/** The private members of `Reachability`. */
interface Search {
  hasMarked: boolean;
  readonly stack: { readonly slot: number; readonly pending: number[] }[];
  sweep(): boolean;
  markStack(): boolean;
  readonly search: BreadthFirstSearch<State, Msg, Event>;
  forEachSuccessor(locals: Int32Array, visit: (successor: Int32Array) => void): void;
}

describe('the differential test with faults planted in the engine', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });

  test('finds no difference without a fault', async () => {
    expect(systems.length).toBeGreaterThan(80);
    expect(await firstSeen(byEngine)).toBeUndefined();
  });

  test('detects tables that confuse distant columns', async () => {
    const { get, set } = PairTable.prototype;
    vi.spyOn(PairTable.prototype, 'get').mockImplementation(function (this: PairTable, row, column) {
      return get.call(this, row, column % 8);
    });
    vi.spyOn(PairTable.prototype, 'set').mockImplementation(function (this: PairTable, row, column, value) {
      set.call(this, row, column % 8, value);
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test('detects joint views that omit their last element', async () => {
    const { id } = TupleInterner.prototype;
    vi.spyOn(TupleInterner.prototype, 'id').mockImplementation(function (this: TupleInterner, tuple) {
      const shorter = tuple.slice();
      if (shorter.length > 1) shorter[shorter.length - 1] = 0;
      return id.call(this, shorter);
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test('detects a state set that treats some new states as visited', async () => {
    const { add } = StateSet.prototype;
    vi.spyOn(StateSet.prototype, 'add').mockImplementation(function (this: StateSet, states, from = 0) {
      return from < 16 && add.call(this, states, from);
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test.each([
    ['a source sleeps on though a step has brought it something', ~0, 0, 0],
    ['a source sleeps on though its own actor has stepped', 0, ~0, 0],
    ['a source is put to sleep by a step that comes before it', 0, 0, ~0],
  ])('detects a fault in sleep sets: %s', async (_fault, reenabled, independent, before) => {
    vi.spyOn(StepFinder.prototype, 'sleepSetAfter').mockImplementation(function (
      this: { tables: { reenabledSources: IntArray } },
      sleepSet: number,
      source: SleepSetElement,
      transition: number,
    ) {
      const earlier = source.earlierBits | before;
      return (
        (sleepSet | earlier) &
        (source.independentBits | independent) &
        ~((this.tables.reenabledSources.data[transition] as number) & ~reenabled)
      );
    } as unknown as StepFinder['sleepSetAfter']);
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test('detects sleep sets that ignore which actors a joint step reads', async () => {
    const { add } = SleepSets.prototype;
    vi.spyOn(SleepSets.prototype, 'add').mockImplementation(function (this: SleepSets, actor, rank) {
      return add.call(this, actor, rank);
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test('detects group crashes that lose only all or none of the last writes', async () => {
    type Inside = { canCrashInWay(group: number, way: number, locals: Int32Array): boolean };
    const { canCrashInWay } = StepFinder.prototype as unknown as Inside;
    const spy = vi.spyOn(StepFinder.prototype as unknown as Inside, 'canCrashInWay');
    spy.mockImplementation(function (this: StepFinder, group, way, locals) {
      const { ways } = this.crashGroups[group] as StepFinder['crashGroups'][number];
      return (way === 0 || way === ways.length - 1) && canCrashInWay.call(this as never, group, way, locals);
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test('detects cached results that are reused for a state that differs in one actor', async () => {
    const { find } = ResultCache.prototype;
    vi.spyOn(ResultCache.prototype, 'find').mockImplementation(function (this: ResultCache, locals) {
      return find.call(
        this,
        Int32Array.from(locals, (local, field) => (field === 1 ? 0 : local)),
      );
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test('detects lookups that omit the last delivery', async () => {
    const { find } = StepSources.prototype;
    vi.spyOn(StepSources.prototype, 'find').mockImplementation(function (this: StepSources, locals) {
      find.call(this, locals);
      if (this.currentLists.length > 4) this.currentLists[this.currentLists.length - 1] = 0;
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test.each([
    // With this fault one search ends only at its time limit.
    ...budget<[string, boolean, number][]>({ ci: [], night: [['no crash', false, 0]] }),
    ['no step that comes first', true, 1],
  ])('detects an alwaysReachable search that takes %s', async (_fault, crashes, first) => {
    vi.spyOn(Reachability.prototype as unknown as Search, 'forEachSuccessor').mockImplementation(function (
      this: Search,
      locals,
      visit,
    ) {
      const { search } = this;
      let met = 0;
      search.steps.visit(locals, crashes ? search.crashesIn(locals) : Infinity, {
        visitLocalStep: (transition) => {
          met += 1;
          if (met > first) visit(search.successor(locals, [transition]));
        },
        visitMultiActorStep: (transitions) => visit(search.successor(locals, transitions)),
      });
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test.each<[string, 'sweep' | 'markStack', (search: Search) => void]>([
    [
      'a sweep is never repeated',
      'sweep',
      (search) => {
        search.hasMarked = false;
      },
    ],
    [
      'what branches off the way is taken to lead there, too',
      'markStack',
      ({ stack }) => {
        stack.push(...stack.flatMap(({ pending }) => pending.map((slot) => ({ slot, pending: [] }))));
      },
    ],
  ])('detects a fault in the alwaysReachable search: %s', async (_fault, method, change) => {
    const real = (Reachability.prototype as unknown as Search)[method];
    vi.spyOn(Reachability.prototype as unknown as Search, method).mockImplementation(function (this: Search) {
      change(this);
      return real.call(this);
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test('detects states that are merged because their first 64 bits are equal', async () => {
    const { add } = StateSet.prototype;
    vi.spyOn(StateSet.prototype, 'add').mockImplementation(function (this: StateSet, states, from = 0) {
      return add.call(this, states.slice(from).fill(0, 2));
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });

  test('detects a field that never grows beyond two bits', async () => {
    const { widen } = Layout.prototype;
    vi.spyOn(Layout.prototype, 'widen').mockImplementation(function (this: Layout, field, value) {
      widen.call(this, field, Math.min(value, 3));
    });
    expect(await firstSeen(byEngine)).toBeDefined();
  });
});

describe('the differential test with faults in actions, initial states and links', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });

  test('finds no difference without a fault', async () => {
    expect(extendedSystems.length).toBeGreaterThan(80);
    expect(await firstSeen(byEngine, extendedSystems)).toBeUndefined();
  });

  const queued = <S, M>(change: (link: Local<S, M>) => Local<S, M>) => {
    const { internRecord } = OrderedLink.prototype;
    vi.spyOn(OrderedLink.prototype, 'internRecord').mockImplementation(function (this: never, link) {
      return internRecord.call(this, change(link as Local<S, M>));
    });
  };

  test.each<[string, () => void]>([
    [
      'an action changes only the first of its actors',
      () => {
        const { applyTransitions } = Expansion.prototype;
        vi.spyOn(Expansion.prototype, 'applyTransitions').mockImplementation(function (
          this: Expansion,
          locals,
          transitions,
          isCrash,
          after,
        ) {
          applyTransitions.call(
            this,
            locals,
            isCrash ? transitions : transitions.slice(0, 1),
            isCrash,
            after,
          );
        });
      },
    ],
    [
      'an action is taken in one way only',
      () => {
        const { findWays } = Actions.prototype;
        vi.spyOn(Actions.prototype, 'findWays').mockImplementation(function (this: never, ...where) {
          return findWays.apply(this, where).slice(0, 1);
        });
      },
    ],
    [
      'after an action, only properties of its first actor are checked',
      () => {
        vi.spyOn(CheckSets.prototype, 'union').mockImplementation((one, other) => one || other);
      },
    ],
    [
      'runs start in the first initial state only',
      () => {
        const { initials } = Fields.prototype;
        vi.spyOn(Fields.prototype, 'initials').mockImplementation(function (this: never) {
          return initials.call(this).slice(0, 1);
        });
      },
    ],
    ['messages overtake one another', () => queued((link) => ({ ...link, sent: [...link.sent].reverse() }))],
    [
      'a message is carried once, however often it is sent',
      () =>
        queued(({ sent, ...link }) => ({
          ...link,
          sent: sent.filter((message, at) => sent.indexOf(message) === at),
        })),
    ],
    ['a link never breaks', () => queued((link) => ({ ...link, state: 0 as never }))],
    [
      'a message that an actor does not accept is received all the same',
      () => {
        vi.spyOn(Tabulation.prototype, 'accepts').mockReturnValue(true);
      },
    ],
  ])('detects: %s', async (_fault, plant) => {
    plant();
    expect(await firstSeen(byEngine, extendedSystems)).toBeDefined();
  });
});
