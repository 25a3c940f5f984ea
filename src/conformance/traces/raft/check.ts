import { getOrAdd } from '../../../collections.ts';
import type { TraceBounds } from '../bounds.ts';
import type { Refused } from '../explainer.ts';
import type { TraceReport } from '../report.ts';
import type { Line } from '../run.ts';
import { rootCause, withVerdict } from '../verdict.ts';
import { describeEntry, showMessage } from './describe.ts';
import type { Entry, Message } from './facts.ts';
import type { Log } from './log.ts';
import { Network } from './network.ts';
import { keep } from './restart.ts';
import { receive, take } from './rules.ts';
import { type Cluster, durableOf, newServer, type Sent, type Server } from './server.ts';

/** The queued lines of a server, starting with one that receives a message whose sending is not recorded yet. */
interface Waiting {
  readonly lines: Line<Entry>[];
  readonly message: Message;
  readonly text: string;
}

/**
 * Decides whether Raft allows the lines of a trace, one after the other. It needs no search, since each line names the server and its
 * state. It remembers the state of each server, the last messages, and the lines that wait for one.
 */
export class RaftTraceChecker {
  private readonly log: Log;
  private readonly writesFirst: boolean;
  private readonly bounds: TraceBounds;
  private readonly cluster: Cluster = { term: 0, founders: new Map() };
  private readonly servers = new Map<string, Server>();
  private readonly network: Network;
  private readonly waiting = new Map<string, Waiting>();
  private lines = 0;
  private explained = 0;
  private refusal: TraceReport['refusal'];
  /** The message that the refused line waits for, which may be recorded later on. */
  private wanted: string | undefined;

  /**
   * @param log with which each server begins
   * @param writesFirst whether the state in a line is on disk
   */
  constructor(log: Log, writesFirst: boolean, bounds: TraceBounds) {
    this.log = log;
    this.writesFirst = writesFirst;
    this.bounds = bounds;
    this.network = new Network(bounds.remember);
  }

  /** Takes the next line. After a refused line, the others explain nothing. */
  feed(line: Line<Entry>): void {
    this.lines = line.number;
    const { actor, facts } = line.entry;
    const first = this.firstWaiting();
    if (first && first.number + this.bounds.skew < line.number) this.refuseWaiting(first);
    if (this.refusal) {
      if (facts.some((fact) => fact.type === 'send' && fact.text === this.wanted))
        this.refusal.bound = `lines at most ${this.bounds.skew} lines too late (--skew)`;
      return;
    }
    const waiting = this.waiting.get(actor);
    if (waiting) waiting.lines.push(line);
    else this.explain(actor, [line]);
  }

  /** Whether there was no line. */
  get isEmpty(): boolean {
    return this.lines === 0;
  }

  get foundWrong(): boolean {
    return this.refusal !== undefined;
  }

  /** The report after the last line. @param stopped why the trace was not read to its end, if it was not */
  finish(stopped?: string): TraceReport {
    const first = this.firstWaiting();
    if (first && stopped === undefined) this.refuseWaiting(first);
    const { refusal, lines, explained, bounds } = this;
    const bridged = { steps: 0, first: [] };
    return withVerdict({
      system: 'raft',
      lines,
      explained,
      bounds,
      bridged,
      refusal,
      stopped,
      contradictions: [],
    });
  }

  /** Explains lines of one server, and then those of others that have waited for its messages. */
  private explain(actor: string, lines: Line<Entry>[]): void {
    const due: [string, Line<Entry>[]][] = [[actor, lines]];
    for (const [name, queue] of due) {
      for (let line = queue[0]; line && !this.refusal; line = queue[0]) {
        const missing = line.entry.facts.find(
          (fact) => fact.type === 'receive' && !this.network.get(fact.text),
        );
        if (missing?.type === 'receive') {
          this.waiting.set(name, { lines: queue, message: missing.message, text: missing.text });
          break;
        }
        queue.shift();
        this.take(line);
        for (const fact of line.entry.facts) {
          if (fact.type !== 'send') continue;
          const { to } = fact.message;
          const waiting = this.waiting.get(to);
          if (waiting?.text !== fact.text) continue;
          this.waiting.delete(to);
          due.push([to, waiting.lines]);
        }
      }
    }
  }

  private take(line: Line<Entry>): void {
    const { actor, facts } = line.entry;
    const server = getOrAdd(this.servers, actor, () =>
      newServer(actor, this.log, this.writesFirst, this.cluster),
    );
    for (const fact of facts) {
      const refused = fact.type === 'receive' ? this.receive(server, fact.text) : take(server, fact);
      if (refused) {
        this.refuse(line, refused);
        return;
      }
      if (fact.type === 'send') this.network.add(fact.text, { message: fact.message, ...durableOf(server) });
    }
    this.explained += 1;
  }

  private receive(server: Server, text: string): Refused | undefined {
    const sent = this.network.get(text) as Sent;
    const refused = receive(server, sent);
    if (!refused) keep(this.servers.get(sent.message.from) as Server, sent);
    return refused;
  }

  private refuse({ place, number, entry }: Line<Entry>, { because, instead }: Refused): void {
    this.refusal = {
      place,
      line: number,
      actor: entry.actor,
      told: describeEntry(entry),
      because,
      allowed: instead === undefined ? [] : [instead],
    };
  }

  /** The earliest line that waits for a message. */
  private firstWaiting(): Line<Entry> | undefined {
    if (this.refusal) return undefined;
    let first: Line<Entry> | undefined;
    for (const { lines } of this.waiting.values())
      if (lines[0] && lines[0].number < (first?.number ?? Number.POSITIVE_INFINITY)) first = lines[0];
    return first;
  }

  /** Refuses a line that waits for a message, or the line that blocks the sender of that message. */
  private refuseWaiting(first: Line<Entry>): void {
    const waiting = this.waiting.get(first.entry.actor) as Waiting;
    const { lines, message, text } = rootCause(waiting, (each) => this.waiting.get(each.message.from));
    const nearest = this.network.nearest(message);
    this.refuse(lines[0] as Line<Entry>, {
      because: `${message.from} has not sent it ${showMessage(message)}`,
      ...(nearest && { instead: `${showMessage(nearest)}, which ${message.from} has sent` }),
    });
    this.wanted = text;
    if (this.network.forgotten && this.refusal)
      this.refusal.bound = `the last ${this.bounds.remember} messages remembered (--remember)`;
  }
}
