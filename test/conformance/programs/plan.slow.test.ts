/** The same options, reports and replays work for every kind of check of external programs. */
import { describe, expect, test } from 'vitest';
import { runStages } from '../../../src/conformance/programs/plan/run.ts';
import type { Evidence, Stage } from '../../../src/conformance/programs/plan/stage.ts';
import { refusal, report, synod, temporaryFile } from '../../cli/run.ts';
import { fixturePath } from '../../fixtures.ts';
import { needsTool } from '../../needs.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { dictator } from '../log-servers/servers.ts';
import { commandOf } from '../paxos/port.ts';
import { example } from '../raft/python.ts';

callAsFunctions('test/conformance/programs/represents.mjs', 'test/fixtures/programs/dictator.mjs');

const python = needsTool('python3');
const represents = (mistake: string) => `node test/conformance/programs/represents.mjs ${mistake}`;
const misbehaving = (how: string) => `node test/conformance/programs/misbehaving.mjs stateless '${how}'`;
const check = (words: string, command: string, ...options: string[]) => {
  const [system = '', flag = '', ...bounds] = words.split(' ');
  return synod('check', system, flag, command, ...bounds, ...options);
};
const ACCEPTOR = 'paxos --acceptor --acceptors 1 --quick';

describe('the order of stages', () => {
  async function run(outcomes: readonly Evidence[][]) {
    const order: string[] = [];
    const stages = outcomes.map(
      (results, index): Stage => ({
        firstTurn: { maxStates: 1 },
        skipped: { warnings: [] },
        async run({ maxStates }) {
          order.push(`${index}${maxStates ? ' cheap' : ''}`);
          return results.shift() as Evidence;
        },
      }),
    );
    const evidence = await runStages(
      stages,
      {},
      { timeout: 60, maxDeliveries: 4, onWarning: ({ name }) => order.push(name) },
    );
    return { order, stops: evidence.map(({ stopped }) => stopped?.kind) };
  }
  const large: Evidence = { stopped: { kind: 'state-limit', maxStates: 1 } };

  test('a large search waits for the other stages, and a warning does not', async () => {
    const warns: Evidence = { warnings: [{ name: 'no-restart', text: '' }] };
    expect(await run([[large, {}], [warns]])).toEqual({
      order: ['0 cheap', '1 cheap', 'no-restart', '0'],
      stops: [undefined, undefined],
    });
  });

  test('under a time limit, a stage with a share gets that share, then an equal part, and then the rest', async () => {
    const turns: [number, number][] = [];
    const stages = [0, 1].map(
      (index): Stage => ({
        firstTurn: { share: 0.1 },
        async run({ timeLimit = 0 }) {
          turns.push([index, Math.round(timeLimit / 1e5)]);
          return timeLimit < 1e6 ? { stopped: { kind: 'time-limit', seconds: timeLimit } } : {};
        },
      }),
    );
    const evidence = await runStages(stages, { timeLimit: 1e6 }, { timeout: 60, maxDeliveries: 4 });
    expect(turns.map((turn) => turn.join(' gets '))).toEqual([
      '0 gets 1',
      '1 gets 1',
      '0 gets 5',
      '1 gets 10',
      '0 gets 10',
    ]);
    expect(evidence.map(({ stopped }) => stopped)).toEqual([null, null]);
  });

  test('a limit ends the plan, and is the reason for every unfinished stage', async () => {
    expect(await run([[large], [{ stopped: { kind: 'interrupt' } }], []])).toEqual({
      order: ['0 cheap', '1 cheap'],
      stops: ['interrupt', 'interrupt', 'interrupt'],
    });
  });
});

test.for([
  [ACCEPTOR, represents('none'), /sampled: .*\n +7 random walks from seed 5, /],
  ['raft --server --quick --max-states 1', example('raft'), /sampled: +7 walks from seed 5 /],
  ['raft --server --accept-sampled --steps 20', example('raft'), /sampled: +7 walks from seed 5 /],
  ['multi-paxos --server --steps 20 --no-strict', dictator(), /sampled: +7 walks from seed 5 /],
] as const)('--seed and --walks control the sample of %s', python, async ([words, command, sampled]) => {
  const { stdout } = await check(words, command, '--seed', '5', '--walks', '7');
  expect(stdout).toMatch(sampled);
  expect(stdout).toMatch(/\n {2}searched: .*\n {2}sampled: .*\n {2}not checked: /s);
});

test('another seed gives other random walks', async () => {
  const sample = async (seed: string) =>
    (await report('paxos', '--acceptor', represents('none'), '--acceptors', '1', '--quick', '--seed', seed))
      .covers;
  expect(await sample('2')).not.toEqual(await sample('3'));
});

test('an unfinished search does not say that it has covered every order', async () => {
  const { status, stdout } = await check(ACCEPTOR, represents('none'), '--max-states', '5', '--walks', '1');
  expect(status).toBe(3);
  expect(stdout).toContain('not checked:  the rest of 1 unfinished search');
  expect(stdout).not.toContain('every order');
});

test('an incomplete check does not say that a sampled property holds', async () => {
  const options = ['--acceptors', '1', '--quick', '--max-states', '5', '--walks', '1'];
  const { properties } = await report('paxos', '--acceptor', represents('none'), ...options);
  expect(properties).toContainEqual(
    expect.objectContaining({ name: 'makes-progress', verdict: 'incomplete' }),
  );
});

