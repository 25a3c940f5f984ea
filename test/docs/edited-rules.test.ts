/** The editable acceptor rules on the front page, and the verdicts for a reader's edits. */
import assert from 'node:assert/strict';
import { describe, expect, test } from 'vitest';
import { acceptorRules, checkRules, configuration } from '../../docs/.vitepress/site/edited-rules.ts';
import { rules, suggestions } from '../../docs/.vitepress/site/rules.ts';
import { check } from '../../model-check/index.ts';
import type { AcceptorRule } from '../../spec/acceptor.ts';
import { acceptor, paxos } from '../../spec/index.ts';
import { topologyOf } from '../../spec/model/configuration.ts';
import { paxosRoles } from '../../spec/model/system.ts';
import { mutants } from '../../spec/mutants/index.ts';
import { withAcceptor } from '../../spec/mutants/mutant.ts';
import { editorMutants, inexpressibleMutants } from './editor-mutants.ts';

describe('the unedited rules', () => {
  test('give the same response as the specification to every call', async () => {
    const shown = acceptorRules(rules);
    const both = (['1b', '2b'] as const).map((name): [string, AcceptorRule] => [
      name,
      (...asked) => {
        const answer = acceptor.rules[name]?.(...asked);
        // `expect` counts its calls, which would make the rule impure.
        assert.deepEqual(shown[name](...asked), answer);
        return answer;
      },
    ]);
    const report = await check(paxos(configuration, withAcceptor(paxosRoles, Object.fromEntries(both))));
    expect(report.verdict).toBe('holds');
    expect(report.questions).toBeGreaterThan(100);
  });

  test('hold, and show a run in which two ballots choose the same value', async () => {
    const { kind, sentence, story } = await checkRules(rules);
    expect({ kind, sentence }).toEqual({
      kind: 'holds',
      sentence:
        'At most one value is chosen, and one always can be, in all 120,057 states of 3 acceptors, one ballot for Ann and two for Bo, and no crashes.',
    });
    expect([story?.property, story?.bars.at(-1)?.fact]).toEqual(['chosen-twice', 'Ann is chosen']);
  });
});

test.each(suggestions)('$name: two values are chosen', async ({ rules: edited }) => {
  expect(edited).not.toBe(rules);
  const { kind, sentence, story } = await checkRules(edited);
  expect(kind).toBe('violated');
  expect(sentence).toBe('(1.p1, Ann) and (1.p2, Bo) are both chosen. It takes 14 steps (the shortest run).');
  expect(story?.bars.at(-1)?.tone).toBe('broken');
});

describe('the mutants for the test in the browser', () => {
  const rolesOf = (name: string) =>
    mutants.find((mutant) => mutant.name === name)?.roles?.(paxosRoles, topologyOf(configuration)) ??
    paxosRoles;

  test('include every unsafe mutant of the acceptor', () => {
    const unsafe = mutants
      .filter(({ harmless }) => !harmless)
      .map(({ name }) => name)
      .filter((name) => rolesOf(name).acceptor !== acceptor || rolesOf(name).acceptorWritesBehind);
    expect([...editorMutants.map(({ name }) => name), ...inexpressibleMutants].sort()).toEqual(unsafe.sort());
  });

  test.each(editorMutants)('respond as $name does', ({ name, code }) => {
    const [typed, original] = [acceptorRules(code), rolesOf(name).acceptor.rules];
    const context = { id: 'a1', tells: ['l1'], nacks: false };
    const ballots = [1, 2, 3].map((round) => ({ round, proposer: 'p1' }));
    const votes = [null, ...ballots.map((ballot) => ({ ballot, value: 'v1' }))];
    const states = [null, ...ballots].flatMap((promised) =>
      votes.map((accepted) => ({ promised, accepted })),
    );
    const listResponses = (some: typeof original | typeof typed) =>
      states.flatMap((state) =>
        ballots.flatMap((ballot) => {
          const request = { from: 'p1', to: ['a1'], ballot };
          return [
            some['1b']?.(context, state, { type: 'receive', message: { type: 'prepare', ...request } }),
            some['2b']?.(context, state, {
              type: 'receive',
              message: { type: 'accept', ...request, value: 'v1' },
            }),
          ];
        }),
      );
    expect(listResponses(typed)).toEqual(listResponses(original));
  });
});

test('rules do not hold if the large search is stopped', async () => {
  const stop = new AbortController();
  const { kind } = await checkRules(rules, { signal: stop.signal, onInterimVerdict: () => stop.abort() });
  expect(kind).toBe('incomplete');
});

describe('an edit', () => {
  const edit = (from: string, to: string) => {
    expect(rules).toContain(from);
    return checkRules(rules.replace(from, to));
  };

  test('that rejects too much is reported as useless', async () => {
    expect(await edit('state.promised) < 0', 'state.promised) <= 0')).toMatchObject({ kind: 'useless' });
  });

  test.each([
    ['promises only once', 'compareBallots(ballot, state.promised) <= 0', 'state.promised'],
    ['votes only once', 'state.promised) < 0', 'state.promised) < 0 || state.accepted'],
  ])('that %s is reported as useless, with a run that gets stuck', async (_, from, to) => {
    expect(await edit(from, to)).toMatchObject({
      kind: 'useless',
      sentence: expect.stringContaining('can get stuck'),
      story: { facts: 'ballot 1.p2 can never choose a value' },
    });
  });

  test('that invents a value is caught', async () => {
    const { sentence } = await edit(
      "type: 'accepted', ballot, value",
      "type: 'accepted', ballot, value: 'x'",
    );
    expect(sentence).toMatch(/^\(1\.p1, x\) is chosen; the values proposed are Ann\./);
  });

  test('with unbounded states stops at the state limit without a verdict', async () => {
    const vote = "accepted: { ballot, value } },\n    send: [{ type: 'accepted', ballot, value }]";
    const counts = "accepted: { ballot, value: state.accepted?.value + 'x' } }, send: []";
    expect(await edit(vote, counts)).toEqual({
      kind: 'incomplete',
      sentence: 'There is no verdict: the check was ended by the bound of 100000 states.',
    });
  });

  test.each([
    ['<= 0) return', '<= 0 return', /^Line 3 fails: /],
    [
      'prepare(state,',
      'prepare(state: State,',
      /^Line 2 fails: unexpected ":"\. The editor takes JavaScript/,
    ],
    ['state.accepted }', 'state.accepted as Vote }', /^Line 6 fails: .* takes JavaScript/],
    ['function prepare', 'type Round = number; function prepare', /^Line 2 fails: .* takes JavaScript/],
    ['value }],\n  };\n}', 'value }],\n  };\n}\n}', /^Line 18 fails: unexpected "}"\.$/],
    ['value }],\n  };\n}', 'value }],\n  };', /^Line 16 fails: the code ends too early/],
    ['ballot, value }],', 'ballot, valu }],', /^Line 15 fails: valu is not defined\.$/],
    [
      'accepted: state.accepted',
      'accepted: state.accepted.value',
      /^Line 6 fails: Cannot read properties of null/,
    ],
    ['function accept', 'function acept', /^The rules cannot run: accept is not defined\.$/],
    [
      'promised: ballot }',
      'promised: 5 }',
      /^The function prepare returns an invalid state\.promised \(5\): expected an object/,
    ],
    [
      "'accepted', ballot",
      "'nack', ballot",
      /^The function accept returns an invalid send\.0\.type \("nack"\): /,
    ],
  ])('%s -> %s is reported as an error in one sentence', async (from, to, sentence) => {
    expect(await edit(from, to)).toEqual({ kind: 'error', sentence: expect.stringMatching(sentence) });
  });
});
