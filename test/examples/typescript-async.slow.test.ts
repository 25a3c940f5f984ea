/** Plants mistakes in a copy of the async example, and runs the example's own tests. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { expect, test } from 'vitest';
import { budget } from '../budget.ts';
import { type Ended, root, start, synodOnPath, temporaryFolder } from '../cli/run.ts';

type Edit = readonly [file: string, from: string, to: string];

/** A checkout lacks tsx, so the programs are bundled here. .ci/try-guide runs the unchanged example. */
const WITHOUT_TSX: readonly Edit[] = [
  ['test/paxos.test.ts', '--import tsx ', ''],
  ['test/paxos.test.ts', '}.ts"', '}.js"'],
];

async function runExample(edits: readonly Edit[], testName: string): Promise<Ended> {
  const cwd = temporaryFolder();
  cpSync(join(root, 'examples/typescript-async'), cwd, { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'), 'junction');
  writeFileSync(join(cwd, 'package.json'), '{"type":"module"}');
  for (const [file, from, to] of [...WITHOUT_TSX, ...edits]) {
    const source = readFileSync(join(cwd, file), 'utf8');
    expect(source).toContain(from);
    writeFileSync(join(cwd, file), source.replace(from, to));
  }
  const input = ['test/run-acceptor.ts', 'test/run-proposer.ts'];
  await build({ cwd, input, platform: 'node', output: { dir: join(cwd, 'test') } });
  const vitest = [process.execPath, 'node_modules/vitest/vitest.mjs', 'run', '--no-cache', '-t', testName];
  return await start(['env', 'QUICK=1', ...vitest], { cwd, env: { PATH: synodOnPath(cwd), NO_COLOR: '1' } })
    .ended;
}

// In CI, .ci/try-guide makes the same assertion about the unchanged example.
if (budget({ ci: false, night: true }))
  test('the example passes', async () => {
    const { status, stdout, stderr } = await runExample([], '.');
    expect(status, stderr).toBe(0);
    expect(stdout).toMatch(/Tests +9 passed/);
  });

/** Replaces the way in which the proposer calls the acceptors. `body` pushes their replies to `all`. */
const callWith = (body: string): Edit => [
  'proposer.ts',
  'private callMajority(',
  `private async callMajority(request) {
    const all = [];
    ${body}
    for (const reply of all) if (reply?.type === 'nack') this.round = Math.max(this.round, reply.promised.round);
    const grants = all.filter((reply) => reply && reply.type !== 'nack');
    return grants.length > this.peers.length / 2 ? grants : undefined;
  }
  private unused(`,
];

test('a proposer that awaits one acceptor after another is told of the limit', async () => {
  const inTurn = callWith(
    'for (const call of this.peers) all.push(await call(request).catch(() => undefined));',
  );
  const { status, stderr } = await runExample([inTurn], 'passes the proposer');
  expect([status, stderr]).toEqual([1, expect.stringContaining('Send "prepare" to all acceptors at once')]);
  expect(stderr).not.toContain('violated');
});

test.each<[mistake: string, edits: Edit[], testName: string, cause: RegExp]>([
  [
    'accept requests to only one acceptor',
    [
      [
        'proposer.ts',
        'call of this.peers)',
        "call of this.peers.slice(0, request.type === 'accept' ? 1 : undefined))",
      ],
    ],
    'passes the proposer',
    /sends its accept request only to a1/,
  ],
  [
    'a timeout that counts as a promise',
    [
      callWith(
        'all.push(...(await Promise.all(this.peers.map((call) => call(request).catch(() => ({}))))));',
      ),
    ],
    'passes the proposer',
    /violated: (agreement|proposes-safely)/,
  ],
  [
    'a vote that is not written',
    [
      [
        'acceptor.ts',
        'await this.save({ promised: ballot, accepted: {',
        'this.state = ({ promised: ballot, accepted: {',
      ],
    ],
    'passes the acceptor',
    /has forgotten what it must keep on disk/,
  ],
  [
    'a write that the acceptor does not await',
    [['acceptor.ts', 'await this.storage.write', 'this.storage.write']],
    'passes the acceptor',
    /Error: "promise" was sent before a write had finished/,
  ],
  [
    'a write that the proposer does not await',
    [['proposer.ts', 'await this.storage.write', 'this.storage.write']],
    'passes the proposer',
    /Error: "prepare" was sent before a write had finished.* A timer/,
  ],
  [
    'overlapping handlers',
    [['acceptor.ts', 'this.mutex.run(() => this.handle(request))', 'this.handle(request)']],
    'overlapping calls > of the acceptor',
    /Error: Handlers overlap at an await/,
  ],
  [
    'a proposer that ignores the reported votes',
    [['proposer.ts', 'findHighestVote(promises)?.value ?? ', '']],
    'passes the proposer',
    /should propose v\d, because/,
  ],
  [
    'a ballot that is used again after a timeout',
    [
      [
        'proposer.ts',
        'if (reachable < majority) resolve(undefined);',
        'if (reachable === majority - 1) { this.round = request.ballot.round - 1; resolve(undefined); }',
      ],
    ],
    'passes the proposer',
    /then sends prepare 1\.p\d\.\s+p\d should send prepare 2\.p\d/,
  ],
  [
    'a round that is read again after an await',
    [['proposer.ts', "type: 'accept', ballot,", "type: 'accept', ballot: { ...ballot, round: this.round },"]],
    'overlapping calls > of the proposer',
    /Error: Overlapping attempts share a ballot/,
  ],
  [
    'a reply that overtakes the write of another handler',
    [
      ['acceptor.ts', 'this.mutex.run(() => this.handle(request))', 'this.handle(request)'],
      [
        'acceptor.ts',
        "await this.storage.write('acceptor', JSON.stringify(state));\n    this.state = state;",
        `if (JSON.stringify(state) === JSON.stringify(this.state)) return;
        this.state = state;
        await this.mutex.run(() => this.storage.write('acceptor', JSON.stringify(state)));`,
      ],
    ],
    'overlapping calls > of the acceptor',
    /Error: "\w+" was sent before the disk had it/,
  ],
  [
    'rounds that reach the disk out of order',
    [['proposer.ts', 'this.mutex.run(() => this.reserveBallot())', 'this.reserveBallot()']],
    'overlapping calls > of the proposer',
    /Error: A round is used again after a restart/,
  ],
  [
    'a result without a majority of votes',
    [['proposer.ts', 'votes ? value : undefined', 'value']],
    'the result of propose',
    /expected 'first' to be undefined/,
  ],
  [
    'a late result without a majority of votes',
    [
      [
        'proposer.ts',
        'value : undefined',
        'value : new Promise((resolve) => setTimeout(resolve, 200, value))',
      ],
    ],
    'the result of propose',
    /expected 'first' to be undefined/,
  ],
  [
    'half of the acceptors as a majority',
    [['proposer.ts', 'Math.floor(this.peers.length / 2) + 1', 'Math.ceil(this.peers.length / 2)']],
    'the result of propose',
    /Error: Two votes of four are no majority/,
  ],
  [
    'a late promise that counts for the next ballot',
    [
      ['proposer.ts', 'private round: number;', 'private round: number; private onReply;'],
      ['proposer.ts', 'const onReply =', 'this.onReply ='],
      ['proposer.ts', '.then(onReply,', '.then((reply) => this.onReply(reply),'],
    ],
    'a late promise',
    /Error: Promises of two ballots are added up/,
  ],
  [
    'a failed write that is ignored',
    [['acceptor.ts', 'JSON.stringify(state));', 'JSON.stringify(state)).catch(() => {});']],
    'whose disk fails',
    /Error: "\w+" was sent before the disk had it/,
  ],
  [
    'a vote that takes two writes',
    [
      [
        'acceptor.ts',
        'await this.save({ promised: ballot, accepted: {',
        'await this.save({ promised: ballot, accepted: { value, ...this.state.accepted, ballot } }); $&',
      ],
    ],
    'whose disk fails',
    /Error: A crash between two writes damages the vote/,
  ],
  [
    'a retry that is confirmed from memory',
    [
      [
        'acceptor.ts',
        'await this.storage.write',
        'if (JSON.stringify(state) === JSON.stringify(this.state)) return; this.state = state; $&',
      ],
    ],
    'whose disk fails',
    /Error: "\w+" was sent before the disk had it/,
  ],
])('the tests of the example find %s', async (_mistake, edits, testName, cause) => {
  const { status, stderr } = await runExample(edits, testName);
  expect(stderr).toMatch(cause);
  expect(status).toBe(1);
});
