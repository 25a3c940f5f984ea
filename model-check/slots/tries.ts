/**
 * Remembers the runs of functions by the slots that they have read.
 *
 * A function is pure, so the values that it has read so far decide what it does next: read another value, call `choose`,
 * or return. Its runs therefore form a *trie*. An inner node is a read, which branches on the id of the value, or a
 * call of `choose`, which branches into all options. A *leaf* has the result of the run, and its writes.
 */

import { mix } from '../containers/bits.ts';
import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import { noteSystemCall } from '../gateway/call-count.ts';
import { copyJson } from '../json/draft.ts';
import type { Reuse } from '../purity/reuse.ts';
import { createHandle } from './branch-handle.ts';
import type { Handle } from './handle.ts';
import { ListFunctions } from './list-functions.ts';
import { type Access, FIRST_QUESTION, Observation } from './observation.ts';
import { type Branch, listFields, ShapeChange, type Slots } from './slots.ts';

/** What a run needs from the trie besides its arguments. */
export interface RunContext {
  /** The indexes of the options that the first calls of `choose` must return. Later calls return the first option. */
  readonly indexes: readonly number[];
  /** Must be called for each call of `choose` that has options. */
  noteChoice(call: number, optionCount: number): void;
  /** Returns the arguments as they were before the run, frozen. */
  decodeStates(): unknown[];
}

/** A function of the states of some actors. */
export interface Routine {
  /** Names the function in a warning. */
  readonly place: string;
  /** The actor of each argument. In a vector of twice the width, `~actor` stands for the state in the second half. */
  readonly actors: readonly number[];
  readonly isReadOnly: boolean;
  /** Whether it must get a whole list as the general search passes it, and so without guards. */
  readonly needsFrozenLists?: boolean;
  /** Returns any integer. If it is negative, the writes of the run are dropped. */
  run(states: unknown[], context: RunContext): number;
  /** Is told of each run that its trie has lacked, with the hash of the run's course. */
  onRun?(course: number, vector: Int32Array): void;
}

/** The trie of one routine. */
export interface Trie extends Access {
  readonly routine: Routine;
  /** The node whose only branch leads to the root, and the `generation` to which it belongs. */
  start: number;
  generation: number;
  /** The handle of each argument. */
  handles: readonly Handle[];
  /**
   * The sum of the hashes of the runs that could have noticed the order of keys. If a trie and its twin have the same
   * sum, they have made the same runs, and so agree in every state that needs no further run.
   */
  orderedRuns: number;
}

/**
 * A node is its kind, which is an entry of the run's log, and the length and the offset of its table of branches. A
 * missing branch is 0. A leaf is `LEAF`, the end of its words, the result, and the writes, sorted by field.
 */
const LEAF = -1;
const CHOICE = -2;
const HEADER_WORDS = 3;
/** The branches for larger ids are in a hash table. */
const MAX_TABLE_BRANCHES = 32;
/** Every look-up passes the root of its trie, and a root mostly gets a branch for each value of its slot. */
const MAX_ROOT_BRANCHES = 4096;
/** Tries that grow with the states are never used again. They are dropped at this size, and the useful ones regrow. */
const MAX_WORDS = 1 << 23;
const RECENT_LEAF_BITS = 14;
const MAX_LEAVES_PER_CALL = 1_000_000;

export class Tries {
  /** The leaves that the latest call of `follow` has reached, in the order of their options. */
  readonly leaves = new IntArray();
  readonly slots: Slots;
  private readonly reuse: Reuse;
  private code = new IntArray();
  /** The branches that are in no table, keyed by node and by the id of the value. */
  private farBranches = new PairTable();
  /** Leaves, indexed by their hash. Runs with the same effect share one, so that the leaves fit in the CPU's cache. */
  private readonly recentLeaves = new Int32Array(1 << RECENT_LEAF_BITS);
  private generation = 1;
  private observation = new Observation(new ListFunctions());
  private handles = new Map<number, Handle>();
  /** While a trie is followed: the vector, and the index of the option at each depth. */
  private vector: Int32Array = new Int32Array(0);
  private readonly options = [0];
  private readonly indexes: number[] = [];
  /** The number of options of each call of `choose` in the latest run that `indexes` does not cover. */
  private readonly optionCounts = new IntArray();
  /** A hash of all calls of `choose` in the latest run. */
  private choicesHash = 1;
  private runningTrie: Trie | undefined;
  /** The kinds of the nodes that lead to the run that is being added. */
  private readonly path = new IntArray();

