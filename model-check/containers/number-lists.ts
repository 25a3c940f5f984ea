import { IntArray } from './int-array.ts';
import { PairTable } from './pair-table.ts';

/** Lists of small integers in one array. At a list's offset are its length and its members. Offset 0 is the empty list. */
export class NumberLists extends IntArray {
  /** By first member and hash: the offset of the latest such list. */
  private readonly offsets = new PairTable();

  constructor() {
    super();
    this.push(0);
  }

  /** Equal lists nearly always get the same offset, so that what is derived from a list can be shared. */
  offsetOf(members: readonly number[]): number {
    const [first] = members;
    if (first === undefined) return 0;
    let hash = 0x85ebca6b | 0;
    for (const member of members) hash = Math.imul(hash ^ (hash >>> 15) ^ member, 0x9e3779b1);
    const known = this.offsets.get(first, hash >>> 8);
    if (known !== -1 && this.isAt(known, members)) return known;
    const offset = this.push(members.length);
    for (const member of members) this.push(member);
    this.offsets.set(first, hash >>> 8, offset);
    return offset;
  }

  private isAt(offset: number, members: readonly number[]): boolean {
    const { data } = this;
    return data[offset] === members.length && members.every((member, at) => data[offset + 1 + at] === member);
  }
}
