import { IntSetInterner } from '../../containers/number-sets.ts';
import { canonical } from '../../json/canonical.ts';
import { Interner } from '../../tables/interner.ts';
import type { AnyMessage } from './types.ts';

/** The messages that one call of a `gather` handler may combine: those of one type from one group of senders. */
export interface Group {
  readonly type: string;
  readonly senders: readonly string[];
}

/** Gives an id to each set of messages that the `gather` handlers of one actor get. Id 0 is the empty set. */
export class MessageSets {
  private readonly groups: readonly Group[];
  private readonly messages = new Interner<AnyMessage>();
  /** The sort key and the indexes of the groups of each message, indexed by the id of the message. */
  private readonly details: { readonly sortKey: string; readonly groups: readonly number[] }[] = [];
  private readonly sets = new IntSetInterner();
  /** Caches the results of `listLargestSubsets`, indexed by the id of the set. */
  private readonly largestSubsets: (readonly number[])[] = [[]];

  constructor(groups: readonly Group[]) {
    this.groups = groups;
  }

  /** Returns the id of the set that each group has sent, given the messages of each sender. */
  findSetsOfGroups(views: readonly (readonly AnyMessage[])[]): number[] {
    const sets = this.groups.map(() => 0);
    for (const view of views)
      for (let index = 0; index < view.length; index++) {
        const id = this.intern(view[index]!);
        for (const group of this.details[id]!.groups) sets[group] = this.sets.with(sets[group]!, id);
      }
    return sets;
  }

  sizeOf(set: number): number {
    return this.sets.members[set]!.length;
  }

  /** Returns the messages of a set, in the order of `sortMessages`. */
  listMessages(set: number): AnyMessage[] {
    return this.listIds(set).map((id) => this.messages.values[id]!);
  }

  /** Returns the set without its first message, the set without its second message, and so on. */
  listLargestSubsets(set: number): readonly number[] {
    let subsets = this.largestSubsets[set];
    if (!subsets) {
      const ids = this.listIds(set);
      const last = ids.pop() as number;
      const withoutLast = ids.reduce((subset, id) => this.sets.with(subset, id), 0);
      subsets = this.listLargestSubsets(withoutLast)
        .map((subset) => this.sets.with(subset, last))
        .concat(withoutLast);
      this.largestSubsets[set] = subsets;
    }
    return subsets;
  }

  private listIds(set: number): number[] {
    const { details } = this;
    return this.sets.members[set]!.toSorted((a, b) => (details[a]!.sortKey < details[b]!.sortKey ? -1 : 1));
  }

  private intern(message: AnyMessage): number {
    const id = this.messages.id(message);
    this.details[id] ??= {
      sortKey: sortKeyOf(message),
      groups: this.groups.flatMap(({ type, senders }, index) =>
        type === message.type && senders.includes(message.from) ? [index] : [],
      ),
    };
    return id;
  }
}

const sortKeyOf = (message: AnyMessage) => `${message.from} ${canonical(message)}`;

/** Sorts messages by sender, and the messages of one sender by their canonical JSON. */
export const sortMessages = (messages: readonly AnyMessage[]): AnyMessage[] =>
  messages
    .map((message) => ({ message, key: sortKeyOf(message) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ message }) => message);
