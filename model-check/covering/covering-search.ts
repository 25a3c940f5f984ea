/**
 * The covering search (model-check/reductions.md).
 *
 * A global state consists of a network and a *core*, which is everything else: the actors' variables, the observers'
 * records, the number of crashes, and whatever the system's functions read of the sent messages. A message stays in
 * the default network forever, so a state can do everything that a state with the same core and fewer messages can.
 * The first state *covers* the second. This search keeps only the states that nothing covers, and still reaches
 * every core and every local step.
 */
import { IntArray } from '../containers/int-array.ts';
import type { TrackedProperty } from '../properties/property-checker.ts';
import type { TakenStep } from '../search/path.ts';
import { SystemTables } from '../search/system-tables.ts';
import type { Envelope, System } from '../system/system.ts';
import { TupleInterner } from '../tables/interner.ts';
import type { SentHistory } from '../tables/sent-history.ts';
import type { Tuning } from '../tables/tuning.ts';
import { Deliveries } from './deliveries.ts';
import { MaximalNetworks } from './maximal-networks.ts';

/** The parent of an initial state. */
const NO_STATE = -1;

/** Beyond this average, the comparisons cost more than everything else that the search does for a state. */
const FREE_COMPARISONS_PER_STATE = 256;

export class TooManyComparisons extends Error {}

export class CoveringSearch<S, M extends Envelope, E> extends SystemTables<S, M, E> {
  readonly deliveries: Deliveries<S, M, E>;
  readonly cores: TupleInterner;
  /** The first state in which each property is violated or each coverage goal is reached, or has such a step. */
  readonly witnesses = new Map<TrackedProperty, number>();
  /** The number of states that have been expanded or found to be covered. */
  cursor = 0;
  transitions = 0;
  private readonly networks = new MaximalNetworks();
  // These three columns are indexed by state.
  private readonly coreByState = new IntArray();
  private readonly parents = new IntArray();
  /** The step from the parent: a transition id, or the complement of an index into `multiActorSteps`. */
  private readonly arrivals = new IntArray();
  private readonly multiActorSteps: TakenStep[] = [];
  /** For each core, the number of its steps other than deliveries, followed by those steps in the form of `arrivals`. */
  private readonly ownSteps = new IntArray();
  private readonly ownStepOffsets = new IntArray();
  private levelEnd = 0;
  /** The number of transitions when `witnesses` was last updated. */
  private knownTransitions = 0;
  private readonly scratch: { locals: Int32Array; next: Int32Array; steps: number[]; single: number[] };
  private expandedNetwork = new Int32Array(0);

  constructor(system: System<S, M, E>, history: SentHistory<M>, tuning?: Partial<Tuning>) {
    // Without channels, the tables offer every step except the deliveries, and a global state is just a core.
    const forgetting = { history, channels: [], previous: undefined, listsSends: true };
    super(system, { tuning, forgetting: { ...forgetting, noteTransition() {}, shouldDrop: () => false } });
    this.deliveries = new Deliveries(this.tabulation, (transition) => this.onlySends(transition));
    this.cores = new TupleInterner(this.fields.count);
    const locals = new Int32Array(this.fields.count);
    this.scratch = { locals, next: locals.slice(), steps: [], single: [0] };
  }

  /** Adds the initial states. It calls the system's functions, so it is not part of the constructor. */
  start(): void {
    for (const initial of this.initials) {
      this.deliveries.network.fill(0);
      this.addUnlessCovered(initial, NO_STATE, /* arrival */ 0);
    }
    this.levelEnd = this.size;
  }

  /** The number of states that have been kept, including those that a later state covers. */
  get size(): number {
    return this.parents.length;
  }

  get done(): boolean {
    return this.cursor === this.size;
  }

  override get bytes(): number {
    const columns = [this.coreByState, this.parents, this.arrivals, this.ownSteps, this.ownStepOffsets];
    const columnBytes = columns.reduce((sum, { data }) => sum + data.byteLength, 0);
    return super.bytes + this.networks.bytes + this.cores.bytes + columnBytes;
  }

  /**
   * Expands up to `count` states, and stops early after one that has led to a violation.
   *
   * @throws TooManyComparisons after `maxComparisons` comparisons of networks that were not free
   */
  run(count: number, maxComparisons = Infinity): void {
    const violations = this.violated.length;
    for (const end = this.cursor + count; this.cursor < Math.min(end, this.size);) {
      if (this.cursor === this.levelEnd) {
        this.levelEnd = this.size;
        this.depth += 1;
      }
      if (this.networks.comparisons > maxComparisons + FREE_COMPARISONS_PER_STATE * this.size)
        throw new TooManyComparisons();
      const witnessCount = this.witnesses.size;
      this.expand(this.cursor++);
      if (this.witnesses.size > witnessCount && this.violated.length > violations) return;
    }
  }

