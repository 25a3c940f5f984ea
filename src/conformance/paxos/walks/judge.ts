/**
 * Judges a run by its messages and by the replicas' logs. Besides the requirements, it checks the *duties* of each
 * role: what the other roles rely on. A broken duty shows a mistake long before a random walk would choose two values.
 * A duty forbids only what can do harm, so that a program need not behave like Synod's role.
 */
import { isSameJson } from '../../../../model-check/internal.ts';
import { type Ballot, compareBallots, showBallot } from '../../../../spec/ballot.ts';
import type { Replicated } from '../../../../spec/index.ts';
import { highest, type Proposal, showValue } from '../../../../spec/proposal.ts';
import { meetsEvery } from '../../../../spec/quorum.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { showAnyMessage } from '../../programs/show.ts';
import { adviseOnMachine, adviseOnProposal, adviseOnReadIndex } from './advice.ts';
import { type Breach, type Fault, quote, showProposal } from './breach.ts';
import { ChangeJudge, isSameEntry } from './change-judge.ts';
import { firstSlotOf, type Ledger, listReportedVotes, type Tally } from './ledger.ts';
import {
  type Cause,
  inSlot,
  listReceived,
  listSent,
  type MessageOf,
  type Step,
  showMessages,
  slotOf,
} from './step.ts';

export class Judge {
  private readonly ledger: Ledger;
  private readonly steps: readonly Step[];
  private readonly changes: ChangeJudge | undefined;
  /** The latest state of the machine when each read began, by client and number. */
  private readonly machineAtRead = new Map<string, string>();
  /** The first step in which each acceptor ignores its promise. That may be harmless, but explains a later breach. */
  private readonly firstLapses = new Map<string, Cause>();

  /** @param steps the steps of the run, which must include each step by the time that it is observed */
  constructor(ledger: Ledger, steps: readonly Step[], acceptors: readonly string[]) {
    this.changes = ledger.membership.changesAfter ? new ChangeJudge(ledger, steps, acceptors) : undefined;
    this.ledger = ledger;
    this.steps = steps;
  }

  /** Records the next step in the ledger, and returns what the step breaks. */
  observe(step: Step): Breach[] {
    const { event, send, log, actor } = step;
    const breaches: Breach[] = [];
    const hasChanges = this.changes !== undefined;
    const toCause = ({ property: _, facts: __, should, ...details }: Fault, message?: AnyMessage) =>
      should
        ? { step, did: message ? `sends ${showMessages([message], hasChanges)}` : '', should, ...details }
        : undefined;
    const add = (fault: Fault | undefined, message?: AnyMessage) => {
      if (!fault) return;
      const { property, slot } = fault;
      const facts = fault.facts + (this.changes?.describeAcceptors(slot, message) ?? '');
      const cause = toCause(fault, message);
      breaches.push({ property, facts, cause: cause && (this.firstLapses.get(actor) ?? cause) });
    };
    if (event.type === 'start' || event.type === 'request') this.ledger.requested.add(event.value);
    if (log) add(this.judgeLog(actor, log));
    for (const message of send) {
      add(this.judgeMessage(message, step), message);
      if (message.type === 'read-index') add(this.judgeConfirmation(message, step), message);
      add(this.changes?.observe(message, step), message);
      const lapse =
        (message.type === 'promise' || message.type === 'accepted') && this.judgeAgainstPromises(message);
      if (lapse && !this.firstLapses.has(actor))
        this.firstLapses.set(actor, toCause(lapse, message) as Cause);
      this.ledger.record(message, step);
      if (message.type === 'accepted') add(this.judgeChoice(message));
    }
    return breaches;
  }

  /** Returns the steps of an actor, up to and including the given one. */
  private listHistory(step: Step): Step[] {
    return this.steps.slice(0, this.steps.indexOf(step) + 1).filter(({ actor }) => actor === step.actor);
  }

  /** Returns the first step in which an actor has sent a message like the given one. */
  private findSending(actor: string, type: AnyMessage['type'], like: { readonly ballot: Ballot }) {
    const isAlike = (sent: AnyMessage) =>
      sent.type === type &&
      'ballot' in sent &&
      isSameJson(sent.ballot, like.ballot) &&
      slotOf(sent) === slotOf(like);
    return this.steps.find((step) => step.actor === actor && step.send.some(isAlike));
  }

