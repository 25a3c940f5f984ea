/**
 * The lemmas of the log's leader. They judge each step by the messages that the leader has received and sent,
 * and by the chosen log. leader.ts has the random environment.
 */
import { type ActorId, type Ballot, showBallot } from '../../ballot.ts';
import type { Slot } from '../../multi-paxos/entry.ts';
import type { LeaderContext, LeaderEvent, LeaderState } from '../../multi-paxos/full/states.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import type { Proposal, Value } from '../../proposal.ts';
import { type ChosenLog, KnownSlots, NO_OP_ENTRY } from './chosen-log.ts';
import {
  createMajorityElectorate,
  findHighest,
  isAbove,
  isAtLeast,
  isInEveryQuorum,
  isQuorum,
  isSameBallot,
} from './definitions.ts';
import { type LogKind, type Run, selectByType } from './run.ts';
import { showData } from './text.ts';

export const PLAIN_LEADER_LEMMAS = {
  'ballot-is-new':
    'On a time-out, a leader starts a ballot of its own, above all that it has started, followed or been refused for. It asks the acceptors of its whole window, from the first slot that it does not know to be decided.',
  'proposal-is-phase-2a':
    "A leader proposes one value in a ballot and slot, to the slot's acceptors, after a quorum of them has promised and reported on the slot. The value is that of the highest-numbered report. Without a report, it is the requested value, or the no-op in a hole.",
  'within-window':
    'A leader proposes in slot i only if it knows that all slots up to i - window are decided. It lists the decided slots in ascending order, and none twice.',
  'no-hole-left':
    'As soon as its window and its promises allow, a leader proposes in each slot up to the last reported one. After that, it proposes each request in the next slot.',
  'leads-when-elected':
    'A candidate leads as soon as a quorum of each set of acceptors that it asked has promised, if it knows the changes in the truncated slots. It steps down for a heartbeat of a higher ballot, or a refusal by an acceptor of its window. Only a leader sends heartbeats.',
};
export const LEADER_LEMMAS = {
  ...PLAIN_LEADER_LEMMAS,
  'asks-again': 'A leader resends its prepare request, or each proposal that it does not know to be decided.',
  'read-index-covers-decisions':
    'A leader forwards a read only with an index that covers each slot that was reported or proposed when the read arrived. In the next slot, a quorum has promised, and a member of every quorum has since confirmed the leader for that read.',
  'reads-served':
    'A leader asks for confirmations of each new read, unless a change of the acceptors is in the way. It forwards the read once it has enough of them, with an index no higher than the last slot that it knew of.',
  'backs-off': 'The election time-out doubles with each failed attempt, up to the limit.',
};
export type LeaderLemma = keyof typeof LEADER_LEMMAS;

type MessageOf<T extends LogMessage['type']> = Extract<LogMessage, { type: T }>;

interface ReadRecord {
  readonly request: MessageOf<'read'>;
  /** The range in which the read index must lie. */
  readonly minIndex: number;
  readonly maxIndex: number;
  readonly confirmed: Set<ActorId>;
  isForwarded: boolean;
}

/** What has happened in a ballot that is in progress. */
interface Term {
  readonly prepare: MessageOf<'prepare'>;
  /** The last slot of the window when the ballot started. The promises cover that slot's acceptors. */
  readonly lastAskedSlot: Slot;
  readonly promises: Map<ActorId, { truncated: number; accepted: Map<Slot, Proposal> }>;
  readonly proposed: Map<Slot, Value>;
  readonly reads: ReadRecord[];
  isElected: boolean;
  /** The last slot before those of the ballot, or the last one that is truncated or proposed in. */
  lastUsedSlot: number;
  lastReportedSlot: number;
}

export class LeaderJudge {
  known = new KnownSlots();
  term: Term | undefined;
  highestStarted: Ballot | null;
  private following: Ballot | null = null;
  private refusedFor: Ballot | null = null;
  private failedAttempts = 0;
  private readonly run: Run<LeaderLemma>;
  private readonly log: ChosenLog;
  private readonly context: LeaderContext;
  private readonly kind: LogKind;

  constructor(
    run: Run<LeaderLemma>,
    log: ChosenLog,
    context: LeaderContext,
    stored: Ballot | null,
    kind: LogKind,
  ) {
    this.kind = kind;
    this.run = run;
    this.log = log;
    this.context = context;
    this.highestStarted = stored;
  }

