/** The table of shapes and classic mistakes behind the figures of docs/verified.md. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { budget } from '../../budget.ts';
import { root } from '../../cli/run.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { sampleLogServers } from '../parts.ts';
import { callOptions, findViolation, SHAPED_SERVERS, sample, shaped } from './servers.ts';

callAsFunctions(SHAPED_SERVERS);

const words = (text: string) => text.split(/\s+/).filter(Boolean);

const MISTAKES =
  words(`vote-is-no-promise counts-old-promises counts-old-votes takes-first-vote takes-last-vote
  ignores-votes counts-duplicates forgets-promise forgets-votes forgets-round accepts-below-promise`);

/** Each shape has the mistakes that cannot be planted in it or do no harm there, and then those that only it can have. */
const SHAPES: readonly (readonly [shape: string, without?: string, also?: string])[] = [
  ['announcing'],
  ['textbook'],
  ['eager'],
  ['learners'],
  ['thrifty', 'vote-is-no-promise'],
  ['leader'],
  ['forwarding'],
  ['piggyback', '', 'commits-stale-vote'],
  ['rivals', 'forgets-round'],
  ['neighbours', '', 'commits-stale-vote'],
  ['roles', 'takes-first-vote'],
  ['calls', 'takes-first-vote'],
  ['sealed', 'takes-first-vote forgets-round'],
  ['announcing answers-wait'],
  ['leader fsync'],
  ['learners bytes'],
];
const CELLS = SHAPES.flatMap(([shape, without = '', also = '']) =>
  [...MISTAKES.filter((mistake) => !words(without).includes(mistake)), ...words(also)].map(
    (mistake) => `${mistake} ${shape}`,
  ),
);

/** These cells are the hardest to catch. Each has the size of cluster that shows it best. */
const HARD_CELLS = {
  3: {
    announcing: 'vote-is-no-promise counts-old-promises forgets-promise forgets-round accepts-below-promise',
    textbook: 'forgets-round',
    learners: 'counts-old-promises',
    thrifty: 'forgets-round',
    forwarding: 'vote-is-no-promise counts-old-promises counts-old-votes forgets-round',
    piggyback: 'forgets-round',
    neighbours: 'vote-is-no-promise counts-old-votes forgets-round',
    roles: 'vote-is-no-promise counts-old-votes forgets-round',
    calls: 'vote-is-no-promise forgets-round',
    'announcing answers-wait': 'vote-is-no-promise counts-old-promises counts-old-votes forgets-promise',
  },
  5: {
    thrifty: 'counts-old-votes',
    rivals: 'vote-is-no-promise counts-old-votes',
    calls: 'counts-old-votes',
  },
};

describe('without a mistake,', () => {
  const walks = budget({ ci: 30, night: 1500 });

  test.each([...SHAPES.map(([shape]) => `none ${shape}`), 'literal textbook', 'literal leader'])(
    'the server "%s" passes a strict check of its votes',
    async (server) => {
      const { status, warnings } = await sample(
        shaped(`${server} votes`),
        `--strict --workers 1 --walks ${walks}`,
      );
      expect([status, warnings]).toEqual([0, undefined]);
    },
  );

  test.each([
    'textbook fsync',
    'eager answers-wait',
    'thrifty group-commit',
    'roles fsync',
    'calls group-commit',
    'roles two-queues',
  ])('the server "%s" recovers, although its messages wait for a timer', async (server) => {
    const { status, warnings } = await sample(
      shaped(`none ${server}`),
      `--strict --workers 1 --walks ${walks}`,
    );
    expect([status, warnings]).toEqual([0, undefined]);
  });
});

test.each(
  Object.entries(HARD_CELLS).flatMap(([size, shapes]) =>
    Object.entries(shapes).flatMap(([shape, mistakes]) =>
      words(mistakes).map((mistake) => [`${mistake} ${shape}`, Number(size)] as const),
    ),
  ),
)('the default walks catch "%s" with %i servers', async (cell, size) => {
  expect(CELLS).toContain(cell);
  expect(await findViolation(shaped(cell), size, 0)).toMatch(/agreement|stability/);
});

test('the manual has the size of the table', () => {
  const guide = readFileSync(join(root, 'docs/verified.md'), 'utf8');
  expect(guide).toContain(`${CELLS.length} harmful bugs in ${SHAPES.length} differently built`);
});

describe.each(budget({ ci: [], night: [1, 2, 3, 4, 5] }))(
  'from seed %i, the default check catches',
  (seed) => {
    async function findProperty(server: string) {
      const { report } = await sampleLogServers({ commands: [shaped(server)], callOptions }, { seed });
      return report.counterexample?.property ?? 'nothing';
    }

    test.each(CELLS)('%s', async (cell) => {
      expect(await findProperty(cell)).toMatch(/agreement|stability/);
      expect(await findProperty(`${cell} votes`)).toMatch(/agreement|stability|one-value|P2a|is-chosen/);
    });
  },
);
