/**
 * Decides the liveness property of a design by the definitions in docs/liveness.md. The search was written from
 * that page without reading the engine, and must share no code with the engine.
 *
 * Every delivery is an edge, even if the recipient ignores the message. A run that stops repeats an edge on which
 * nothing happens. Every assumption has the form "if this happens again and again, so does that".
 */
import {
  type Delivery,
  type DesignData,
  type FairnessEntry,
  itemAt,
  type Outcome,
  type Predicate,
} from './design-data.ts';

export type OracleVerdict = 'holds' | 'violated' | 'too large' | 'undecided';

const MAX_STATES = 500;
const MAX_OWED = 2;

/**
 * What a count of owed deliveries becomes beyond `MAX_OWED`. To forgive the excess keeps every fair run fair. To
 * owe deliveries forever keeps every unfair run unfair.
 */
type Overflow = 'forgive' | 'owe forever';
const FOREVER = MAX_OWED + 1;

/** One message and one of its recipients, which is the unit to which the network's promises apply. */
interface Copy {
  readonly id: number;
  readonly message: number;
  readonly type: string;
  readonly from: number;
  readonly to: number;
  readonly link: number;
  readonly delivery: Delivery;
}

interface State {
  actors: number[];
  crashesLeft: number;
  /** On the default network, the deliveries that each copy is owed, or null if the copy was never sent. */
  owed: (number | null)[];
  /** The copies in transit on each link, oldest first. */
  queues: number[][];
  breaksLeft: number[];
  /** Whether the sender of each link has crashed, and has not sent on that link since. */
  hasCrashed: boolean[];
}

/** A step from some state. Its events are strings such as `take alice: work`, `send 0` and `deliver 0`. */
interface Move {
  readonly next: State;
  readonly events: readonly string[];
}

interface Vertex {
  readonly state: State;
  /** The events of all edges that leave the vertex. */
  readonly possible: Set<string>;
  readonly outgoing: Edge[];
}

interface Edge {
  readonly source: Vertex;
  readonly target: Vertex;
  readonly events: readonly string[];
}

/** A run that has infinitely many edges with `when` must have infinitely many edges with `must`. */
interface Obligation {
  readonly when: (edge: Edge) => boolean;
  readonly must: (edge: Edge) => boolean;
}

const always = () => true;
const has = (event: string) => (edge: Edge) => edge.events.includes(event);

function listCopies({ messages, links, fairness: { delivery } }: DesignData): Copy[] {
  const pairs = messages.flatMap(({ type, from, to }, message) =>
    to.map((recipient) => ({ message, type, from, to: recipient })),
  );
  return pairs.map((pair, id) => ({
    ...pair,
    id,
    link: pairs.findIndex(({ from, to }) => from === pair.from && to === pair.to),
    delivery:
      (typeof delivery === 'object' ? delivery[pair.type] : delivery) ?? (links ? 'lossy' : 'reliable'),
  }));
}

function cloneState({ actors, crashesLeft, owed, queues, breaksLeft, hasCrashed }: State): State {
  return {
    actors: [...actors],
    crashesLeft,
    owed: [...owed],
    queues: queues.map((queue) => [...queue]),
    breaksLeft: [...breaksLeft],
    hasCrashed: [...hasCrashed],
  };
}

/** The steps of a design and of its network. */
class Interpreter {
  readonly design: DesignData;
  readonly copies: readonly Copy[];
  readonly overflow: Overflow;

  constructor(design: DesignData, overflow: Overflow) {
    this.design = design;
    this.copies = listCopies(design);
    this.overflow = overflow;
  }

  initialStates(): State[] {
    let combinations: number[][] = [[]];
    for (const { initials } of this.design.actors)
      combinations = combinations.flatMap((states) => initials.map((state) => [...states, state]));
    return combinations.map((actors) => ({
      actors,
      crashesLeft: this.design.crashes,
      owed: this.copies.map(() => null),
      queues: this.copies.map(() => []),
      breaksLeft: this.copies.map(() => 0),
      hasCrashed: this.copies.map(() => false),
    }));
  }

