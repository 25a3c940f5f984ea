/** In any small configuration, the correct roles hold, and the lines `not checked` agree with what the search has seen. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Report } from '../../model-check/index.ts';
import { searchSystem } from '../../model-check/internal.ts';
import * as spec from '../../spec/index.ts';
import { findLastUsableSlot } from '../../spec/multi-paxos/model/unreached.ts';
import { budget } from '../budget.ts';
import { synod, temporaryFile } from '../cli/run.ts';
import type { Any, AnySystem } from '../model-check/untyped.ts';
import { SMALL_BOUNDS } from './any-bounds.ts';

const MAX_STATES = budget({ ci: 2000, night: 20_000 });

/** Searches a system, and collects the messages that any run sends. */
async function search(system: AnySystem): Promise<[Report, Any[]]> {
  const sent = new Set<Any>();
  function step({ after }: Any) {
    for (const message of after.sent) sent.add(message);
    return undefined;
  }
  const spy = { name: 'spy', kind: 'lemma' as const, statement: 'Sees each step.', step };
  const report = await searchSystem(
    { ...system, properties: [...system.properties, spy] },
    { maxStates: MAX_STATES },
  );
  return [report, [...sent]];
}

const ofType = (sent: Any[], type: string) => sent.filter((message) => message.type === type);
const leavesOut = ({ covers }: Pick<AnySystem, 'covers'>, part: string) =>
  covers.some((line) => line.startsWith('not checked: ') && line.includes(part));

function expectTrueOfPaxos(bounds: Any, report: Report, sent: Any[]) {
  const values = new Set(ofType(sent, 'accept').map(({ value }) => value));
  expect(leavesOut(report, 'more than')).toBe(values.size < (bounds.values ?? 0));
  const hasRetried = ofType(sent, 'prepare').some(({ from, ballot }) => from === 'p1' && ballot.round > 1);
  expect(leavesOut(report, 'second ballot')).toBe(bounds.ballots[0] > 1 && !hasRetried);
  if (bounds.nacks) expect(leavesOut(report, ': nacks')).toBe(ofType(sent, 'nack').length === 0);
  if (bounds.learning) expect(leavesOut(report, 'learning from')).toBe(ofType(sent, 'decision').length === 0);
}

function expectTrueOfLog({ skip: _, ...bounds }: Any, report: Report, sent: Any[]) {
  const last = Math.max(0, ...ofType(sent, 'accept').map(({ slot }) => slot));
  const wiring = report.system === 'plain-multi-paxos' ? { recovery: true } : {};
  expect(last).toBeLessThanOrEqual(findLastUsableSlot(spec.logTopologyOf({ ...bounds, ...wiring })));
  if (last < bounds.slots) expect(leavesOut(report, ' slot'), 'an unused slot is named').toBe(true);
  const hasNewAcceptorVoted = ofType(sent, 'accepted').some(({ from }) => from === 'a3');
  if (bounds.reconfigure) expect(leavesOut(report, 'new acceptors')).toBe(!hasNewAcceptorVoted);
}

function expectTrueOfRaft(bounds: Any, report: Report, sent: Any[]) {
  if (!bounds.campaigns.some(Boolean)) return;
  const committed = ofType(sent, 'reply');
  const hasFullTerm = committed.some(({ index, entry }) => index === bounds.entries && entry.term === 1);
  expect(leavesOut(report, 'one entry')).toBe(bounds.entries > 0 && !hasFullTerm);
  if (leavesOut(report, 'second election')) expect(sent.filter(({ term }) => term > 1)).toEqual([]);
  if (leavesOut(report, 'snapshots')) expect(ofType(sent, 'snapshot')).toEqual([]);
  if (bounds.queries) expect(leavesOut(report, 'queries')).toBe(ofType(sent, 'result').length === 0);
  for (const members of bounds.memberships?.split('/').slice(1) ?? [])
    expect(leavesOut(report, `{${members}}`)).toBe(
      !committed.some(({ entry }) => `${entry.members}` === members),
    );
}

function parseValue(text: string | undefined) {
  if (text === undefined) return true;
  return text.includes(',') ? text.split(',').map(Number) : Number(text) || text;
}

/** Returns the bounds that a text such as "needs --slots 2 --nacks" names. */
function parseAdvice(text: string) {
  const options = [...text.matchAll(/--(\w+)(?: ([\w,]+))?/g)];
  return Object.fromEntries(options.map(([, name, value]) => [name, parseValue(value)]));
}

const findInReach = ({ properties }: AnySystem) =>
  properties.find(({ name }) => name === 'decision-in-reach')!;

