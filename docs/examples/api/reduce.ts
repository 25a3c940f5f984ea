import { check, paxos } from 'synod';

for (const reduce of [false, true]) {
  const report = await check(paxos({ crashes: 1 }), { properties: ['agreement'], reduce });
  console.log(report.verdict, report.distinctStates);
}
