/**
 * Asks Lamport's Paxos (spec/abstract/lamport-paxos.ts) what is allowed in one slot of the log. The lemmas of
 * the acceptor and the leader use this as their reference.
 *
 * Lamport's Paxos numbers its ballots from 0, with -1 for no ballot, and calls its values v1, v2 and so on.
 * This file translates between those names and the ballots and values of the log.
 */
import { lamportPaxos } from '../../../abstract/lamport-paxos.ts';
import { type ActorId, type Ballot, compareBallots } from '../../../ballot.ts';
import { NO_OP } from '../../../log/entry.ts';
import type { LogTopology } from '../../../log/model/configuration.ts';
import { quorumsOf } from '../../../log/model/facts.ts';
import type { Proposal, Value } from '../../../proposal.ts';

/** An acceptor's promise and its last accepted proposal in one slot. */
export interface SlotState {
  readonly promised: Ballot | null;
  readonly accepted: Proposal | null;
}

/** The steps that Lamport's Paxos allows in one slot. */
export interface PaxosInstance {
  /**
   * Returns what a promise of `ballot` must report, or undefined if the acceptor must not promise `ballot`.
   */
  phase1b(state: SlotState, ballot: Ballot): { readonly accepted: Proposal | null } | undefined;
  /** Returns whether the acceptor may accept the proposal. */
  phase2b(state: SlotState, proposal: Proposal): boolean;
  /**
   * Returns the values that may be proposed in `ballot`. `promises` maps each acceptor that has promised to
   * the proposal that it reported. The result is empty unless these acceptors include a quorum.
   */
  phase2a(ballot: Ballot, promises: ReadonlyMap<ActorId, Proposal | null>): readonly Value[];
}

/** Creates the reference for a slot whose acceptors are `members`. */
export function createPaxosInstance(topology: LogTopology, members: readonly ActorId[]): PaxosInstance {
  const values = [...topology.commands, NO_OP];
  const paxos = lamportPaxos({
    acceptors: Math.max(...topology.acceptors.map((id) => Number(id.slice(1)))),
    values: values.length,
    ballots: topology.ballots.length,
    quorums: quorumsOf(topology, members),
  });

  const ballotIndex = (ballot: Ballot | null) =>
    topology.ballots.findIndex((candidate) => compareBallots(candidate, ballot) === 0);
  const encodeVote = (proposal: Proposal | null) => ({
    maxVBal: ballotIndex(proposal?.ballot ?? null),
    maxVal: proposal && `v${values.indexOf(proposal.value) + 1}`,
  });
  const decodeVote = ({ maxVBal, maxVal }: { maxVBal: number; maxVal: string | null }) =>
    maxVal === null
      ? null
      : {
          ballot: topology.ballots[maxVBal] as Ballot,
          value: values[Number(maxVal.slice(1)) - 1] as Value,
        };

  const [acceptor] = paxos.actors;
  // The lemmas ask about the same few inputs many times, so the outcomes are cached.
  const outcomes = new Map<string, ReturnType<NonNullable<typeof acceptor>['transition']> | undefined>();
  const deliver = ({ promised, accepted }: SlotState, type: '1a' | '2a', ballot: Ballot, value?: string) => {
    const message = {
      type,
      from: 'leader',
      to: [],
      ballot: ballotIndex(ballot),
      ...(value ? { value } : {}),
    };
    const state = { maxBal: ballotIndex(promised), ...encodeVote(accepted) };
    const key = JSON.stringify([state, message]);
    if (!outcomes.has(key))
      outcomes.set(key, acceptor?.transition(state, { type: 'receive', message } as never));
    return outcomes.get(key);
  };

  return {
    phase1b(state, ballot) {
      const promise = deliver(state, '1a', ballot)?.send[0];
      return promise?.type === '1b' ? { accepted: decodeVote(promise) } : undefined;
    },
    phase2b: (state, proposal) =>
      deliver(state, '2a', proposal.ballot, encodeVote(proposal).maxVal as string)?.rule === 'Phase2b',
    phase2a(ballot, promises) {
      // Lamport's Paxos has one joint step, Phase 2a, for each ballot.
      const jointStep = paxos.jointSteps?.[ballotIndex(ballot)];
      const views = jointStep?.of.map((from) => {
        const accepted = promises.get(from);
        return accepted === undefined ? null : { type: '1b', from, ...encodeVote(accepted) };
      });
      const events = jointStep?.events({ state: {}, sent: [] }, views ?? []) ?? [];
      return events.flatMap((event) =>
        event.type === 'Phase2a' ? [values[Number(event.value.slice(1)) - 1] as Value] : [],
      );
    },
  };
}
