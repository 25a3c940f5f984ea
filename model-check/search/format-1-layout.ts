/**
 * Unpacks the states in checkpoints of format 1, an older format that can still be read. In format 1, each
 * field occupies consecutive bits of one word, and the fields of a word share its spare bits equally.
 */
import { upTo } from '../containers/int-array.ts';

/**
 * Returns the number of bits that fields may use in a word. The top bit of the first word is reserved: in
 * format 1, it marked a position in the hash table of visited states as occupied.
 */
const countUsableBits = (word: number): number => (word === 0 ? 31 : 32);

/**
 * Reconstructs the layout of format 1. Returns the number of words per state, and a function that unpacks a
 * state.
 *
 * @param neededBits the number of bits that each field needed, which determined the layout
 */
export function createFormat1Layout(neededBits: readonly number[]) {
  const { wordOfField, spareBits } = assignFieldsToWords(neededBits);
  const usedBits = spareBits.map(() => 0);
  const fields = neededBits.map((bits, field) => {
    const word = wordOfField[field]!;
    const fieldsInWord = wordOfField.filter((fieldWord) => fieldWord === word).length;
    // A field has at most 31 bits, so that its value is a non-negative 32-bit integer.
    const width = Math.min(31, bits + Math.floor(spareBits[word]! / fieldsInWord));
    const shift = usedBits[word]!;
    usedBits[word] = shift + width;
    return { word, shift, mask: 2 ** width - 1 };
  });
  return {
    words: Math.max(2, 1 + Math.max(...wordOfField)),
    unpack(packed: Int32Array, from: number, values: Int32Array): void {
      fields.forEach(({ word, shift, mask }, field) => {
        values[field] = (packed[from + word]! >>> shift) & mask;
      });
    },
  };
}

/**
 * Assigns the fields to as few words as possible, but at least two. The widest field is placed first, and
 * each field goes into the word with the most room.
 */
function assignFieldsToWords(neededBits: readonly number[]) {
  const widestFirst = upTo(neededBits.length).sort(
    (a, b) => (neededBits[b] ?? 0) - (neededBits[a] ?? 0) || a - b,
  );
  for (let words = 2; ; words++) {
    const spareBits = upTo(words).map(countUsableBits);
    const wordOfField: number[] = [];
    for (const field of widestFirst) {
      const word = spareBits.indexOf(Math.max(...spareBits));
      wordOfField[field] = word;
      spareBits[word] = spareBits[word]! - neededBits[field]!;
    }
    if (spareBits.every((bits) => bits >= 0)) return { wordOfField, spareBits };
  }
}
