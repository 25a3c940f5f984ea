/** The requirements of the replicated log, judged from the messages of a whole run. log-runs.ts has the runs. */
import { type ActorId, showBallot } from '../../ballot.ts';
import type { Slot } from '../../multi-paxos/entry.ts';
import type { ReplicaState } from '../../multi-paxos/full/states.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import type { Value } from '../../proposal.ts';
import { type ChosenLog, type Entry, NO_OP_ENTRY } from './chosen-log.ts';
import { isQuorum } from './definitions.ts';
import type { Run } from './run.ts';
import { showData } from './text.ts';

export const LOG_REQUIREMENTS = {
  validity: 'Only a requested value, or the no-op, may be chosen in a slot.',
  agreement: 'Only a single value is chosen in a slot.',
  'learned-is-chosen': 'A replica announces a value, or applies a slot, only if it has been chosen.',
  'in-order':
    "A replica's state results from a prefix of the chosen log, with each command applied at most once.",
  linearizable:
    'A reply shows the state after a prefix of the chosen log. That prefix includes all that any client was shown before the request began, and for a command it ends with the command.',
  'eventually-applied':
    'Once the faults end and a single leader keeps trying, every replica applies a new command.',
};
export type LogRequirement = keyof typeof LOG_REQUIREMENTS;

/** The votes for one proposal. */
interface Tally {
  readonly value: Value;
  readonly voters: Set<ActorId>;
}

export class LogJudge {
  private readonly run: Run<LogRequirement>;
  /** The chosen log up to its first gap. */
  private readonly log: ChosenLog;
  private readonly requested = new Map<Value, Entry>([[NO_OP_ENTRY.value, NO_OP_ENTRY]]);
  private readonly talliesBySlot = new Map<Slot, Map<string, Tally>>();
  private readonly chosen = new Map<Slot, Value>();
  /** The state machine only appends, so a longer state is a later one. */
  private latestStateShown = '';
  private readonly stateShownAtInvocation = new Map<ActorId, string>();

  constructor(run: Run<LogRequirement>, log: ChosenLog) {
    this.run = run;
    this.log = log;
  }

  recordRequest(entry: Entry): void {
    this.requested.set(entry.value, entry);
  }

  recordInvocation(client: ActorId): void {
    this.stateShownAtInvocation.set(client, this.latestStateShown);
  }

  judgeSent(message: LogMessage): void {
    if (message.type === 'decision')
      this.run.expectEqual(
        'learned-is-chosen',
        `slot ${message.slot}`,
        message.value,
        this.chosen.get(message.slot),
      );
    if (message.type !== 'accepted') return;
    const { from, slot, ballot, value } = message;
    const tallies = this.talliesBySlot.getOrInsertComputed(slot, () => new Map());
    const tally = tallies.getOrInsert(`${showBallot(ballot)} ${value}`, { value, voters: new Set() });
    tally.voters.add(from);
    this.countVotes(slot);
  }

  /** Counts the votes of a slot, if the log so far determines the slot's acceptors. */
  private countVotes(slot: Slot): void {
    const { run, log, chosen } = this;
    const { changesAfter = Number.POSITIVE_INFINITY } = log.settings;
    if (slot > log.lastSlot + changesAfter) return;
    for (const { value, voters } of this.talliesBySlot.get(slot)?.values() ?? []) {
      if (!isQuorum(log.electorateOf(slot), 'phase2', voters)) continue;
      if (!this.requested.has(value))
        run.fail('validity', `${showData(value)} is chosen in slot ${slot}, but nobody requested it`);
      const earlier = chosen.get(slot) ?? value;
      if (value !== earlier)
        run.fail('agreement', `${showData(earlier)} and ${showData(value)} are both chosen in slot ${slot}`);
      chosen.set(slot, value);
    }
    while (chosen.has(log.lastSlot + 1)) {
      log.append(this.requested.get(chosen.get(log.lastSlot + 1) as Value) as Entry);
      this.countVotes(log.lastSlot + changesAfter);
    }
  }

  judgeReplica(id: ActorId, { applied, machine }: ReplicaState): void {
    const { run, log } = this;
    if (applied > log.lastSlot)
      run.fail('learned-is-chosen', `${id} has applied slot ${log.lastSlot + 1}, in which nothing is chosen`);
    run.expectEqual(
      'in-order',
      `the state of ${id} after slot ${applied}`,
      machine,
      log.outcomeAt(applied).machine,
    );
  }

  /** Checks the reply that completes a client's request. */
  judgeReply(
    client: ActorId,
    isCommand: boolean,
    { number, reply }: { number: number; reply: string },
  ): void {
    const { run, log } = this;
    const subject = `the reply ${showData(reply)} to request ${number} of ${client}`;
    const isReplyAt = (slot: number) => {
      const { machine, reply: own } = log.outcomeAt(slot);
      return isCommand
        ? own?.client === client && own.number === number && own.reply === reply
        : machine === reply;
    };
    let slot = log.lastSlot;
    while (slot >= 0 && !isReplyAt(slot)) slot -= 1;
    if (slot < 0) run.fail('linearizable', `${subject} does not result from the chosen log`);
    const shown = this.stateShownAtInvocation.get(client) ?? '';
    if (reply.length < shown.length)
      run.fail(
        'linearizable',
        `${subject} is older than ${showData(shown)}, which a client had already seen`,
      );
    if (reply.length > this.latestStateShown.length) this.latestStateShown = reply;
    run.reach('a read is served after a change', !isCommand && log.electorateOf(slot).since > 0);
  }
}
