/** `--diagram`: a counterexample as a Mermaid sequence diagram. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Counterexample } from '../../model-check/index.ts';
import { mutants } from '../../spec/mutants/index.ts';
import { renderMermaidDiagram } from '../../src/report/diagram.ts';
import { type AnySystem, buildSystem } from '../../src/systems/registry.ts';
import { type Diagram, readMermaid as read } from './mermaid.ts';
import { reportIn, root, synod, temporaryFolder } from './run.ts';

const senderOf = (step: Counterexample['steps'][number]) => (step.message as { from: string } | null)?.from;

function expectToTell(diagram: Diagram, { steps, property, facts }: Counterexample, system: AnySystem): void {
  const involved = new Set(steps.flatMap((step) => [step.actor, senderOf(step) ?? step.actor]));
  // One participant for each actor involved, once, in the order of the system.
  expect(diagram.participants).toEqual(
    system.actors.map((actor) => actor.name).filter((each) => involved.has(each)),
  );
  // Every receipt is an arrow with what is received, every other step a note; in the order of the steps.
  const arrows = diagram.lines.filter((each) => each.kind === 'arrow');
  expect(arrows).toEqual(
    steps
      .filter(({ message }) => message !== null)
      .map((step) => ({
        kind: 'arrow',
        from: senderOf(step),
        to: step.actor,
        text: system.show?.(step.message) ?? JSON.stringify(step.message),
      })),
  );
  const notes = diagram.lines.filter((each) => each.kind === 'note');
  const end = notes.pop();
  expect(notes).toEqual(
    steps
      .filter(({ message, changed }) => message === null || changed.length > 0)
      .map((step) => ({ kind: 'note', over: [step.actor], text: step.text })),
  );
  // The final note spans all participants.
  const { participants } = diagram;
  expect(diagram.lines.at(-1)).toBe(end);
  expect(end).toEqual({
    kind: 'note',
    over: [...new Set([participants[0], participants.at(-1)])],
    text: `${property} is violated: ${facts}`,
  });
}

const quick = mutants.filter(({ harmless, smallest }) => !harmless && (smallest.acceptors ?? 3) <= 2);

describe('the diagram', () => {
  test.each(quick)('of $name shows its counterexample', async ({ name: mutant, smallest }) => {
    const path = join(temporaryFolder(), 'story.mmd');
    const { counterexample } = reportIn(
      await synod('check', '--mutant', mutant, '--diagram', path, '--json'),
    );
    const { system } = buildSystem({ system: 'paxos', configuration: smallest, mutant }, String);
    expectToTell(read(readFileSync(path, 'utf8')), counterexample as Counterexample, system);
  });

  test('shows messages as JSON if the system has no show function', async () => {
    const path = join(temporaryFolder(), 'story.mmd');
    await synod('check', join(root, 'test/cli/fixtures/token-kept.ts'), '--diagram', path);
    expect(readFileSync(path, 'utf8')).toBe(
      [
        'sequenceDiagram',
        '  autonumber',
        '  participant north',
        '  participant east',
        '  Note over north: member north: pass on "pass"',
        '  north->>east: {"from":"north","to":["east"],"turn":1}',
        '  Note over east: member east: take on {"message":{"from":"north","to":["east"],"turn":1},"type":"receive"}',
        '  Note over north,east: one-holder is violated: north and east hold it',
        '',
      ].join('\n'),
    );
  });

  /** A one-step counterexample in which `actor` receives the text `said`. */
  const story = (actor: string, said: string): [Counterexample, AnySystem] => {
    const message = { from: actor, to: [actor], said };
    const step = {
      number: 1,
      actor,
      role: 'r',
      rule: 'say',
      event: { type: 'receive', message },
      message,
      sent: [],
      changed: [],
    };
    const changed = [{ actor, field: 'f', to: 1 }];
    const told: Counterexample = {
      property: 'p',
      statement: 's',
      length: 1,
      steps: [{ ...step, changed, text: said }],
      facts: said,
    };
    const system = {
      name: 's',
      covers: [],
      actors: [{ name: actor }],
      properties: [],
      show: (value: unknown) => (value as typeof message).said,
    };
    return [told, system as unknown as AnySystem];
  };

  test.each([
    ['a semicolon', 'one; two', 'one; two'],
    ['a number sign', 'issue #12; and #', 'issue #12; and #'],
    ['line breaks', 'one\ntwo\r\nthree', 'one\\ntwo\\r\\nthree'],
    ['tags', 'a <b> c', 'a <b> c'],
    ['directives and comments', '%%{init: {}}%% 5 % %% x', '%%{init: {}}%% 5 % %% x'],
    ['nothing', '', ''],
  ])('shows %s', (_, said, expected) => {
    const [told, system] = story('a1', said);
    const { lines } = read(renderMermaidDiagram(told, system));
    expect(lines.map((each) => each.text)).toEqual([expected, expected, `p is violated: ${expected}`]);
  });

  test.each(['a1', 'node 1', 'a-b', 'end', 'Loop', 'a:b', 'a,b', 'über', 'a->>b', 'lane1', '7', ''])(
    'shows an actor named %j under that name',
    (actor) => {
      const { participants, lines } = read(renderMermaidDiagram(...story(actor, 'hello')));
      expect(participants).toEqual([actor]);
      expect(lines).toEqual([
        { kind: 'arrow', from: actor, to: actor, text: 'hello' },
        { kind: 'note', over: [actor], text: 'hello' },
        { kind: 'note', over: [actor], text: 'p is violated: hello' },
      ]);
    },
  );

  test('shows only the last steps of a very long run, and says so', () => {
    const { system } = buildSystem({ system: 'paxos', configuration: {}, mutant: null }, String);
    const step = { actor: 'p1', event: null, message: null, changed: [], rule: null };
    const steps = Array.from({ length: 2000 }, (_, at) => ({
      ...step,
      text: `step ${at + 1}: ${'x'.repeat(80)}`,
    }));
    const source = renderMermaidDiagram(
      { property: 'agreement', length: 2000, steps, facts: 'two' } as never,
      system,
    );
    expect(source.length).toBeLessThan(50_000);
    const { lines } = read(source);
    expect(lines[0]?.text).toMatch(/^the first \d+ of 2000 steps are omitted to fit the diagram/);
    expect(lines.at(-2)?.text).toMatch(/^step 2000: /);
    expect(lines.length).toBeGreaterThan(300);
  });

  test('the parser used by these tests rejects invalid Mermaid', () => {
    const good = 'sequenceDiagram\n  autonumber\n  participant a1\n  a1->>a1: hello\n';
    expect(read(good).lines).toHaveLength(1);
    for (const bad of [
      good.replace('sequenceDiagram', 'sequence'),
      good.replace('hello', 'one; two'),
      good.replace('hello', 'issue #12'),
      good.replace('hello', 'a <b>'),
      good.replaceAll('a1', 'end'),
      good.replace('a1->>', 'a2->>'),
      good.replace('->>', '=>'),
      good.replace('a1->>', 'a 1->>'),
      `${good}hello\n`,
    ]) {
      expect(() => read(bad)).toThrow(/expected/);
    }
  });
});
