/**
 * Compares the translator with Node. The proof needs one thing of a translation: whatever Node computes for an
 * input must be among the results that the translation allows for that input.
 */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { isValue } from '../../scripts/proof/comparison.ts';
import { sortedLists } from '../../scripts/proof/log/stand-ins.ts';
import { fullLogProtocol, plainLogProtocol } from '../../scripts/proof/multi-paxos.ts';
import { paxosProtocol } from '../../scripts/proof/paxos.ts';
import { get } from '../../scripts/proof/protocol.ts';
import { RoleCode } from '../../scripts/proof/role-code.ts';
import { createScript, declareLiterals, declareUnknowns } from '../../scripts/proof/script.ts';
import { SETTINGS } from '../../scripts/proof/settings.ts';
import { createArbitrary, shapeOf } from '../../scripts/proof/translator/schemas.ts';
import { and, or, PRELUDE } from '../../scripts/proof/translator/terms.ts';
import type { Schema } from '../../scripts/proof/translator/values.ts';
import * as spec from '../../spec/index.ts';
import { budget, everyNth } from '../budget.ts';
import { root } from '../cli/run.ts';
import type { Any } from '../model-check/untyped.ts';
import { assertAll, valuesOf } from './comparison.ts';
import { readEdited } from './edits.ts';
import { fill, INPUT, OUTER_TEMPLATES, TEMPLATES, toFunction } from './programs.ts';
import { solve } from './solver.ts';

const TRANSLATOR = join(root, 'scripts/proof/translator');
const SEED = budget({ ci: 1, night: Math.floor(Date.now() / 86_400_000) });

