/** What the default check adds to the searches of Raft servers: walks, `recovers`, and their schedule. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { SimulationReport } from '../../../model-check/index.ts';
import { createScenario, createUnboundedScenario } from '../../../src/conformance/raft/scenarios.ts';
import { budget } from '../../budget.ts';
import { refusal, root, synod, temporaryFile } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { checkServers } from '../parts.ts';
import { checkServer, example, python, runCheck, walkServer } from './python.ts';

/** Returns the command of the example server with statements after each step, and with fields for `hello`. */
const changed = (statements: string, hello = '') =>
  python(`-c '
import raft, synod
def step(me, server, event):
    before, message = {**server}, event.get("message", {})
    server, send = raft.step(me, server, event)
    is_leader = server["role"] == "leader"
    ${statements}
    return {**server, "timers": []}, send
synod.stateless(lambda me: {**raft.initial(me), "timers": []}, step, lambda server: {**raft.restart(server), "timers": []}, ${hello})'`);

/** A leader that inherits an uncommitted entry never commits again. */
const STALLS =
  'if is_leader and before["commit"] < len(server["log"]) and server["log"][before["commit"]]["term"] < server["term"]: server["commit"] = before["commit"]';

describe('recovers', needsTool('python3'), () => {
  test('is violated by a stall, whose report shows the faults and then what repeats', async () => {
    const { status, stdout } = await runCheck(changed(STALLS, 'timers=True'), '--quick');
    expect(status).toBe(1);
    expect(stdout).toMatch(
      /times out.*the faults end.*rounds like the following repeat.*accepts the command/s,
    );
    expect(stdout).toMatch(/✗ violated: recovers/);
  });

  test('replays on the server that stalls, and not on a correct one', async () => {
    const saved = temporaryFile(
      'stall.json',
      await walkServer(changed(STALLS), '--walks 10 --property recovers'),
    );
    expect((await synod('replay', saved, '--server', changed(STALLS))).stdout).toContain(
      'recovers is violated',
    );
    expect((await synod('replay', saved, '--server', changed('pass'))).status).toBe(0);
  });

  test('shows the run of a stall that is only a warning, and still searches', async () => {
    const report = await checkServer(changed(STALLS), '--quick --walks 10');
    const { verdict, counterexample, scope } = report;
    expect(
      (await synod('replay', temporaryFile('stall.json', report), '--server', changed(STALLS))).status,
    ).toBe(1);
    expect([verdict, counterexample?.property]).toEqual(['incomplete', 'recovers']);
    expect(scope?.notChecked.join()).not.toContain('unfinished');
  });

  test('gives a warning with both causes if the wrapper announces no timers', async () => {
    const { verdict, namedWarnings } = await walkServer(changed(STALLS), '--walks 10');
    expect([verdict, namedWarnings]).toEqual([
      'incomplete',
      [{ name: 'no-recovery', text: expect.stringMatching(/has a bug, or .* does not announce timers/) }],
    ]);
    const { counterexample } = await walkServer(changed(STALLS), '--walks 10 --property recovers');
    expect(counterexample).toMatchObject({ property: 'recovers', isShortest: false });
  });

  test.each([
    [50, 'incomplete'],
    [1e6, 'violated'],
  ])('of a leader that sends only at every %dth tick is %s', async (ticks, verdict) => {
    const ticking = python(`-c '
import raft, synod
def step(me, server, event):
    ticks, send = server["ticks"], []
    if event["type"] == "timer": ticks = (ticks + 1) % ${ticks}
    else: server, send = raft.step(me, server, event)
    is_leader = server["role"] == "leader"
    send = [message for message in send if message["type"] != "append"]
    if is_leader and event["type"] == "timer" and ticks == 0: send = [raft.append_to(server, each) for each in server["next"]]
    return {**server, "ticks": ticks, "timers": ["tick"] if is_leader else []}, send
synod.stateless(lambda me: {**raft.initial(me), "ticks": 0, "timers": []}, step, timers=True)'`);
    expect((await walkServer(ticking, '--walks 3')).verdict).toBe(verdict);
  });

  test('lets an old leader without heartbeats hear of a later term', async () => {
    const preVote = python(`'${join(root, 'test/conformance/raft/servers/variations.py')}' pre-vote`);
    expect((await walkServer(preVote, '--walks 6')).namedWarnings).toBeUndefined();
  });

  test('gives a warning if the leader lists calls that cannot fail', async () => {
    const waits = changed(`${STALLS}\n    server["calls"] = ["s2:1"]`, 'timers=True');
    const { namedWarnings } = await walkServer(waits, '--walks 10');
    expect(namedWarnings?.[0]?.text).toMatch(/waits for calls that have been lost/);
  });

  test('is refused with bounds that leave no room for its schedule', async () => {
    expect(refusal(await runCheck(example('raft'), '--entries 1 --property recovers'))).toMatch(/--quick/);
  });

  test.each([
    'raft_timers',
    'raft_lease',
    ...budget({
      ci: [],
      night: ['raft', 'raft_snapshots', 'raft_callbacks', 'raft_threads', 'raft_futures'],
    }),
  ])('and all other properties survive walks through %s', async (name) => {
    const walks = budget({ ci: 5, night: 100 });
    const report = await walkServer(example(name), `--walks ${walks}`);
    expect([report.verdict, report.walked, report.namedWarnings]).toEqual(['incomplete', walks, undefined]);
  });
});

