/** Splits JSON that is not saved as one object per line: one array, or objects that span several lines. */
import { InputError, previewValue } from './input-error.ts';
import type { TextLine } from './read-input.ts';

/** Finds the objects in a file line by line, so that the file is never parsed as a whole. */
export class JsonElementReader {
  private readonly name: string;
  /** The object whose end has not been read yet, with the line on which it starts. */
  private open: { readonly lineNumber: number; text: string } | null = null;
  /** The number of open braces in that object. */
  private depth = 0;
  private lastLineNumber = 0;
  private isInArray = false;

  constructor(name: string) {
    this.name = name;
  }

  /** The part of an object that has been read, if the object continues on the next line. */
  get unfinished(): TextLine | null {
    return this.open;
  }

  get isInsideValue(): boolean {
    return this.isInArray || this.open !== null;
  }

  /**
   * Yields the text of each object that ends on a line, with the number of the line on which it starts.
   * Several objects on one line get consecutive numbers, so that an error says which one it means.
   *
   * @throws InputError if something other than an object stands in the array
   */
  *read({ lineNumber, text }: TextLine): Generator<TextLine> {
    let start = 0;
    let isInString = false;
    for (let index = 0; index < text.length; index++) {
      const character = text.charAt(index);
      if (!this.open) {
        if (character === '[' || character === ']') this.isInArray = character === '[';
        if (/[\s,[\]]/.test(character)) continue;
        if (character !== '{')
          throw new InputError(
            `${this.name}: line ${lineNumber}: ${previewValue(text.slice(index, index + 100))}: expected a JSON object`,
          );
        this.lastLineNumber = Math.max(lineNumber, this.lastLineNumber + 1);
        this.open = { lineNumber: this.lastLineNumber, text: '' };
        start = index;
      }
      if (character === '"') isInString = !isInString;
      // In a string, a backslash escapes the next character, which is skipped.
      else if (isInString) index += character === '\\' ? 1 : 0;
      else if (character === '{') this.depth++;
      else if (character === '}' && --this.depth === 0) {
        const { open } = this;
        this.open = null;
        yield { lineNumber: open.lineNumber, text: open.text + text.slice(start, index + 1) };
      }
    }
    if (isInString) throw new InputError(`${this.name}: line ${lineNumber}: not JSON: a string does not end`);
    if (this.open) this.open.text += `${text.slice(start)} `;
  }

  /** @throws InputError if the file ends inside an object or the array */
  end(): void {
    if (this.open)
      throw new InputError(`${this.name}: line ${this.open.lineNumber}: not JSON: the object does not end`);
    if (this.isInArray)
      throw new InputError(`${this.name}: not JSON: the array does not end, so the file may be cut off`);
  }
}