  *moves(state: State): Generator<Move> {
    yield { next: state, events: [] };
    yield* this.steps(state);
    yield* this.actions(state);
    yield* this.crashes(state);
    yield* this.design.links ? this.linkMoves(state) : this.deliveries(state);
  }

  /** Applies one alternative of a handler. Yields nothing if the alternative sends into a full link. */
  private *apply(state: State, actor: number, outcome: Outcome, event: string): Generator<Move> {
    const { links } = this.design;
    const next = cloneState(state);
    const events = [event];
    next.actors[actor] = outcome.state;
    for (const sent of outcome.sends)
      for (const { id, link, delivery } of this.copies.filter(({ message }) => message === sent)) {
        events.push(`send ${id}`);
        if (links) {
          const queue = itemAt(next.queues, link);
          if (queue.push(id) > links.capacity) return;
          if (!links.ordered) queue.sort();
          next.hasCrashed[link] = false;
        } else {
          const limit = this.overflow === 'forgive' ? MAX_OWED : FOREVER;
          next.owed[id] = delivery === 'reliable' ? Math.min((next.owed[id] ?? 0) + 1, limit) : 0;
        }
      }
    yield { next, events };
  }

  private *steps(state: State): Generator<Move> {
    for (const [actor, { name, steps }] of this.design.actors.entries()) {
      const current = itemAt(state.actors, actor);
      for (const [step, table] of Object.entries(steps))
        for (const outcome of itemAt(table, current))
          if (outcome.state !== current || outcome.sends.length > 0)
            yield* this.apply(state, actor, outcome, `take ${name}: ${step}`);
    }
  }

  private *actions(state: State): Generator<Move> {
    for (const { name, actors, table } of this.design.actions) {
      const owner = itemAt(this.design.actors, itemAt(actors, 0));
      const current = actors.map((actor) => state.actors[actor]).join();
      for (const states of table[current] ?? []) {
        if (states.join() === current) continue;
        const next = cloneState(state);
        for (const [index, actor] of actors.entries()) next.actors[actor] = itemAt(states, index);
        yield { next, events: [`take ${owner.name}: ${name}`] };
      }
    }
  }

  private *crashes(state: State): Generator<Move> {
    for (const [actor, { crash }] of this.design.actors.entries()) {
      if (!crash || state.crashesLeft === 0) continue;
      const next = cloneState(state);
      next.crashesLeft--;
      next.actors[actor] = itemAt(crash, itemAt(state.actors, actor));
      if (this.design.links?.ordered)
        for (const { from, to, link } of this.copies) {
          if (to === actor) next.queues[link] = [];
          if (to === actor) next.breaksLeft[link] = itemAt(state.breaksLeft, link) + 1;
          else if (from === actor) next.hasCrashed[link] = true;
        }
      yield { next, events: [] };
    }
  }

  /** Runs the recipient's handler in a state in which the network has already handed the copy over. */
  private *receive(state: State, { id, type, to }: Copy): Generator<Move> {
    const table = itemAt(this.design.actors, to).receive[type] ?? [];
    for (const outcome of itemAt(table, itemAt(state.actors, to)))
      yield* this.apply(state, to, outcome, `deliver ${id}`);
  }

  private *deliveries(state: State): Generator<Move> {
    for (const copy of this.copies) {
      const owed = itemAt(state.owed, copy.id);
      if (owed === null) continue;
      const next = cloneState(state);
      if (owed > 0 && owed !== FOREVER) next.owed[copy.id] = owed - 1;
      yield* this.receive(next, copy);
    }
  }

