import { check, paxos } from 'synod';
import { quorumSystemOf } from 'synod/spec';

// Phase 1 needs a row, and phase 2 needs a column.
const grid = [
  ['a1', 'a2'],
  ['a3', 'a4'],
];
const report = await check(paxos({ acceptors: 4, quorums: quorumSystemOf({ grid }) }));
console.log(report.verdict);