  private judgeMessage(message: AnyMessage, step: Step): Fault | undefined {
    switch (message.type) {
      case 'promise':
        return this.judgePromise(message, step);
      case 'accept':
        return this.judgeProposal(message, step);
      case 'accepted':
        return this.judgeVote(message);
      case 'confirmed':
        return this.judgeAgainstPromises(message);
      case 'decision':
        return this.judgeDecision(message.from, message);
      case 'truncated':
        return this.judgePrefix(message.from, message.last);
      case 'snapshot':
        return this.judgeMachine(`the snapshot of ${message.from}`, message.last, message.machine);
      case 'read':
        this.machineAtRead.set(`${message.from} ${message.number}`, this.ledger.latestMachine);
        return undefined;
      case 'read-index':
        return this.judgeReadIndex(message, step);
      case 'reply':
        return this.judgeReply(message);
      default:
        return undefined;
    }
  }

  private judgePromise(promise: MessageOf<'promise'>, step: Step): Fault | undefined {
    const [request = promise] = listReceived([step]);
    const { from, ballot } = promise;
    const reports = listReportedVotes(promise);
    const invented = reports.find((report) => !this.ledger.findTally(report));
    if (invented) return this.describeInventedVote(from, invented);

    const truncated = 'truncated' in promise ? promise.truncated : 0;
    const first = Math.max(truncated + 1, firstSlotOf(request.type === 'prepare' ? request : promise));
    for (const [slot, tallies] of this.ledger.talliesBySlot) {
      if (slot < first) continue;
      const vote = highest(
        tallies.filter((tally) => tally.voters.includes(from) && compareBallots(tally.ballot, ballot) < 0),
      ) as Tally | null;
      const report = highest(reports.filter((each) => slotOf(each) === slot));
      if (!vote || compareBallots(report?.ballot ?? null, vote.ballot) >= 0) continue;
      const text = `its vote for ${showProposal(vote)}${inSlot(vote.message)}`;
      const mayBeTruncated = listReceived(this.listHistory(step)).some(
        (each) => each.type === 'truncated' && each.last >= slot,
      );
      return {
        property: 'reports-votes',
        facts: `${from} does not report ${text}, so ${ballot.proposer} could overwrite a chosen value`,
        slot,
        since: this.findSending(from, 'accepted', vote.message),
        should: mayBeTruncated ? `report that slot ${slot} is truncated, or else ${text}` : `report ${text}`,
      };
    }
    return this.judgePrefix(from, truncated);
  }

  private describeInventedVote(acceptor: string, report: Proposal): Fault {
    const vote = this.ledger
      .talliesOf(slotOf(report))
      .find(({ ballot, voters }) => compareBallots(ballot, report.ballot) === 0 && voters.includes(acceptor));
    return {
      property: 'reports-votes',
      facts: `${acceptor} reports a vote for ${showProposal(report)}${inSlot(report)}, which nobody has proposed`,
      slot: slotOf(report),
      since: vote && this.findSending(acceptor, 'accepted', vote.message),
      should: vote
        ? `report the value that it accepted, ${quote(vote.value)}, and not ${quote(report.value)}`
        : 'report a vote with the ballot and the value that it accepted',
    };
  }

  private judgeProposal(proposal: MessageOf<'accept'>, step: Step): Fault | undefined {
    const { ledger } = this;
    if (ledger.findTally(proposal)) return undefined;
    const slot = slotOf(proposal);
    const describeConflict = (lower: Tally, higher: Tally): Fault => ({
      property: 'proposes-safely',
      facts: `${showProposal(higher)} is proposed${inSlot(proposal)}, although ${showProposal(lower)} ${ledger.isChosen(lower) ? 'is' : 'can still be'} chosen`,
      slot,
      step: higher.step,
      did: `sends ${showAnyMessage(higher.message)}`,
      should: adviseOnProposal(higher.message, this.listHistory(higher.step), ledger),
    });
    const fresh: Tally = { ...proposal, message: proposal, step, voters: [] };
    for (const other of ledger.talliesOf(slot).filter(({ value }) => value !== proposal.value)) {
      const order = compareBallots(other.ballot, proposal.ballot);
      if (order === 0)
        return {
          property: 'proposes-safely',
          facts: `${showProposal(other)} and ${showProposal(proposal)} are both proposed${inSlot(proposal)}, so both could be chosen`,
          slot,
          since: other.step.actor === step.actor ? other.step : undefined,
          should: `propose no second value${inSlot(proposal)} in ballot ${showBallot(other.ballot)}, not even after a restart`,
        };
      if (order < 0 && ledger.canBeChosen(other)) return describeConflict(other, fresh);
      if (order > 0 && ledger.canBeChosen(fresh)) return describeConflict(fresh, other);
    }
    return undefined;
  }

