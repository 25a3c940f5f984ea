import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import { getOwn } from '../json/get-own.ts';
import type { SystemTables } from '../search/system-tables.ts';
import type { Envelope, Permutation, System } from '../system/system.ts';
import { type Forgetting, LiveChannel } from '../tables/live-channel.ts';
import type { SentHistory } from '../tables/sent-history.ts';
import type { Tabulation, Transition } from '../tables/tabulation.ts';
import { IgnoredMessages } from './ignored-messages.ts';

/**
 * Once void passes have wasted this many states, every pair of actors gets a channel, so that none is missing again.
 * That is a last resort, because each channel makes every state longer.
 */
const MAX_WASTED_STATES = 100_000;

const ALIVE = 0;
const DEAD = 1;
const NO_STATES: readonly number[] = [];

/** An actor's index and the id of one of its states, followed by the id of a message or of another state. */
type Triple = [actor: number, state: number, last: number];

/** What is known about the runs of a system, from all passes so far. */
export class Knowledge<S, M extends Envelope, E> {
  /** The states that some transition has led to, indexed by actor and by the id of the state before. */
  readonly edges: (number[] | undefined)[][];
  /**
   * Has an entry, indexed by actor and keyed by state and message, if `verify` has found that the message is not
   * ignored. A pass decides from less evidence, and would otherwise repeat its mistake forever.
   */
  readonly refuted: readonly PairTable[];
  /** Has an entry for each edge, indexed by actor, and keyed by the states before and after. */
  readonly edgeKeys: readonly PairTable[];
  /** The pairs of actors that need a channel, as `sender * actorCount + recipient`. */
  readonly channels = new Set<number>();
  /** The work that void passes have wasted, as a number of states. */
  wastedStates = 0;
  /** The tables of the latest pass. */
  tabulation: Tabulation<S, M, E> | undefined;

  constructor({ actors }: System<S, M, E>) {
    this.edges = actors.map(() => []);
    this.edgeKeys = actors.map(() => new PairTable());
    this.refuted = actors.map(() => new PairTable());
  }
}

/**
 * Decides, for one pass of the search, which messages are dead (see passes.ts for the method).
 *
 * A state here is the value of an actor's variables, without its sent messages. States and messages are given
 * by their ids, which all passes share.
 */
export class DeadMessages<S, M extends Envelope, E> implements Forgetting<S, M, E> {
  readonly history: SentHistory<M>;
  readonly channels: readonly (readonly [number, number])[];
  readonly previous: Tabulation<S, M, E> | undefined;
  private readonly knowledge: Knowledge<S, M, E>;
  private readonly system: System<S, M, E>;
  private readonly permutations: readonly Permutation[];
  private tables!: SystemTables<S, M, E>;
  private ignored!: IgnoredMessages<S, M, E>;
  private lacksChannel = false;
  /** `DEAD` or `ALIVE`, indexed by actor, and keyed by state and message. A decision stands for the whole pass. */
  private decisions: readonly PairTable[] = [];
  /** Three words for each message that the pass has dropped: the recipient, its state at that time, and the message. */
  private readonly dropped = new IntArray();
  private droppedKeys: readonly PairTable[] = [];
  /** The number of the latest call of `isDead` that has reached each state, indexed by state. */
  private readonly reachedBy = new IntArray();
  private traversalCount = 0;
  /** The ids of the messages whose channels are known to exist. */
  private readonly routedMessages = new Set<number>();

  /** @param usesSymmetry whether the search explores only one state of each orbit */
  constructor(
    system: System<S, M, E>,
    knowledge: Knowledge<S, M, E>,
    history: SentHistory<M>,
    usesSymmetry: boolean,
  ) {
    const { length: actorCount } = system.actors;
    this.system = system;
    this.knowledge = knowledge;
    this.history = history;
    this.previous = knowledge.tabulation;
    this.channels = [...knowledge.channels]
      .sort((a, b) => a - b)
      .map((pair) => [Math.floor(pair / actorCount), pair % actorCount]);
    this.permutations = usesSymmetry ? (system.symmetry?.permutations ?? []) : [];
  }

  /** Connects the pass to its tables. Call this method before the search takes a step. */
  attach(tables: SystemTables<S, M, E>): void {
    this.tables = tables;
    this.ignored = new IgnoredMessages(tables, this.history);
    this.knowledge.tabulation = tables.tabulation;
    this.startOver();
  }

