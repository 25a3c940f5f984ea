import type { TraceBounds } from '../bounds.ts';
import type { Refused } from '../explanation.ts';
import type { TraceReport } from '../report.ts';
import type { NumberedLine } from '../run.ts';
import { findRootCause, withVerdict } from '../verdict.ts';
import { describeRefusal, showMessage } from './describe.ts';
import type { Fact, FactLine, Message } from './facts.ts';
import { assumeSent, describeMissingTermSource, listAssumptions, NO_DROPPED_EVENTS } from './gaps.ts';
import { IgnoredTermMonitor } from './ignored-terms.ts';
import type { Log } from './log.ts';
import type { Omissions } from './log-files.ts';
import { Network } from './network.ts';
import { RecordedServers } from './recorded-servers.ts';
import { type Excuse, type Refusal, Refusals } from './refusals.ts';
import { findLoss, isConfirmation, recordDurableState } from './restart.ts';
import { applyFact, receive } from './rules.ts';
import { SafetyMonitor } from './safety.ts';
import { type Cluster, copyDurableState, Server } from './server.ts';

/**
 * The lines of a server that is blocked. The first line receives a message whose sending has not been
 * recorded yet, and the server's later lines queue up behind it.
 */
interface BlockedServer {
  readonly lines: NumberedLine<FactLine>[];
  /** The message that the first line waits for. */
  readonly message: Message;
  /** The JSON text of that message, which identifies it. */
  readonly text: string;
}

const isSending = ({ content }: NumberedLine<FactLine>, text: string): boolean =>
  content.facts.some((fact) => fact.type === 'send' && fact.text === text);

/** A candidate of etcd's library receives its own vote, and the only server of a cluster leads without any message. */
function isEvidence(fact: Fact): boolean {
  if (fact.type === 'receive') return fact.message.from !== fact.message.to;
  return fact.type === 'state' && fact.state.role === 'leader';
}

/**
 * Checks, line by line, whether Raft allows a trace (see docs/traces.md). Unlike the Paxos trace checker it
 * needs no search, since each line names a server and reports its state. The rules in rules.ts either apply
 * each fact of a line, which explains the fact, or refuse it.
 *
 * The lines of different servers may be out of order by up to `bounds.skew` lines. A line that receives a
 * message therefore blocks its server until the sending of that message is recorded. The checker keeps only
 * the state of each server, the most recent messages, and the blocked lines.
 */
export class RaftTraceChecker {
  private readonly initialLog: Log;
  private readonly reportsDurableState: boolean;
  private readonly bounds: TraceBounds;
  /** The state that the rules share between all servers. */
  private readonly cluster: Cluster = { highestTerm: 0, founders: new Map() };
  private readonly servers = new Map<string, Server>();
  private readonly network: Network;
  /** The blocked servers, by name. */
  private readonly blocked = new Map<string, BlockedServer>();
  private lineCount = 0;
  private explainedCount = 0;
  private hasEvidence = false;
  private readonly refusals = new Refusals();
  private readonly recorded: RecordedServers;
  /** The latest line that has shown more of each server's state to be on disk, and the message in that line. */
  private readonly lastConfirmation = new Map<string, { readonly number: number; readonly text: string }>();
  private readonly safety: SafetyMonitor;
  private readonly ignoredTerms: IgnoredTermMonitor;
  private readonly omissions: Omissions | undefined;

  /**
   * @param initialLog the Raft log with which each server starts
   * @param reportsDurableState whether the state that a line reports is already on disk; false for etcd's library
   * @param omissions what the reader of a log has left out
   */
  constructor(initialLog: Log, reportsDurableState: boolean, bounds: TraceBounds, omissions?: Omissions) {
    this.initialLog = initialLog;
    this.reportsDurableState = reportsDurableState;
    this.bounds = bounds;
    this.omissions = omissions;
    this.network = new Network(bounds.remember);
    this.recorded = new RecordedServers({
      header: initialLog.configuration.flat(),
      isEtcdLog: !reportsDurableState,
      allowsSkew: bounds.skew > 0,
    });
    this.safety = new SafetyMonitor(reportsDurableState);
    this.ignoredTerms = new IgnoredTermMonitor(reportsDurableState);
  }

  /**
   * Processes the next line. After a refusal the rules no longer apply, but the checks across servers go on.
   */
  feed(line: NumberedLine<FactLine>): void {
    this.lineCount = line.number;
    this.safety.observe(line);
    this.ignoredTerms.observe(line);
    const { actor, facts } = line.content;
    this.hasEvidence ||= facts.some(isEvidence);
    const isFirstLine = !this.recorded.has(actor);
    this.recorded.observe(line);
    if (isFirstLine) this.refusals.noteFirstLineOf(actor);
    this.refuseLinesBlockedBefore(line.number - this.bounds.skew);

    if (this.refusals.hasFinal) {
      this.refusals.lookForExcuse(line);
      return;
    }
    if (isFirstLine && !this.reportsDurableState && facts[0]?.type !== 'start') {
      const because = `the trace has no InitState event of ${actor}, so its earlier votes and entries are unknown`;
      this.refuse(line, { because }, `the start of the log of ${actor} missing (pass the rotated files too)`);
      return;
    }

    const blocked = this.blocked.get(actor);
    if (blocked) blocked.lines.push(line);
    else this.explainLines(actor, [line]);
  }

