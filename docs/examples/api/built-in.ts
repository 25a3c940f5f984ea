import { check, paxos } from 'synod';

const report = await check(paxos({ acceptors: 3, proposers: 2 }), { timeLimit: 60 });
console.log(report.verdict, report.distinctStates);