describe('a field of the state whose capability is not announced', needsTool('python3'), () => {
  test.each([
    ['election', undefined],
    ['heartbeat', 'unannounced-capability'],
  ])('with the timer %s, gives the warning %s', async (timer, warning) => {
    const server = python(`-c '
import raft_callbacks, synod
raft_callbacks.Wrapper.state = lambda self: {**self.node.state, "timers": ["${timer}"]}
synod.raft_server(raft_callbacks.Wrapper)'`);
    const { verdict, namedWarnings } = await checkServer(server, '--campaigns 1,0,0 --entries 0');
    expect([verdict, namedWarnings?.[0]?.name]).toEqual([warning ? 'incomplete' : 'holds', warning]);
  });

  test.each([
    ['server["calls"] = ["s2:1"]', '', 'failingCalls'],
    ['server["snapshot"] = None', '', 'snapshots'],
    ['server["snapshot"] = None', 'snapshots=False', undefined],
    ['server["calls"] = []', '', undefined],
  ])('after %s, with "%s" in hello, gives a warning about %s', async (statement, hello, capability) => {
    const { namedWarnings = [] } = await checkServer(
      changed(statement, hello),
      '--campaigns 1,0,0 --entries 1',
    );
    expect(namedWarnings.map(({ text }) => /does not announce (\w+)/.exec(text)?.[1])).toEqual(
      capability ? [capability] : [],
    );
  });
});

describe('a lemma', needsTool('python3'), () => {
  test.each([
    ['term-grows', 'if message.get("type") == "append": server["term"] = message["term"]'],
    [
      'match-grows',
      'if is_leader and message.get("success"): server["match"][message["from"]] = min(1, message["index"] % 2)',
    ],
    [
      'next-above-match',
      'if is_leader and message.get("success"): server["next"][message["from"]] = max(1, message["index"])',
    ],
  ])('%s is violated by a server that breaks it', async (name, statements) => {
    const { counterexample } = await walkServer(
      changed(statements, 'matchIndexes=True'),
      `--walks 200 --property ${name}`,
    );
    expect(counterexample?.property).toBe(name);
  });

  test('does not take a success up to index 0 for a confirmation, if it only tells a later term', async () => {
    const likeEtcd = changed(
      'if message.get("type") == "append" and message["term"] < server["term"]: send = [{**send[0], "success": True}]',
    );
    expect((await walkServer(likeEtcd, '--walks 5 --property confirms-match')).verdict).toBe('incomplete');
  });

  test('about match indexes holds for the example', async () => {
    const { properties } = await checkServer(
      changed('pass', 'matchIndexes=True'),
      '--campaigns 1,0,0 --entries 2',
    );
    for (const name of ['match-grows', 'next-above-match'])
      expect(properties.find((each) => each.name === name)).toEqual(
        expect.not.objectContaining({ notApplicable: expect.anything() }),
      );
    expect(properties.map(({ verdict }) => verdict)).not.toContain('violated');
  });
});

test('a violation in a walk of the default check names its cause', needsTool('python3'), async () => {
  const { report } = await checkServers([createScenario({ campaigns: [1, 0, 0], entries: 0 })], {
    commands: [example('raft', 'votes-twice')],
    callOptions: { timeout: 60, maxDeliveries: 4 },
    checkOptions: {},
    walks: [{ scenario: createUnboundedScenario(3), walks: 100 }],
  });
  expect(report.counterexample?.isShortest).toBe(false);
  expect(report.guiltyAnswers?.answers[0]?.text).toMatch(/receives request-vote .* should /);
});

test('--timers also bounds the walks', needsTool('python3'), async () => {
  const counts =
    'server["ticks"] = before.get("ticks", 0) + (event["type"] == "timer"); assert server["ticks"] < 3';
  const ticking = python(`-c '
import raft, synod
def step(me, server, event):
    before, send = server, []
    server = {**server}
    if event["type"] != "timer": server, send = raft.step(me, server, event)
    ${counts}
    return {**server, "timers": ["tick"]}, send
synod.stateless(lambda me: {**raft.initial(me), "timers": ["tick"]}, step, timers=True)'`);
  expect((await walkServer(ticking, '--walks 5 --timers 2')).verdict).toBe('incomplete');
  expect((await walkServer(ticking, '--walks 5 --timers 3')).verdict).toBe('violated');
});

