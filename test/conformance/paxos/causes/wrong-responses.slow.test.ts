import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findMutant, type Mutant } from '../../../../spec/mutants/index.ts';
import { withWrongResponses } from '../../../../src/conformance/paxos/causes/versions.ts';
import { findWrongResponses } from '../../../../src/conformance/paxos/causes/wrong-responses.ts';
import { VectorLine } from '../../../../src/conformance/paxos/vectors/format.ts';
import { reportIn, synod, temporaryFile } from '../../../cli/run.ts';
import { demonstrated, failsAt } from './gallery.ts';

const wrong = async (name: string) => {
  const { run, ...versions } = await demonstrated(findMutant(name) as Mutant);
  return await findWrongResponses(versions, run);
};

test('finds a single wrong response in the messages, in the state or in a lost write', async () => {
  expect(await wrong('own-value')).toMatchObject({
    alone: true,
    responses: [{ step: 7, revealingInputs: [] }],
  });
  const forgets = await wrong('promise-not-durable');
  expect(forgets).toMatchObject({
    alone: true,
    responses: [{ step: 7, input: 'restart', losesLastWrite: false }],
  });
  expect(forgets?.responses[0]?.revealingInputs).toHaveLength(1);
  expect(await wrong('send-before-write')).toMatchObject({
    alone: true,
    responses: [{ losesLastWrite: true }],
  });
});

test('blames only one of two differing responses', async () => {
  const found = await wrong('half-is-a-quorum');
  expect(found).toMatchObject({ alone: true, responses: [{ actor: 'p2' }], others: [{ actor: 'p1' }] });
});

test('blames a set of responses if no single response causes the violation', async () => {
  expect(await wrong('shared-ballots')).toMatchObject({ alone: false, others: [] });
  expect((await wrong('shared-ballots'))?.responses).toHaveLength(3);
});

test('finds no wrong responses in the built-in roles', async () => {
  const { run, ...versions } = await demonstrated(findMutant('own-value') as Mutant);
  expect(await findWrongResponses({ ...versions, theirs: versions.ours }, run)).toBeUndefined();
});

test('reports the wrong response of a program as text, as JSON and as a test vector', async () => {
  const file = temporaryFile('wrong.jsonl', '');
  const program = 'python3 examples/python/acceptor_forgets.py';
  const args = ['check', '--acceptor', program, '--acceptors', '1', '--crashes', '1', '--vector', file];
  const words =
    'a1 receives prepare 1.p2 from p2. a1 crashes and restarts. a1 has forgotten what it must keep on disk: if it receives accept (1.p1, v1) from p1, it sends accepted (1.p1, v1). a1 should send nothing instead.';
  const { stdout } = await synod(...args, '--verbose');
  expect(stdout.replace(/\s+/g, ' ')).toContain(`Cause (step 7): ${words}`);
  const { guiltyAnswers: reported } = reportIn(await synod(...args, '--json'));
  expect(reported).toMatchObject({
    alone: true,
    answers: [{ actor: 'a1', role: 'acceptor', text: words }],
    others: [],
  });
  const vector = VectorLine.parse(JSON.parse(readFileSync(file, 'utf8')));
  expect(vector).toEqual(reported?.answers[0]?.vector);
  const { ours, theirs } = await demonstrated(findMutant('promise-not-durable') as Mutant);
  expect([failsAt(ours, 'a1', vector), failsAt(theirs, 'a1', vector)]).toEqual([-1, 2]);
});

test('blames no response if the violation is not caused by a difference from the built-in roles', async () => {
  const silent = `${process.execPath} test/conformance/programs/misbehaving.mjs stateless 'no JSON'`;
  const args = ['check', '--acceptor', silent, '--acceptors', '1', '--json'];
  expect(reportIn(await synod(...args)).guiltyAnswers).toBeUndefined();
  const { run, ...versions } = await demonstrated(findMutant('own-value') as Mutant);
  const report = { counterexample: run, configuration: { allowDisjointQuorums: true } };
  expect(await withWrongResponses(report as never, versions)).toBe(report);
});