describe('generated programs', async () => {
  const load = async (folder: string) =>
    Object.assign(
      {},
      ...(await Promise.all(
        ['program', 'schemas', 'operators'].map((name) => import(join(folder, `${name}.ts`))),
      )),
    );

  function translate({ Program, schemaOf, createArbitrary, call }: Any, expression: string) {
    const source = `import { z } from 'zod'; ${INPUT} export const run = ${toFunction(expression)};`;
    const program = new Program({ read: () => source });
    const schema: Schema = schemaOf(program.import('test.ts', 'Input'));
    const input = createArbitrary(program.paths, schema, 'input');
    const outcomes: Any[] = program.paths.explore(() => call(program.import('test.ts', 'run'), input));
    return { schema, input, outcomes, paths: program.paths };
  }

  /** Returns a script that is satisfiable if the translation allows Node's result. */
  function compare(translator: Any, [expression, actualInput]: readonly [string, Any]): string {
    const { input, outcomes, paths } = translate(translator, expression);
    const actual = new Function(`return ${toFunction(expression)}`)()(structuredClone(actualInput));
    const used = [...input.fields].filter(([name]) => new RegExp(`\\b${name}\\b`).test(expression));
    const body = assertAll(
      ...used.map(([name, field]) => isValue(field, actualInput[name])),
      or(...outcomes.map(({ facts, result }) => and(...facts, isValue(result, actual)))),
    ).join('\n');
    return [PRELUDE, declareLiterals(body), declareUnknowns(paths, body), body].join('\n');
  }

  const correct = await load(TRANSLATOR);
  const inputs = valuesOf(translate(correct, '0').schema, ['', 'a', 'b', 'toString']);
  // Each template is tried with plain holes and with nested templates.
  const samples = [
    { depth: 0, numRuns: budget({ ci: 5, night: 30 }) },
    { depth: 2, numRuns: budget({ ci: 1, night: 30 }) },
  ].flatMap(({ depth, numRuns }) =>
    [...Object.values(TEMPLATES).flat(), ...OUTER_TEMPLATES].map((template, index) =>
      fc.sample(fc.noBias(fc.tuple(fill(template, depth), inputs)), { numRuns, seed: SEED + index }),
    ),
  );
  const cases = (await Promise.all(samples)).flat();
  const correctScripts = new Set(cases.map((each) => compare(correct, each)));

  test("the translation allows Node's result", async () => {
    let confirmed = 0;
    for (const each of cases) {
      const { result } = await solve(compare(correct, each), 'code');
      expect(result, `seed ${SEED}: ${JSON.stringify(each)}`).not.toBe('unsat');
      if (result === 'sat') confirmed += 1;
    }
    expect(cases.length).toBeGreaterThan(400);
    expect(confirmed / cases.length).toBeGreaterThan(0.98);
  });

  const folder = mkdtempSync(join(tmpdir(), 'synod-translator-'));
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  afterAll(() => rmSync(folder, { recursive: true }));

  // biome-ignore format: one fault on each line
  const FAULTS: [name: string, module: string, before: string, after: string][] = [
    ['the empty string is truthy', 'operators', "not(equals(value.term, encodeText('')))", "'true'"],
    ['null is undefined', 'operators', 'left.kind === right.kind}`', 'isNullish(left) && isNullish(right)}`'],
    ['sums are exact', 'operators', 'isExact ? result', 'true ? result'],
    ['`<=` is `<`', 'operators', '`(${operator} ${termOf(left, kind)}', '`(${operator[0]} ${termOf(left, kind)}'],
    ['`||` is `??`', 'evaluate', "node.operator === '??'", "node.operator !== '&&'"],
    ['`?.` gives null', 'evaluate', 'scope) ?? UNDEFINED;\n      case', 'scope) ?? NULL;\n      case'],
    ['a spread keeps earlier fields', 'evaluate', '[...built.fields, ...spread.fields]', '[...spread.fields, ...built.fields]'],
    ['a computed key keeps its old value too', 'evaluate', 'not(hasKey(each, key))', "'true'"],
    ['a block has no scope', 'evaluate', 'enter(scope, node.body)', 'scope'],
    ['a loop takes the keys in reverse', 'evaluate', 'of target.fields.keys())', 'of [...target.fields.keys()].reverse())'],
    ['`Math.min` is `Math.max`', 'globals', "min: extreme('<')", "min: extreme('>')"],
    ['`every` is `some`', 'library', 'paths.every(elements', 'paths.some(elements'],
    ['`Array.from` skips index 0', 'globals', '(<= 0 ${index.name})', '(< 0 ${index.name})'],
    ['`find` looks only in the last part', 'library', 'elements.parts.find(isChosen)', 'elements.parts.at(-1)'],
    ['a part counts as one element', 'library', 'elements.parts.every(isSingle)', 'true'],
    ['the last branch of a fork is lost', 'paths', 'choice = count - 1', 'choice = count - 2'],
    ['nested callbacks share their variables', 'paths', '({ name, sort }) => this.createVariable(name, sort)', '(variable) => variable'],
    ['an unknown is the same for all elements', 'paths', 'this.bound = [...outer, ...variables]', 'this.bound = variables.filter(({ name }) => this.path === undefined)'],
    ['`slice` keeps all elements', 'library', 'return this.takeSome(elements)', 'return elements'],
    ['`at` finds nothing', 'library', '? this.findAny(elements)', '? UNDEFINED'],
    ['`flatMap` does not flatten', 'library', "result.kind === 'list' ?", 'false ?'],
    ['a spread makes `Math.max` a minimum', 'globals', '`(<= ${termOf(each', '`(>= ${termOf(each'],
    ['`Object.hasOwn` tests all keys', 'globals', 'paths.some(columnOf', 'paths.every(columnOf'],
    ['a set keeps its repetitions', 'evaluate', "'(= 0 0)'", "'true'"],
    ['the rest has all fields', 'evaluate', 'rest.delete(nameOf(property));', ''],
    ['a default replaces null', 'evaluate', "target.kind === 'undefined' ?", 'isNullish(target) ?'],
    ['a nullable field is never null', 'schemas', 'either(createFlag(), NULL,', "either('false', NULL,"],
  ];

  test('each fault replaces a text that occurs once', () => {
    for (const [name, module, before] of FAULTS)
      expect(readFileSync(join(TRANSLATOR, `${module}.ts`), 'utf8').split(before), name).toHaveLength(2);
  });

  test.each(everyNth(FAULTS, 2))(
    'the comparison notices a fault: %s',
    async (name, module, before, after) => {
      const copy = join(folder, name.replace(/\W/g, '').concat(`${before.length}`));
      cpSync(TRANSLATOR, copy, { recursive: true });
      const pieces = readFileSync(join(copy, `${module}.ts`), 'utf8').split(before);
      writeFileSync(join(copy, `${module}.ts`), pieces.join(after));
      const faulty = await load(copy);
      let isNoticed = false;
      for (const each of cases) {
        const script = compare(faulty, each);
        if (correctScripts.has(script)) continue;
        isNoticed = (await solve(script, 'code')).result === 'unsat';
        if (isNoticed) break;
      }
      expect(isNoticed).toBe(true);
    },
  );
});

