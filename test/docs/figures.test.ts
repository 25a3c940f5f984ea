/** Each caption of a figure is true of its run. */

import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { duel } from '../../docs/.vitepress/site/figures/duel.ts';
import { type Scene, stories } from '../../docs/.vitepress/site/figures/front.ts';
import { latecomer } from '../../docs/.vitepress/site/figures/latecomer.ts';
import { logScenes } from '../../docs/.vitepress/site/figures/log.ts';
import { overlap } from '../../docs/.vitepress/site/figures/majorities.ts';
import { Partition } from '../../docs/.vitepress/site/figures/partition.ts';
import type { VoteRow } from '../../docs/.vitepress/site/figures/picture.ts';
import { asVotes, sideBySide } from '../../docs/.vitepress/site/figures/raft.ts';
import { type Move, sandbox } from '../../docs/.vitepress/site/figures/sandbox.ts';
import type { Frame } from '../../docs/.vitepress/site/frame.ts';
import { subsets } from '../../spec/quorum.ts';
import { type Log, showLog } from '../../spec/raft/log.ts';
import { budget } from '../budget.ts';

/** For every frame, a claim of its caption and what its run must show. */
function expectClaims<F extends Frame>(
  frames: Iterable<F>,
  show: (frame: F) => unknown[],
  claims: Record<string, string>,
) {
  expect([...frames].map((frame) => [frame.caption, show(frame).join(' | ')])).toEqual(
    Object.entries(claims).map(([claim, shown]) => [expect.stringContaining(claim), shown]),
  );
}
const table = (rows: readonly VoteRow[]) =>
  rows.map(({ votes }) => votes.map((vote) => vote[0] ?? '-').join('')).join(' ');
const sets = (...sizes: number[]) => sizes.flatMap((size) => subsets(['a1', 'a2', 'a3', 'a4', 'a5'], size));
const TWICE = 'Sold twice: to Ann and Bo';

describe('the front page', () => {
  const show = ({ letters, rows, bar }: Scene) => [
    letters
      .filter(({ isLost }) => !isLost)
      .map(({ type, server, value = '' }) => `${type} ${server} ${value}`.trim()),
    table(rows),
    ...(bar.tone === 'open' ? [] : [bar.fact, bar.knowledge]),
  ];

  test('captions match the run with a late proposer', () =>
    expectClaims(stories()['own-value'], show, {
      'Ann asks': 'prepare a1,prepare a2 | ---',
      'Two of three': 'promise a1,promise a2 | ---',
      'votes for herself': 'accept a1 Ann,accept a2 Ann | ---',
      'before she knows': 'accepted a1 Ann,accepted a2 Ann | AA- | Ann has the seat | Nobody knows it yet',
      'server 2 reports its vote for Ann':
        'promise a2 Ann,promise a3 | AA- --- | Ann has the seat | Ann knows it',
      'wins a majority too': `accept a2 Bo,accept a3 Bo | AA- -BB | ${TWICE} | Ann and Bo got a yes`,
      'must back Ann, and learns':
        'accept a2 Ann,accept a3 Ann | AA- -AA | Ann has the seat | Ann and Bo know it',
    }));

  test('still shows the promise that a server has broken', () => {
    expect(stories()['accepts-lower'].at(-2)?.cards[1]?.note).toBe('promised Bo');
  });

  test('captions match the run with a delayed accept request', () =>
    expectClaims(stories()['accepts-lower'], show, {
      'is delayed': 'accept a1 Ann,accept a2 Ann | ---',
      'finds no votes': 'promise a2,promise a3 | --- ---',
      'Both vote for Bo': 'accepted a2 Bo,accepted a3 Bo | --- -BB | Bo has the seat | Bo knows it',
      'Server 2 breaks': `accepted a1 Ann,accepted a2 Ann | AA- -BB | ${TWICE} | Ann and Bo got a yes`,
      'Her one vote': 'accepted a1 Ann,nack a2 | A-- -BB | Bo has the seat | Bo knows it',
    }));
});

test('exactly the servers in both sets report Ann, and only large sets always overlap', () => {
  for (const voted of sets(0, 2, 3))
    for (const asked of sets(2, 3, 5)) {
      const { witnesses, pairs, caption, bar } = overlap(voted, asked);
      expect(witnesses).toEqual(voted.filter((id) => asked.includes(id)));
      expect(caption.includes('must be in both')).toBe(pairs.flat().every(({ shared }) => shared > 0));
      expect(caption.includes('No server')).toBe(witnesses.length === 0);
      expect(bar.tone).toBe(voted.length > 2 ? 'chosen' : 'open');
    }
});

