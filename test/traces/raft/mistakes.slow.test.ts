/** Random walks of a small Raft are allowed. Those with a mistake are not, and the report says what is wrong. */
import { expect, test } from 'vitest';
import { budget } from '../../budget.ts';
import { chance } from '../corrupt.ts';
import { checkedRaft } from './checked.ts';
import { Cluster, command, type Mistake, randomRun } from './cluster.ts';

test('random walks of a correct Raft are accepted', () => {
  for (let number = 0; number < budget({ ci: 12, night: 50 }); number++) {
    const { refusal, explained } = checkedRaft(randomRun(chance(5, number), 200));
    expect(refusal, `run ${number}`).toBeUndefined();
    expect(explained).toBe(200);
  }
});

const EXPECTED: readonly (readonly [Mistake, RegExp])[] = [
  ['votes twice in a term', /^it votes for s\d: its vote for s\d, since it may vote only once in term \d+$/],
  ['votes for any log', /^it votes for s\d, whose log ends with .*: no vote: its own log ends with/],
  ['counts refused votes', /^it becomes leader with the votes of s\d: a candidate, until a majority/],
  ['has no vote after a crash', /^it restarts with no vote in term \d+: its vote for s\d$/],
  ['has no term after a crash', /^it restarts in term 0: term \d+$/],
  ['has no log after a crash', /^it restarts with a log that ends with entry 0: entry \d+$/],
  [
    'accepts requests of earlier terms',
    /^its log ends with entry \d+: entry \d+, since it has accepted no other entries$/,
  ],
  [
    'accepts entries that do not follow',
    /^its log ends with entry \d+: entry \d+, since it has accepted no other entries$/,
  ],
  ['truncates on every request', /^its log ends with entry \d+: entry \d+, after this append request$/],
  ['answers with the length of its log', /^it reports that it has its leader's log up to entry \d+: at most/],
  [
    'commits all that the leader has committed',
    /^it has committed entry \d+: at most entry \d+, given its leader/,
  ],
  [
    'commits entries of earlier terms',
    /^it has committed entry \d+: an entry of its own term \d+, which also commits the entries before/,
  ],
  [
    'commits at once',
    /^it has committed entry 1, which only s\d is known to have: entry 0, until a majority/,
  ],
  ['leads on in a later term', /^it becomes leader without having been a candidate: a follower$/],
];

test.each(EXPECTED)('a run is refused if a server %s', (mistake, words) => {
  for (let number = 0; number < 300; number++) {
    const { refusal } = checkedRaft(randomRun(chance(5, number), 200, mistake));
    if (refusal && words.test(`${refusal.because}: ${refusal.allowed}`)) return;
  }
  expect.fail('no run was refused for this');
});

/** In the last step, s1 counts what s2 had when s1 led before. */
test.each(['counts', 'keeps'] as const)(
  'a run is refused if a leader %s answers of an earlier term',
  (verb) => {
    const servers = ['s1', 's2', 's3', 's4', 's5'];
    const cluster = new Cluster(servers, `${verb} answers of earlier terms`);
    cluster.elect('s1', 's3', 's4');
    cluster.take('s1', command);
    cluster.pass('s1', 's2');
    if (verb === 'keeps') cluster.pass('s2', 's1');
    cluster.elect('s3', 's4', 's5');
    cluster.pass('s3', 's1');
    cluster.pass('s3', 's4');
    cluster.elect('s1', 's4', 's5');
    cluster.pass('s1', 's4');
    if (verb === 'counts') cluster.pass('s4', 's1');
    expect(checkedRaft(cluster.lines, servers).verdict).toBe('holds');
    cluster.pass(verb === 'counts' ? 's2' : 's4', 's1');
    const { refusal } = checkedRaft(cluster.lines, servers);
    expect(refusal?.because).toBe('it has committed entry 2, which only s1, s4 is known to have');
  },
);
