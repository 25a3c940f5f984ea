/** The location of a range of 32-bit words on a `Disk`. */
export interface Extent {
  readonly position: number;
  readonly words: number;
}

/** Temporary storage for a search that outgrows memory. */
export interface Disk {
  /** Returns the number of bytes that may still be written. */
  room(): number;
  /** Stores the words, and returns their location. */
  write(words: Int32Array): Extent;
  /** Reads an extent into the start of `into`. */
  read(extent: Extent, into: Int32Array): void;
  /** Releases an extent, which must not be read afterwards. */
  free(extent: Extent): void;
}

/**
 * Widens `count` records in place. Each record is a state of `oldWords` words, followed by `noteWords` words
 * of other data. Each state is padded with zeros to `newWords` words, and the other data is preserved.
 * `records` must have room for the result.
 */
export function padRecords(
  records: Int32Array,
  count: number,
  oldWords: number,
  newWords: number,
  noteWords: number,
): void {
  if (oldWords === newWords) return;
  // Copy backwards, so that no word is overwritten before it has been read.
  for (let record = count - 1; record >= 0; record--) {
    const source = record * (oldWords + noteWords);
    const target = record * (newWords + noteWords);
    for (let note = noteWords - 1; note >= 0; note--)
      records[target + newWords + note] = records[source + oldWords + note]!;
    for (let word = newWords - 1; word >= 0; word--)
      records[target + word] = word < oldWords ? records[source + word]! : 0;
  }
}