  crash(): void {
    this.known = new KnownSlots();
    [this.term, this.following, this.refusedFor, this.failedAttempts] = [undefined, null, null, 0];
  }

  judge(event: LeaderEvent, sent: readonly LogMessage[], state: LeaderState): void {
    const input = event.type === 'receive' ? event.message : event;
    if (event.type === 'receive') this.recordReceived(event.message);
    this.judgePrepares(input.type, selectByType(sent, 'prepare'));
    this.judgeProposals(input, selectByType(sent, 'accept'));
    if (input.type === 'read') this.judgeConfirmRequests(input, selectByType(sent, 'confirm'));
    for (const forwarded of selectByType(sent, 'read-index')) this.judgeReadIndex(forwarded);
    if (input.type === 'confirmed') this.expectReadForwarded(input.client);

    const { run, term, context } = this;
    const phase = term ? (term.isElected ? 'lead' : 'prepare') : 'idle';
    run.expectEqual('leads-when-elected', 'phase', state.phase, phase);
    const ascending = [...new Set(state.chosen)].sort((a, b) => a - b);
    run.expectEqual('within-window', 'chosen', state.chosen, ascending);
    const { id: from, election } = context;
    const heartbeats =
      input.type === 'beat' && term?.isElected && election
        ? [{ type: 'heartbeat', from, to: election.peers, ballot: term.prepare.ballot }]
        : [];
    run.expectEqual('leads-when-elected', 'heartbeats', selectByType(sent, 'heartbeat'), heartbeats);
  }

  judgeTimeout(timeoutFactor: number): void {
    const doublings = Math.min(this.failedAttempts, this.context.election?.backOff ?? 0);
    this.run.expectEqual('backs-off', 'the factor of the time-out', timeoutFactor, 2 ** doublings);
  }

  private recordReceived(message: LogMessage): void {
    const { known, term, log, context } = this;
    if (message.type === 'decision') known.add(message.slot);
    if (message.type === 'truncated') known.addUpTo(message.last);
    if (message.type === 'ask' && message.to.includes(context.id)) {
      const otherServers = context.acceptors.filter((name) => name !== context.id);
      if (!otherServers.includes(message.from)) known.addUpTo(message.after);
    }
    if (message.type === 'heartbeat') {
      const { ballot } = message;
      if (isAbove(ballot, this.highestStarted) && isAtLeast(ballot, this.following))
        [this.term, this.following, this.failedAttempts] = [undefined, ballot, 0];
    }

    if (!term || !('ballot' in message) || !isSameBallot(message.ballot, term.prepare.ballot)) return;
    if (message.type === 'promise' && !term.isElected) this.recordPromise(term, message);
    if (message.type === 'confirmed')
      this.findRead(message.client, message.number)?.confirmed.add(message.from);
    if (message.type === 'nack') {
      const electorates = log.electoratesOf(known.prefix + 1, known.prefix + context.window);
      if (electorates.some(({ acceptors }) => acceptors.includes(message.from)))
        [this.term, this.refusedFor] = [undefined, message.promised];
    }
  }

  private recordPromise(term: Term, { from, first, truncated, accepted }: MessageOf<'promise'>): void {
    const { promises, prepare, lastAskedSlot } = term;
    if (first > prepare.first) return;
    // A plain leader cannot skip the slots that an acceptor has truncated.
    if (this.kind === 'plain' && truncated >= prepare.first) return;
    promises.set(from, { truncated, accepted: new Map(accepted.map((vote) => [vote.slot, vote])) });
    term.lastUsedSlot = Math.max(term.lastUsedSlot, truncated);
    term.lastReportedSlot = Math.max(term.lastReportedSlot, accepted.at(-1)?.slot ?? 0);
    const electorates = this.log.electoratesOf(prepare.first, lastAskedSlot);
    term.isElected =
      electorates.every((electorate) => isQuorum(electorate, 'phase1', promises)) &&
      (this.context.changesAfter === undefined || term.lastUsedSlot <= this.known.prefix);
    if (!term.isElected) return;
    this.known.addUpTo(term.lastUsedSlot);
    this.failedAttempts = 0;
    this.run.reach('phase 1 spans three sets of acceptors', electorates.length >= 3);
  }

