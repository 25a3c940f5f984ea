import { locks, multiPaxos, raft, replicatedLog, simulate } from 'synod';

const options = { walks: 5, seed: 1 };
const reports = [
  await simulate(multiPaxos({ acceptors: 3, slots: 2 }), options),
  await simulate(replicatedLog({ decider: 'single-server' }), options),
  await simulate(raft({ servers: 3 }), options),
  await simulate(locks({}), options),
];
// Walks can find a violation, but cannot show that there is none.
console.log(reports.every(({ verdict }) => verdict === 'incomplete')); // true