describe('the latecomer', () => {
  test('is safe in both possible histories only with the highest-numbered proposal, for every quorum', () => {
    for (const asked of sets(3, 4, 5)) {
      expect(latecomer(asked, undefined, true)).toEqual(latecomer(asked));
      for (const choice of ['Ann', 'Bo', 'Cy']) {
        const [first, other] = [latecomer(asked, choice), latecomer(asked, choice, true)];
        expect(first.safe).toBe('Bo');
        expect(first.bar.tone).toBe(choice === 'Bo' ? 'chosen' : 'broken');
        for (const { caption, bar, rows } of [first, other]) {
          expect(/^(Safe|Lucky)/.test(caption)).toBe(bar.tone === 'chosen');
          expect(caption.includes('Bo had the seat')).toBe(rows[1]?.chosen === 'Bo');
        }
      }
    }
  });

  test('sees only what was reported', () => {
    expect(table(latecomer(['a1', 'a2', 'a3']).rows)).toBe('AA??? --B?? -----');
    expect(latecomer(['a3', 'a4', 'a5']).bar.fact).toBe('Bo has the seat');
    expect(latecomer(['a1', 'a2']).safe).toBeUndefined();
  });
});

test('dueling proposers have every accept request refused until Bo waits', () => {
  const calls = (boWaits: boolean) =>
    duel(boWaits)
      .filter(({ value }) => value)
      .map(({ ballot, value, reply, bar }) => `${ballot} ${value} ${reply} ${bar.tone}`);
  const start = ['1.p1 Ann refused open', '1.p2 Bo refused open'];
  expect(calls(false)).toEqual([...start, '2.p1 Ann refused open']);
  expect(calls(true)).toEqual([...start, '2.p1 Ann voted chosen', '3.p2 Ann voted chosen']);
});

test('the captions of the log figure match its run', () =>
  expectClaims(
    logScenes(),
    ({ rows, promise, trips, tripsIfAsking, bar }) => [
      `${rows.find(({ note }) => note === 'leads')?.id ?? 'nobody'} from ${promise.first}`,
      rows[1]?.votes
        .slice(5)
        .map((vote) => vote?.value ?? '-')
        .join(' '),
      `${trips.length}:${tripsIfAsking.length}`,
      bar.fact,
      bar.knowledge,
    ],
    {
      'Server 1 asks once': 's1 from 1 | - - - | 1:0 | No seat is booked yet | Nothing to know yet',
      'all learn': 's1 from 1 | - - - | 2:2 | 1 seat is booked | Servers 1, 2 and 3 know it',
      'each further booking': 's1 from 1 | - - - | 6:10 | 5 seats are booked | Servers 1, 2 and 3 know it',
      'Only 13A reaches server 2':
        'nobody from 1 | - 13A - | 7:12 | 13A is chosen, but waits for slot 6 | Nobody knows it yet',
      'from slot 6 on':
        's2 from 6 | - 13A - | 8:12 | 13A is chosen, but waits for slot 6 | Nobody knows it yet',
      'A no-op': 's2 from 6 | no-op 13A - | 9:14 | 6 seats are booked | Servers 2 and 3 know it',
      'slot 8, in one round trip':
        's2 from 6 | no-op 13A 12C | 10:16 | 7 seats are booked | Servers 2 and 3 know it',
    },
  ));

describe('a partition', () => {
  test('leaves the old leader with an entry that is later replaced', () => {
    const cluster = new Partition();
    const [, split, healed] = [0, 2, 0].map((cut) => cluster.book(cut).servers[0]);
    expect([split?.note, split?.entries[2]]).toEqual([
      'thinks it leads',
      { slot: 3, name: 'Ann', isLearned: false },
    ]);
    expect([healed?.note, healed?.entries[2]]).toEqual(['', { slot: 3, name: 'Bo', isLearned: true }]);
  });

  test('serves only the majority side and never chooses two values in a slot, for any split', async () => {
    const property = fc.property(
      fc.array(fc.integer({ min: 0, max: 5 }), { minLength: 8, maxLength: 12 }),
      (cuts) => {
        const cluster = new Partition();
        for (const cut of [0, ...cuts]) {
          const { clients, servers, bar } = cluster.book(cut);
          expect(clients.map(({ isWaiting }) => isWaiting)).toEqual([
            cut === 1 || cut === 2,
            cut === 3 || cut === 4,
          ]);
          expect(servers.filter(({ note }) => note === 'leads')).toMatchObject([{ isCutOff: false }]);
          expect(bar.knowledge === 'Every server knows it').toBe(cut % 5 === 0);
        }
        for (const { slot, value } of cluster.servers.flatMap(({ replica }) => replica.state.decided))
          expect(cluster.chosen(slot)).toEqual([value]);
      },
    );
    await fc.assert(property, { seed: 1, numRuns: budget({ ci: 6, night: 200 }) });
  });
});

