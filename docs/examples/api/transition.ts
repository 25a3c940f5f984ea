import { majorities, ProposerContextSchema, proposer, transition } from 'synod/spec';

const acceptors = ['a1', 'a2', 'a3'];
const context = ProposerContextSchema.parse({ id: 'p1', acceptors, quorums: majorities(acceptors) });
const { rule, state, send } = transition(proposer, context, proposer.initial, {
  type: 'start',
  value: 'Ann',
});
console.log(rule, state.phase, send[0]?.to);
