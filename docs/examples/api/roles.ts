import { acceptor, type Message, restart, transition } from 'synod/spec';

const context = { id: 'a1', tells: ['l1'], nacks: true };
let state = acceptor.initial;

for (const round of [2, 1]) {
  const message: Message = { type: 'prepare', from: 'p1', to: ['a1'], ballot: { round, proposer: 'p1' } };
  const outcome = transition(acceptor, context, state, { type: 'receive', message });
  console.log(`round ${round}: rule ${outcome.rule} sends a ${outcome.send[0]?.type}`);
  // The acceptor crashes after each step, and keeps its promise.
  state = restart(acceptor, outcome.state);
}
