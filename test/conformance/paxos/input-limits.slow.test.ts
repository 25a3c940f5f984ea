/** A check stays within the declared limits and the fixed bounds, and no exception switches a part of it off. */
import assert from 'node:assert';
import { describe, expect, test } from 'vitest';
import * as spec from '../../../spec/index.ts';
import { toFunctions } from '../../../src/conformance/paxos/copied-role.ts';
import { createLogLabelSets } from '../../../src/conformance/paxos/setup/labels.ts';
import { LOWEST_MAX_VALUE_BYTES } from '../../../src/conformance/programs/protocol.ts';
import { assertRoles } from '../../../src/index.ts';
import { budget } from '../../budget.ts';
import { report, synod, temporaryFile } from '../../cli/run.ts';
import type { Any } from '../../model-check/untyped.ts';
import { needsTool } from '../../needs.ts';
import { PYTHON } from '../../programs.ts';

const ROLES: Any = { ...spec.paxosRoles, leader: spec.plainLeader };
const same = (value: Any) => value;

/** Checks Synod's role, which calls `onStart` with each `self`, and gets each event through `read`. */
function check(name: string, { onStart = same, read = same, ...limits }: Any, options: object) {
  const role = toFunctions(ROLES[name]);
  const edited = {
    ...role,
    ...limits,
    initial(self: Any) {
      onStart(self);
      return role.initial(self);
    },
    step: (self: Any, state: Any, event: Any) => role.step(self, state, read(event)),
  };
  return assertRoles((name === 'leader' ? 'multi-paxos' : 'paxos') as Any, { [name]: edited }, options);
}

/** Cuts the round of each reported vote, so that a proposer may take the value of an earlier vote. */
function cutReportedRound(event: Any) {
  const { accepted } = event.message ?? {};
  if (!accepted) return event;
  const ballot = { ...accepted.ballot, round: (accepted.ballot.round % 256) + 1 };
  return { ...event, message: { ...event.message, accepted: { ...accepted, ballot } } };
}

describe('fixed names', () => {
  const options = { quick: true, bounds: { acceptors: 3, proposers: 2 } };
  const onStart = (self: Any) => assert.deepEqual(self.proposers, ['p1', 'p2']);
  const advice = /^well-behaved is violated.*"fixedNames":true/s;

  test('a role that refuses other names at its start is told to declare them', async () => {
    await expect(check('acceptor', { onStart }, options)).rejects.toThrow(advice);
    await expect(check('acceptor', { onStart }, { ...options, walks: 1 })).rejects.toThrow(
      '"fixedNames":true',
    );
  });

  test('a role that refuses another name in a step is told to declare them', async () => {
    const read = (event: Any) => (/^p\d$/.test(event.message.from) ? event : assert.fail('unknown sender'));
    await expect(check('acceptor', { read }, options)).rejects.toThrow(advice);
  });

  test('an exception that has another cause gets no advice on names', async () => {
    const read = (event: Any) => (event.message.value === 'null' ? assert.fail('no value') : event);
    const error = await check('acceptor', { read }, options).catch(same);
    expect(error.message).toMatch(/^well-behaved is violated/);
    expect(error.message).not.toContain('fixedNames');
  });

  test('a role that declares them passes, and the report assumes them', async () => {
    const { scope } = await check('acceptor', { onStart, fixedNames: true }, options);
    expect(scope?.assumed.join()).toContain('as fixedNames declares');
  });

  test('a replica that declares them gets no other names of clients', () => {
    const topology = spec.logTopologyOf(spec.MultiPaxosConfiguration.parse({ replicas: 1 }));
    const countRenamed = (fixedNames: boolean) =>
      createLogLabelSets(topology, false, { fixedNames }).filter(({ replacements }) => replacements.has('c1'))
        .length;
    expect([countRenamed(false) > 0, countRenamed(true)]).toEqual([true, 0]);
  });

  test('a role that declares them still gets large rounds', async () => {
    const checked = check('proposer', { onStart, fixedNames: true, read: cutReportedRound }, options);
    await expect(checked).rejects.toThrow(/^agreement is violated/);
  });
});

test.each([
  ['proposer', {}],
  ['leader', { slots: 1 }],
])('the longest value for a %s has exactly the declared length', async (name, bounds) => {
  let longest = 0;
  function read(event: Any) {
    longest = Math.max(longest, Buffer.byteLength(event.value ?? ''));
    return event;
  }
  await check(name, { read, maxValueBytes: LOWEST_MAX_VALUE_BYTES }, { quick: true, bounds });
  expect(longest).toBe(LOWEST_MAX_VALUE_BYTES);
});

