/**
 * Packs strings of messages between nodes into bytes. messages.ts decides which strings are long enough.
 *
 * Most of these strings are themselves JSON, in which a control character such as the NUL byte takes six
 * characters (\u0000). Packing replaces each such escape by the byte that it stands for. This is reversible
 * because JSON contains no raw control characters. A binary value therefore takes little more than its own
 * size, and the recipient restores exactly the same string, which matters because acceptors and replicas
 * compare strings.
 */

/** The characters below the space are the control characters, which JSON escapes. */
const SPACE = 0x20;
const BACKSLASH = 0x5c;
const LETTER_U = 0x75;
const DIGIT_ZERO = 0x30;
const HEX_DIGITS = Buffer.from('0123456789abcdef');
/**
 * The value of each hexadecimal digit, indexed by character code. Any other character has the value 16: the
 * modulo turns the -1 of `indexOf` into 16.
 */
const HEX_VALUES = Uint8Array.from(
  { length: 256 },
  (_, character) => (HEX_DIGITS.indexOf(character) + 17) % 17,
);
/** The number of bytes by which an escape is longer than the byte that it stands for. */
const ESCAPE_EXTRA_BYTES = '\\u0000'.length - 1;

/** Returns whether every character of a string fits into one byte. */
export function isLatin1(text: string): boolean {
  return !/[^\0-\xff]/.test(text);
}

/**
 * Replaces each escape from \u0000 to \u001f by its byte. Returns null if the string contains a raw control
 * character, which unpacking would mistake for a packed escape. The string must satisfy `isLatin1`.
 */
export function packEscapes(text: string): Buffer | null {
  const bytes = Buffer.from(text, 'latin1');
  // The buffer is rewritten in place, which is safe because the output never overtakes the input.
  let writeIndex = 0;
  for (let index = 0; index < bytes.length; index++) {
    let byte = bytes[index]!;
    if (byte < SPACE) return null;
    if (
      byte === BACKSLASH &&
      bytes[index + 1] === LETTER_U &&
      bytes[index + 2] === DIGIT_ZERO &&
      bytes[index + 3] === DIGIT_ZERO
    ) {
      const high = HEX_VALUES[bytes[index + 4] ?? 0]!;
      const low = HEX_VALUES[bytes[index + 5] ?? 0]!;
      if (high < 2 && low < 16) {
        byte = high * 16 + low;
        index += ESCAPE_EXTRA_BYTES;
      }
    }
    bytes[writeIndex++] = byte;
  }
  return bytes.subarray(0, writeIndex);
}

/** Restores the string that `packEscapes` has packed. */
export function unpackEscapes(packed: Buffer): string {
  let length = packed.length;
  for (let index = 0; index < packed.length; index++)
    if (packed[index]! < SPACE) length += ESCAPE_EXTRA_BYTES;

  const bytes = Buffer.allocUnsafe(length);
  let writeIndex = 0;
  for (let index = 0; index < packed.length; index++) {
    const byte = packed[index]!;
    if (byte >= SPACE) bytes[writeIndex++] = byte;
    else {
      bytes[writeIndex++] = BACKSLASH;
      bytes[writeIndex++] = LETTER_U;
      bytes[writeIndex++] = DIGIT_ZERO;
      bytes[writeIndex++] = DIGIT_ZERO;
      bytes[writeIndex++] = HEX_DIGITS[byte >> 4]!;
      bytes[writeIndex++] = HEX_DIGITS[byte & 15]!;
    }
  }
  return bytes.toString('latin1');
}