  private *linkMoves(state: State): Generator<Move> {
    const { actors, links } = this.design;
    for (const [link, queue] of state.queues.entries())
      for (const [position, id] of queue.entries()) {
        const copy = itemAt(this.copies, id);
        const without = cloneState(state);
        itemAt(without.queues, link).splice(position, 1);
        const refused = itemAt(actors, copy.to).refuses?.[itemAt(state.actors, copy.to)] ?? [];
        const isNextInLine = position === 0 || !links?.ordered;
        if (isNextInLine && !refused.includes(copy.type)) yield* this.receive(without, copy);
        // A run that loses a reliable message is not fair, so the search needs no such edge.
        if (links?.lossy && copy.delivery !== 'reliable') yield { next: without, events: [`lose ${id}`] };
        const breaksLeft = itemAt(state.breaksLeft, link);
        if (breaksLeft > 0 || state.hasCrashed[link]) {
          const next = cloneState(state);
          if (!state.hasCrashed[link]) next.breaksLeft[link] = breaksLeft - 1;
          next.hasCrashed[link] = false;
          const lost = itemAt(next.queues, link).splice(position);
          yield { next, events: lost.map((lostId) => `lose ${lostId}`) };
        }
      }
  }
}

/** Returns the reachable graph, or null if the graph is too large. */
function explore(interpreter: Interpreter): { initials: Vertex[]; vertices: Vertex[] } | null {
  const vertices = new Map<string, Vertex>();
  const vertexOf = (state: State): Vertex => {
    const key = JSON.stringify(state);
    const vertex = vertices.get(key) ?? { state, possible: new Set<string>(), outgoing: [] };
    vertices.set(key, vertex);
    return vertex;
  };
  const initials = interpreter.initialStates().map(vertexOf);
  for (const source of vertices.values()) {
    if (vertices.size > MAX_STATES) return null;
    for (const { next, events } of interpreter.moves(source.state)) {
      source.outgoing.push({ source, target: vertexOf(next), events });
      for (const event of events) source.possible.add(event);
    }
  }
  return { initials, vertices: [...vertices.values()] };
}

/** Expands an entry of `weak` or `strong` into groups of events. Each group is fair by itself. */
function expandEntry({ actors }: DesignData, entry: FairnessEntry): string[][] {
  const eventsOf = (step: string) => actors.map(({ name }) => `take ${name}: ${step}`);
  if (typeof entry !== 'string') return [entry.flatMap(eventsOf)];
  return entry.includes(':') ? [[`take ${entry}`]] : eventsOf(entry).map((event) => [event]);
}

function stepObligations(design: DesignData): Obligation[] {
  const expand = (entries: readonly FairnessEntry[]) =>
    entries
      .flatMap((entry) => expandEntry(design, entry))
      .map((group) => ({
        isEnabled: ({ source }: Edge) => group.some((event) => source.possible.has(event)),
        isTaken: ({ events }: Edge) => group.some((event) => events.includes(event)),
      }));
  return [
    ...expand(design.fairness.weak).map(({ isEnabled, isTaken }) => ({
      when: always,
      must: (edge: Edge) => !isEnabled(edge) || isTaken(edge),
    })),
    ...expand(design.fairness.strong).map(({ isEnabled, isTaken }) => ({ when: isEnabled, must: isTaken })),
  ];
}

function messageObligations({ links }: DesignData, { id, delivery }: Copy): Obligation[] {
  const isDelivered = has(`deliver ${id}`);
  const fairLoss = { when: has(`send ${id}`), must: isDelivered };
  if (links) {
    const isLost = has(`lose ${id}`);
    const leavesLink: Obligation = {
      when: ({ source }) => source.possible.has(`deliver ${id}`),
      must: (edge) => isDelivered(edge) || isLost(edge),
    };
    return links.lossy && delivery === 'fair-loss' ? [leavesLink, fairLoss] : [leavesLink];
  }
  switch (delivery) {
    case 'reliable':
      // Each send finds a later delivery of its own if deliveries never end, or if nothing is owed in the end.
      return [{ when: ({ source }) => (source.state.owed[id] ?? 0) > 0, must: isDelivered }];
    case 'retransmitted':
      return [{ when: ({ source }) => source.state.owed[id] !== null, must: isDelivered }];
    case 'fair-loss':
      return [fairLoss];
    case 'lossy':
      return [];
  }
}