  private judgePrepares(cause: string, prepares: readonly MessageOf<'prepare'>[]): void {
    const { run, term, known, context } = this;
    if (cause !== 'time-out') {
      const isDue = cause === 'resend' && term && !term.isElected;
      run.expectEqual('asks-again', 'prepare requests', prepares, isDue ? [term.prepare] : []);
      return;
    }
    const ballot = { round: prepares[0]?.ballot.round ?? 1, proposer: context.id };
    const [first, lastAskedSlot] = [known.prefix + 1, known.prefix + context.window];
    const asked = this.log.electoratesOf(first, lastAskedSlot).flatMap(({ acceptors }) => acceptors);
    const prepare = {
      type: 'prepare' as const,
      from: context.id,
      to: [...new Set(asked)].sort(),
      ballot,
      first,
    };
    run.expectEqual('ballot-is-new', 'prepare requests', prepares, [prepare]);
    for (const earlier of [this.highestStarted, this.following, this.refusedFor])
      if (!isAbove(ballot, earlier))
        run.fail('ballot-is-new', `${showBallot(ballot)} is not above ${showBallot(earlier)}`);

    this.highestStarted = ballot;
    this.failedAttempts += 1;
    this.term = {
      prepare,
      lastAskedSlot,
      promises: new Map(),
      proposed: new Map(),
      reads: [],
      isElected: false,
      lastUsedSlot: known.prefix,
      lastReportedSlot: 0,
    };
  }

  /** Returns whether a quorum of a slot's acceptors has promised, and has reported on that slot. */
  private hasQuorumIn({ prepare, promises }: Term, slot: Slot): boolean {
    const hasReported = (id: ActorId) => (promises.get(id)?.truncated ?? slot) < slot;
    return slot >= prepare.first && isQuorum(this.log.electorateOf(slot), 'phase1', { has: hasReported });
  }

  /** Returns whether the leader asked a slot's acceptors when it started its ballot. */
  private hasAskedFor({ lastAskedSlot }: Term, slot: Slot): boolean {
    return this.log.electorateOf(slot).since <= this.log.electorateOf(lastAskedSlot).since;
  }

  private judgeProposals(input: LogMessage | LeaderEvent, accepts: readonly MessageOf<'accept'>[]): void {
    const { run, term, known, context } = this;
    const requested = input.type === 'request' ? input.value : undefined;
    const nextSlot = Math.max(term?.lastUsedSlot ?? 0, known.prefix) + 1;
    for (const accept of accepts) this.judgeProposal(accept, requested);
    if (!term?.isElected) return;

    const isOpen = (slot: Slot) => slot <= known.prefix + context.window && this.hasAskedFor(term, slot);
    for (let slot = nextSlot; slot <= term.lastReportedSlot && isOpen(slot); slot++)
      if (!known.has(slot) && !term.proposed.has(slot))
        run.fail(
          'no-hole-left',
          `slot ${slot} stays empty, although slot ${term.lastReportedSlot} was reported`,
        );
    if (requested !== undefined && nextSlot > term.lastReportedSlot && isOpen(nextSlot))
      if (!accepts.some(({ slot, value }) => slot <= nextSlot && value === requested))
        run.fail('no-hole-left', `${showData(requested)} is not proposed, although slot ${nextSlot} is free`);

    if (input.type !== 'resend') return;
    const resent = new Set(accepts.map(({ slot }) => slot));
    for (const slot of term.proposed.keys())
      if (!known.has(slot) && !resent.has(slot))
        run.fail('asks-again', `the proposal in slot ${slot} is not sent again`);
    run.reach('more than 128 proposals are resent', resent.size > 128);
  }

  private judgeProposal(accept: MessageOf<'accept'>, requested: Value | undefined): void {
    const { run, term, known, context } = this;
    const { slot } = accept;
    if (!term || !this.hasQuorumIn(term, slot)) {
      const { acceptors } = this.log.electorateOf(slot);
      const needed = `no quorum of its acceptors ${acceptors.join(', ')} has promised and reported on it`;
      throw run.fail('proposal-is-phase-2a', `the leader proposes in slot ${slot}, but ${needed}`);
    }
    const reports = [...term.promises.values()].map(({ accepted }) => accepted.get(slot));
    const value = term.proposed.get(slot) ?? findHighest(reports)?.value ?? requested ?? NO_OP_ENTRY.value;
    const to = this.log.electorateOf(slot).acceptors;
    const expected = { type: 'accept', from: context.id, to, ballot: term.prepare.ballot, slot, value };
    run.expectEqual('proposal-is-phase-2a', `accept(slot ${slot})`, accept, expected);
    if (slot > known.prefix + context.window)
      run.fail('within-window', `the leader proposes in slot ${slot}, but slot ${known.prefix + 1} is open`);
    term.proposed.set(slot, value);
    term.lastUsedSlot = Math.max(term.lastUsedSlot, slot);
    run.reach('a leader proposes in more than 256 slots', term.proposed.size > 256);
    run.reach('a leader proposes after five changes', (this.log.electorates[5]?.since ?? slot) < slot);
  }