  constructor(slots: Slots, reuse: Reuse) {
    this.slots = slots;
    this.reuse = reuse;
  }

  get bytes(): number {
    return this.code.data.byteLength + this.farBranches.bytes;
  }

  add(routine: Routine): Trie {
    return {
      isReadOnly: routine.isReadOnly,
      needsFrozenLists: routine.needsFrozenLists ?? false,
      isReversed: false,
      listModes: [],
      proxies: 'all',
      routine,
      start: 0,
      generation: 0,
      handles: [],
      orderedRuns: 0,
    };
  }

  /** Returns a trie whose routine gets its keys in reverse order, which must make no difference. */
  addTwin({ routine, listModes }: Trie): Trie {
    return Object.assign(this.add(routine), { isReversed: true, listModes });
  }

  /** Merges a branch of the slots, and forgets all that depends on the old shape. */
  merge(branch: Branch): void {
    this.slots.merge(branch);
    this.observation = new Observation(new ListFunctions());
    this.handles = new Map();
    this.clear();
  }

  private clear(): void {
    this.code = new IntArray();
    this.farBranches = new PairTable();
    this.recentLeaves.fill(0);
    this.generation += 1;
  }

  /**
   * Finds the `leaves` of a vector, which are valid until the next call, and makes the runs that the trie lacks.
   *
   * @throws ShapeChange, or the routine's exception
   */
  follow(trie: Trie, vector: Int32Array): void {
    if (this.code.length > MAX_WORDS) this.clear();
    this.vector = vector;
    if (trie.generation !== this.generation) this.reset(trie);
    this.leaves.length = 0;
    this.descend(trie, trie.start, /* depth */ 0);
  }

  private reset(trie: Trie): void {
    trie.generation = this.generation;
    trie.start = this.addNode(CHOICE, /* branchCount */ 1);
    trie.handles = trie.routine.actors.map((actor) => this.handleOf(actor));
    trie.proxies = 'all';
    trie.orderedRuns = 0;
  }

  /** Follows the trie of a routine that neither chooses nor writes, and returns its result. */
  evaluate(trie: Trie, vector: Int32Array): number {
    this.follow(trie, vector);
    return this.resultOf(this.leaves.data[0]!);
  }

  resultOf(leaf: number): number {
    return this.code.data[leaf + 2]!;
  }

  hasWrites(leaf: number): boolean {
    return this.code.data[leaf + 1]! > leaf + HEADER_WORDS;
  }

  /** Appends each field that a leaf changes in a vector, and the id of its new value. The fields ascend. */
  appendChanges(leaf: number, vector: Int32Array, changes: IntArray): void {
    const { data } = this.code;
    const end = data[leaf + 1]!;
    for (let word = leaf + HEADER_WORDS; word < end; word += 2) {
      const field = data[word]!;
      const write = data[word + 1]!;
      const oldId = vector[field]!;
      const id = write >= 0 ? write : this.observation.lists.apply(~write, oldId);
      if (id !== oldId) changes.pushPair(field, id);
    }
  }

  /**
   * Follows every branch of a node of the kind `CHOICE`. This is the innermost loop of a search by slots.
   *
   * @param depth the number of calls of `choose` up to and including this node
   */
  private descend(trie: Trie, choice: number, depth: number): void {
    const { vector, leaves } = this;
    let code = this.code.data;
    const optionCount = code[choice + 1]!;
    for (let option = 0; option < optionCount; option++) {
      this.options[depth] = option;
      let node = choice;
      let key = option;
      let kind: number;
      for (;;) {
        const child = key < code[node + 1]! ? code[code[node + 2]! + key]! : this.farBranches.get(node, key);
        if (child > 0) node = child;
        else {
          node = this.learn(trie, node, key, depth);
          code = this.code.data;
        }
        kind = code[node]!;
        if (kind >= 0) key = vector[kind]!;
        else if (kind > FIRST_QUESTION) break;
        else key = this.keyOf(kind);
      }
      if (kind === LEAF) {
        leaves.push(node);
        continue;
      }
      this.descend(trie, node, depth + 1);
      code = this.code.data;
      if (leaves.length > MAX_LEAVES_PER_CALL) throw new RangeError('the step has too many alternatives');
    }
  }

  private keyOf(kind: number): number {
    return kind >= 0 ? this.vector[kind]! : this.observation.lists.answer(FIRST_QUESTION - kind, this.vector);
  }

