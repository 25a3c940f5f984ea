/** Generates programs of the translator's subset, from templates with holes such as `#int`. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import * as fc from 'fast-check';

/** Every program gets these variables. Callbacks reuse the names `i` and `p`, so that they hide one another. */
export const INPUT = `
const Pair = z.strictObject({ k: z.int(), s: z.string() });
export const Input = z.strictObject({
  i: z.int(), j: z.int().min(0), s: z.string(), t: z.string(), flag: z.boolean(), p: Pair, maybe: Pair.nullable(),
  ints: z.array(z.int()), pairs: z.array(Pair), nested: z.array(z.array(z.int())),
  byInt: z.record(z.int().min(0), z.int()), byName: z.record(z.string(), z.int()),
});`;

const LEAVES = {
  int: ['i', 'j', 'p.k', '0', '1'],
  text: ['s', 't', 'p.s', "''", "'b'"],
  bool: ['flag', '(i < j)', '(s === t)'],
  pair: ['p', '({ k: j, s })'],
  maybe: ['maybe', 'maybe', 'null', 'undefined'],
  ints: ['ints', 'ints', '[i, j]'],
  pairs: ['pairs'],
  any: ['i', 's', 'flag', 'maybe'],
};

// biome-ignore format: related templates share a line
export const TEMPLATES: Record<keyof typeof LEAVES, string[]> = {
  int: [
    '(#int + #int)', '(#int - #int)', '(-#int)', '(#int + 9007199254740991 + 2 - 9007199254740991)',
    'Math.max(#int, #int)', 'Math.min(#int, #int, #int)', '(#bool ? #int : #int)', '(#int || #int)', '(#int ?? #int)',
    '#pair.k', '(#maybe?.k ?? #int)', '#text.length', '#ints.length', '[#int, #int].length', '(byInt[#int] ?? #int)',
    '#ints.reduce((last, i) => Math.max(last, i), #int)',
    '((i) => { if (#bool) return #int; else if (#bool) { const i = j; return #int; } return #int; })(#int)',
    '((p) => { const before = () => p.k; { const p = { k: 7 }; return before() + p.k; } })(#pair)',
    '(({ k: i }) => #int)(#pair)',
  ],
  text: [
    '(#bool ? #text : #text)', '#pair.s', '(#text || #text)', '(#maybe?.s ?? #text)', '`${#text} ${#int}`',
    '((table) => { for (const name in table) if (table[name]) return name; return s; })({ b: #bool, a: #bool, c: true })',
  ],
  bool: [
    '(#int < #int)', '(#int <= #int)', '(#int > #int)', '(#int >= #int)', '(#int === #int)', '(#text !== #text)',
    '(#text < #text)', '(#text >= #text)', '(#int === #text)', '(#maybe === null)', '(#maybe === undefined)',
    '(!#any)', '(#bool && #bool)', '(#bool || #bool)', '#ints.includes(#int)', '#ints.some((i) => #bool)',
    '#pairs.every((p) => #bool)', 'ints.some((a) => ints.some((b) => a < b))', 'ints.every((a) => ints.some((b) => a !== b))',
    'nested.some((inner) => inner.every((i) => #ints.includes(i)))', 'Object.keys(byName).includes(#text)',
    'nested.every((inner) => inner.length === 1)',
  ],
  pair: ['({ k: #int, s: #text })', '({ ...#pair, k: #int })', '({ k: #int, ...#pair })', '(#maybe ?? #pair)'],
  maybe: ['(#bool ? #pair : null)', '#pairs.find((p) => #bool)', '[p, ...pairs].findLast((p) => #bool)',
    '[p, ...pairs].find(({ k }) => k === p.k)', '(#maybe && #pair)'],
  ints: [
    '[...#ints, #int]', '#ints.filter((i) => #bool)', '#ints.map((i) => #int)', '#pairs.map((p) => p.k)',
    '[...#ints].sort((a, b) => a - b)', 'Array.from({ length: j }, (_, i) => #int)', 'Array.from({ length: i }, (_, i) => i)',
    'Object.values({ ...byInt, [j]: #int })', 'Object.values({ ...byName, [#text]: #int })', 'nested.map((inner) => inner.length)',
  ],
  pairs: ['#pairs.filter((p) => #any)', '#ints.map((i) => #pair)', '[#pair, ...#pairs]'],
  any: ['(#any && #any)', '(#any || #any)', '(#any ?? #any)', '#maybe?.s.length', '#pair.missing', '({ ...byInt, [j]: #int })'],
};

/** These templates are tried only as whole programs, and fill no holes. */
// biome-ignore format: related templates share a line
export const OUTER_TEMPLATES = [
  '#ints.at(-1)', '#ints.slice(#int)', '#pairs.slice(#int, #int)', '#ints.findLastIndex((i) => #bool)',
  '#ints.flatMap((i) => (#bool ? [i, #int] : #int))', 'nested.flatMap((inner) => inner)',
  'pairs.flatMap((a) => pairs.find((b) => b.k > a.k) ?? [])', 'Math.max(#int, ...#ints)', '[...new Set(#ints)].sort()',
  '[...new Set([i, i, #int])].length', '(({ k, ...rest }) => rest)(#pair)', '(({ x = #int }) => x)({ x: #maybe })',
  '(({ x = 1 }) => x)({ x: null })', '(({ x = 1 }) => x)(p)', 'Object.hasOwn(byName, #text)',
  '((table) => (Object.hasOwn(table, s) ? table[s] : null))({ ...byName, [#text]: #int })',
];

const HOLE = /#(\w+)/g;

/** Returns the expressions that result from a template, whose holes nest `depth` further templates at most. */
export function fill(template: string, depth: number): fc.Arbitrary<string> {
  const holes = [...template.matchAll(HOLE)].map(([, type]) => {
    const kind = type as keyof typeof LEAVES;
    const leaf = fc.constantFrom(...LEAVES[kind]).map((code) => (/^\d/.test(code) ? `(${code})` : code));
    return depth === 0
      ? leaf
      : fc.oneof(
          leaf,
          fc.constantFrom(...TEMPLATES[kind]).chain((inner) => fill(inner, depth - 1)),
        );
  });
  return fc.tuple(...holes).map((codes) => {
    const remaining = [...codes];
    return template.replace(HOLE, () => remaining.shift() as string);
  });
}

export const toFunction = (expression: string) =>
  `({ i, j, s, t, flag, p, maybe, ints, pairs, nested, byInt, byName }) => ${expression}`;
