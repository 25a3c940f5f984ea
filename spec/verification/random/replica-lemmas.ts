/**
 * The lemmas of the log's replica. They judge each step by the messages that the replica has received, and by
 * the chosen log. replica.ts has the random environment.
 */
import { type ActorId, showBallot } from '../../ballot.ts';
import type { Slot } from '../../multi-paxos/entry.ts';
import type { ReplicaContext, ReplicaEvent, ReplicaState } from '../../multi-paxos/full/states.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import { type ChosenLog, KnownSlots } from './chosen-log.ts';
import { isQuorum } from './definitions.ts';
import { type Run, selectByType } from './run.ts';

export const REPLICA_LEMMAS = {
  'knows-what-is-decided':
    "A replica learns a slot from a decision or a snapshot, or as soon as it knows the slot's acceptors and a quorum of them has voted in one ballot. It has applied exactly the slots before the first one that it has not learned, even after a crash.",
  'applies-the-log':
    "A replica's state machine and sessions result from the chosen commands, applied in order and at most once.",
  'replica-answers':
    "A replica replies to each command that it applies, and to a retry of a client's last command. It replies to a read exactly if it has applied the read index.",
  'tells-the-truth':
    'A decision that a replica sends has the chosen value. A truncation or a snapshot covers only applied slots, and has all changes in them. A snapshot also has their whole result.',
  'replica-announces':
    'A replica announces each slot that it learns from votes, each snapshot that it installs, and each truncation. It announces a decided slot again after each vote there, and its last applied slot when it catches up with a truncated log.',
  'catches-up':
    'A replica asks for the slots after its last applied one. If it is asked, and has learned the first missing slot, it sends that slot or a snapshot.',
};
export type ReplicaLemma = keyof typeof REPLICA_LEMMAS;

export class ReplicaJudge {
  readonly known = new KnownSlots();
  /** The acceptors whose votes have arrived since the last crash, by slot and ballot. */
  private readonly voters = new Map<string, Set<ActorId>>();
  /** The slots in which those votes form a quorum, and which the replica cannot have learned yet. */
  private readonly votedSlots = new Set<Slot>();
  private readonly run: Run<ReplicaLemma>;
  private readonly log: ChosenLog;
  private readonly context: ReplicaContext;
  private lastJudged: ReplicaState | undefined;

  constructor(run: Run<ReplicaLemma>, log: ChosenLog, context: ReplicaContext) {
    this.run = run;
    this.log = log;
    this.context = context;
  }

  judgeCrash(state: ReplicaState): void {
    this.voters.clear();
    this.votedSlots.clear();
    this.judgeState(state);
  }

  judge(event: ReplicaEvent, sent: readonly LogMessage[], state: ReplicaState): void {
    const { known } = this;
    const input = event.type === 'receive' ? event.message : event;
    const installs = input.type === 'snapshot' && input.last > known.prefix;
    const firstApplied = (installs ? input.last : known.prefix) + 1;
    const isLateVote = input.type === 'accepted' && known.has(input.slot);
    if (event.type === 'receive') this.recordReceived(event.message);
    const learnedFromVotes = this.learnFromVotes();
    this.judgeState(state);
    this.judgeReplies(input, sent, firstApplied);
    for (const message of sent) this.judgeTruth(message);

    const { announcesTo, acceptors, peers } = this.context;
    const expectTold = (recipients: readonly ActorId[], type: LogMessage['type'], slot: Slot) => {
      const told = sent.filter((message) => message.type === type && slotOf(message) === slot);
      const missed = recipients.find((id) => !told.some(({ to }) => to.includes(id)));
      if (missed) this.run.fail('replica-announces', `${missed} gets no ${type} message for slot ${slot}`);
    };
    for (const slot of learnedFromVotes) expectTold(announcesTo, 'decision', slot);
    if (isLateVote && input.slot > state.truncated) expectTold(announcesTo, 'decision', input.slot);
    else if (isLateVote) expectTold(announcesTo, 'truncated', state.truncated);
    if (input.type === 'catch-up' && state.truncated > 0) expectTold(announcesTo, 'truncated', known.prefix);
    if (installs) expectTold(announcesTo, 'truncated', input.last);
    if (input.type === 'truncate' && known.prefix > 0) {
      expectTold([...announcesTo, ...acceptors], 'truncated', known.prefix);
      expectTold(peers, 'snapshot', known.prefix);
    }
    this.judgeCatchUp(input, sent);
  }

