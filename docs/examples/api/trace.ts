import { spawnSync } from 'node:child_process';

const ballot = { round: 1, proposer: 'p1' };
const prepare = { type: 'prepare', from: 'p1', ballot };
const lines = [
  { format: 'synod-trace/1', system: 'paxos', acceptors: ['a1'], proposers: ['p1'], learners: [] },
  { event: 'timed-out', actor: 'p1', value: 'v1', sent: [prepare] },
  { event: 'received', actor: 'a1', message: prepare, state: { promised: ballot } },
  { event: 'restarted', actor: 'a1', state: { promised: null } },
];

const input = lines.map((line) => JSON.stringify(line)).join('\n');
const { stdout } = spawnSync('npx synod trace check - --json', { shell: true, input, encoding: 'utf8' });
const { verdict, refusal } = JSON.parse(stdout);
console.log(`${verdict} in line ${refusal.line}: ${refusal.because}`);
