/** The EDN reader takes whatever Clojure's printer writes. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { EdnReader, type EdnValue, ednToString } from '../../src/histories/edn.ts';
import { budget } from '../budget.ts';

function read(text: string): EdnValue {
  const reader = new EdnReader('here');
  const forms = reader.read({ lineNumber: 1, text: `{:before 1, :value ${text}, :after 2}` });
  reader.end();
  expect(forms).toMatchObject([{ data: { before: '1', after: '2' } }]);
  return (forms[0]!.data as Record<string, EdnValue>)['value']!;
}

/** The text that Clojure prints, and the value that the reader must return for it. */
type Printed = readonly [text: string, value: EdnValue];

const CHARACTER_NAMES = new Map([
  ['\n', 'newline'],
  ['\t', 'tab'],
  [' ', 'space'],
  ['\b', 'backspace'],
  ['\f', 'formfeed'],
  ['\r', 'return'],
]);
const printString = (text: string) =>
  `"${text.replace(/["\\\n\t\r\f\b]/g, (sign) => JSON.stringify(sign).slice(1, -1))}"`;

const name = fc.constantFrom(
  ...Object.getOwnPropertyNames(Object.prototype),
  'a.b$c/d?',
  '<init>',
  '->',
  "x'",
);
const character = fc.constantFrom(...CHARACTER_NAMES.keys(), ...'tnru0"\\;,()[]{}#é');
const scalar = fc.oneof(
  fc.constantFrom<Printed>(
    ['nil', null],
    [':nil', 'nil'],
    ['##-Inf', '-Inf'],
    ['1/3', '1/3'],
    ['1.0E-5', '1.0E-5'],
  ),
  fc.bigInt().map((number): Printed => [`${number}N`, `${number}`]),
  name.chain((text) =>
    fc.constantFrom<Printed>([text, text], [`:${text}`, text], [`#'${text}`, `#'${text}`]),
  ),
  character.map((sign): Printed => [`\\${CHARACTER_NAMES.get(sign) ?? sign}`, sign]),
  fc
    .string({ unit: fc.oneof(character, fc.string({ unit: 'binary', maxLength: 1 })) })
    .map((text): Printed => [printString(text), text]),
);
const { printed } = fc.letrec<{ printed: Printed }>((tie) => ({
  // Without `size: 'max'`, fast-check leaves many of the nested collections empty.
  printed: fc.oneof(
    { depthSize: 'small' },
    scalar,
    fc
      .tuple(
        fc.constantFrom('[]', '()', '#object[]'),
        fc.array(tie('printed'), { maxLength: 4, size: 'max' }),
      )
      .map(
        ([brackets, items]): Printed => [
          `${brackets.slice(0, -1)}${items.map(([text]) => text).join(' ')}${brackets.at(-1)}`,
          items.map(([, value]) => value),
        ],
      ),
    fc
      .tuple(
        fc.constantFrom('', '#error ', '#shop.Reply', '#:shop'),
        fc.uniqueArray(fc.tuple(name, tie('printed')), {
          selector: ([key]) => key,
          maxLength: 4,
          size: 'max',
        }),
      )
      .map(
        ([tag, entries]): Printed => [
          `${tag}{${entries.map(([key, [text]]) => `:${key} ${text}`).join(', ')}}`,
          Object.fromEntries(entries.map(([key, [, value]]) => [key, value])),
        ],
      ),
  ),
}));

test('a printed value is read back', async () => {
  await fc.assert(
    fc.property(printed, ([text, value]) => {
      expect(JSON.stringify(read(text))).toBe(JSON.stringify(value));
    }),
    { numRuns: budget({ ci: 500, night: 10_000 }), seed: 2013 },
  );
});

test('equal sets and maps have the same text, and keys with the same text stay apart', () => {
  expect(ednToString(read('#{{:b 1 :a 2} 3}'))).toBe(ednToString(read('#{3 {:a 2 :b 1}}')));
  expect(Object.values(read('{:a 1, "a" 2}')!)).toEqual(['1', '2']);
});

test('patterns, old objects and strings with millions of escapes are read', () => {
  expect(read('[#"a\\"[" #<Socket Socket[addr=n1,port=1]>]')).toHaveLength(2);
  expect(read(`"${'\\n'.repeat(4e6)}"`)).toHaveLength(4e6);
});
