/**
 * The states of a search, as trees that share their unchanged parts. A transaction links its keys into one
 * partition, so a partition may have thousands of keys, of which each command changes a few.
 */
import type { KeyValues } from '../../spec/multi-paxos/key-value.ts';
import { Interner } from '../support/collections.ts';

type Entry = KeyValues[number];

const BRANCH_BITS = 3;
const BRANCH_COUNT = 2 ** BRANCH_BITS;
/** The id of an absent entry, and of a tree without entries. */
export const EMPTY = 0;

/** A state is the id of the root of its tree, and equal states have equal ids. */
export class StateTree {
  private readonly indexByKey = new Map<string, number>();
  /** The number of inner levels, which is 0 for a single key. */
  private readonly height: number;
  private readonly entries = new Interner<Entry | null>(JSON.stringify);
  /** The inner nodes, each as the ids of its children. */
  private readonly nodes = new Interner<readonly number[]>((children) => children.join());

  /** @param keys every key that a state may have, in any order and with repetitions */
  constructor(keys: Iterable<string>) {
    for (const key of keys) this.indexByKey.getOrInsertComputed(key, () => this.indexByKey.size);
    this.height = Math.ceil(Math.log2(Math.max(1, this.indexByKey.size)) / BRANCH_BITS);
    this.entries.intern(null);
    if (this.height > 0) this.nodes.intern(new Array<number>(BRANCH_COUNT).fill(EMPTY));
  }

  get(state: number, key: string): Entry | null {
    const index = this.indexByKey.get(key)!;
    let id = state;
    for (let level = this.height - 1; level >= 0; level--)
      id = this.nodes.values[id]![branchOf(index, level)]!;
    return this.entries.values[id] ?? null;
  }

  /** Returns the state in which `key` has `entry`, or is absent if `entry` is null. */
  with(state: number, key: string, entry: Entry | null): number {
    const index = this.indexByKey.get(key)!;
    const replace = (id: number, level: number): number => {
      if (level < 0) return this.entries.intern(entry);
      const children = this.nodes.values[id]!;
      const branch = branchOf(index, level);
      return this.nodes.intern(children.with(branch, replace(children[branch]!, level - 1)));
    };
    return replace(state, this.height - 1);
  }
}

const branchOf = (index: number, level: number) => (index >>> (level * BRANCH_BITS)) % BRANCH_COUNT;