  /** Makes all decisions again, so that the same tables can serve another pass. */
  startOver(): void {
    this.decisions = this.createTables();
    this.droppedKeys = this.createTables();
    this.dropped.length = 0;
    for (const observer of this.tables.observers)
      if (observer instanceof LiveChannel) observer.repeatSweeps();
  }

  /** Whether the pass has lost information that it turned out to need, so that its results mean nothing. */
  get isVoid(): boolean {
    return this.lacksChannel || this.history.isStale;
  }

  noteTransition({ actor, from, to }: Transition<S, M, E>, id: number): void {
    const { tabulation } = this.tables;
    const [before, after] = [tabulation.stateIdOf(actor, from), tabulation.stateIdOf(actor, to)];
    if (before !== after) this.addOrbit(this.knowledge.edgeKeys, actor, before, after, 1, this.appendEdge);
    for (const message of tabulation.effectOf(id).messages)
      if (!this.routedMessages.has(message)) this.route(actor, message);
  }

  shouldDrop(recipient: number, state: number, message: number): boolean {
    if (!this.isDead(recipient, state, message, this.decisions, /* isVerifying */ false)) return false;
    // The search need not take the renamed steps, so the renamed messages count as dropped too.
    this.addOrbit(this.droppedKeys, recipient, state, message, 1, this.appendDropped);
    return true;
  }

  /** Returns whether every dropped message is dead, given all the transitions that are known by now. */
  verify(): boolean {
    const verdicts = this.createTables();
    const { data, length } = this.dropped;
    let isExact = true;
    // The loop goes on after a failure, so that the next pass knows of all refuted messages.
    for (let offset = 0; offset < length; offset += 3) {
      const [actor, state, message] = [data[offset], data[offset + 1], data[offset + 2]] as Triple;
      if (!this.isDead(actor, state, message, verdicts, /* isVerifying */ true)) isExact = false;
    }
    return isExact;
  }

  /**
   * Returns whether a message is ignored in a state, and in every state that the known edges lead to from there.
   *
   * @param results the earlier results, indexed by actor and keyed by state and message, which this call extends
   * @param isVerifying whether every state must be tested in full, and without relying on symmetry
   */
  private isDead(
    actor: number,
    start: number,
    message: number,
    results: readonly PairTable[],
    isVerifying: boolean,
  ): boolean {
    const known = results[actor]!;
    const earlier = known.get(start, message);
    if (earlier !== -1) return earlier === DEAD;
    const undecided = this.listStatesThatIgnore(actor, start, message, known, isVerifying);
    const result = undecided ? DEAD : ALIVE;
    for (const state of undecided ?? [start]) {
      if (isVerifying) known.set(state, message, result);
      // With symmetry, a whole orbit gets the same decision, so that renaming commutes with dropping.
      else this.addOrbit(results, actor, state, message, result);
    }
    return result === DEAD;
  }

  /**
   * Follows the edges from `start`, up to the states in which the message is known to be dead. Returns the states on
   * the way if they all ignore the message, and otherwise null.
   */
  private listStatesThatIgnore(
    actor: number,
    start: number,
    message: number,
    known: PairTable,
    isVerifying: boolean,
  ): number[] | null {
    const { reachedBy } = this;
    const edges = this.knowledge.edges[actor]!;
    const traversal = ++this.traversalCount;
    reachedBy.put(start, traversal);
    // The loop also visits the states that it adds.
    const reached = [start];
    for (let index = 0; index < reached.length; index++) {
      const state = reached[index]!;
      if (!this.isIgnored(actor, state, message, isVerifying)) return null;
      const successors = edges[state] ?? NO_STATES;
      for (let position = 0; position < successors.length; position++) {
        const next = successors[position]!;
        if (reachedBy.get(next) === traversal) continue;
        reachedBy.put(next, traversal);
        const result = known.get(next, message);
        if (result === ALIVE) return null;
        if (result !== DEAD) reached.push(next);
      }
    }
    return reached;
  }

  private isIgnored(actor: number, state: number, message: number, isVerifying: boolean): boolean {
    const { refuted } = this.knowledge;
    if (refuted[actor]?.get(state, message) !== -1) return false;
    if (this.ignored.has(actor, state, message, /* inEveryLocal */ isVerifying)) return true;
    if (isVerifying) this.addOrbit(refuted, actor, state, message, ALIVE);
    return false;
  }

