/**
 * Notices servers that receive a message of a later term and stay in their own term. Figure 2 of the Raft
 * paper says that they must step down. The run is still safe, because the message might have been lost, so
 * the verdict lists that as an assumption.
 */
import type { NumberedLine } from '../run.ts';
import type { FactLine, State } from './facts.ts';

interface Receipt {
  readonly line: NumberedLine<FactLine>;
  readonly state: State;
  readonly term: number;
}

export class IgnoredTermMonitor {
  private readonly reportsDurableState: boolean;
  /** The receipts whose terms the servers may still enter in their next lines, by server. */
  private readonly pending = new Map<string, Receipt>();
  private first: Receipt | undefined;
  private count = 0;

  /** @param reportsDurableState false for etcd's library, which traces a receipt with the state before the step */
  constructor(reportsDurableState: boolean) {
    this.reportsDurableState = reportsDurableState;
  }

  observe(line: NumberedLine<FactLine>): void {
    const { actor, facts } = line.content;
    const state = facts.findLast((fact) => fact.type === 'state')?.state;
    if (!state) return;
    const receipt = this.pending.get(actor);
    if (receipt) {
      this.pending.delete(actor);
      const mayHaveCrashedFirst = !this.reportsDurableState && facts[0]?.type === 'start';
      if (state.term < receipt.term && !mayHaveCrashedFirst) this.record(receipt);
    }
    const term = facts.find((fact) => fact.type === 'receive')?.message.term ?? 0;
    if (term > state.term) this.pending.set(actor, { line, state, term });
  }

  /** Returns the assumption about the ignored messages, if there are any, after the last line. */
  finish(): string[] {
    if (this.reportsDurableState) for (const receipt of this.pending.values()) this.record(receipt);
    this.pending.clear();
    if (!this.first) return [];
    const { line, state, term } = this.first;
    const others = this.count > 1 ? ` (the first of ${this.count} such lines)` : '';
    return [
      `${line.place}: the message counts as lost, because ${line.content.actor} receives term ${term} and stays a ${state.role} in term ${state.term}; that is safe, but Raft requires it to become a follower in term ${term}${others}`,
    ];
  }

  private record(receipt: Receipt): void {
    this.count += 1;
    if (!this.first || receipt.line.number < this.first.line.number) this.first = receipt;
  }
}