describe('fixed bounds', () => {
  test.each([
    ['acceptor', { proposers: 1 }, { proposers: 1 }],
    ['learner', { acceptors: 2, proposers: 3 }, { proposers: 3 }],
    ['proposer', { acceptors: 2, proposers: 3, crashes: 0 }, { acceptors: 2, proposers: 3 }],
    ['leader', { acceptors: 2, leaders: 2, slots: 1, window: 2 }, { acceptors: 2, proposers: 2, window: 2 }],
  ])('the %s sees no other cluster than %j', async (name, bounds, expected) => {
    const seen = new Set<string>();
    const onStart = (self: Any) =>
      seen.add(
        JSON.stringify({
          acceptors: self.acceptors?.length,
          proposers: self.proposers.length,
          window: self.window,
        }),
      );
    await check(name, { onStart }, { walks: 20, bounds });
    expect([...seen]).toEqual([JSON.stringify(expected)]);
  });

  test('an acceptor whose responses depend on rounds may rely on two proposers', async () => {
    const role = toFunctions(spec.acceptor as Any);
    const acceptor: Any = {
      ...role,
      step(self: Any, state: Any, event: Any) {
        assert.equal(self.proposers.length, 2);
        const { type, ballot } = event.message;
        const isFarAhead = type === 'accept' && ballot.round > (state.promised?.round ?? 0) + 5;
        return isFarAhead ? { state } : role.step(self, state, event);
      },
    };
    const { covers } = await assertRoles('paxos', { acceptor }, { quick: true, bounds: { proposers: 2 } });
    expect(covers.join()).toContain('a response differs but violates nothing');
  });

  test.each(budget({ ci: [4], night: [3, 4, 5] }))(
    'a proposer that cuts rounds fails among %i acceptors, which it asserts',
    async (acceptors) => {
      const onStart = (self: Any) =>
        assert.deepEqual([self.acceptors.length, self.proposers.length], [acceptors, 2]);
      const checked = check(
        'proposer',
        { onStart, read: cutReportedRound },
        { bounds: { acceptors, proposers: 2 } },
      );
      await expect(checked).rejects.toThrow(/^agreement is violated/);
    },
  );
});

describe('a replay', () => {
  /** Returns a command that runs an example in Python, and lets `edit` change or refuse each call. */
  function wrap(example: string, edit: string, declared = {}) {
    const source = `import assert from 'node:assert';
      import { spawn } from 'node:child_process';
      import { createInterface } from 'node:readline';
      const { stdin, stdout } = spawn('python3', ['examples/python/${example}.py']);
      let start;
      createInterface({ input: process.stdin }).on('close', () => stdin.end()).on('line', (line) => {
        let call = JSON.parse(line);
        ${edit}
        stdin.write(JSON.stringify(call) + '\\n');
      });
      createInterface({ input: stdout }).on('line', (line) => {
        const response = JSON.parse(line);
        console.log(JSON.stringify(response.kind ? { ...response, ...${JSON.stringify(declared)} } : response));
      });`;
    return `node ${temporaryFile('wrapper.mjs', source)}`;
  }

  test('sends no value that the program has since ruled out', needsTool(PYTHON), async () => {
    const edit = "assert(Buffer.byteLength(call.event?.message?.value ?? '') <= 255);";
    const saved = temporaryFile(
      'bug.json',
      await report('paxos', '--acceptor', wrap('acceptor', edit), '--quick', '--acceptors', '1'),
    );
    const replay = (declared: object) =>
      synod('replay', saved, '--acceptor', wrap('acceptor', edit, declared));
    expect(await replay({})).toMatchObject({ status: 1 });
    expect(await replay({ maxValueBytes: 255 })).toMatchObject({
      status: 3,
      stdout: expect.stringContaining('maxValueBytes'),
    });
  });

  test('shows a program that itself makes a value too long', needsTool(PYTHON), async () => {
    const pads = "if (call.event?.message?.value?.length > 100) call.event.message.value += '-'.repeat(255);";
    const [broken, fixed] = [pads, ''].map((edit) => wrap('acceptor', edit, { maxValueBytes: 255 }));
    const saved = temporaryFile('bug.json', await report('paxos', '--acceptor', broken!, '--quick'));
    expect(await synod('replay', saved, '--acceptor', broken!)).toMatchObject({ status: 1 });
    expect(await synod('replay', saved, '--acceptor', fixed!)).toMatchObject({ status: 0 });
  });

  test('of a further search gives a leader its peers', needsTool(PYTHON), async () => {
    const needsPeers = "if (call.type === 'reset') assert((start = call).self.peers);";
    const forgets = wrap(
      'leader',
      `${needsPeers} if (call.type === 'restart') call = { ...start, id: call.id };`,
    );
    const bounds = '--election asynchronous --acceptors 1 --slots 1 --walks 20'.split(' ');
    const found = await report('multi-paxos', '--leader', forgets, ...bounds);
    expect(found.configuration).toMatchObject({ peers: true });
    // Each search starts the leader, and so tests its peers, however soon that search stops.
    const limit = budget({ ci: ['--max-states', '100'], night: [] });
    expect(
      await report('multi-paxos', '--leader', wrap('leader', needsPeers), ...bounds, ...limit),
    ).not.toMatchObject({
      verdict: 'violated',
    });
    const replay = (leader: string) => synod('replay', temporaryFile('bug.json', found), '--leader', leader);
    expect([(await replay(forgets)).status, (await replay(wrap('leader', needsPeers))).status]).toEqual([
      1, 0,
    ]);
  });
});
