import {
  AcceptorContextSchema,
  acceptor,
  compareBallots,
  durablePart,
  fire,
  Receive,
  restart,
  step,
} from 'synod/spec';

const context = AcceptorContextSchema.parse({ id: 'a1', tells: ['l1'], nacks: false });
const ballot = { round: 1, proposer: 'p1' };
const event: unknown = { type: 'receive', message: { type: 'prepare', from: 'p1', to: ['a1'], ballot } };

// `step` validates an event that has no type.
const { state } = step(acceptor, context, acceptor.initial, event);
const disk = JSON.stringify(durablePart(acceptor, state));

const restarted = restart(acceptor, JSON.parse(disk));
console.log(compareBallots(restarted.promised, ballot)); // 0, because the promise has survived

// `fire` validates nothing, so parse the event first.
const { rule } = fire(acceptor, context, restarted, Receive.parse(event));
console.log(rule); // null, because an acceptor promises a ballot only once
