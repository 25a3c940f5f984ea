/**
 * Remembers the runs of one handler by the values that they have read.
 *
 * A handler is pure, so the values that it has read so far decide what it does next: read another value, call `choose`,
 * or return. Its runs therefore form a *trie*. An inner node is a read, which branches on the value, or a call of
 * `choose`, which branches into all options. A leaf says what the run writes and sends.
 */
import { partOf, type StateTree } from '../../tables/state-tree.ts';
import type { Choice } from './choices.ts';
import { type ChooseCall, fillTemplate, type Read, type Template } from './observation.ts';
import type { ReusePolicy } from './reuse-policy.ts';
import type { AnyMessage } from './types.ts';

/** The result of one alternative of a handler. */
export interface Run {
  readonly choice: Choice;
  /** The states after the run, or undefined if none of them has changed. */
  readonly after: readonly unknown[] | undefined;
  readonly sent: readonly AnyMessage[];
  /** The exception of the handler. */
  readonly error: Error | undefined;
  /** Whether a call of `choose` has had no option. Such a run has no effect. */
  readonly hadNoOption: boolean;
  readonly isFromTrie: boolean;
}

export interface Leaf {
  /** The run, without `after`. */
  readonly run: Run;
  /** Describes each state after the run. Undefined if the run leaves all states as they are. */
  readonly templates: readonly Template[] | undefined;
}

/** A read, a call of `choose`, or a leaf. All nodes have the same fields, which keeps the loop in `follow` fast. */
class TrieNode {
  readonly read: Read | undefined;
  readonly optionCount: number;
  readonly leaf: Leaf | undefined;
  /** The branches are keyed by the token of a read, or by the index of an option. Most nodes have only one. */
  private firstKey = 0;
  private first: TrieNode | undefined;
  private others: Map<number, TrieNode> | undefined;

  constructor(content: Read | ChooseCall | Leaf) {
    this.read = 'token' in content ? content : undefined;
    this.optionCount = 'optionCount' in content ? content.optionCount : 0;
    this.leaf = 'run' in content ? content : undefined;
  }

  branchAt(key: number): TrieNode | undefined {
    return key === this.firstKey ? this.first : this.others?.get(key);
  }

  addBranch(key: number, node: TrieNode): TrieNode {
    if (this.first) {
      this.others ??= new Map();
      this.others.set(key, node);
    } else {
      this.firstKey = key;
      this.first = node;
    }
    return node;
  }

  doesSameAs({ read, optionCount }: TrieNode): boolean {
    return (
      this.read?.parent === read?.parent &&
      this.read?.index === read?.index &&
      this.optionCount === optionCount
    );
  }
}

/** Makes runs of the handler. `prefix` has the indexes of the options that the first calls of `choose` return. */
export interface RunSource {
  /** Appends the runs that the trie lacks, which are all those with this prefix. */
  appendRuns(prefix: readonly number[], runs: Run[]): void;
  /** Throws unless the handler really makes a run of the trie. */
  verifyRun(prefix: readonly number[], expected: Run): void;
}

export class ReadTrie {
  /** The tree of each state that the handler gets. */
  readonly trees: readonly StateTree<unknown>[];
  readonly policy: ReusePolicy;
  /** The root is the branch 0 of this node. */
  private readonly start = new TrieNode({ optionCount: 1, index: 0 });
  /** While the trie is followed: the part in each slot, and the indexes of the options so far. */
  private readonly parts: number[] = [];
  private readonly prefix: number[] = [];
  /** Whether to verify the runs of this call. All of them are verified together, so that they can share a draft. */
  private isVerifying = false;

  constructor(trees: readonly StateTree<unknown>[], policy: ReusePolicy) {
    this.trees = trees;
    this.policy = policy;
  }

  /** Returns the runs of all alternatives in these states, in the order of their options. */
  list(states: readonly unknown[], source: RunSource): Run[] {
    const runs: Run[] = [];
    // An error may have ended the previous call halfway.
    if (this.prefix.length > 0) this.prefix.length = 0;
    this.isVerifying = this.policy.shouldVerify();
    this.follow(this.start.branchAt(0), states, runs, source);
    return runs;
  }

  private follow(
    from: TrieNode | undefined,
    states: readonly unknown[],
    runs: Run[],
    source: RunSource,
  ): void {
    const { parts, prefix } = this;
    let node = from;
    while (node?.read) {
      const { tree, slot, parent, index } = node.read;
      const part = parent === -1 ? partOf(states[index]) : tree.childOf(parts[parent]!, index);
      parts[slot] = part;
      node = node.branchAt(tree.tokenOf(part));
    }
    if (!node) source.appendRuns(prefix, runs);
    else if (node.leaf) {
      const run = this.applyLeaf(node.leaf, parts);
      if (run.after) this.policy.noteSparedWrite();
      if (this.isVerifying) source.verifyRun(prefix, run);
      runs.push(run);
    } else
      for (let index = 0; index < node.optionCount; index++) {
        prefix.push(index);
        this.follow(node.branchAt(index), states, runs, source);
        prefix.pop();
      }
  }

  /** Returns the run that a leaf stands for, given the part in each slot. */
  applyLeaf({ run, templates }: Leaf, parts: readonly number[]): Run {
    if (!templates) return run;
    const after = new Array<unknown>(templates.length);
    let isChanged = false;
    for (let index = 0; index < templates.length; index++) {
      const tree = this.trees[index]!;
      const part = fillTemplate(tree, templates[index]!, parts, /* top */ 0);
      isChanged ||= part !== parts[index];
      after[index] = tree.valueAt(part);
    }
    if (!isChanged) return run;
    return {
      choice: run.choice,
      after,
      sent: run.sent,
      error: undefined,
      hadNoOption: false,
      isFromTrie: true,
    };
  }

  /** Adds a run, unless it contradicts an earlier run. Only a handler that is not pure has such runs. */
  add(log: readonly (Read | ChooseCall)[], leaf: Leaf): void {
    let node = this.start;
    let key = 0;
    for (const entry of log) {
      const expected = new TrieNode(entry);
      node = node.branchAt(key) ?? node.addBranch(key, expected);
      if (!node.doesSameAs(expected)) return;
      key = 'token' in entry ? entry.token : entry.index;
    }
    if (!node.branchAt(key)) node.addBranch(key, new TrieNode(leaf));
  }
}