describe('the rules', () => {
  const NAMES = ['a', 'b', 'c'];
  const QUORUMS = [
    spec.majorities(NAMES),
    {
      phase1: [['a'], ['b', 'c']],
      phase2: [
        ['a', 'b'],
        ['a', 'c'],
      ],
    },
  ];
  const FAMILY: Schema = { type: 'array', inner: { type: 'array', inner: { type: 'string' } } };
  const CONTEXT: Schema = {
    type: 'object',
    shape: new Map<string, Schema>([
      ...shapeOf(SETTINGS),
      ['id', { type: 'string' }],
      [
        'quorums',
        {
          type: 'object',
          shape: new Map([
            ['phase1', FAMILY],
            ['phase2', FAMILY],
          ]),
        },
      ],
    ]),
  };
  const sortBySlot = (entries: Any[]) =>
    [...new Map(entries.map((each) => [each.slot, each])).values()].sort((a, b) => a.slot - b.slot);

  // A contract says nothing about arbitrary states, so witnesses.slow.test.ts compares the other roles in a real run.
  const roles = [paxosProtocol, plainLogProtocol, fullLogProtocol].flatMap((protocol) =>
    protocol.roles.filter(({ contracts }) => !contracts).map((proof) => ({ protocol, proof })),
  );
  test.each(roles)("the translation of $proof.file allows Node's outcome", async ({ protocol, proof }) => {
    const role = (spec as Any)[proof.name];
    const code = new RoleCode(proof, readEdited());
    const [context, state] = [CONTEXT, code.getSchema('state')].map((schema) =>
      createArbitrary(code.paths, schema, 'input'),
    ) as Any[];
    if (proof.sortedField) sortedLists.add(get(state, proof.sortedField));
    const events = code
      .createEvents()
      .map(({ event }) => ({ event, steps: code.fire(context, state, event) }));
    const setting = { protocol, role: proof, code, order: code.defineOrder() };

    const inputs = fc.record({
      context: valuesOf(CONTEXT, NAMES, 1),
      quorums: fc.constantFrom(...QUORUMS),
      state: valuesOf(code.getSchema('state'), NAMES, 1),
      phase: fc.constantFrom('idle', 'prepare', 'lead'),
      isCurrent: fc.boolean(),
      event: valuesOf(code.getSchema('event'), [...NAMES, 'a:1:x'], 1),
    });
    const counts = new Map<string, number>();
    const confirmedRules = new Set<string | null>();
    for (const input of await fc.sample(fc.noBias(inputs), {
      numRuns: budget({ ci: 8000, night: 30_000 }),
      seed: SEED,
    })) {
      input.context.quorums = input.quorums;
      if ('phase' in input.state) input.state.phase = input.phase;
      // Most rules act only on a message of the current ballot.
      const { message = {} } = input.event;
      if (input.isCurrent && message.ballot) message.ballot = input.state.ballot ?? message.ballot;
      if (input.isCurrent && message.truncated) Object.assign(message, { first: 1, truncated: 0 });
      if (proof.sortedField) input.state.accepted = sortBySlot(input.state.accepted);
      const actual = spec.fire(role, input.context, input.state, input.event);
      // Steps that send nothing, one message or several get equal shares.
      const share = `${actual.rule} ${Math.min(actual.send.length, 2)}`;
      if (counts.set(share, (counts.get(share) ?? 0) + 1).get(share)! > budget({ ci: 1, night: 15 }))
        continue;

      const { event, steps } = events.find((each) => isValue(each.event, input.event) !== 'false')!;
      const outcomes = steps
        .filter(({ rule }) => rule === actual.rule)
        .map(({ condition, after, sent }) =>
          and(condition, isValue(after, actual.state), isValue(sent, actual.send)),
        );
      const given = [
        isValue(context, input.context),
        isValue(state, input.state),
        isValue(event, input.event),
      ];
      const { result } = await solve(createScript(setting, assertAll(...given, or(...outcomes))), 'code');
      expect(result, `seed ${SEED}: ${JSON.stringify(input)}`).not.toBe('unsat');
      if (result === 'sat') confirmedRules.add(actual.rule);
    }
    expect(confirmedRules).toEqual(new Set([...Object.keys(role.rules), null]));
  });
});