  /** Makes a run, and adds the reads that are not yet on its path. Runs need not read in the same order. */
  private learn(trie: Trie, parent: number, parentKey: number, depth: number): number {
    const { indexes } = this;
    while (indexes.length > 0) indexes.pop();
    for (let call = 1; call <= depth; call++) indexes.push(this.options[call]!);
    const result = this.observe(trie);
    if (!trie.isReversed) trie.routine.onRun?.(this.observation.hashCourse(), this.vector);
    const { log, writes, hasSeenOrder } = this.observation;
    if (hasSeenOrder) trie.orderedRuns = (trie.orderedRuns + this.hashRun(result)) | 0;
    // No other state has the same values in all slots, so such a run would never be looked up again.
    if (trie.isReadOnly && writes.length === 0 && this.hasReadAllSlots(log))
      return this.addLeaf(result, writes);
    const path = this.findPath(trie);
    let node = parent;
    let key = parentKey;
    let first = 0;
    for (let index = 0, call = 0; index < log.length; index++) {
      const kind = log.data[index]!;
      if (kind !== CHOICE && path.includes(kind)) continue;
      node = this.link(
        trie,
        node,
        key,
        this.addNode(kind, kind === CHOICE ? this.optionCounts.data[call++]! : 0),
      );
      first ||= node;
      path.push(kind);
      key = kind === CHOICE ? 0 : this.keyOf(kind);
    }
    const leaf = this.link(trie, node, key, this.addLeaf(result, writes));
    return first || leaf;
  }

  /** Returns a hash of all that the latest run has read, chosen, written and returned. */
  private hashRun(result: number): number {
    const { log, writes } = this.observation;
    let hash = mix(this.choicesHash, result);
    for (let index = 0; index < log.length; index++) {
      const kind = log.data[index]!;
      if (kind !== CHOICE) hash = mix(mix(hash, kind), this.keyOf(kind));
    }
    hash = mix(hash, CHOICE);
    for (let index = 0; index < writes.length; index++) hash = mix(hash, writes.data[index]!);
    return mix(mix(hash, 0), 0);
  }

  private hasReadAllSlots(log: IntArray): boolean {
    const { fields } = this.slots;
    if (log.length < fields.length || this.vector.length > this.slots.width + 1) return false;
    for (let index = 0; index < fields.length; index++) if (!log.includes(fields[index]!)) return false;
    return true;
  }

  /** Follows the trie again up to the missing branch, which keeps the loop in `descend` short. */
  private findPath({ start }: Trie): IntArray {
    const { path, indexes } = this;
    const code = this.code.data;
    path.length = 0;
    for (let node = code[code[start + 2]!]!, call = 0; node > 0;) {
      const kind = code[node]!;
      const key = kind === CHOICE ? indexes[call++]! : this.keyOf(kind);
      path.push(kind);
      node = key < code[node + 1]! ? code[code[node + 2]! + key]! : this.farBranches.get(node, key);
    }
    return path;
  }

  private addNode(kind: number, branchCount: number): number {
    const { code } = this;
    const node = code.push(kind);
    code.push(branchCount);
    code.push(node + HEADER_WORDS);
    if (branchCount > 0) code.put(node + HEADER_WORDS + branchCount - 1, 0);
    return node;
  }

  private addLeaf(result: number, { data, length }: IntArray): number {
    const { code, recentLeaves } = this;
    for (let index = 2; index < length; index += 2) {
      const field = data[index]!;
      const write = data[index + 1]!;
      let word = index;
      for (; word > 0 && data[word - 2]! > field; word -= 2) {
        data[word] = data[word - 2]!;
        data[word + 1] = data[word - 1]!;
      }
      data[word] = field;
      data[word + 1] = write;
    }
    let hash = mix(1, result);
    for (let index = 0; index < length; index++) hash = mix(hash, data[index]!);
    const entry = mix(hash, 0) >>> (32 - RECENT_LEAF_BITS);
    const known = recentLeaves[entry]!;
    let isSame =
      known > 0 && this.resultOf(known) === result && code.data[known + 1] === known + HEADER_WORDS + length;
    for (let index = 0; isSame && index < length; index++)
      isSame = code.data[known + HEADER_WORDS + index] === data[index];
    if (isSame) return known;
    const leaf = code.pushPair(LEAF, code.length + HEADER_WORDS + length);
    code.push(result);
    for (let index = 0; index < length; index++) code.push(data[index]!);
    recentLeaves[entry] = leaf;
    return leaf;
  }

