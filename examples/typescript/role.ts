/** Connects acceptor.ts to Synod, whose ballots are pairs of a round and a proposer. */
import type { RoleFunctions } from 'synod';
import { accept, initial, prepare, recover, type State } from './acceptor.ts';

export const acceptor: RoleFunctions<'acceptor', State> = {
  initial: () => initial,
  restart: (_self, { disk }) => recover(disk),
  step({ proposers }, state, { message }) {
    const toBallot = (number: number) => ({
      round: Math.floor((number - 1) / proposers.length) + 1,
      proposer: proposers[(number - 1) % proposers.length]!,
    });
    const { ballot } = message;
    const number = (ballot.round - 1) * proposers.length + proposers.indexOf(ballot.proposer) + 1;

    const next = message.type === 'prepare' ? prepare(state, number) : accept(state, number, message.value);
    if (!next) {
      const isOutdated = number < state.promised;
      return {
        state,
        send: isOutdated ? [{ type: 'nack', ballot, promised: toBallot(state.promised) }] : [],
      };
    }
    if (message.type === 'accept')
      return { state: next, send: [{ type: 'accepted', ballot, value: message.value }] };
    const accepted = next.vote && { ballot: toBallot(next.vote.ballot), value: next.vote.value };
    return { state: next, send: [{ type: 'promise', ballot, accepted }] };
  },
};
