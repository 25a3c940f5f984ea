import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { canonicalSet, check } from '../../../model-check/internal.ts';
import { PaxosConfiguration, type PaxosSystem, paxos } from '../../../spec/index.ts';
import { demonstration, findMutant, type Mutant, mutants } from '../../../spec/mutants/index.ts';
import { findMutantCause } from '../../../src/conformance/mutant-causes.ts';
import { VectorLine } from '../../../src/conformance/paxos/vectors/format.ts';
import { computeResponse, type PaxosActor } from '../../../src/conformance/paxos/vectors/machine.ts';
import { reportIn, synod, temporaryFile } from '../../cli/run.ts';

/** Checks the requirements of a mutant in its smallest configuration, and finds the cause. */
async function explain(mutant: Mutant, changes: Partial<PaxosConfiguration> = {}) {
  const theirs = demonstration(mutant);
  const bounds = PaxosConfiguration.parse(mutant.smallest);
  const requirements = theirs.properties.filter(({ kind }) => kind === 'requirement');
  const report = await check(theirs, { properties: requirements.map(({ name }) => name) });
  const configuration = { ...bounds, ...changes } as unknown as typeof report.configuration;
  const recipe = { system: 'paxos', configuration, mutant: mutant.name };
  return {
    ours: paxos(bounds),
    theirs,
    cause: findMutantCause({ ...report, configuration }, theirs, recipe),
  };
}

/** The first step of a vector at which an actor does not send the expected messages, or -1. */
function failsAt(system: PaxosSystem, name: string, { steps }: VectorLine): number {
  const actor = system.actors.find((each) => each.name === name) as PaxosActor;
  let state: unknown = actor.initial;
  return steps.findIndex((step) => {
    const response = computeResponse(actor, state, step.type === 'restart' ? 'restart' : step.event);
    state = response.state;
    return canonicalSet(response.send) !== canonicalSet(step.send);
  });
}

test.each(mutants.filter(({ harmless }) => harmless === undefined))(
  '$name has a cause, and fails its test vector',
  async (mutant) => {
    const { ours, theirs, cause } = await explain(mutant);
    expect(cause?.answers).toHaveLength(1);
    const { actor, vector: written } = cause!.answers[0]!;
    const vector = VectorLine.parse(written);
    expect(failsAt(ours, actor, vector)).toBe(-1);
    // A lost write is not a response to an input, so no vector detects it.
    if (mutant.name !== 'send-before-write') expect(failsAt(theirs, actor, vector)).toBeGreaterThanOrEqual(0);
  },
);

test.each([
  ['own-value', 'p2', 7, 'should propose v1'],
  ['promise-not-durable', 'a1', 7, 'has forgotten what it must keep on disk'],
  ['send-before-write', 'a1', 6, 'restarts without its last write'],
  ['half-is-a-quorum', 'p2', 7, 'should wait until a quorum'],
  ['shared-ballots', 'p1', 4, 'should use only ballots of its own'],
  ['learner-believes-one', 'l1', 7, 'then learns v1'],
])('the cause of %s is %s in step %i', async (name, actor, step, words) => {
  const { cause } = await explain(findMutant(name)!);
  expect(cause?.answers).toMatchObject([{ actor, step, text: expect.stringContaining(words) }]);
});

test('reports the wrong response of a program as text, as JSON and as a test vector', async () => {
  const file = temporaryFile('wrong.jsonl', '');
  const program = 'python3 examples/python/acceptor_forgets.py';
  const args = ['check', '--acceptor', program, '--acceptors', '1', '--crashes', '1', '--vector', file];
  const words =
    'a1 crashes and restarts. a1 has forgotten what it must keep on disk: when it receives accept (1.p1, v1) from p1 in step 8, it sends accepted (1.p1, v1). a1 should refuse, because it has promised the higher ballot 1.p2.';
  const { stdout } = await synod(...args, '--verbose');
  const { guiltyAnswers: reported } = reportIn(await synod(...args, '--json'));
  expect(reported).toMatchObject({
    alone: true,
    answers: [{ actor: 'a1', role: 'acceptor', text: expect.stringContaining(words) }],
    others: [],
  });
  expect(stdout.replace(/\s+/g, ' ')).toContain(`Cause (step 7): ${reported?.answers[0]?.text}`);
  const vector = VectorLine.parse(JSON.parse(readFileSync(file, 'utf8')));
  expect(vector).toEqual(reported?.answers[0]?.vector);
  const { ours, theirs } = await explain(findMutant('promise-not-durable')!);
  expect([failsAt(ours, 'a1', vector), failsAt(theirs, 'a1', vector)]).toEqual([-1, vector.steps.length - 1]);
});

test('blames no response for a misbehaving program, or if quorums need not intersect', async () => {
  const silent = `${process.execPath} test/conformance/programs/misbehaving.mjs stateless 'no JSON'`;
  const args = ['check', '--acceptor', silent, '--acceptors', '1', '--json'];
  expect(reportIn(await synod(...args)).guiltyAnswers).toBeUndefined();
  expect((await explain(findMutant('own-value')!, { allowDisjointQuorums: true })).cause).toBeUndefined();
});