  private judgeVote(vote: MessageOf<'accepted'>): Fault | undefined {
    const tally = this.ledger.findTally(vote);
    if (!tally)
      return {
        property: 'votes-as-asked',
        facts: `${vote.from} votes for ${showProposal(vote)}${inSlot(vote)}, which nobody has proposed`,
        slot: slotOf(vote),
        should: 'vote with the ballot and the value of the accept request',
      };
    const isHarmless =
      tally.voters.includes(vote.from) || this.ledger.chosen.get(slotOf(vote))?.value === vote.value;
    return isHarmless ? undefined : this.judgeAgainstPromises(vote);
  }

  private judgeAgainstPromises(message: MessageOf<'promise' | 'accepted' | 'confirmed'>): Fault | undefined {
    const { from, ballot } = message;
    const slot = message.type === 'accepted' ? slotOf(message) : undefined;
    const promise = this.ledger.findPromiseAbove(from, ballot, slot);
    if (!promise) return undefined;
    const promised = showBallot(promise.ballot);
    return {
      property: 'keeps-promises',
      facts: `${from} takes part in ballot ${showBallot(ballot)}, although ${promise.ballot.proposer} relies on its promise for ${promised}`,
      ...(slot && { slot }),
      since: this.findSending(from, 'promise', promise),
      should: `refuse, because it has promised the higher ballot ${promised}`,
    };
  }

  private judgeChoice(vote: MessageOf<'accepted'>): Fault | undefined {
    const tally = this.ledger.findTally(vote) as Tally;
    const first = this.ledger.chosen.get(slotOf(vote));
    if (!first || !this.ledger.isChosen(tally)) return undefined;
    if (first.value !== vote.value)
      return {
        property: 'agreement',
        facts: `${showProposal(first)} and ${showProposal(vote)} are both chosen${inSlot(vote)}`,
        slot: slotOf(vote),
      };
    if (this.ledger.isRequested(vote)) return undefined;
    return {
      property: 'validity',
      facts: `${showValue(vote.value)} is chosen${inSlot(vote)}, but nobody has requested that value`,
      step: tally.step,
      did: `sends ${showAnyMessage(tally.message)}`,
      should: `propose a requested or a reported value${'slot' in vote ? ', or no-op' : ''}`,
    };
  }

  private judgeDecision(actor: string, decision: { readonly value: string }): Fault | undefined {
    const chosen = this.ledger.chosen.get(slotOf(decision));
    if (chosen && isSameEntry(chosen.value, decision.value)) return undefined;
    const did = `learns ${showValue(decision.value)}${inSlot(decision)}`;
    const isInvented =
      chosen && !this.ledger.talliesOf(slotOf(decision)).some(({ value }) => value === decision.value);
    const hasLearned = (step: Step) =>
      step.actor === actor &&
      [...selectByType(step.send, 'decision'), ...(step.log?.decided ?? [])].some(
        (each) => slotOf(each) === slotOf(decision) && each.value === chosen?.value,
      );
    return {
      property: 'learned-is-chosen',
      facts: `${actor} ${did}, but ${chosen ? showValue(chosen.value) : 'no value'} is chosen`,
      slot: slotOf(decision),
      did,
      since: isInvented ? this.steps.find(hasLearned) : undefined,
      should: isInvented
        ? `keep the chosen value, ${quote(chosen.value)}, and not turn it into ${quote(decision.value)}`
        : 'wait until a quorum of different acceptors has voted for that value in one ballot',
    };
  }