  private createTables(): PairTable[] {
    return this.system.actors.map(() => new PairTable());
  }

  private readonly appendEdge = (actor: number, from: number, to: number): void => {
    const edges = this.knowledge.edges[actor]!;
    edges[from] ??= [];
    edges[from].push(to);
  };

  private readonly appendDropped = (actor: number, state: number, message: number): void => {
    this.dropped.push(actor);
    this.dropped.push(state);
    this.dropped.push(message);
  };

  /**
   * Gives a key and all its images under the symmetries an entry, unless the key has one. The key is a state of
   * `actor` and a message or, in the table of edges, another state. `onAdded` receives each new key.
   */
  private addOrbit(
    tables: readonly PairTable[],
    actor: number,
    state: number,
    last: number,
    value: number,
    onAdded?: (actor: number, state: number, last: number) => void,
  ): void {
    const table = tables[actor]!;
    if (table.get(state, last) !== -1) return;
    table.set(state, last, value);
    onAdded?.(actor, state, last);
    const { symmetry } = this.tables;
    if (!symmetry) return;

    const isEdge = tables === this.knowledge.edgeKeys;
    // The loop also visits the images that it adds.
    const orbit: Triple[] = [[actor, state, last]];
    for (let index = 0; index < orbit.length; index++) {
      const key = orbit[index]!;
      for (let generator = 0; generator < symmetry.generatorCount; generator++) {
        const imageActor = symmetry.renameActor(generator, key[0]);
        const imageState = symmetry.renameStateId(generator, key[0], key[1]);
        const imageLast = isEdge
          ? symmetry.renameStateId(generator, key[0], key[2])
          : symmetry.renameMessageId(generator, key[2]);
        const imageTable = tables[imageActor]!;
        if (imageTable.get(imageState, imageLast) !== -1) continue;
        imageTable.set(imageState, imageLast, value);
        onAdded?.(imageActor, imageState, imageLast);
        orbit.push([imageActor, imageState, imageLast]);
      }
    }
  }

  /** Makes sure that the next pass has the channels for a message, and voids this pass if it lacks one. */
  private route(sender: number, message: number): void {
    const { tabulation } = this.tables;
    const { actors } = this.system;
    const { from, to } = tabulation.messages.values[message]!;
    this.routedMessages.add(message);
    for (const name of to) {
      const recipient = tabulation.actorIndex(name, `a message of ${from}`);
      const isKnown = this.channels.some((channel) => channel[0] === sender && channel[1] === recipient);
      // A stub ignores every message, and a link keeps its messages itself.
      if (isKnown || actors[recipient]?.stub || tabulation.isLinked(from, name)) continue;
      this.lacksChannel = true;
      this.addSimilarChannels(sender, recipient);
    }
  }

  /** Adds the channels between all actors of the same two roles, since each restart takes time. */
  private addSimilarChannels(sender: number, recipient: number): void {
    const { knowledge, permutations } = this;
    const { actors } = this.system;
    const addsAll = knowledge.wastedStates > MAX_WASTED_STATES;
    const hasSameRole = (first: number, second: number) =>
      addsAll || actors[first]?.role === actors[second]?.role;
    const pairs = [...actors.keys()].flatMap((from) =>
      [...actors.keys()].flatMap((to) =>
        hasSameRole(from, sender) && hasSameRole(to, recipient) && (from === to) === (sender === recipient)
          ? [[from, to] as const]
          : [],
      ),
    );
    const imageOf = (actor: number, permutation: Permutation) => {
      const { name } = actors[actor]!;
      return actors.findIndex((candidate) => candidate.name === (getOwn(permutation, name) ?? name));
    };
    // The loop also visits the images that it adds.
    for (const [from, to] of pairs) {
      const { tabulation } = this.tables;
      const pair = from * actors.length + to;
      if (
        knowledge.channels.has(pair) ||
        actors[to]?.stub ||
        tabulation.isLinked(tabulation.nameOf(from), tabulation.nameOf(to))
      )
        continue;
      knowledge.channels.add(pair);
      for (const permutation of permutations)
        pairs.push([imageOf(from, permutation), imageOf(to, permutation)]);
    }
  }
}