describe('ordered links', needsTool('python3'), () => {
  const ordered = (mistake: string) => `MISTAKE=${mistake} ${changed('pass', 'orderedLinks=True')}`;

  test('excuse a server that relies on the order, in searches and in walks', async () => {
    const bounds = '--servers 2 --campaigns 1,0 --entries 2';
    expect((await checkServer(example('raft', 'truncates-always'), bounds)).verdict).toBe('violated');
    const { verdict, covers } = await checkServer(ordered('truncates-always'), bounds);
    expect([verdict, covers[1]]).toEqual(['holds', expect.stringContaining('ordered links')]);
    expect((await walkServer(ordered('truncates-always'), '--walks 5')).verdict).toBe('incomplete');
  });

  test('still show a vote that a crash has erased', async () => {
    const report = await checkServer(ordered('forgets-vote'), '--campaigns 1,1,0 --entries 0 --crashes 1');
    expect(report.counterexample?.property).toBe('one-vote');
  });

  test('must be announced by all servers', async () => {
    const mixed = await synod('check', 'raft', '--server', ordered(''), '--server', `s2=${example('raft')}`);
    expect(refusal(mixed)).toContain('expected "orderedLinks":true');
  });
});

describe('the default check', needsTool('python3'), () => {
  test('does not let a huge configuration starve a later one', async () => {
    const scenarios = [
      createScenario({ servers: 5, campaigns: 3, entries: 3 }),
      createScenario({ campaigns: [1, 1, 0], entries: 0, crashes: 1 }),
    ];
    const { report } = await checkServers(scenarios, {
      commands: [example('raft', 'forgets-vote')],
      callOptions: { timeout: 60, maxDeliveries: 4 },
      checkOptions: { timeLimit: 60 },
      walks: [{ scenario: createUnboundedScenario(3), walks: 1 }],
    });
    expect(report).toMatchObject({ verdict: 'violated', configuration: { servers: 3, entries: 0 } });
  });

  test("leaves room for a command after a leader's empty entry", async () => {
    const server = python(`'${join(root, 'test/conformance/raft/servers/variations.py')}' empty-entry`);
    const dropsCommands = `${server} | sed -u 's/"command": "x2"/"command": 1e999/'`;
    const { report } = await checkServers([createScenario({ campaigns: [1, 0, 0], entries: 1 })], {
      commands: [dropsCommands],
      callOptions: { timeout: 60, maxDeliveries: 4 },
      checkOptions: {},
      walks: [],
    });
    expect(report.counterexample?.steps.at(-1)?.event).toEqual({ type: 'command', command: 'x2' });
    // The option `--entries` limits the whole log.
    expect((await checkServer(dropsCommands, '--campaigns 1,0,0 --entries 1')).verdict).toBe('holds');
  });

  test('gives its warnings although the time limit has ended it', async () => {
    const countsOldResponses = changed(
      'if is_leader and message.get("success") and message["index"] <= len(server["log"]): server, send = raft.count_copy(server, {**message, "term": server["term"]}, len(me["servers"]) // 2 + 1)',
    );
    const flags = '--campaigns 3,0,0 --entries 3 --crashes 3 --property well-behaved --time-limit 10';
    const { verdict, namedWarnings } = await checkServer(countsOldResponses, flags);
    expect([verdict, namedWarnings?.[0]?.name]).toEqual(['incomplete', 'counted-old-response']);
  });

  test('finds a leader that keeps its match indexes from an earlier term', async () => {
    const keepsMatch =
      changed(`if is_leader and before["role"] != "leader": server["match"] = {**before.get("kept", server["match"])}
    server["kept"] = server["match"] if is_leader else before.get("kept", {each: 0 for each in me["servers"] if each != me["id"]})
    if is_leader: server["next"] = {each: min(index, len(server["log"]) + 1) for each, index in server["next"].items()}`);
    const { counterexample } = await walkServer(keepsMatch, '--servers 5 --walks 2000');
    expect(counterexample?.property).toBe('majority-keeps');
  });
});

test('walks by episodes find the mistake of a Paxos acceptor', needsTool('python3'), async () => {
  const acceptor = `python3 ${join(root, 'examples/python/acceptor_forgets.py')}`;
  const flags = '--crashes 2 --ballots 2 --property agreement --random-walks --episodes --json'.split(' ');
  const { stdout } = await synod('check', 'paxos', '--acceptor', acceptor, ...flags);
  expect((JSON.parse(stdout) as SimulationReport).counterexample?.property).toBe('agreement');
});
