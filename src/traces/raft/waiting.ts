/** What the Raft trace checker keeps about lines that receive a message which no line has sent so far. */
import type { TraceReport } from '../report.ts';
import type { NumberedLine } from '../run.ts';
import type { FactLine, Message } from './facts.ts';

/** A later line that would show that a refusal may be due to lines that are missing or out of order. */
export interface Excuse {
  readonly isShownBy: (line: NumberedLine<FactLine>) => boolean;
  readonly bound: string;
}

/**
 * The lines of a server that is blocked. The first line receives a message whose sending has not been
 * recorded yet, and the server's later lines queue up behind it.
 */
export interface BlockedServer {
  readonly lines: NumberedLine<FactLine>[];
  /** The message that the first line waits for. */
  readonly message: Message;
  /** The JSON text of that message, which identifies it. */
  readonly text: string;
}

/** The refusal of a line whose message nobody has sent. */
export interface UnsentRefusal {
  readonly refusal: NonNullable<TraceReport['refusal']>;
  readonly message: Message;
  readonly excuse: Excuse;
  /** The number of lines that were explained when the line was refused. */
  readonly explainedCount: number;
}

export const isSending = ({ content }: NumberedLine<FactLine>, text: string) =>
  content.facts.some((fact) => fact.type === 'send' && fact.text === text);
