/** Multi-Paxos for the figures. Server sN runs leader pN, acceptor aN and replica rN. */

import { numberedNames } from '../../../../spec/model/configuration.ts';
import { findChosenProposals, sent } from '../../../../spec/model/facts.ts';
import { logAcceptor } from '../../../../spec/multi-paxos/full/acceptor.ts';
import { leader } from '../../../../spec/multi-paxos/full/leader.ts';
import { replicaOf } from '../../../../spec/multi-paxos/full/replica.ts';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { majorities } from '../../../../spec/quorum.ts';
import { Network } from './network.ts';

/** The log itself is the list of bookings. */
const replica = replicaOf({ initial: null, apply: (state) => ({ state, reply: 'booked' }) });

export type Server = Cluster['servers'][number];

export class Cluster extends Network<LogMessage> {
  readonly servers;
  private readonly quorums;

  constructor(size: number) {
    super();
    const [leaders, acceptors, replicas] = [
      numberedNames('p', size),
      numberedNames('a', size),
      numberedNames('r', size),
    ];
    const quorums = majorities(acceptors);
    this.quorums = quorums;
    this.servers = numberedNames('', size).map((n) => {
      const others = (ids: readonly string[]) => ids.filter((id) => id.slice(1) !== n);
      const election = { peers: others(leaders), backOff: 0 };
      return {
        id: `s${n}`,
        leader: this.join(leader, { id: `p${n}`, acceptors, quorums, replicas, election, window: 8 }),
        acceptor: this.join(logAcceptor, { id: `a${n}`, tells: replicas, nacks: true }),
        replica: this.join(replica, {
          id: `r${n}`,
          acceptors,
          quorums,
          announcesTo: [`p${n}`],
          peers: others(replicas),
          replies: false,
        }),
      };
    });
  }

  /** Delivers messages and all replies among some servers. */
  exchange(messages: readonly LogMessage[], among: readonly Server[]): void {
    this.settle(
      messages,
      among.flatMap((server) => [server.leader.id, server.acceptor.id, server.replica.id]),
    );
  }

  /** The values chosen in a slot, by the votes ever cast. */
  chosen(slot: number): string[] {
    const votes = sent(this, 'accepted').filter((vote) => vote.slot === slot);
    const box = this.servers.map(({ acceptor: { id } }) => ({
      acceptor: id,
      votes: votes.filter(({ from }) => from === id),
    }));
    return [...new Set(findChosenProposals(this.quorums, box).map(({ value }) => value))];
  }
}

export const voteIn = ({ acceptor }: Server, slot: number) =>
  acceptor.state.accepted.find((vote) => vote.slot === slot);

export const learnedIn = (server: Server, slot: number) =>
  server.replica.state.decided.find((entry) => entry.slot === slot);
