/** A verdict on programs claims only what was explored. */
import { expect, test } from 'vitest';
import { normalizeForLinks } from '../../../src/conformance/programs/normalize-messages.ts';
import { budget } from '../../budget.ts';
import { report } from '../../cli/run.ts';
import { fixturePath } from '../../fixtures.ts';

const acceptor = `node '${fixturePath('programs/memory-only-acceptor.mjs')}'`;

test.each([[['--acceptors', '1']], [['--acceptors', '1', '--crashes', '1', '--quick']]])(
  'an acceptor without restart is incomplete with %j, and no line claims its crash',
  async (bounds) => {
    const walks = budget({ ci: ['--walks', '20'], night: [] });
    const found = await report('paxos', '--acceptor', `${acceptor} silent`, ...bounds, ...walks);
    expect(found.verdict).toBe('incomplete');
    expect(found.namedWarnings?.map(({ name }) => name)).toContain('no-restart');
    const claims = found.covers.flatMap(
      (line) => /up to 1 crash, of (.*) at any point/.exec(line)?.[1] ?? [],
    );
    expect(new Set(claims)).toEqual(new Set(['p1 or p2']));
  },
);

test("a program's messages keep their order on a link, as those of an ordinary actor do", async () => {
  const design = fixturePath('programs/ordered-program.mjs');
  const { distinctStates } = await report(design, '--param', 'external=false');
  const found = await report(design);
  expect(found).toMatchObject({ verdict: 'holds', distinctStates });
  expect(found.covers).toContainEqual(expect.stringMatching(/^source is node /));
});

test('only the default network merges the copies of a message', () => {
  const messages = ['y', 'x', 'y'].map((type) => ({ type, from: 's', to: ['a', 'b', 'c'] }));
  const normalized = normalizeForLinks(messages as never, [{ to: 'a' }, { to: 'b', ordered: false }]);
  expect(normalized.map(({ type, to }) => `${to}${type}`).join(' ')).toBe('ay ax ay bx by by cx cy');
});