test(
  'a report names what --property and an early stop leave out, and has no run to replay',
  python,
  async () => {
    const words = 'raft --server --quick --max-states 1 --walks 1 --property well-behaved --json';
    const { stdout } = await check(words, example('raft'));
    expect(JSON.parse(stdout).scope).toMatchObject({
      searched: [],
      notChecked: expect.arrayContaining(['the properties that you did not select']),
    });
    expect(refusal(await synod('replay', temporaryFile('found.json', stdout)))).toContain('no run to replay');
  },
);

test('--property takes the duty that a random walk has violated, and checks only that', python, async () => {
  const select = (name: string) =>
    check(
      'paxos --acceptor --acceptors 2 --quick --walks 300',
      commandOf('acceptor/empty-value-not-on-disk'),
      '--property',
      name,
    );
  expect((await select('reports-votes')).stdout).toContain('✗ violated: reports-votes');
  expect((await select('votes-as-asked')).stdout).toMatch(
    /✓ holds.*votes-as-asked was tested only in the random walks/s,
  );
});

describe('--skip-lemma', () => {
  test('leaves a lemma out of the check of a role', async () => {
    const { status, stdout } = await check(`${ACCEPTOR} --walks 3`, represents('none'), '--skip-lemma', 'P1');
    expect([status, stdout]).toEqual([0, expect.stringContaining('the lemma P1, because you skipped it')]);
  });

  test('works in a design with a program', async () => {
    const design = fixturePath('programs/ordered-program.mjs');
    expect((await report(design, '--param', 'hasFalseLemma=true')).verdict).toBe('violated');
    expect(
      await report(design, '--param', 'hasFalseLemma=true', '--skip-lemma', 'receives-nothing'),
    ).toMatchObject({
      verdict: 'holds',
      covers: expect.arrayContaining(['not checked: the lemma receives-nothing, because you skipped it']),
    });
  });

  test.each([
    [ACCEPTOR, 'agreement', 'a requirement cannot be skipped'],
    ['multi-paxos --server', 'well-behaved', 'cannot be skipped, since no run can go on'],
  ])('in %s refuses %s', async (words, property, message) => {
    expect(refusal(await check(words, 'true', '--skip-lemma', property))).toContain(message);
  });
});

test('a warning that does not end the walks is printed before their report', async () => {
  const { stderr } = await check('multi-paxos --server --walks 8 --steps 20 --no-strict', dictator());
  expect(stderr).toMatch(/^warning: .*\[no-recovery\]\nwarning: .*\[no-restart\]\n$/);
});

describe('synod replay', () => {
  const STALLS = commandOf('learner/empty-value-is-none');
  test.for([
    ['a search of a role', ACCEPTOR, misbehaving('stale prepare lowers the promise'), misbehaving('not')],
    ['a malformed response', ACCEPTOR, misbehaving('no JSON'), misbehaving('not')],
    [
      'a search under other labels',
      'paxos --acceptor --acceptors 1 --quick',
      represents('empty-is-none'),
      represents('none'),
    ],
    [
      'a random walk',
      'paxos --acceptor --acceptors 2 --quick --walks 300',
      commandOf('acceptor/empty-value-not-on-disk'),
      commandOf('none'),
    ],
    ['a stall under other labels', 'paxos --learner --acceptors 1 --quick', STALLS, commandOf('none')],
    [
      'a walk of a role',
      'paxos --acceptor --acceptors 1 --random-walks --walks 50 --property agreement',
      misbehaving('stale prepare lowers the promise'),
      misbehaving('not'),
    ],
    ['a search of Raft servers', 'raft --server --quick', example('raft', 'votes-twice'), example('raft')],
    [
      'a walk of Raft servers',
      'raft --server --accept-sampled',
      example('raft', 'votes-twice'),
      example('raft'),
    ],
  ])(
    'confirms %s with the wrong program, and not with the right one',
    python,
    async ([, words = '', wrong = '', right = '']) => {
      const flag = words.split(' ')[1] as string;
      const { stdout } = await check(words, wrong, '--json');
      const { property, length } = JSON.parse(stdout).counterexample;
      const saved = temporaryFile('found.json', stdout);
      const replay = await synod('replay', saved, flag, wrong, '--json');
      expect([replay.status, JSON.parse(replay.stdout || '{}')], replay.stderr).toMatchObject([
        1,
        { violated: property, replayed: length },
      ]);
      expect(await synod('replay', saved, flag, right)).toMatchObject({
        status: 0,
        stdout: expect.stringContaining(`no longer violates ${property}`),
      });
      expect(refusal(await synod('replay', saved))).toContain(`${flag} COMMAND`);
      expect(refusal(await synod('replay', saved, '--leader', wrong))).toContain(
        'requires a report of a check with --leader',
      );
    },
  );

  test('confirms a counterexample of a design with a program', async () => {
    const found = await report('test/fixtures/programs/ordered-program.mjs', '--param', 'hasFalseLemma=true');
    const { status, stdout } = await synod('replay', temporaryFile('found.json', found));
    expect([status, stdout]).toEqual([1, expect.stringContaining('receives-nothing is violated')]);
  });
});
