import { PairTable } from './pair-table.ts';

/** Interns sets of small integers: each distinct set gets an id. Id 0 is the empty set. */
export class IntSetInterner {
  /** The members of each set in ascending order, indexed by set id. Index 0 holds the empty set. */
  readonly members: (readonly number[])[] = [[]];
  /** The id of each set, keyed by its members joined with commas. */
  private readonly ids = new Map<string, number>([['', 0]]);
  /**
   * Caches the results of `with`: maps a set id and a member to the id of the extended set, or to -1 if that
   * is not cached yet.
   */
  private readonly extensions = new PairTable();

  /** Returns the id of the set that results from adding `member` to the set `setId`. */
  with(setId: number, member: number): number {
    const cachedId = this.extensions.get(setId, member);
    if (cachedId !== -1) return cachedId;
    const members = this.members[setId]!;
    const id = members.includes(member) ? setId : this.intern([...members, member].sort((a, b) => a - b));
    this.extensions.set(setId, member, id);
    return id;
  }

  private intern(members: readonly number[]): number {
    return this.ids.getOrInsertComputed(members.join(), () => this.members.push(members) - 1);
  }
}
