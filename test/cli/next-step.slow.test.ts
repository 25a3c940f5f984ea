/** A report that is not a pass says what to look at next. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { acceptor, check, paxos, paxosRoles, raft } from '../../src/index.ts';
import { formatReportLines } from '../../src/report/print.ts';
import { built, report, spawnSynod, synod, temporaryFile } from './run.ts';

test('a violation without a cause names the lemma that fails soonest', async () => {
  const rules: typeof acceptor.rules = {
    ...acceptor.rules,
    '2b': (context, state, event) => acceptor.rules['2b']?.(context, { ...state, promised: null }, event),
  };
  const system = paxos({ acceptors: 1 }, { ...paxosRoles, acceptor: { ...acceptor, rules } });
  const found = await check(system);
  const text = formatReportLines(found, system).join('\n');
  const lemmas = found.properties.filter(({ kind, verdict }) => kind === 'lemma' && verdict === 'violated');
  const lengths = lemmas.map(({ length }) => length!);
  const named = lemmas.filter(
    ({ name, statement }) => text.includes(`is ${name},`) && text.includes(statement),
  );
  expect(new Set(lengths).size).toBeGreaterThan(1);
  expect(named).toMatchObject([{ length: Math.min(...lengths) }]);
  expect(text).not.toContain('Cause');
});

test('a missed goal of a built-in system is explained, and still fails a strict check', async () => {
  const args = 'multi-paxos --acceptors 1 --replicas 1 --commands 3 --strict'.split(' ');
  const { verdict, reached, warnings } = await report(...args);
  const { statement } = reached.find(({ name }) => name === 'retried')!;
  expect([verdict, warnings]).toEqual(['incomplete', [expect.stringContaining(statement)]]);
  expect((await synod('check', ...args, '--requests', 'any')).status).toBe(0);
});

test.each([
  { campaigns: [1, 1, 0], isSent: false },
  { campaigns: [2, 1], crashes: 1, isSent: false },
  { campaigns: [2, 0, 0], isSent: false },
  { campaigns: [2, 0, 0], crashes: 1, isSent: true },
  { campaigns: [2, 1, 0], isSent: true },
  { campaigns: [1, 0], entries: 2, isSent: true },
])('Raft says whether it can send a snapshot: %j', async ({ isSent, ...bounds }) => {
  const system = raft({ ...bounds, servers: bounds.campaigns.length, snapshots: true });
  const { covers, rules } = await check(system, { properties: ['state-machine-safety'] });
  expect(rules.find(({ name }) => name === 'send-snapshot')!.tabulated > 0).toBe(isSent);
  expect(covers.includes('not checked: sending and installing snapshots (needs --entries 2)')).toBe(!isSent);
});

/** With symmetry, the main search has 126 states, and the search for liveness has 1,296. */
const COUNTERS = `import { protocol } from '${pathToFileURL(join(built, 'dist/model-check/index.js'))}';
  const { actor, eventually, system } = protocol();
  const names = ['a', 'b', 'c', 'd'];
  const actors = names.map((name) => actor(name, { state: { n: 0 }, steps: { up(self) { if (self.n < 5) self.n++; } } }));
  const properties = [eventually('done', actors, (...states) => states.every(({ n }) => n === 5))];
  export default system('counters', { actors, properties, interchangeable: names, fairness: { weak: ['up'] } });`;

test('only a check that stops after its main search says that no checkpoint holds the rest', async () => {
  const module = temporaryFile('counters.mjs', COUNTERS);
  const saved = `${module}.checkpoint`;
  const first = await spawnSynod([
    'check',
    module,
    '--symmetry',
    'on',
    '--max-states',
    '50',
    '--checkpoint',
    saved,
  ]);
  expect(first).toMatchObject({ status: 3, stderr: '' });
  expect(await spawnSynod(['check', '--resume', saved, '--max-states', '500'])).toMatchObject({
    status: 3,
    stderr: expect.stringContaining(`cannot be saved to ${saved}. A new run must repeat`),
  });
  expect(await spawnSynod(['check', '--resume', saved])).toMatchObject({ status: 0, stderr: '' });
});
