import { decide, decodeCommand, encodeCommand, plainReplicaOf, type StateMachine } from 'synod/spec';

const counter: StateMachine<number> = {
  initial: 0,
  apply(count, operation) {
    const state = count + Number(operation);
    return { state, reply: `count ${state}` };
  },
};

const value = encodeCommand({ client: 'c1', number: 1, operation: '+5' });
console.log(value, decodeCommand(value)?.operation); // c1:1:+5 +5

const replica = plainReplicaOf(counter);
const { answers } = decide(counter, replica.initial, { slot: 1, value });
console.log(answers[0]?.reply); // count 5
