/** Paxos chooses Ann. A second proposer wants Bo, but the promises report the votes for Ann, so it proposes Ann. */
import type { Message, Role } from 'synod/spec';
import {
  AcceptorContextSchema,
  acceptor,
  LearnerContextSchema,
  learner,
  majorities,
  ProposerContextSchema,
  proposer,
  showMessage,
  transition,
} from 'synod/spec';

const network: Message[] = [];

/** A role is pure. An actor keeps the role's state, and puts the role's messages on the network. */
function createActor<C extends { id: string }, S extends object, E>(role: Role<C, S, E>, context: C) {
  return {
    id: context.id,
    state: role.initial,
    handle(event: E) {
      const { state, send } = transition(role, context, this.state, event);
      this.state = state;
      network.push(...send);
    },
  };
}

const acceptors = ['a1', 'a2', 'a3'];
const quorums = majorities(acceptors);
// `transition` trusts its context, so each context is parsed once. Disjoint quorums would be refused here.
const voters = acceptors.map((id) =>
  createActor(acceptor, AcceptorContextSchema.parse({ id, tells: ['l1'], nacks: false })),
);
const l1 = createActor(learner, LearnerContextSchema.parse({ id: 'l1', quorums, announcesTo: [] }));

for (const [id, value] of Object.entries({ p1: 'Ann', p2: 'Bo' })) {
  const candidate = createActor(proposer, ProposerContextSchema.parse({ id, acceptors, quorums }));
  candidate.handle({ type: 'start', value });
  for (let message = network.shift(); message; message = network.shift()) {
    console.log(`${message.from} -> ${message.to}: ${showMessage(message)}`);
    for (const actor of [candidate, ...voters, l1])
      if (message.to.includes(actor.id)) actor.handle({ type: 'receive', message });
  }
  console.log(`${id} wanted ${value}, and l1 has learned ${l1.state.learned}.`);
}