  private link({ start }: Trie, node: number, key: number, child: number): number {
    const { code } = this;
    const length = code.data[node + 1]!;
    const maxLength = node === code.data[start + HEADER_WORDS] ? MAX_ROOT_BRANCHES : MAX_TABLE_BRANCHES;
    if (key >= length && key < maxLength) {
      const [oldTable, table] = [code.data[node + 2]!, code.length];
      const newLength = Math.min(Math.max(key + 1, 2 * length), maxLength);
      code.put(table + newLength - 1, 0);
      for (let branch = 0; branch < length; branch++)
        code.data[table + branch] = code.data[oldTable + branch]!;
      code.data[node + 1] = newLength;
      code.data[node + 2] = table;
    }
    const { data } = code;
    if (key < data[node + 1]!) data[data[node + 2]! + key] = child;
    else this.farBranches.set(node, key, child);
    return child;
  }

  /** Runs the routine with ever fewer proxies, until they make no difference. Returns its result. */
  private observe(trie: Trie): number {
    const { observation, reuse } = this;
    const { used } = reuse.hostWatch;
    reuse.hostWatch.start();
    for (;;) {
      reuse.hostWatch.forgetUses();
      const { proxies } = trie;
      try {
        const result = this.runOnce(trie);
        if (!observation.isDiscarded && (used.size === 0 || (proxies === 'none' && isOnlyCloning(used))))
          return result;
      } catch (error) {
        if (
          !observation.isDiscarded &&
          (error instanceof ShapeChange || proxies === 'none') &&
          isOnlyCloning(used)
        )
          throw error;
      } finally {
        observation.finish();
      }
      if (!isOnlyCloning(used)) reuse.refuteForHostCall(trie.routine.place);
      // A proxy may have caused the exception, as it does in `structuredClone`.
      if (!observation.isDiscarded) trie.proxies = proxies === 'all' ? 'branches' : 'none';
    }
  }

  private runOnce(trie: Trie): number {
    const { observation } = this;
    const { routine, handles, isReadOnly, isReversed } = trie;
    const { actors } = routine;
    noteSystemCall();
    this.runningTrie = trie;
    this.optionCounts.length = 0;
    this.choicesHash = 1;
    observation.start(this.vector, trie);
    const states = new Array<unknown>(actors.length);
    for (let index = 0; index < actors.length; index++)
      states[index] = trie.proxies === 'none' ? this.readAll(actors[index]!, trie) : handles[index]!.read();
    const result = routine.run(states, this.context);
    if (observation.isDiscarded || result < 0) return result;
    if (isReadOnly && !isReversed)
      for (let index = 0; index < observation.guardedCount; index++)
        observation.guardedLists[index]!.discardIfChanged();
    else for (let index = 0; index < actors.length; index++) handles[index]!.collect(states[index]);
    return result;
  }

  readonly context: RunContext = {
    indexes: this.indexes,
    noteChoice: (call, optionCount) => {
      this.choicesHash = mix(mix(this.choicesHash, optionCount), this.indexes[call] ?? 0);
      if (call < this.indexes.length) return;
      this.observation.log.push(CHOICE);
      this.optionCounts.push(optionCount);
    },
    decodeStates: () => this.runningTrie!.routine.actors.map((actor) => this.decode(actor)),
  };

  private handleOf(actor: number): Handle {
    return this.handles.getOrInsertComputed(actor, () =>
      createHandle(this.slots.roots[actor < 0 ? ~actor : actor]!, this.observation, this.offsetOf(actor)),
    );
  }

  /** Returns an actor's state without any proxy, and counts all its slots as read. */
  private readAll(actor: number, trie: Trie): unknown {
    const { isReadOnly, isReversed } = trie;
    this.observation.hasSeenOrder = true;
    for (const field of listFields(this.slots.roots[actor < 0 ? ~actor : actor]!))
      this.observation.log.push(this.offsetOf(actor) + field);
    return isReadOnly && !isReversed ? this.decode(actor) : copyJson(this.decode(actor), isReversed);
  }

  private decode(actor: number): unknown {
    return this.slots.decode(actor < 0 ? ~actor : actor, this.vector.subarray(this.offsetOf(actor)));
  }

  private offsetOf(actor: number): number {
    return actor < 0 ? this.vector.length / 2 : 0;
  }
}

/** Applies a range of changes to a vector, and leaves in their place the changes that undo them. */
export function swapChanges(changes: Int32Array, start: number, end: number, vector: Int32Array): void {
  for (let word = start; word < end; word += 2) {
    const old = vector[changes[word]!]!;
    vector[changes[word]!] = changes[word + 1]!;
    changes[word + 1] = old;
  }
}

const isOnlyCloning = (used: ReadonlySet<string>): boolean => used.size === Number(used.has('cloning'));