  /** Returns whether the lines so far have the message that a line receives, or the term that it learns. */
  isReady({ actor, facts }: FactLine): boolean {
    if (this.refusals.hasFinal) return true;
    const server = this.servers.get(actor);
    return (
      !this.blocked.has(actor) &&
      facts.every((fact) => {
        if (fact.type === 'receive') return this.canDeliver(fact.text) || this.isCertainlyLost(fact.text);
        if (fact.type !== 'state' || !fact.state.hasUntracedTerm || !server || server.isStarting) return true;
        return fact.state.term <= Math.max(1, this.cluster.highestTerm);
      })
    );
  }

  /** Whether the merged order of the lines may differ from the real one. */
  private get isOrderUncertain(): boolean {
    return this.bounds.skew > 0 && this.omissions?.isOrderUncertain === true;
  }

  /** Returns whether an undeliverable message was lost in a restart, and no later copy can be meant. */
  private isCertainlyLost(text: string): boolean {
    return !this.isOrderUncertain && this.network.get(text) !== undefined;
  }

  private canDeliver(text: string): boolean {
    const sent = this.network.get(text);
    return sent !== undefined && !findLoss(sent);
  }

  /** Whether no line has been fed. */
  get isEmpty(): boolean {
    return this.lineCount === 0;
  }

  /** Whether no server has heard from another server or has become the leader. */
  get isVacuous(): boolean {
    return !this.hasEvidence;
  }

  /** Whether a line has been refused, or a property is contradicted. */
  get foundWrong(): boolean {
    return this.refusals.reported !== undefined || this.safety.contradictions.length > 0;
  }

  /**
   * Returns the report, after the last line.
   *
   * @param stopped the reason why the trace was not read to its end; undefined if it was
   */
  finish(stopped?: string): TraceReport {
    const { ignored, cutAt } = this.omissions ?? {};
    if (stopped === undefined) this.refuseLinesBlockedBefore(Number.POSITIVE_INFINITY);
    const refusal = this.refusals.reported;
    if (refusal?.unsent) {
      const missing = this.recorded.describeMissingLines(refusal.unsent, refusal.report.line);
      if (missing) refusal.report.bound ??= missing;
    }

    const { lineCount, explainedCount, bounds } = this;
    // Steps without a line (--bridge) are never inferred for Raft.
    const bridged = { steps: 0, first: [] };
    const report = withVerdict({
      system: 'raft',
      lines: lineCount,
      explained: refusal?.explainedCount ?? explainedCount,
      ...(ignored !== undefined && { ignored }),
      bounds,
      bridged,
      refusal: refusal?.report,
      stopped: stopped ?? (cutAt && `${cutAt} is cut off, and might be an event`),
      contradictions: this.safety.contradictions,
    });
    if (report.verdict === 'violated' && this.omissions)
      return { ...report, assumptions: [NO_DROPPED_EVENTS] };
    return report.verdict === 'holds'
      ? { ...report, assumptions: [...listAssumptions(this.isOrderUncertain), ...this.ignoredTerms.finish()] }
      : report;
  }

  /**
   * Applies lines of one server until it blocks, and then the lines of the servers that its messages unblock.
   */
  private explainLines(actor: string, lines: NumberedLine<FactLine>[]): void {
    // The loop appends to this list while it iterates over it.
    const runnable: [string, NumberedLine<FactLine>[]][] = [[actor, lines]];
    for (const [name, queue] of runnable) {
      for (let line = queue[0]; line && !this.refusals.hasFinal; line = queue[0]) {
        const missing = line.content.facts.find(
          (fact) =>
            fact.type === 'receive' &&
            !this.canDeliver(fact.text) &&
            !this.refusals.assumesMessagesOf(fact.message.from),
        );
        if (missing?.type === 'receive') {
          this.blocked.set(name, { lines: queue, message: missing.message, text: missing.text });
          if (this.isCertainlyLost(missing.text)) this.refuseBlockedLine(line);
          break;
        }

        queue.shift();
        this.applyLine(line);
        for (const fact of line.content.facts) {
          if (fact.type !== 'send') continue;
          const { to } = fact.message;
          const blocked = this.blocked.get(to);
          if (blocked?.text !== fact.text) continue;
          this.blocked.delete(to);
          runnable.push([to, blocked.lines]);
        }
      }
    }
  }

