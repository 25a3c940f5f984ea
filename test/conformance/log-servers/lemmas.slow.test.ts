/** The field `votes`, and what the reports say about its lemmas. */
import { expect, test } from 'vitest';
import { assertMultiPaxosSample } from '../../../src/index.ts';
import { budget } from '../../budget.ts';
import { refusal, synod, temporaryFile } from '../../cli/run.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { check, SHAPED_SERVERS, sample, shaped, shiplog } from './servers.ts';

callAsFunctions(SHAPED_SERVERS, 'test/fixtures/programs/shiplog.mjs');

const LEMMAS = ['one-value-per-ballot', 'P2a', 'decided-is-chosen'];
const FEW = '--servers 3 --walks 5';
const listNames = ({ properties }: { properties: readonly { name: string }[] }) =>
  properties.map(({ name }) => name);

test.each([
  ['forgets-round leader', 'one-value-per-ballot', /voted for "\w+" in ballot (\d+), but .* in ballot \1$/],
  [
    'ignores-votes roles',
    'P2a',
    /s\d and s\d voted for .* in ballot \[\d,"s\d"\], which is a majority, but s\d voted/,
  ],
  [
    'counts-duplicates leader',
    'decided-is-chosen',
    /has decided "\w+", for which no majority .*: s\d voted for/,
  ],
])('the server "%s" violates %s, and the run replays', async (server, lemma, facts) => {
  const others = LEMMAS.filter((name) => name !== lemma).map((name) => `--skip-lemma ${name}`);
  const { status, report } = await sample(shaped(`${server} votes`), `--servers 3 ${others.join(' ')}`);
  expect([status, report.counterexample]).toMatchObject([
    1,
    { property: lemma, facts: expect.stringMatching(facts) },
  ]);
  expect(report.counterexample?.steps.some(({ text }) => text.includes(', and votes for '))).toBe(true);
  const replay = (words: string) =>
    synod('replay', temporaryFile('bug.json', report), '--server', shaped(words));
  expect((await replay(`${server} votes`)).status).toBe(1);
  // Without votes, the run cannot show the bug, although a walk that branches off from the run may.
  expect((await replay(server)).status).toBeOneOf([1, 3]);
});

test('a report says how to skip the lemma, and a skipped lemma hides no conflict', async () => {
  const server = shaped('ignores-votes textbook votes');
  expect((await check(server, '--servers 3')).stdout).toContain('add --skip-lemma P2a');
  await expect(assertMultiPaxosSample(server, { skipLemmas: ['P2a'] })).rejects.toThrow(
    'agreement is violated',
  );
});

test('a passing report names the lemmas that were checked, and those that were skipped', async () => {
  const { report } = await sample(shaped('none leader votes'), `${FEW} --skip-lemma P2a`);
  expect(report.scope?.sampled.join()).toContain('one-value-per-ballot and decided-is-chosen');
  expect(report.scope?.notChecked.join()).toContain('the lemma P2a, because you skipped it');
  expect(listNames(report)).not.toContain('P2a');
});

test.each([
  ['no server', []],
  ['only one of two programs', ['--server', `s1=${shaped('none leader votes')}`]],
])('if %s reports votes, no lemma counts as checked, and none can be selected', async (_, more) => {
  const run = (...options: string[]) =>
    synod(
      'check',
      'multi-paxos',
      '--server',
      shaped('none leader'),
      ...more,
      '--accept-sampled',
      ...FEW.split(' '),
      ...options,
    );
  const { status, stdout } = await run('--strict', '--json');
  const report = JSON.parse(stdout);
  expect([status, report.scope.notChecked.join()]).toEqual([0, expect.stringContaining('the field votes')]);
  expect(listNames(report).filter((name) => LEMMAS.includes(name))).toEqual([]);
  expect(refusal(await run('--property', 'P2a'))).toContain('not every server reports votes');
});

/** A server that decides its own commands, and answers with the given votes from then on. */
const reporting = (votes: string) =>
  `node '${temporaryFile(
    'server.cjs',
    `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { id, type, event } = JSON.parse(line);
      const step = event ? { decided: [[0, event.command]], votes: ${votes} } : {};
      console.log(JSON.stringify({ id, ...(type === 'hello' ? { protocol: 1, kind: 'stateful' } : step) }));
    });`,
  )}'`;

test.each([
  ['[]', 'decided-is-chosen', 'no server has reported a vote in that slot'],
  ['[[0, 1]]', 'well-behaved', 'expected [slot, ballot, command]'],
  ['[[0, { round: 1 }, null]]', 'well-behaved', 'expected a number, or a list'],
  ['[[0, "1.s1", null]]', 'well-behaved', 'expected a number, or a list'],
])('the votes %s violate %s, although the start had no such field', async (votes, property, facts) => {
  const { report } = await sample(reporting(votes), FEW);
  expect(report.counterexample).toMatchObject({ property, facts: expect.stringContaining(facts) });
});

test('a report claims no lemma if the field votes is always empty', async () => {
  const server = shaped('none leader empty-votes votes');
  const { status, report } = await sample(server, `${FEW} --skip-lemma decided-is-chosen`);
  expect([status, report.scope?.notChecked.join()]).toEqual([0, expect.stringContaining('the field votes')]);
  expect(report.scope?.sampled.join()).not.toContain('votes');
});

test.each(['', 'ticks', 'power-cuts'])(
  'a server that ships its whole log is not accused, with "%s"',
  async (words) => {
    const walks = budget({ ci: 40, night: 1500 });
    const { status, report } = await sample(
      shiplog(`correct votes ${words}`),
      `--walks ${walks} --strict --workers 1`,
    );
    expect([status, listNames(report)]).toEqual([0, expect.arrayContaining(LEMMAS)]);
  },
);
