/** Tracks which part of each server's run a Raft trace has recorded, to tell a missing line from a mistake. */
import type { NumberedLine } from '../run.ts';
import type { FactLine, Message } from './facts.ts';

interface TraceFormat {
  /** The servers that the trace's header names. */
  readonly header: readonly string[];
  /** A log of etcd's library has no header, and always records the messages that it sends. */
  readonly isEtcdLog: boolean;
  readonly allowsSkew: boolean;
}

export class RecordedServers {
  private readonly format: TraceFormat;
  private readonly lastLineByServer = new Map<string, number>();
  /** The term in each server's first line, if that line is a restart. */
  private readonly initialTerms = new Map<string, number>();
  private hasSentMessages = false;

  constructor(format: TraceFormat) {
    this.format = format;
  }

  observe({ number, content: { actor, facts } }: NumberedLine<FactLine>): void {
    const [first, second] = facts;
    const isRestart = first?.type === 'start' && second?.type === 'state';
    if (isRestart && !this.has(actor)) this.initialTerms.set(actor, second.state.term);
    this.lastLineByServer.set(actor, number);
    this.hasSentMessages ||= facts.some(({ type }) => type === 'send');
  }

  has(server: string): boolean {
    return this.lastLineByServer.has(server);
  }

  /** Returns whether the header names a server that has no line so far. */
  isAbsent(server: string): boolean {
    return this.format.header.includes(server) && !this.has(server);
  }

  /** Says what the trace lacks, if that may be why no line sends the message that a line receives. */
  describeMissingLines({ from, term }: Message, lineNumber: number): string | undefined {
    const { header, isEtcdLog, allowsSkew } = this.format;
    if (!isEtcdLog && !header.includes(from)) return undefined;
    const lastLine = this.lastLineByServer.get(from);
    if (lastLine === undefined) return `the log of ${from} missing`;
    if (!isEtcdLog && !this.hasSentMessages)
      return 'the field "sent" missing or empty in every line (list the messages that a step sends)';
    if (term <= (this.initialTerms.get(from) ?? -1))
      return `the lines of ${from} before its first start missing`;
    return allowsSkew && lastLine < lineNumber ? `the log of ${from} ending before this line` : undefined;
  }
}
