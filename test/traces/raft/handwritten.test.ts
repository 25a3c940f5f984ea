/** Traces as people first write them: with missing parts, other spellings and mistakes in the format. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { budget } from '../../budget.ts';
import { folderForAll, refusal, synod } from '../../cli/run.ts';
import { chance } from '../corrupt.ts';
import { checkedRaft } from './checked.ts';
import { randomRun, THREE } from './cluster.ts';

const folder = folderForAll();
const header = { format: 'synod-trace/1', system: 'raft', servers: THREE };

function check(...lines: readonly unknown[]) {
  const path = join(folder, 'trace.jsonl');
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return synod('trace', 'check', path);
}

function step(actor: string, role: string, term: number, vote: unknown, fields: object = {}) {
  const event = 'message' in fields ? 'received' : 'stepped';
  return { event, actor, state: { role, term, vote, log: 0, commit: 0 }, ...fields };
}

const request = { type: 'request-vote', from: 's1', to: 's2', term: 1, lastIndex: 0, lastTerm: 0 };
const vote = { type: 'vote', from: 's2', to: 's1', term: 1, granted: true };
const campaigns = step('s1', 'candidate', 1, 's1', { sent: [request] });
const votes = step('s2', 'follower', 1, 's1', { message: request, sent: [vote] });
const wins = step('s1', 'leader', 1, 's1', { message: vote });
const election = [campaigns, votes, wins];

describe('a leader that receives a later term', () => {
  const later = { ...request, from: 's2', to: 's1', term: 2 };
  const stays = step('s1', 'leader', 1, 's1', { message: later });
  const lines = [...election, step('s2', 'candidate', 2, 's2', { sent: [later] }), stays];

  test('and stays leader is listed among the assumptions', () => {
    expect(checkedRaft([...lines, stays]).assumptions?.at(-1)).toMatch(
      /^line 6: the message counts as lost, because s1 receives term 2 and stays a leader in term 1.*first of 2/,
    );
  });

  test('and steps down in its next line is not listed', () => {
    const { assumptions } = checkedRaft([...lines, step('s1', 'follower', 2, null)]);
    expect(assumptions).toEqual(checkedRaft(election).assumptions);
  });
});

test.each([
  [step('s1', 'candidate', 2, 's1'), 'a leader must step down before it campaigns'],
  [step('s3', 'candidate', 1, null), 'without having voted for itself'],
])('says what is wrong with a campaign: case %#', (line, problem) => {
  const report = checkedRaft([...election, line]);
  expect(report.verdict).toBe('violated');
  expect(report.refusal?.because).toContain(problem);
});

describe('a trace with missing parts', () => {
  test.each([
    [[campaigns, wins], 'the log of s2 missing'],
    [election.map((line) => ({ ...line, sent: undefined })), 'the field "sent" missing'],
    [[campaigns, step('s2', 'follower', 1, 's1', { event: 'restarted' }), wins], 'before its first start'],
  ])('is incomplete: case %#', (lines, bound) => {
    expect(checkedRaft(lines)).toMatchObject({
      verdict: 'incomplete',
      refusal: { bound: expect.stringContaining(bound) },
    });
  });

  test.each([
    [[campaigns, wins, step('s1', 'follower', 1, null, { event: 'restarted' })], 'restarts with no vote'],
    [[campaigns, wins, campaigns, step('s2', 'follower', 0, null)], 's2 has not sent it'],
    [[campaigns, { ...wins, message: { ...vote, from: 's9' } }], 's9 has not sent it'],
  ])('is violated if no missing log can explain it: case %#', (lines, problem) => {
    expect(checkedRaft(lines)).toMatchObject({
      verdict: 'violated',
      refusal: { because: expect.stringContaining(problem) },
    });
  });

  test('is never violated if the run was correct', () => {
    for (let number = 0; number < budget({ ci: 10, night: 200 }); number++) {
      const lines = randomRun(chance(7, number), 200);
      for (const name of THREE)
        for (const isKept of [true, false]) {
          const report = checkedRaft(lines.filter(({ actor }) => (actor === name) === isKept));
          expect(report.verdict, `run ${number}: ${JSON.stringify(report.refusal)}`).not.toBe('violated');
        }
    }
  });
});

describe('the format', () => {
  const append = { type: 'append', from: 's1', to: 's2', term: 1, prevIndex: 0, prevTerm: 0, commit: 0 };
  const refused = { type: 'appended', from: 's2', to: 's1', term: 1, success: false };

  test('allows a repeated header, lists of recipients, and a refusal without an index', async () => {
    const toAll = { ...request, to: ['s2', 's3'] };
    const ended = await check(
      header,
      { ...campaigns, sent: [toAll] },
      header,
      { ...votes, message: toAll },
      step('s3', 'follower', 1, 's1', { message: { ...request, to: undefined } }),
      step('s2', 'follower', 1, 's1', { sent: [refused] }),
      step('s1', 'candidate', 1, 's1', { message: { ...refused, index: 0 } }),
    );
    expect(ended).toMatchObject({ status: 0 });
  });

  test('does not let a server receive a message for others', () => {
    const stolen = step('s3', 'follower', 1, 's1', { message: { ...request, to: ['s2'] } });
    expect(checkedRaft([campaigns, stolen]).refusal?.because).toBe('it receives a message addressed to s2');
  });

  test.each([
    [{ ...header, servers: ['s1'] }, 'a second header: expected the same header'],
    [{ ...wins, event: 'crashed' }, 'event: "crashed": expected one of "received", "restarted", "stepped"'],
    [step('s1', 'follower', 0, -1), "state.vote: -1: expected a server's name, or null"],
    [step('s1', 'follower', -1, null), 'state.term: -1: expected 0 or more'],
    [{ ...wins, state: undefined }, 'state: nothing: expected an object\n'],
    [{ ...wins, sent: [{ ...append, entries: [] }] }, 'entries: []: expected the number of entries'],
    [{ ...wins, sent: [{ ...refused, success: true }] }, 'index: nothing: expected the index up to which'],
  ])('has a plain error for a mistake: case %#', async (line, error) => {
    expect(`${refusal(await check(header, line))}\n`).toContain(error);
  });

  test('of Paxos allows a repeated header too', async () => {
    const paxos = {
      format: header.format,
      system: 'paxos',
      acceptors: ['a1'],
      proposers: ['p1'],
      learners: ['l1'],
    };
    const timesOut = { event: 'timed-out', actor: 'p1', value: 'v1' };
    const message = { type: 'prepare', from: 'p1', ballot: { round: 1, proposer: 'p1' } };
    const receives = { event: 'received', actor: 'a1', message };
    expect(await check(paxos, timesOut, paxos, receives)).toMatchObject({ status: 0 });
  });
});
