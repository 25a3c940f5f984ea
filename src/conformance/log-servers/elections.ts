/** Takes phase 1 of the ballots of a race, and stops before the proposals are delivered. */
import { LogGroup, type Send } from './group.ts';
import { MAX_HOPS, type Nemesis, ROUND_TRIP_HOPS, type Sends } from './nemesis.ts';
import { shapeOf } from './traits.ts';

/** A candidate may have to learn from a refusal how high its ballot must be. */
const MAX_ATTEMPTS = 3;

type Trigger = 'start' | 'timeout' | 'command';

export interface Campaign {
  readonly candidate: string;
  /** The servers that are connected to the candidate. */
  readonly group: readonly string[];
  /** The servers that get its requests for promises. */
  readonly asked: readonly string[];
  /** Whether the candidate has proposed before, and may still believe that it leads. */
  readonly hasLed: boolean;
  /** Gives the candidate old messages as soon as it has asked for promises, and returns what it then sends. */
  readonly echo?: (() => Promise<Sends>) | undefined;
}

export class Elections {
  private readonly nemesis: Nemesis;
  /** The first messages of all elections. */
  private readonly bids: Send[] = [];

  constructor(nemesis: Nemesis) {
    this.nemesis = nemesis;
  }

  /** Lets a candidate ask for promises, and returns its requests. */
  async bid(candidate: string): Promise<Sends> {
    const { nemesis } = this;
    let bids = await nemesis.timeOut(candidate);
    if (bids.length === 0 && nemesis.run.stateOf(candidate).leads === null)
      bids = await nemesis.submit(candidate);
    this.bids.push(...bids);
    return bids;
  }

  /** Takes phase 1, gives the winner a command, and returns the winner and the messages of phase 2. */
  async startBallot(campaign: Campaign): Promise<[leader: string, proposals: Sends]> {
    const { candidate } = campaign;
    const reportsLeads = this.nemesis.run.stateOf(candidate).leads !== null;
    return reportsLeads ? await this.awaitLeader(campaign) : [candidate, await this.awaitProposals(campaign)];
  }

  private async awaitLeader({ candidate, group, asked, hasLed, echo }: Campaign): Promise<[string, Sends]> {
    const { nemesis } = this;
    const { run } = nemesis;
    const leads = () => run.stateOf(candidate).leads;
    const ask = async (sends: Sends) => [
      ...(echo && sends.length > 0 ? await echo() : []),
      ...(await nemesis.relay(sends, asked, ROUND_TRIP_HOPS)),
    ];
    if (leads() && hasLed && !this.hasElection(candidate)) await this.depose(candidate);
    let sends = await ask(await nemesis.fire(candidate, 'start'));
    const timesOut = this.hasElection(candidate) || !leads();
    for (let attempt = 0; timesOut && attempt < MAX_ATTEMPTS; attempt++) {
      sends = await ask(await this.bid(candidate));
      // An election may have a second round trip, such as a pre-vote.
      if (leads() === false) sends = await ask(sends);
      if (leads() !== false) break;
    }
    if (leads() === false && !this.hasElection(candidate) && !nemesis.isOver) {
      run.undelivered.clear();
      const winner = await new LogGroup(run, group).elect(candidate);
      return [winner, await nemesis.submit(winner)];
    }
    return [candidate, [...sends, ...(await nemesis.submit(candidate))]];
  }

  /** Gives a candidate that does not report `leads` commands and timeouts, until it proposes in a new ballot. */
  private async awaitProposals({ candidate, group, asked, hasLed, echo }: Campaign): Promise<Sends> {
    const { nemesis } = this;
    const { run, guesses } = nemesis;
    let hasCommand = false;
    const isAnsweredSince = (move: number) =>
      run.moves.slice(move).some(({ send }) => send?.to === candidate && send.message.from !== candidate);
    const firstMove = run.moves.length;
    // Without a known shape, whatever the candidate sends after an answer to its latest attempt counts as a proposal.
    let firstMoveOfAttempt = firstMove;
    const shape = guesses.proposalsKeepShape ? nemesis.traits.proposalShape : undefined;
    const isProposal = (send: Send) =>
      shape
        ? shapeOf(send) === shape
        : send.message.from === candidate && isAnsweredSince(firstMoveOfAttempt);
    if (guesses.startsWithBallot)
      for (const follower of group.slice(1)) await nemesis.fire(follower, 'start');

    for (const trigger of this.listTriggers(candidate)) {
      if (trigger === 'timeout' && guesses.timeoutRetries) firstMoveOfAttempt = run.moves.length;
      let sends =
        trigger === 'timeout' ? await nemesis.timeOut(candidate) : await nemesis.fire(candidate, trigger);
      hasCommand ||= trigger === 'command' && (sends.length > 0 || !guesses.dropsEarlyCommands);
      for (let hop = 0; hop < MAX_HOPS && sends.length > 0; hop++) {
        if (!sends.some(isProposal)) {
          // Phase 1 goes on.
          if (hop === 0) this.bids.push(...sends);
          sends = [...(echo && hop === 0 ? await echo() : []), ...(await nemesis.relay(sends, asked, 1))];
        } else if (hasLed && !isAnsweredSince(firstMove)) {
          // Nobody has promised anything in this campaign, so the proposal is from the candidate's earlier ballot.
          sends = await this.refuse(sends, candidate, group);
        } else {
          // What looks like a proposal may be the empty heartbeat of a new leader.
          return hasCommand ? sends : [...sends, ...(await nemesis.fire(candidate, 'command'))];
        }
      }
    }
    return [];
  }

  /** Lists the events that may start a ballot, in the order in which they are tried. */
  private listTriggers(candidate: string): Trigger[] {
    const usual: Trigger[] = this.hasElection(candidate) ? ['timeout', 'command'] : ['command', 'timeout'];
    const attempt = this.nemesis.guesses.startsAsUsual ? usual : usual.toReversed();
    return ['start', ...Array.from({ length: MAX_ATTEMPTS }, () => attempt).flat()];
  }

  /** A former leader goes on with its earlier ballot, so its group hears of the rival first, and refuses the proposals. */
  private async refuse(proposals: Sends, leader: string, group: readonly string[]): Promise<Sends> {
    const { nemesis } = this;
    const rivalBids = this.bids.filter(({ message }) => message.from !== leader);
    await nemesis.relay(rivalBids.slice(-nemesis.run.actors.length), group, 1);
    return await nemesis.relay(proposals, group, ROUND_TRIP_HOPS);
  }

  /** Makes a former leader step down. A heartbeat would do that too, but would also spread its proposals. */
  private async depose(leader: string): Promise<void> {
    const { nemesis } = this;
    await nemesis.relay(this.bids.filter(({ to }) => to === leader).slice(-1), [leader], 1);
    if (nemesis.run.stateOf(leader).leads) await nemesis.fire(leader, 'crash');
  }

  private hasElection(server: string): boolean {
    return this.nemesis.run.stateOf(server).timers.includes('election');
  }
}
