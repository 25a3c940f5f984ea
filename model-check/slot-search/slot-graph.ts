/** Lets the liveness check use the slots and the tries that a finished search has left. */
import type { MoveLasso, SubstituteFactory, SubstituteGraph } from '../eventually/step-graph.ts';
import { areInterchangeableFunctions } from '../gateway/standalone.ts';
import type { GlobalState, Graph, Move } from '../graph/graph.ts';
import { createEvent } from '../protocol/parts/events.ts';
import type { Any } from '../protocol/parts/types.ts';
import { type Reuse, withoutTries } from '../purity/reuse.ts';
import { actionEventOf } from '../report/describe-step.ts';
import type { LocalStep, Predicate, Property } from '../system/system.ts';
import { OrderDependence } from '../system/system-error.ts';
import { createAuditSchedule } from './audit.ts';
import type { SlotClaims } from './slot-claims.ts';
import type { SlotSpace } from './slot-space.ts';
import { readsOnlyActors } from './translation.ts';

type AnyGraph = Graph<Any, Any, Any>;
type AnyMove = Move<Any, Any, Any>;
type AnyPredicate = Predicate<Any, Any>;

/** The parts of a `SlotSearch` that stay in memory. */
interface Finished {
  readonly space: SlotSpace;
  readonly claims: SlotClaims;
  readonly reuse: Reuse;
}

/** The index of a handler, which serves as the transition, and where the space has the changes of the step. */
type SlotStep = readonly [handler: number] & { readonly offset: number };

export const prepareSlotGraphs =
  ({ space, claims, reuse }: Finished): SubstituteFactory =>
  (graph, declared) => {
    // The fairness of a design depends only on the handler. A hand-written function may look at the states.
    const isSupported = ({ eventually }: Property<Any, Any, Any>) =>
      eventually?.isDue === undefined &&
      areInterchangeableFunctions(eventually?.fairness, eventually?.fairness) &&
      readsOnlyActors(graph.system, [...eventually!.facts, ...(eventually!.whenever?.facts ?? [])]);
    return declared.every(isSupported) ? new SlotGraph({ space, claims, reuse }, graph, declared) : undefined;
  };

class SlotGraph implements SubstituteGraph<Any, Any, Any> {
  readonly system: AnyGraph['system'];
  readonly names: readonly string[];
  readonly initials: readonly GlobalState[];
  private readonly space: SlotSpace;
  private readonly claims: SlotClaims;
  private readonly reuse: Reuse;
  private readonly graph: AnyGraph;
  /** The declared form of each wrapped predicate, and the name of its property. */
  private readonly declared = new Map<AnyPredicate | undefined, [string, AnyPredicate | undefined]>();
  private readonly vector: Int32Array;

  constructor(
    { space, claims, reuse }: Finished,
    graph: AnyGraph,
    declared: readonly Property<Any, Any, Any>[],
  ) {
    this.space = space;
    this.claims = claims;
    this.reuse = reuse;
    this.graph = graph;
    this.system = graph.system;
    this.names = graph.names;
    this.initials = space.initials.map((states) => [...space.encode(states, /* crashCount */ 0)]);
    this.vector = new Int32Array(space.width);
    for (const [index, { name, eventually }] of declared.entries()) {
      const wrapped = graph.system.properties[index]!.eventually;
      this.declared.set(wrapped, [name, eventually]).set(wrapped?.whenever, [name, eventually?.whenever]);
    }
  }

  private load(state: ArrayLike<number>): Int32Array {
    const { vector } = this;
    for (let field = 0; field < vector.length; field++) vector[field] = state[field]!;
    return vector;
  }

  isWithinConstraints(state: ArrayLike<number>): boolean {
    return this.claims.constraints.length === 0 || !this.claims.isBeyondConstraints(this.load(state));
  }

  /** The steps are valid until the next call. */
  listSteps(from: ArrayLike<number>): SlotStep[] {
    if (!this.isWithinConstraints(from)) return [];
    this.space.expand(this.load(from));
    const { data, length } = this.space.steps;
    const steps: SlotStep[] = [];
    for (let offset = 0; offset < length; offset = data[offset + 1]!) {
      const step = [data[offset]!] as [number] & { offset: number };
      step.offset = offset;
      steps.push(step);
    }
    return steps;
  }

  applyStep(step: readonly number[], state: number[] | Int32Array): boolean {
    const { data } = this.space.steps;
    const { offset } = step as SlotStep;
    for (let word = offset + 2; word < data[offset + 1]!; word += 2) state[data[word]!] = data[word + 1]!;
    return true;
  }

  moves(from: GlobalState): AnyMove[] {
    return this.listSteps(from).map((transitions) => {
      const next = [...from];
      this.applyStep(transitions, next);
      return { steps: [this.stepOf(transitions[0])], transitions, next };
    });
  }

  /** Returns only the fields of a step that fairness reads. */
  stepOf(handler: number): LocalStep<Any, Any, Any> {
    const { kind, rule, actors } = this.space.handlers[handler]!;
    const names = actors.map((actor) => this.names[actor]!);
    const event = kind === 'step' ? createEvent(rule) : { type: kind, name: rule, actors: names };
    return { actor: names[0], rule, event } as LocalStep<Any, Any, Any>;
  }

  messagesSentBy(): never[] {
    return [];
  }

  deliveriesOf(): never[] {
    return [];
  }

  /** The test of purity repeats the calls that the audits make through the gateway. */
  createStateTest(predicate: AnyPredicate): (state: ArrayLike<number>) => boolean {
    const [name, declared] = this.declared.get(predicate)!;
    const trie = this.space.addPredicate(name, declared!);
    const testInGraph = this.graph.createStateTest(predicate);
    const isAuditDue = createAuditSchedule();
    let callCount = 0;
    return (state) => {
      const expected = isAuditDue(callCount++) ? testInGraph(this.toGraphState(state)) : undefined;
      try {
        const holds = this.space.passes(trie, this.load(state));
        if (holds === (expected ?? holds)) return holds;
      } catch (error) {
        // Only the gateway can say what is wrong with the predicate.
        testInGraph(this.toGraphState(state));
        this.reuse.confirm();
        if (error instanceof OrderDependence) throw error;
      }
      return this.reuse.refute();
    };
  }

  translate({ initial, path, cycle }: MoveLasso<Any, Any, Any>): MoveLasso<Any, Any, Any> {
    const identify = (step: LocalStep<Any, Any, Any>) =>
      JSON.stringify([step.rule, step.event.type, actionEventOf(step)?.actors ?? step.actor]);
    let state = this.toGraphState(initial);
    const translateMove = ({ steps: [step], next }: AnyMove): AnyMove => {
      const from = state;
      state = this.toGraphState(next);
      const isSame = (move: AnyMove) =>
        `${move.next}` === `${state}` && identify(move.steps[0]!) === identify(step!);
      return withoutTries(() => this.graph.moves(from)).find(isSame) ?? this.reuse.refute();
    };
    return { initial: state, path: path.map(translateMove), cycle: cycle.map(translateMove) };
  }

  private toGraphState(vector: ArrayLike<number>): GlobalState {
    const locals = this.space
      .decode(vector)
      .map((state, actor) => this.graph.internLocal(actor, { state, sent: [] }));
    return [...locals, vector[this.space.width - 1]!];
  }
}