  private recordReceived(message: LogMessage): void {
    if (message.type === 'decision') this.known.add(message.slot);
    if (message.type === 'snapshot') this.known.addUpTo(message.last);
    if (message.type !== 'accepted') return;
    const { from, slot, ballot } = message;
    const voters = this.voters.getOrInsert(`${slot} ${showBallot(ballot)}`, new Set()).add(from);
    if (isQuorum(this.log.electorateOf(slot), 'phase2', voters)) this.votedSlots.add(slot);
  }

  /** Returns the slots that the votes now decide. Learning one slot may reveal the acceptors of another. */
  private learnFromVotes(): Slot[] {
    const { known, votedSlots } = this;
    const { changesAfter = Number.POSITIVE_INFINITY } = this.context;
    const learned: Slot[] = [];
    for (const slot of [...votedSlots].sort((a, b) => a - b)) {
      if (slot > known.prefix + changesAfter) break;
      if (!known.has(slot)) learned.push(slot);
      known.add(slot);
      votedSlots.delete(slot);
    }
    this.run.reach('waiting votes decide three slots at once', learned.length >= 3);
    return learned;
  }

  private judgeState(state: ReplicaState): void {
    const { run, known, log, lastJudged } = this;
    run.expectEqual('knows-what-is-decided', 'applied', state.applied, known.prefix);
    if (state.applied !== lastJudged?.applied || state.sessions !== lastJudged.sessions) {
      const { machine, sessions } = log.outcomeAt(known.prefix);
      run.expectEqual('applies-the-log', 'machine', state.machine, machine);
      run.expectEqual('applies-the-log', 'sessions', state.sessions, sessions);
    }
    this.lastJudged = state;
  }

  private judgeReplies(
    input: LogMessage | ReplicaEvent,
    sent: readonly LogMessage[],
    firstApplied: Slot,
  ): void {
    const { run, known, log, context } = this;
    const due = [];
    for (let slot = firstApplied; slot <= known.prefix; slot++) due.push(log.outcomeAt(slot).reply ?? []);
    run.reach('more than 128 slots are applied in one step', due.length > 128);
    if (input.type === 'read-index' && input.index <= known.prefix)
      due.push({ client: input.client, number: input.number, reply: log.outcomeAt(known.prefix).machine });
    const expected = due
      .flat()
      .map(({ client, number, reply }) => ({ type: 'reply', from: context.id, to: [client], number, reply }));
    run.expectEqual(
      'replica-answers',
      'replies',
      selectByType(sent, 'reply'),
      context.replies ? expected : [],
    );
  }

  private judgeTruth(message: LogMessage): void {
    const { run, known, log } = this;
    const { type, to } = message;
    const expectBody = (body: object) =>
      run.expectEqual('tells-the-truth', type, message, { type, from: this.context.id, to, ...body });
    if (message.type === 'decision') expectBody({ slot: message.slot, value: log.valueAt(message.slot) });
    if (message.type !== 'truncated' && message.type !== 'snapshot') return;
    const summary = log.summarizeUpTo(Math.min(message.last, known.prefix));
    const { machine, sessions } = log.outcomeAt(summary.last);
    expectBody(type === 'snapshot' ? { ...summary, machine, sessions } : summary);
    run.reach(
      'a snapshot has more than 64 sessions',
      type === 'snapshot' && Object.keys(sessions).length > 64,
    );
    run.reach('a snapshot has nine changes', type === 'snapshot' && (summary.changes?.length ?? 0) >= 9);
  }

  private judgeCatchUp(input: LogMessage | ReplicaEvent, sent: readonly LogMessage[]): void {
    const { run, known, context } = this;
    if (input.type === 'catch-up')
      run.expectEqual('catches-up', 'sent', selectByType(sent, 'ask'), [
        { type: 'ask', from: context.id, to: context.peers, after: known.prefix },
      ]);
    if (input.type !== 'ask' || !known.has(input.after + 1)) return;
    const missing = input.after + 1;
    const supplies = (message: LogMessage) =>
      message.type === 'snapshot' ? message.last >= missing : slotOf(message) === missing;
    if (!sent.some((message) => message.to.includes(input.from) && supplies(message)))
      run.fail('catches-up', `${input.from} gets neither slot ${missing} nor a snapshot that covers it`);
  }
}

/** Returns the slot of a decision, or the last slot of a truncation or a snapshot. */
const slotOf = (message: LogMessage): Slot | undefined =>
  'slot' in message ? message.slot : 'last' in message ? message.last : undefined;