  private findRead(client: ActorId, number: number): ReadRecord | undefined {
    return this.term?.reads.find(({ request }) => request.from === client && request.number === number);
  }

  private judgeConfirmRequests(request: MessageOf<'read'>, confirms: readonly MessageOf<'confirm'>[]): void {
    const { run, term, known, context } = this;
    const { from: client, number } = request;
    if (!term?.isElected) return;
    const minIndex = Math.max(term.lastUsedSlot, term.lastReportedSlot);
    const maxIndex = Math.max(minIndex, known.prefix);
    const [confirm] = confirms;
    const isNew = !term.reads.some((read) => read.request.from === client && read.request.number >= number);
    if (confirm && !this.findRead(client, number))
      term.reads.push({ request, minIndex, maxIndex, confirmed: new Set(), isForwarded: false });

    const isChangeInTheWay =
      context.changesAfter !== undefined &&
      (maxIndex >= known.prefix + context.changesAfter ||
        !this.hasAskedFor(term, maxIndex + 1) ||
        [...term.proposed.values()].some((value) => value.startsWith('acceptors=')));
    if (!isNew || isChangeInTheWay) return;
    // With a change ahead, the leader may ask further acceptors.
    const to = [
      ...new Set([...(confirm?.to ?? []), ...this.log.electorateOf(maxIndex + 1).acceptors]),
    ].sort();
    const expected = { type: 'confirm', from: context.id, to, ballot: term.prepare.ballot, client, number };
    run.expectEqual('reads-served', 'confirm requests', confirms, [expected]);
  }

  private judgeReadIndex(forwarded: MessageOf<'read-index'>): void {
    const { run, term, context } = this;
    const { client, number, index } = forwarded;
    const read = this.findRead(client, number);
    const lemma = 'read-index-covers-decisions';
    if (!term || !read) throw run.fail(lemma, 'the leader has not asked for confirmations in this ballot');
    if (index < read.minIndex) run.fail(lemma, `the index ${index} does not cover slot ${read.minIndex}`);
    if (!this.hasQuorumIn(term, index + 1)) run.fail(lemma, `no quorum has promised in slot ${index + 1}`);
    // A leader that got a value chosen in a higher ballot needed a quorum in each of the two phases.
    const electorate = this.log.electorateOf(index + 1);
    if (!(['phase1', 'phase2'] as const).some((phase) => isInEveryQuorum(electorate, phase, read.confirmed)))
      run.fail(
        lemma,
        `only ${[...read.confirmed].join(', ')} of ${electorate.acceptors.join(', ')} have confirmed, so the others may have chosen a value in slot ${index + 1}`,
      );

    const { id: from, replicas: to } = context;
    const expected = {
      ...forwarded,
      from,
      to,
      query: read.request.query,
      index: Math.min(index, read.maxIndex),
    };
    run.expectEqual('reads-served', 'read-index', forwarded, expected);
    read.isForwarded = true;
    run.reach('a read is forwarded after five confirmations', read.confirmed.size >= 5);
  }

  /** The leader may also wait for the acceptors of each later change that it knows of. */
  private expectReadForwarded(client: ActorId): void {
    const read = this.term?.reads.findLast(({ request }) => request.from === client);
    if (!read || read.isForwarded) return;
    const { log, known, context } = this;
    const laterElectorates = log.changes
      .filter(({ slot }) => known.has(slot) && slot + (context.changesAfter ?? 0) > read.minIndex + 1)
      .map(({ acceptors }) => createMajorityElectorate(acceptors));
    const electorates = [log.electorateOf(read.minIndex + 1), ...laterElectorates];
    if (electorates.every((electorate) => isInEveryQuorum(electorate, 'phase1', read.confirmed)))
      this.run.fail('reads-served', `the read of ${client} has enough confirmations, but is not forwarded`);
  }
}
