import { mix } from '../containers/bits.ts';
import { IntArray } from '../containers/int-array.ts';
import type { Layout } from '../states/layout.ts';

/** log2 of the number of remembered states. */
const RECENT_BITS = 15;
/** A packed state with at most this many bits is its own index in a table of bits, which needs no hash. */
const SMALL_STATE_BITS = 22;

/**
 * Packs successors, and recognizes most of those that have been found before. Nearly all steps lead to a known state,
 * and a look-up in the compressed set of visited states takes several times as long as one in this small cache.
 *
 * A filter is valid as long as the packed states keep their number of words.
 */
export class SuccessorFilter {
  /** The queue record of the latest successor that `offer` has called 'packed'. */
  readonly record: Int32Array;
  private readonly layout: Layout;
  private readonly words: number;
  /** For each field and each of its values, the packed state that has only this value. */
  private readonly packedValues: readonly IntArray[];
  private readonly recent: Int32Array;
  private readonly smallStates: Int32Array;

  constructor(layout: Layout, recordWords: number) {
    this.layout = layout;
    this.words = layout.words;
    this.record = new Int32Array(recordWords);
    this.packedValues = Array.from({ length: layout.fields }, () => new IntArray());
    this.recent = new Int32Array(layout.words << RECENT_BITS);
    this.smallStates = new Int32Array(layout.words === 2 ? 1 << (SMALL_STATE_BITS - 5) : 0);
  }

  get bytes(): number {
    const tableBytes = this.recent.byteLength + this.smallStates.byteLength;
    return this.packedValues.reduce((sum, { data }) => sum + data.byteLength, tableBytes);
  }

  /**
   * Packs the successor after the step at an offset of `SlotSpace.steps`, and remembers it.
   *
   * @param current the packed form of `vector`
   */
  offer(
    steps: Int32Array,
    step: number,
    vector: Int32Array,
    current: Int32Array,
  ): 'known' | 'packed' | 'too wide' {
    const { record, words } = this;
    // Most states have only two words, which are therefore kept out of the loops.
    let low = current[0]!;
    let high = current[1]!;
    for (let word = 2; word < words; word++) record[word] = current[word]!;
    const end = steps[step + 1]!;
    for (let change = step + 2; change < end; change += 2) {
      const field = steps[change]!;
      const packed = this.packedValues[field]!;
      const offset = (vector[field]! ^ steps[change + 1]!) * words;
      if (offset >= packed.length && !this.addValues(field, offset / words)) return 'too wide';
      const { data } = packed;
      low ^= data[offset]!;
      high ^= data[offset + 1]!;
      for (let word = 2; word < words; word++) record[word]! ^= data[offset + word]!;
    }
    record[0] = low;
    record[1] = high;
    const isSmall = words === 2 && high === 0 && low >>> SMALL_STATE_BITS === 0;
    return (isSmall ? this.addSmall(low) : this.addRecent()) ? 'packed' : 'known';
  }

  /** Returns whether the state is new. */
  private addSmall(state: number): boolean {
    const { smallStates } = this;
    const word = smallStates[state >>> 5]!;
    smallStates[state >>> 5] = word | (1 << state);
    return (word & (1 << state)) === 0;
  }

  /** Returns whether the state in `record` may be new. */
  private addRecent(): boolean {
    const { record, recent, words } = this;
    const low = record[0]!;
    const high = record[1]!;
    let hash = mix(low, high);
    for (let word = 2; word < words; word++) hash = mix(hash, record[word]!);
    const entry = (mix(hash, 0) >>> (32 - RECENT_BITS)) * words;
    // The state whose words are all 0 belongs in the first entry, and looks like an unused entry.
    let isKnown = recent[entry] === low && recent[entry + 1] === high && entry > 0;
    for (let word = 2; isKnown && word < words; word++) isKnown = recent[entry + word] === record[word];
    if (isKnown) return false;
    for (let word = 0; word < words; word++) recent[entry + word] = record[word]!;
    return true;
  }

  private addValues(field: number, lastValue: number): boolean {
    const { layout, words } = this;
    layout.widen(field, lastValue);
    if (layout.overflows) return false;
    const packed = this.packedValues[field]!;
    const firstValue = packed.length / words;
    packed.put((lastValue + 1) * words - 1, 0);
    for (let value = firstValue; value <= lastValue; value++)
      layout.flip(field, value, packed.data, value * words);
    return true;
  }
}