describe.each<[string, (bounds: Any) => AnySystem, Any, typeof expectTrueOfLog, number]>([
  ['paxos', spec.paxos, spec.PaxosConfiguration, expectTrueOfPaxos, 1],
  ['multi-paxos', spec.multiPaxos, spec.MultiPaxosConfiguration, expectTrueOfLog, 2],
  ['plain-multi-paxos', spec.plainMultiPaxos, spec.PlainMultiPaxosConfiguration, expectTrueOfLog, 1],
  ['raft', spec.raft, spec.RaftConfiguration, expectTrueOfRaft, 1],
])('%s', (name, build, schema, expectTrue, weight) => {
  const validBounds = SMALL_BOUNDS[name]!.filter((bounds) => schema.safeParse(bounds).success);

  test('blames no correct role, and names what it cannot reach', async () => {
    const numRuns = weight * budget({ ci: 8, night: 100 });
    let finished = 0;
    const isTrue = fc.property(validBounds, async (bounds) => {
      const [report, sent] = await search(build(bounds));
      expect(report.properties.filter(({ verdict }) => verdict === 'violated')).toEqual([]);
      if (report.verdict !== 'holds') return;
      finished += 1;
      expectTrue(bounds, report, sent);
    });
    await fc.assert(isTrue, { numRuns });
    expect(finished).toBeGreaterThan(numRuns / 3);
  });

  test('gives options that are valid, and that remove their line', async () => {
    let followed = 0;
    for (const bounds of await fc.sample(validBounds, { numRuns: 100 })) {
      for (const line of build(bounds).covers.filter((each) => each.includes('(needs --'))) {
        const [part, advice] = line.split('(needs');
        expect(leavesOut(build({ ...bounds, ...parseAdvice(advice!) }), part!), line).toBe(false);
        followed += 1;
      }
    }
    expect(followed).toBeGreaterThan(10);
  });
});

test('the comparison notices a report that hides an unused slot', async () => {
  const bounds = { acceptors: 1, slots: 2, window: 1 };
  const [report, sent] = await search({ ...spec.multiPaxos(bounds), covers: ['2 slots'] });
  expect(() => expectTrueOfLog(bounds, report, sent)).toThrow('an unused slot is named');
});

test('snapshots do not move the window of a leader that is never deposed', async () => {
  const bounds = { acceptors: 1, leaders: 1, replicas: 1, ballots: 2, window: 1, snapshots: true };
  const [report, sent] = await search(spec.multiPaxos({ ...bounds, election: 'timely' }));
  expect(new Set(ofType(sent, 'accept').map(({ slot }) => slot))).toEqual(new Set([1]));
  expect(leavesOut(report, 'the slots after slot 1')).toBe(true);
  expect(report.reached.find(({ name }) => name === 'preempted')?.notApplicable).toBeDefined();
});

describe('decision-in-reach', () => {
  const timely = (bounds: object): AnySystem =>
    spec.multiPaxos({ acceptors: 1, election: 'timely', ...bounds });

  test.each([
    { slots: 1, ballots: [2, 1], crashes: 1 },
    { slots: 1, leaders: 3, crashes: 1 },
    { slots: 1, commands: 1, ballots: 2, crashes: 1, nacks: true },
    { window: 1 },
    { leaders: 1, replicas: 1, clients: 'r' },
    { leaders: 1, replicas: 1, window: 1, ballots: 2, reconfigure: 'a2' },
  ])('is skipped with %j, where it cannot hold, and its advice works', async (bounds) => {
    const system = timely(bounds);
    expect((await searchSystem(system)).verdict).toBe('holds');

    // `notApplicable` alone skips nothing, so a user's own property is still decided.
    const property = findInReach(system);
    const forced = { ...property, alwaysReachable: { ...property.alwaysReachable!, isSkipped: false } };
    expect((await searchSystem({ ...system, properties: [forced] })).verdict).toBe('violated');

    const isChanged = 'reconfigure' in bounds;
    const advised = timely({
      ...bounds,
      ...(isChanged ? { recovery: true } : parseAdvice(property.notApplicable!)),
    });
    const { properties } = await searchSystem(advised, {
      properties: [isChanged ? 'recovers' : property.name],
    });
    expect(properties.map(({ verdict, notApplicable }) => [verdict, notApplicable])).toEqual([
      ['holds', undefined],
    ]);
  });

  test('is not confirmed by the replay of a run that an earlier release has blamed', async () => {
    const configuration = { acceptors: 1, election: 'timely', leaders: 1, window: 1 };
    const system = timely(configuration);
    const report = await searchSystem({
      ...system,
      properties: [{ ...findInReach(system), notApplicable: undefined }],
    });
    const { status, stderr } = await synod('replay', temporaryFile('run.json', { ...report, configuration }));
    expect([status, stderr]).toEqual([
      2,
      expect.stringContaining('too within these bounds (needs --replicas 1'),
    ]);
  });

  test('is checked without nacks if only the last leader has a further ballot', async () => {
    const { properties } = await searchSystem(timely({ slots: 1, ballots: [1, 2], crashes: 1 }), {
      properties: ['decision-in-reach'],
    });
    expect(properties).toMatchObject([{ verdict: 'holds', outOfReach: {} }]);
  });
});