  private judgePrefix(subject: string, last: number): Fault | undefined {
    const gap = this.ledger.chosenUpTo + 1;
    if (last < gap) return undefined;
    return {
      property: 'learned-is-chosen',
      facts: `${subject} treats the slots up to ${last} as decided, but no value is chosen in slot ${gap}`,
      should: `not pass over slot ${gap} before that slot is decided`,
    };
  }

  private judgeMachine(subject: string, last: number, machine: unknown): Fault | undefined {
    const expected = this.ledger.machines[last];
    if (expected === undefined || machine === expected) return this.judgePrefix(subject, last);
    return {
      property: 'in-order',
      facts: `${subject} has the state ${quote(machine)} after slot ${last}, but the chosen commands give ${quote(expected)}`,
      should: adviseOnMachine(machine, last, this.ledger),
    };
  }

  private judgeLog(actor: string, { decided, applied, machine }: Replicated): Fault | undefined {
    for (const decision of decided) {
      const fault = this.judgeDecision(actor, decision);
      if (fault) return fault;
    }
    const fault = this.judgeMachine(actor, applied, machine);
    if (fault) return { ...fault, did: `has the state ${quote(machine)} after slot ${applied}` };
    if (String(machine).length > this.ledger.latestMachine.length)
      this.ledger.latestMachine = String(machine);
    return undefined;
  }

  private judgeReadIndex(message: MessageOf<'read-index'>, step: Step): Fault | undefined {
    const { client, number, index } = message;
    const lastWrite = this.ledger.machines.indexOf(this.machineAtRead.get(`${client} ${number}`) ?? '');
    if (index >= lastWrite) return undefined;
    return {
      property: 'linearizable',
      facts: `a replica may serve the read of ${client} without the write in slot ${lastWrite}, which was applied before the read began`,
      should: adviseOnReadIndex(message, lastWrite, this.listHistory(step), this.ledger),
    };
  }

  /** The acceptors that have been silent since the read began may have let another leader write before it began. */
  private judgeConfirmation(message: MessageOf<'read-index'>, step: Step): Fault | undefined {
    const { from, client, number } = message;
    const steps = this.steps.slice(0, this.steps.indexOf(step) + 1);
    if (!listSent(steps).some((each) => each.type === 'prepare' && each.from !== from)) return undefined;
    const isThatRead = (each: AnyMessage) =>
      each.type === 'read' && each.from === client && each.number === number;
    const since = steps.slice(
      Math.max(
        0,
        steps.findIndex(({ send }) => send.some(isThatRead)),
      ),
    );
    const received = listReceived(since.filter(({ actor }) => actor === from));
    // A leader may also hear of a vote through a decision.
    const witnesses = listSent(since)
      .filter((sent) => sent.type === 'accepted' || received.some((each) => isSameJson(each, sent)))
      .map((sent) => sent.from);
    const isConfirmed = (this.changes?.listMembersOfRead(message) ?? [this.ledger.membership]).some(
      ({ quorums }) => meetsEvery(quorums.phase1, witnesses) || meetsEvery(quorums.phase2, witnesses),
    );
    if (isConfirmed) return undefined;
    return {
      property: 'confirms-reads',
      facts: `${from} serves the read #${number} of ${client}, although a quorum of acceptors may have chosen a write of another leader before the read began`,
      should: `wait until a quorum of acceptors has confirmed its ballot since ${client} began this read`,
    };
  }

  private judgeReply({ to: [client = ''], number, reply }: MessageOf<'reply'>): Fault | undefined {
    const { machines, replies } = this.ledger;
    const oldest = this.machineAtRead.get(`${client} ${number}`);
    const expected = oldest ?? replies.get(client)?.get(number);
    const isLaterState = oldest !== undefined && reply.length > oldest.length && machines.includes(reply);
    if (reply === expected || isLaterState || client === '') return undefined;
    return {
      property: 'linearizable',
      facts: `${client} gets the wrong reply ${quote(reply)} to its request #${number}`,
      should:
        expected === undefined
          ? 'reply only to the client of a command, once the command has taken effect'
          : `reply ${quote(expected)}${oldest === undefined ? '' : ' or a later state'}`,
    };
  }
}
