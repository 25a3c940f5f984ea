/** The explorer shows the very run that the check has found, with the check's verdict. */
import { describe, expect, test } from 'vitest';
import { answer } from '../../docs/.vitepress/site/answer.ts';
import { modulePaths, systemOf } from '../../docs/.vitepress/site/question.ts';
import { statusOf } from '../../docs/.vitepress/site/status.ts';
import type { CheckSpec } from '../../src/runs/check-spec.ts';
import { formatLink, parseLink } from '../../src/runs/link.ts';
import { followLink, linkToRun } from '../../src/runs/linked-run.ts';
import { systems } from '../../src/systems/registry.ts';
import { everyNth } from '../budget.ts';

const mutants = systems.flatMap(({ name: system, mutants }) =>
  mutants.filter(({ harmless }) => !harmless).map(({ name }): CheckSpec => ({ system, mutant: name })),
);
const examples = modulePaths
  .filter((path) => !path.endsWith('/two-phase-commit.ts'))
  .map((system): CheckSpec => ({ system }));
const stalls = { system: 'raft', mutant: 'refusal-ignored' };

/** Opens a link as the explorer does, but without its time limit. */
function open(text: string) {
  const link = parseLink(text);
  const { system } = systemOf(link.check);
  return { system, ...followLink(system, link) };
}

test('the comparison has the mutants of all systems', () => {
  expect(mutants.length).toBeGreaterThan(120);
});

const sample = everyNth(mutants, 8);

test.each([...mutants.filter((each) => sample.includes(each) || each.mutant === stalls.mutant), ...examples])(
  'the link to a counterexample has its steps and its verdict: %j',
  async (check) => {
    const { report, broken, link } = await answer(check);
    expect(report.verdict).toBe('violated');
    const { system, run, violation } = open(formatLink({ check, ...link }));
    expect(run.slice(1).map(({ step }) => step?.text)).toEqual(broken?.steps.map(({ text }) => text));
    const property = system.properties.find(({ name }) => name === broken?.property)!;
    expect(violation?.property).toBe(property.name);
    // The search and the replay describe an unreachable goal in different words.
    if (!property.alwaysReachable) expect(violation?.facts).toBe(broken?.facts);
    // Without the link's claim, the same steps must not earn a ✓ either.
    expect(statusOf(property, run.at(-1)!.violations).tone).not.toBe('holds');
  },
);

describe('a run that the explorer cannot confirm', () => {
  test('is an error if a step is not enabled', async () => {
    const { broken } = await answer(stalls);
    const steps = broken!.steps.map(({ actor, event }) => ({ actor, event: JSON.parse(event) }));
    expect(() =>
      linkToRun(systemOf(stalls).system, { steps: steps.with(3, steps.at(-1)!), property: broken!.property }),
    ).toThrow('the explorer cannot take step 4 of this run of 11 steps');
  });

  test.each([
    ['system=paxos&violates=agreement', 'the run in this link does not violate "agreement"'],
    ['system=paxos&violates=nonsense', 'the run in this link does not violate "nonsense"'],
    ['system=raft&mutant=refusal-ignored&violates=eventually-committed', 'does not violate'],
    ['system=raft&mutant=refusal-ignored&violates=eventually-committed&repeated=9', 'does not violate'],
    ['system=docs/examples/two-phase-commit-unrepaired.ts&violates=outcome-in-reach', 'does not violate'],
    ['system=paxos&step=-1', 'step: "-1": expected a whole number'],
  ])('is an error in the link %s', (text, message) => {
    expect(() => open(text)).toThrow(message);
  });
});
