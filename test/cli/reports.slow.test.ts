/** Whole reports of each kind, as users see them. After a deliberate change, rewrite them with `--update`. */
import { expect, test } from 'vitest';
import { normalised } from '../docs/documents.ts';
import { needsTool } from '../needs.ts';
import { synod } from './run.ts';

async function expectReport(name: string, expectedStatus: number, args: string[]) {
  const { status, stdout } = await synod('check', ...args);
  expect(status, stdout).toBe(expectedStatus);
  await expect(`${normalised(stdout.split('\n')).join('\n')}\n`).toMatchFileSnapshot(`reports/${name}.txt`);
}

test.each([
  ['paxos', 0, 'paxos --crashes 1'],
  ['paxos-violated', 1, 'paxos --mutant promise-not-durable'],
  ['paxos-incomplete', 3, 'paxos --acceptors 3 --max-states 1500'],
  ['paxos-walks', 3, 'paxos --acceptors 3 --random-walks --walks 20'],
  ['multi-paxos', 0, 'multi-paxos --acceptors 1'],
  ['multi-paxos-violated', 1, 'multi-paxos --mutant phase-1-skipped'],
  ['raft-violated', 1, 'raft --mutant votes-twice'],
])('%s', (name, status, args) => expectReport(name, status, args.split(' ')));

test.each([
  ['acceptor', 0, 'paxos --acceptor', 'acceptor.py'],
  ['acceptor-violated', 1, 'paxos --acceptor', 'acceptor_forgets.py'],
  ['raft-server', 0, 'raft --campaigns 1,0,0 --crashes 1 --server', 'raft.py'],
])('%s', needsTool('python3'), (name, status, args, file) =>
  expectReport(name, status, [...args.split(' '), `python3 examples/python/${file}`]),
);