describe('Raft', () => {
  const logs = (cards: readonly { log: Log; note: string }[]) =>
    cards.map(({ log, note }) => `${showLog(log)} ${note}`.trim());

  test('captions match the side-by-side run with Paxos', () =>
    expectClaims(sideBySide(false), ({ cards, paxos }) => [logs(cards), paxos.map(showLog)], {
      'Server 1 leads and stores Ann': 'Ann@1 leads,nothing,nothing | Ann@1,nothing,nothing',
      'stores Bo': 'Ann@1,nothing,Bo@2 leads | Ann@1,nothing,Bo@2',
      'renumbers her to 3': 'Ann@1 leads,Ann@1,Bo@2 | Ann@3,Ann@3,Bo@2',
      'overwrites her': 'Ann@1 down,Bo@2,Bo@2 leads | Ann@3,Ann@4,Ann@4',
    }));

  test('sells the seat twice only if entries of earlier terms are committed by counting', () => {
    const [right, broken] = [sideBySide(false), sideBySide(true)];
    expect(broken.map(({ cards }) => cards)).toEqual(right.map(({ cards }) => cards));
    expect(right.at(-1)?.bar.fact).toBe('Raft: nobody has the seat. Paxos: Ann');
    expect(broken.at(-1)?.bar.fact).toBe(TWICE);
  });

  test('captions match the run that shows entries as Paxos votes', () =>
    expectClaims(asVotes(), ({ cards, rows, bar }) => [logs(cards), table(rows), bar.knowledge], {
      'one vote in each': 'Ann@1,nothing,Bo@2 leads | A-- --B --- | Nothing to know yet',
      'ballot 3 is still empty': 'Ann@1 leads,Ann@1,Bo@2 | A-- --B --- | Nothing to know yet',
      'Ann is chosen': 'Ann@1 no-op@3 leads,Ann@1 no-op@3,Bo@2 | A-- --B AA- | Committed by server 1',
      'refuses to elect': 'Ann@1 no-op@3 down,Ann@1 no-op@3,Bo@2 | A-- --B AA- | Committed by server 1',
    }));
});

test('the same sandbox moves sell the seat twice only when a rule is switched off', () => {
  const deliver = (message: string) => ['a1', 'a2'].map((id) => ({ deliver: `${message} ${id}` }));
  const ask = (start: 'p1' | 'p2'): Move[] => [
    { start },
    ...deliver(`prepare 1.${start}`),
    ...deliver(`promise 1.${start}`),
  ];
  const crash = { toggle: 'a2' };
  const inTurn = [
    ...ask('p1'),
    ...deliver('accept 1.p1'),
    crash,
    crash,
    ...ask('p2'),
    ...deliver('accept 1.p2'),
  ];
  const late = [...ask('p1'), ...ask('p2'), ...deliver('accept 1.p2'), ...deliver('accept 1.p1')];
  expect(sandbox(inTurn, []).bar.fact).toBe('Ann has the seat');
  expect(sandbox(inTurn, ['own-value']).bar.fact).toBe(TWICE);
  expect(sandbox(late, []).bar.fact).toBe('Bo has the seat');
  expect(sandbox(late, ['accepts-lower']).bar.fact).toBe(TWICE);
  expect(sandbox([crash, ...late], []).bar.tone).toBe('open');
});

test('the text on the duel names the ballots of its figure', () => {
  const [, paragraph = ''] = /## The duel\n\n(.*)/.exec(readFileSync('docs/reading/index.md', 'utf8')) ?? [];
  const asked = duel(false).filter(({ request }) => request === 'prepare');
  expect(paragraph.match(/\d\.p\d/g)).toEqual(asked.slice(0, 4).map(({ ballot }) => ballot));
});