  /** Returns the core in which the path to a state starts, and the steps of the path other than those that only send. */
  listArrivals(state: number): { readonly initial: Int32Array; readonly steps: TakenStep[] } {
    const steps: TakenStep[] = [];
    for (; this.parents.get(state) !== NO_STATE; state = this.parents.get(state))
      steps.unshift([...this.toStep(this.arrivals.get(state))]);
    const core = this.coreByState.get(state);
    return { initial: this.initials.find((locals) => this.cores.id(locals) === core) as Int32Array, steps };
  }

  /** Takes every step that only sends, until `deliveries.network` no longer grows. */
  saturate(locals: Int32Array, core: number, onSend?: (transition: number) => void): void {
    const offset = this.ownStepOffsets.get(core) || this.listOwnSteps(locals, core);
    for (let index = 0; index < this.ownSteps.get(offset - 1); index++) {
      const step = this.ownSteps.get(offset + index);
      if (step >= 0 && this.onlySends(step) && this.deliveries.send(step)) onSend?.(step);
    }
    this.deliveries.saturate(locals, onSend);
  }

  /** Lists the steps that may change the core, given that `deliveries.network` is saturated. */
  private listChangingSteps(locals: Int32Array, core: number, into: number[]): void {
    const offset = this.ownStepOffsets.get(core);
    for (let index = 0; index < this.ownSteps.get(offset - 1); index++) {
      const step = this.ownSteps.get(offset + index);
      if (step < 0 || !this.onlySends(step)) into.push(step);
    }
    this.deliveries.listChanging(locals, into);
  }

  private expand(state: number): void {
    const { deliveries } = this;
    const { locals, next, steps } = this.scratch;
    if (!this.networks.read(state, deliveries.network)) return;
    if (this.expandedNetwork.length !== deliveries.network.length)
      this.expandedNetwork = deliveries.network.slice();
    const { expandedNetwork } = this;
    const { wordCount } = deliveries;
    for (let word = 0; word < wordCount; word++) expandedNetwork[word] = deliveries.network[word]!;
    const core = this.coreByState.get(state);
    this.cores.read(core, locals);
    steps.length = 0;
    this.listChangingSteps(locals, core, steps);
    this.transitions += steps.length;

    for (let index = 0; index < steps.length; index++) {
      const { network } = deliveries;
      for (let word = 0; word < deliveries.wordCount; word++)
        network[word] = word < wordCount ? expandedNetwork[word]! : 0;
      const taken = this.toStep(steps[index]!);
      // Only the first actor of a step sends.
      deliveries.send(taken[0]!);
      this.addUnlessCovered(this.successor(locals, taken, next), state, steps[index]!);
    }
  }

  /** Adds the state that consists of a core and `deliveries.network`. */
  private addUnlessCovered(locals: Int32Array, parent: number, arrival: number): void {
    const { deliveries, networks, checker } = this;
    const core = this.cores.id(locals);
    // A kept network is saturated, so it covers the saturated network exactly if it covers this one.
    if (networks.covers(core, deliveries.network, deliveries.wordCount)) return;
    const isNewCore = !networks.hasCore(core);
    if (isNewCore) checker.evaluate(checker.checkSets.fullSetId, locals, this.depth + 1);
    this.saturate(locals, core);
    const state = networks.add(core, deliveries.network, deliveries.wordCount);
    this.coreByState.push(core);
    this.parents.push(parent);
    this.arrivals.push(arrival);

    // Properties of steps are tested when a transition is tabulated.
    if (!isNewCore && this.knownTransitions === this.checksAfter.length) return;
    this.knownTransitions = this.checksAfter.length;
    for (const tracked of [checker.properties, checker.coverageGoals].flat())
      if (tracked.depth !== -1 && !this.witnesses.has(tracked)) this.witnesses.set(tracked, state);
  }

  private listOwnSteps(locals: Int32Array, core: number): number {
    const steps = this.stepsFrom(locals);
    const offset = this.ownSteps.push(steps.length) + 1;
    for (const taken of steps)
      this.ownSteps.push(taken.length === 1 ? taken[0]! : ~(this.multiActorSteps.push(taken) - 1));
    this.ownStepOffsets.put(core, offset);
    return offset;
  }

  /** Decodes an element of `arrivals`. The result is valid until the next call. */
  private toStep(step: number): TakenStep {
    if (step < 0) return this.multiActorSteps[~step]!;
    this.scratch.single[0] = step;
    return this.scratch.single;
  }

  private onlySends(transition: number): boolean {
    const { tabulation } = this;
    return (
      !tabulation.changesLocal(transition) &&
      !tabulation.effectOf(transition).crash &&
      this.observedFields[transition]?.length === 0
    );
  }
}