  /** Applies the facts of a line to its server, and refuses the line if a rule forbids one of them. */
  private applyLine(line: NumberedLine<FactLine>): void {
    const { actor, facts } = line.content;
    const server = this.servers.getOrInsertComputed(
      actor,
      () => new Server(actor, this.initialLog, this.reportsDurableState, this.cluster),
    );
    for (const fact of facts) {
      const { isStarting } = server;
      const refused =
        fact.type === 'receive'
          ? this.deliver(server, fact.message, fact.text, line.number)
          : applyFact(server, fact);
      if (refused) {
        const excuse = isStarting ? this.findExcuseOfRestart(actor) : undefined;
        this.refuse(line, refused, describeMissingTermSource(server, fact, this.servers), excuse);
        return;
      }
      if (fact.type === 'send') this.send(server, fact.message, fact.text);
    }
    this.explainedCount += 1;
  }

  /**
   * Stores a message with the sender's current state, which its delivery needs. A message that is sent again
   * keeps the state of the first copy, because that copy may be the one that arrives, unless it never left.
   */
  private send(server: Server, message: Message, text: string): void {
    const first = this.network.get(text);
    const isFirstValid =
      first && (isConfirmation(message) ? !findLoss(first) : first.lifetime === server.lifetime);
    const { lifetime } = server;
    this.network.add(text, isFirstValid ? first : { message, lifetime, ...copyDurableState(server) });
  }

  /**
   * Delivers a message that has been sent. If the message grants a vote or acknowledges entries, its arrival
   * shows that the vote or the entries are on the sender's disk.
   */
  private deliver(server: Server, message: Message, text: string, number: number): Refused | undefined {
    const sent = this.network.get(text);
    if (!sent) return receive(server, assumeSent(message, this.initialLog));
    const refused = receive(server, sent);
    if (refused) return refused;
    const sender = this.servers.get(sent.message.from) as Server;
    const { version } = sender.disk;
    recordDurableState(sender, sent);
    if (sender.disk.version > version && sender !== server)
      this.lastConfirmation.set(sender.name, { number, text });
    return undefined;
  }

  /**
   * Allows for a refused restart that is due to the order of the files: the confirmation that arrived may be
   * a copy that the server sends after the restart.
   */
  private findExcuseOfRestart(actor: string): Excuse | undefined {
    const confirmation = this.lastConfirmation.get(actor);
    if (!confirmation || !this.isOrderUncertain) return undefined;
    return {
      isShownBy: (line) =>
        line.number <= confirmation.number + this.bounds.skew && isSending(line, confirmation.text),
      bound: 'this order of the lines, which their times do not confirm',
    };
  }

  private refuse(line: NumberedLine<FactLine>, refused: Refused, bound?: string, excuse?: Excuse): void {
    const report = { ...describeRefusal(line, refused), ...(bound !== undefined && { bound }) };
    this.refusals.add({ report, explainedCount: this.explainedCount, excuse });
  }

  /** Gives up on the lines before `lineNumber` that still wait for a message, from the earliest on. */
  private refuseLinesBlockedBefore(lineNumber: number): void {
    while (!this.refusals.hasFinal) {
      let first: NumberedLine<FactLine> | undefined;
      for (const { lines } of this.blocked.values())
        if (lines[0] && lines[0].number < (first?.number ?? lineNumber)) first = lines[0];
      if (!first) return;
      this.refuseBlockedLine(first);
    }
  }

  /**
   * Refuses a line that has waited too long for a message. If the sender of that message is blocked too, the
   * chain of blocked senders is followed, and the line of the last one is refused instead.
   */
  private refuseBlockedLine(first: NumberedLine<FactLine>): void {
    const blocked = this.blocked.get(first.content.actor) as BlockedServer;
    const { lines, message, text } = findRootCause(blocked, (waiting) =>
      this.isCertainlyLost(waiting.text) ? undefined : this.blocked.get(waiting.message.from),
    );
    const line = lines[0]!;
    const sent = this.network.get(text);
    const loss = sent && findLoss(sent);
    if (loss) {
      this.refuse(line, {
        because: `${message.from} sent this message before its state was on disk, or has lost that state: afterwards ${loss.because}`,
        instead: `a restart of ${message.from} with ${loss.instead}`,
      });
      return;
    }

    const refusal = this.describeUnsent(line, message, text);
    if (this.recorded.isAbsent(message.from)) {
      this.refusals.defer(message.from, refusal);
      this.blocked.delete(line.content.actor);
      this.explainLines(line.content.actor, lines);
      return;
    }
    // The message may have been sent and then forgotten.
    if (this.network.hasForgotten)
      refusal.report.bound = `the last ${this.bounds.remember} messages remembered (--remember)`;
    this.refusals.add(refusal);
  }

  /** Returns the refusal of a line whose message nobody has sent. A later line that sends the message excuses it. */
  private describeUnsent(line: NumberedLine<FactLine>, message: Message, text: string): Refusal {
    const nearest = this.network.findMostSimilar(message);
    const report = describeRefusal(line, {
      because: `${message.from} has not sent it ${showMessage(message)}`,
      ...(nearest && { instead: `${showMessage(nearest)}, which ${message.from} has sent` }),
    });
    const bound = `a skew of at most ${this.bounds.skew} lines (--skew)`;
    const excuse: Excuse = { isShownBy: (later) => isSending(later, text), bound };
    return { report, explainedCount: this.explainedCount, excuse, unsent: message };
  }
}
