import { IntArray } from '../containers/int-array.ts';

// A *row* of the pool has these words, followed by the words of its network.
const NEXT = 0;
const STATE = 1;
const LENGTH = 2;
const HEADER_WORDS = 3;
/** The offset that ends a list of rows. No row starts there. */
const END = 0;

/** Keeps, for each core, the networks that no other network of that core includes. */
export class MaximalNetworks {
  /** The number of kept networks with which `add` has compared a new one. */
  comparisons = 0;
  private readonly pool = new IntArray();
  /** The offset of the first row of each core. */
  private readonly firstRows = new IntArray();
  /** The offset of the first unused row of each length. */
  private readonly freeRows = new IntArray();
  /** The offset of each state's row, or `END` once another state covers it. */
  private readonly rowByState = new IntArray();

  constructor() {
    this.pool.push(0);
  }

  get bytes(): number {
    return this.pool.data.byteLength + this.firstRows.data.byteLength + this.rowByState.data.byteLength;
  }

  hasCore(core: number): boolean {
    return this.firstRows.get(core) !== END;
  }

  /** Returns whether some kept network of the core includes the first `length` words of `network`. */
  covers(core: number, network: Int32Array, length: number): boolean {
    const { data } = this.pool;
    while (length > 0 && network[length - 1] === 0) length--;
    const first = this.firstRows.get(core);
    for (let row = first, previous = END; row !== END; previous = row, row = data[row + NEXT]!) {
      if (data[row + LENGTH]! < length) continue;
      // The latest messages differ most often, so the comparison starts at the end.
      let word = length - 1;
      while (word >= 0 && (network[word]! & ~data[row + HEADER_WORDS + word]!) === 0) word--;
      if (word >= 0) continue;
      // A row that has covered one network is likely to cover the next.
      if (previous !== END) {
        data[previous + NEXT] = data[row + NEXT]!;
        data[row + NEXT] = first;
        this.firstRows.data[core] = row;
      }
      return true;
    }
    return false;
  }

  /** Adds a network that is not covered, and drops the networks that it covers. Returns the index of the new state. */
  add(core: number, network: Int32Array, length: number): number {
    while (length > 0 && network[length - 1] === 0) length--;
    const added = this.allocate(length);
    const { data } = this.pool;
    for (let word = 0; word < length; word++) data[added + HEADER_WORDS + word] = network[word]!;
    data[added + NEXT] = this.firstRows.get(core);
    data[added + LENGTH] = length;
    this.firstRows.put(core, added);

    for (let previous = added, row = data[added + NEXT]!; row !== END; row = data[previous + NEXT]!) {
      this.comparisons += 1;
      const rowLength = data[row + LENGTH]!;
      let word = rowLength - 1;
      if (rowLength <= length)
        while (word >= 0 && (data[row + HEADER_WORDS + word]! & ~network[word]!) === 0) word--;
      if (word >= 0) {
        previous = row;
        continue;
      }
      data[previous + NEXT] = data[row + NEXT]!;
      this.rowByState.data[data[row + STATE]!] = END;
      data[row + NEXT] = this.freeRows.get(rowLength);
      this.freeRows.put(rowLength, row);
    }
    data[added + STATE] = this.rowByState.push(added);
    return data[added + STATE]!;
  }

  /** Copies the network of a state to `into`. Returns false, and copies nothing, if another state covers the state. */
  read(state: number, into: Int32Array): boolean {
    const { data } = this.pool;
    const row = this.rowByState.data[state]!;
    if (row === END) return false;
    const length = data[row + LENGTH]!;
    for (let word = 0; word < into.length; word++)
      into[word] = word < length ? data[row + HEADER_WORDS + word]! : 0;
    return true;
  }

  private allocate(length: number): number {
    const { pool, freeRows } = this;
    const free = freeRows.get(length);
    if (free !== END) {
      freeRows.put(length, pool.data[free + NEXT]!);
      return free;
    }
    const row = pool.length;
    pool.put(row + HEADER_WORDS + length - 1, 0);
    return row;
  }
}
