import { isUtf8 } from 'node:buffer';

const MAX_LINE_BYTES = 1 << 20;
const NEWLINE_BYTE = 10;
/** .NET and PowerShell write this character at the start of their output. */
const BYTE_ORDER_MARK = '\ufeff';

/** A line that a program has written to its standard output. */
export interface OutputLine {
  /** The line number, counted from 1 in each process. */
  readonly number: number;
  readonly text: string;
}

/** Splits the output of one process into lines. */
export class OutputLines {
  /** The complete lines that the caller has not removed yet. */
  readonly ready: OutputLine[] = [];
  count = 0;
  /** Says why the line after the last complete one cannot be read. */
  problem: string | undefined;
  private partial: Buffer[] = [];
  private partialBytes = 0;

  /** The caller may reuse the chunk afterwards. */
  add(chunk: Buffer): void {
    for (let start = 0; start < chunk.length && !this.problem;) {
      const newline = chunk.indexOf(NEWLINE_BYTE, start);
      const part = chunk.subarray(start, newline === -1 ? undefined : newline);
      start += part.length + 1;
      this.partialBytes += part.length;
      if (this.partialBytes > MAX_LINE_BYTES) this.refuse(`has more than ${MAX_LINE_BYTES} bytes`);
      else if (newline === -1) this.partial.push(Buffer.from(part));
      else this.decode(this.partial.length === 0 ? part : Buffer.concat([...this.partial, part]));
    }
  }

  private decode(bytes: Buffer): void {
    this.partial = [];
    this.partialBytes = 0;
    if (!isUtf8(bytes)) {
      this.refuse('is not UTF-8');
      return;
    }
    const text = bytes.toString();
    const hasMark = this.count === 0 && text.startsWith(BYTE_ORDER_MARK);
    this.ready.push({ number: ++this.count, text: hasMark ? text.slice(1) : text });
  }

  private refuse(reason: string): void {
    this.problem = `writes output line ${this.count + 1}, which ${reason}`;
  }
}