function closure(starts: readonly Vertex[], neighbours: (vertex: Vertex) => readonly Vertex[]): Set<Vertex> {
  const found = new Set(starts);
  for (const vertex of found) for (const neighbour of neighbours(vertex)) found.add(neighbour);
  return found;
}

/**
 * Removes each edge after which one of its obligations cannot be met, until no such edge is left. The edges of a
 * fair cycle are never removed. If any edges remain, a tour of a component that no edge leaves is a fair cycle.
 */
function hasFairCycle(allEdges: readonly Edge[], obligations: readonly Obligation[]): boolean {
  const goesOn: Obligation = { when: always, must: always };
  let edges = allEdges;
  let countBefore: number;
  do {
    countBefore = edges.length;
    for (const { when, must } of [goesOn, ...obligations]) {
      const predecessors = new Map<Vertex, Vertex[]>();
      for (const { source, target } of edges)
        if (!predecessors.get(target)?.push(source)) predecessors.set(target, [source]);
      const sources = edges.filter(must).map(({ source }) => source);
      const canMeet = closure(sources, (vertex) => predecessors.get(vertex) ?? []);
      edges = edges.filter((edge) => !when(edge) || canMeet.has(edge.target));
    }
  } while (edges.length < countBefore);
  return edges.length > 0;
}

function search(design: DesignData, overflow: Overflow): Exclude<OracleVerdict, 'undecided'> {
  const interpreter = new Interpreter(design, overflow);
  const graph = explore(interpreter);
  if (!graph) return 'too large';
  const satisfies = (predicate: Predicate, { state }: Vertex) =>
    state.actors.every((current, actor) => itemAt(predicate, actor).includes(current));
  const missesGoal = (vertex: Vertex) => !satisfies(design.goal, vertex);
  const obligations = [
    ...stepObligations(design),
    ...interpreter.copies.flatMap((copy) => messageObligations(design, copy)),
  ];
  const avoidsGoalFrom = (starts: readonly Vertex[]): boolean => {
    const edgesOf = ({ outgoing }: Vertex) => outgoing.filter(({ target }) => missesGoal(target));
    const reached = closure(starts.filter(missesGoal), (vertex) =>
      edgesOf(vertex).map(({ target }) => target),
    );
    return hasFairCycle([...reached].flatMap(edgesOf), obligations);
  };
  const isViolated = {
    eventually: () => avoidsGoalFrom(graph.initials),
    leadsTo: () => avoidsGoalFrom(graph.vertices.filter((vertex) => satisfies(design.condition, vertex))),
    alwaysEventually: () => avoidsGoalFrom(graph.vertices),
    eventuallyAlways: () =>
      hasFairCycle(
        graph.vertices.flatMap(({ outgoing }) => outgoing),
        [...obligations, { when: always, must: ({ source }) => missesGoal(source) }],
      ),
  }[design.kind];
  return isViolated() ? 'violated' : 'holds';
}

/** Returns the verdict, or `undecided` if the verdict depends on counts of owed deliveries beyond `MAX_OWED`. */
export function decide(design: DesignData): OracleVerdict {
  const withMoreRuns = search(design, 'forgive');
  const countsDeliveries =
    !design.links && listCopies(design).some(({ delivery }) => delivery === 'reliable');
  if (withMoreRuns !== 'violated' || !countsDeliveries) return withMoreRuns;
  const withFewerRuns = search(design, 'owe forever');
  return withFewerRuns === 'holds' ? 'undecided' : withFewerRuns;
}
