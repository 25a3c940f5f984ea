import { compareBallots, type Message, type Proposal, type QuorumSystem } from '../../../../spec/index.ts';
import { includesQuorum } from '../../../../spec/quorum.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import type { PaxosInput } from '../../programs/local-state.ts';
import type { MealyMachine } from './machine.ts';

type Vote = Proposal & { readonly from: string };

/** Returns whether an actor's inputs from its initial state, and its responses, obey the invariants of Paxos. */
export function isConsistent({ self, initial, take }: MealyMachine, inputs: readonly PaxosInput[]): boolean {
  const messages: Message[] = [];
  let state = initial;
  for (const input of inputs) {
    if (input !== 'restart' && input.type === 'receive') {
      if (precedesItsRequest(self.id, input.message, messages)) return false;
      messages.push(input.message);
    }
    const response = take(state, input);
    messages.push(...response.send);
    state = response.state;
  }

  const votes = messages.flatMap(listVotes);
  const proposals = [...votes, ...selectByType(messages, 'accept')];
  return (
    proposals.every((a) => proposals.every((b) => !haveSameBallot(a, b) || a.value === b.value)) &&
    arePromisesKept(messages, votes) &&
    (!('quorums' in self) || isChoiceKept(self.quorums, messages, votes, proposals))
  );
}

const haveSameBallot = (a: Pick<Proposal, 'ballot'>, b: Pick<Proposal, 'ballot'>) =>
  compareBallots(a.ballot, b.ballot) === 0;

/** Returns the vote that a message casts or reports, if any. */
function listVotes(message: Message): Vote[] {
  if (message.type === 'accepted') return [message];
  return message.type === 'promise' && message.accepted ? [{ ...message.accepted, from: message.from }] : [];
}

/** Returns whether a message refers to a request that its recipient `id` has not sent yet. */
function precedesItsRequest(id: string, message: Message, earlier: readonly Message[]): boolean {
  const isUnsent = (type: 'prepare' | 'accept', response: Pick<Proposal, 'ballot'>) =>
    response.ballot.proposer === id &&
    !selectByType(earlier, type).some((request) => haveSameBallot(request, response));
  return (
    ('ballot' in message && isUnsent('prepare', message)) ||
    (message.type === 'nack' && isUnsent('prepare', { ballot: message.promised })) ||
    listVotes(message).some((vote) => isUnsent('accept', vote))
  );
}

/** A promise reports the acceptor's highest vote below its ballot. So two promises for one ballot are equal. */
function arePromisesKept(messages: readonly Message[], votes: readonly Vote[]): boolean {
  return selectByType(messages, 'promise').every(({ from, ballot, accepted }) =>
    votes
      .filter((vote) => vote.from === from && compareBallots(vote.ballot, ballot) < 0)
      .every((vote) => compareBallots(vote.ballot, accepted?.ballot ?? null) <= 0),
  );
}

/** If the quorums intersect, all decisions and all proposals from a chosen ballot on have one value (P2b). */
function isChoiceKept(
  { phase1, phase2 }: QuorumSystem,
  messages: readonly Message[],
  votes: readonly Vote[],
  proposals: readonly Proposal[],
): boolean {
  const listVoters = (proposal: Proposal) =>
    votes.filter((vote) => haveSameBallot(vote, proposal)).map(({ from }) => from);
  const chosen = votes.filter((vote) => includesQuorum(phase2, listVoters(vote)));
  const later = proposals.filter(({ ballot }) =>
    chosen.some((vote) => compareBallots(ballot, vote.ballot) >= 0),
  );
  const values = new Set([...later, ...selectByType(messages, 'decision')].map(({ value }) => value));
  return values.size <= 1 || phase1.some((a) => phase2.some((b) => !a.some((id) => b.includes(id))));
}
