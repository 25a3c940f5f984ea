/** How reports and pages show the runs of a user's design. */
import { describe, expect, test } from 'vitest';
import { type Counterexample, check, protocol, type System } from '../../model-check/index.ts';
import { formatChanges } from '../../src/report/changes.ts';
import { renderRunPage } from '../../src/report/page.ts';
import { formatReportLines } from '../../src/report/print.ts';
import { renderWithoutColors } from '../../src/report/terminal.ts';
import type { AnySystem } from '../../src/systems/registry.ts';

const { actor, always, constraint, deadlockFree, eventually, possible, system } = protocol<{
  type: 'ping';
}>();

const printReport = async (checked: AnySystem, verbose = false) =>
  formatReportLines(await check(checked), checked, verbose)
    .map(renderWithoutColors)
    .join('\n');

/** A client that sends `sends` pings, and a server that counts up to two of them. */
function createPings(sends: number, name = 'client') {
  const client = actor(name, {
    state: { sent: 0 },
    steps: {
      ping(self, send) {
        if (self.sent === sends) return;
        self.sent++;
        send('server', { type: 'ping' });
      },
    },
  });
  const server = actor('server', {
    state: { count: 0 },
    receive: {
      ping(self) {
        if (self.count < 2) self.count++;
      },
    },
  });
  const atMostOne = () =>
    always('at most one', [client, server], ({ sent }, { count }) => sent < sends || count < 2);
  return { client, server, actors: [client, server], atMostOne };
}

function createBlinker() {
  const lamp = actor('lamp', {
    state: { level: 0 },
    steps: {
      blink(self) {
        self.level = self.level === 1 ? 2 : 1;
      },
    },
  });
  const reaches = (level: number) => eventually(`reaches ${level}`, [lamp], (self) => self.level === level);
  return (...levels: number[]) =>
    system('lamp', { actors: [lamp], fairness: { weak: ['blink'] }, properties: levels.map(reaches) });
}

describe('the text report', () => {
  test('says which of several violated properties the run is for', async () => {
    const { actors, server } = createPings(1);
    const printViolationOf = (...names: string[]) => {
      const properties = names.map((name) => always(name, [server], ({ count }) => count === 0));
      return printReport(system('pings', { actors, properties }));
    };
    expect(await printViolationOf('a', 'b')).toContain('violated: a, b\n  The run above is for a.');
    expect(await printViolationOf('a')).not.toContain('The run above');
  });

  test('marks a delivery as a duplicate only if it exceeds the sends', async () => {
    const once = createPings(1);
    expect(
      await printReport(system('once', { actors: once.actors, properties: [once.atMostOne()] })),
    ).toContain('  3  server receives ping from client (duplicate)\n');
    const twice = createPings(2);
    const text = await printReport(
      system('twice', { actors: twice.actors, properties: [twice.atMostOne()] }),
    );
    expect(text).toMatch(/ sends ping to server\n.* resends ping to server\n/s);
    expect(text).not.toContain('(duplicate)');
  });

  test('marks the cycle, states the assumptions, and does not call the run shortest', async () => {
    const text = await printReport(createBlinker()(3));
    expect(text).toContain('  -- cycle: steps 2 to 3 repeat forever --\n  2  lamp: blink');
    expect(text).toContain('"reaches 3" assumes:\n  - weak fairness for blink');
    expect(text).not.toContain('shortest');
  });

  test('prints equal assumptions once', async () => {
    const text = await printReport(createBlinker()(1, 2), true);
    expect(text).toContain('no state without a successor\n');
    expect(text).toMatch(/"reaches 1", "reaches 2" assume:\n {2}- weak fairness for blink$/);
  });

  test('does not call a failed scripted run shortest', async () => {
    const properties = [possible('two pings', ['client: ping', 'client: ping'])];
    const text = await printReport(system('script', { actors: createPings(1).actors, properties }));
    expect(text).toContain('two pings is violated in 1 step.\n');
  });

  test('suggests deadlockFree only if the system lacks it, and counts final states only on request', async () => {
    const { actors, server } = createPings(1);
    const line = '1 state without a successor, the nearest after 3 steps';
    const bounded = always('bounded', [server], ({ count }) => count <= 2);
    expect(await printReport(system('a', { actors, properties: [bounded] }))).toContain('add deadlockFree');
    const ends = deadlockFree('ends', [server], ({ count }) => count === 2);
    const checked = system('b', { actors, properties: [bounded, ends] });
    expect(await printReport(checked)).not.toMatch(/deadlockFree|successor/);
    expect(await printReport(checked, true)).toContain(`${line}\n`);
  });

  test('counts the states beyond a constraint, and prints warnings with a violation', async () => {
    const { actors, server, atMostOne } = createPings(1);
    const constraints = [constraint('one ping', [server], ({ count }) => count < 1)];
    expect(await printReport(system('a', { actors, constraints, properties: [atMostOne()] }))).toContain(
      '1 state beyond the constraints',
    );
    const violated = system('b', { actors, properties: [atMostOne()] });
    const lines = formatReportLines(
      { ...(await check(violated)), namedWarnings: [{ name: 'custom', text: 'look' }] },
      violated,
    );
    expect(renderWithoutColors(lines.at(-1) ?? '')).toBe('? warning: look [custom]');
  });
});

const long = Array.from({ length: 30 }, (_, index) => index);
test.each([
  [[{ status: 'new' }], [{ status: 'paid' }], ['a.f[0].status: "new" -> "paid"']],
  [{ 'x.y': 1 }, { z: null }, ['a.f["x.y"]: removed', 'a.f.z: added, with the value null']],
  [[1], [1, 2], ['a.f: [1] -> [1,2]']],
  [long, long.slice(1), ['a.f[0]: removed 0']],
  [long, [...long, 29], ['a.f[30]: inserted 29']],
  [[], {}, ['a.f: [] -> {}']],
  ['{"round": 1, "voters": []}', '{"round": 1, "voters": ["a1"]}', ['a.f.voters: [] -> ["a1"]']],
  ['{"a":1}', '{ "a":1}', ['a.f: "{\\"a\\":1}" -> "{ \\"a\\":1}"']],
  ['{a}', '{b}', ['a.f: "{a}" -> "{b}"']],
])('gives change %# by its path', (from, to, lines) => {
  expect(formatChanges([{ actor: 'a', field: 'f', from, to }], undefined)).toEqual(lines);
});

test('hides the field that records an exception', () => {
  expect(formatChanges([{ actor: 'a', field: '#exception', to: 'failed' }], undefined)).toEqual([]);
});

describe('the page of --open', () => {
  const render = async (checked: AnySystem) => {
    const report = await check(checked as System);
    return renderRunPage(report, report.counterexample as Counterexample, checked);
  };

  test("draws an arrow from the send to each delivery, and keeps users' text as text", async () => {
    const { actors, atMostOne } = createPings(1, '<script>"');
    const page = await render(system('</title><img>', { actors, properties: [atMostOne()] }));
    expect(page.match(/class="arrow.*?" style=".*?"/g)).toEqual([
      'class="arrow" style="grid-row:3/5"',
      'class="arrow duplicate" style="grid-row:3/7"',
    ]);
    expect(page).toContain('<span>&lt;script&gt;&quot;</span>');
    expect(page).toContain('<code>server.count: 1 -&gt; 2</code>');
    expect(page).not.toMatch(/<script|<img/);
  });

  test('marks the cycle', async () => {
    const page = await render(createBlinker()(3));
    expect(page).toContain('cycle: steps 2 to 3 repeat forever');
    expect(page.match(/class="step cycle"/g)).toHaveLength(2);
  });
});
