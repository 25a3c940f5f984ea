/** Single-decree Paxos as the sale of the last seat. Each customer has a desk: a proposer and a learner. */
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import type { Message } from '../../../../spec/message.ts';
import { topologyOf } from '../../../../spec/model/configuration.ts';
import { belongsToBallot, findChosenProposals, sent } from '../../../../spec/model/facts.ts';
import { paxosRoles } from '../../../../spec/model/system.ts';
import { findMutant } from '../../../../spec/mutants/index.ts';
import { type Bar, type Desk, PEOPLE } from '../frame.ts';
import { listed } from '../words.ts';
import { Network } from './network.ts';
import type { RuleName, ServerCard, VoteRow } from './picture.ts';

const nameOf = ({ proposer }: Ballot) => PEOPLE[proposer as Desk];
const labelOf = (ballot: Ballot) => `${nameOf(ballot)}’s try${ballot.round > 1 ? ` ${ballot.round}` : ''}`;

export class Seat extends Network<Message> {
  readonly topology;
  readonly acceptors;
  private readonly proposers;
  private readonly learners;

  constructor(size = 3, without: readonly RuleName[] = []) {
    super();
    this.topology = topologyOf({ acceptors: size, proposers: 3, learners: 3 });
    const { acceptors, proposers, learners, quorums } = this.topology;
    const roles = without.reduce(
      (all, name) => findMutant(name)?.roles?.(all, this.topology) ?? all,
      paxosRoles,
    );
    this.acceptors = acceptors.map((id) => this.join(roles.acceptor, { id, tells: learners, nacks: true }));
    this.proposers = proposers.map((id) => this.join(roles.proposer, { id, acceptors, quorums }));
    this.learners = learners.map((id) => this.join(roles.learner, { id, quorums, announcesTo: [] }));
  }

  /** Starts a ballot, and returns its prepare request. */
  start(desk: Desk): readonly Message[] {
    return this.proposers.find(({ id }) => id === desk)?.act({ type: 'start', value: PEOPLE[desk] }) ?? [];
  }

  /** Delivers the servers' replies to a desk. */
  reply(messages: readonly Message[], desk: Desk): Message[] {
    return this.deliver(messages, [desk, desk.replace('p', 'l')]);
  }

  /** All of phase 1 with these servers. Returns the accept request. */
  ask(desk: Desk, servers: readonly string[]): Message[] {
    return this.reply(this.deliver(this.start(desk), servers), desk);
  }

  /** The chosen values. */
  owners(): string[] {
    return [...new Set(this.rows().flatMap(({ chosen }) => chosen ?? []))];
  }

  /** One row of votes for each ballot started. */
  rows(): VoteRow[] {
    const { acceptors, quorums } = this.topology;
    const box = acceptors.map((acceptor) => ({
      acceptor,
      votes: sent(this, 'accepted').filter(({ from }) => from === acceptor),
    }));
    const chosen = findChosenProposals(quorums, box);
    const ballots = sent(this, 'prepare').map(({ ballot }) => ballot);
    return ballots.sort(compareBallots).map((ballot) => ({
      label: labelOf(ballot),
      hue: `of-${ballot.proposer}`,
      votes: box.map(({ votes }) => votes.find(belongsToBallot(ballot))?.value ?? ''),
      chosen: chosen.find(belongsToBallot(ballot))?.value,
    }));
  }

  cards(down: readonly string[] = []): ServerCard[] {
    return this.acceptors.map(({ id }) => {
      // From its messages: a server that breaks a promise has still given it.
      const replies = [...sent(this, 'promise'), ...sent(this, 'accepted')].filter(({ from }) => from === id);
      const promised = replies
        .map(({ ballot }) => ballot)
        .sort(compareBallots)
        .at(-1);
      const closedRows = sent(this, 'prepare')
        .filter(({ ballot }) => compareBallots(ballot, promised ?? null) < 0)
        .map(({ ballot }) => labelOf(ballot));
      if (down.includes(id)) return { id, note: 'down', hue: 'of-none', closedRows };
      return {
        id,
        note: promised ? `promised ${nameOf(promised)}` : '',
        hue: `of-${promised?.proposer ?? 'none'}`,
        closedRows,
      };
    });
  }

  bar(): Bar {
    const owners = this.owners();
    const informed = Object.values(PEOPLE)
      .map((name, at) => ({ name, learned: this.learners[at]?.state.learned }))
      .filter(({ learned }) => learned);
    const names = informed.map(({ name }) => name);
    if (owners.length > 1) {
      const buyers = informed.filter(({ name, learned }) => name === learned).map(({ name }) => name);
      return seatBar(owners, buyers.length > 0 ? `${listed(buyers)} got a yes` : 'Nobody knows it yet');
    }
    return seatBar(
      owners,
      names.length > 0 ? `${listed(names)} know${names.length > 1 ? '' : 's'} it` : 'Nobody knows it yet',
    );
  }
}

export function seatBar(owners: readonly string[], knowledge: string): Bar {
  if (owners.length === 0)
    return { tone: 'open', fact: 'Nobody has the seat yet', knowledge: 'Nothing to know yet' };
  if (owners.length === 1) return { tone: 'chosen', fact: `${owners[0]} has the seat`, knowledge };
  return { tone: 'broken', fact: `Sold twice: to ${listed(owners)}`, knowledge };
}
