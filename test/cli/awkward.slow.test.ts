/** Passes text with special characters through every input, and parses every output to check the escaping. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { shellQuote } from '../../src/support/shell-quote.ts';
import { budget } from '../budget.ts';
import { readMermaid } from './mermaid.ts';
import { htmlTexts, junitTexts, markdownTexts, terminal, unescaped } from './readers.ts';
import { folderForAll, synod } from './run.ts';

/** Words that mean something to a terminal, a log, a page, a diagram, a shell, or to JavaScript. */
const words = [
  ...[
    '\n',
    '\r\n::error::',
    '##[error]',
    '##vso[x]',
    '##teamcity[x]',
    '\u001b[31m',
    '\u009b31m',
    '\u001b]0;t\u0007',
  ],
  ...[
    '\0',
    '\t',
    '\u007f',
    '\u0085',
    '\u2028',
    '\u202e',
    '\u2066',
    '\ufeff',
    '\uffff',
    '\ud800',
    '\udc00',
    '👩‍👩‍👧',
  ],
  ...['<b>', '</script>', '<!--', '-->', '&amp;', '&', '"', "'", ']]>', '<![CDATA['],
  ...[
    '|',
    '`',
    '```',
    '**',
    '_a_',
    '~~',
    '[l](x)',
    '![i](x)',
    '@user',
    '#1',
    'GH-1',
    ':+1:',
    '$x$',
    'www.a.org',
    'http://a.org',
  ],
  ...[';', '%%{init: {}}%%', '$$x$$', '#lt;', 'wrap:', 'style a:b#', 'end', '\\n', '\\', 'ﬂ°°60¶ß'],
  ...['__proto__', 'constructor', 'toString', ' ', '$(id)', '$&', '{}', 'a'],
];
const awkward = fc.oneof(
  fc.constantFrom(...words),
  fc
    .array(fc.oneof(fc.constantFrom(...words), fc.string({ unit: 'binary', maxLength: 3 })), { maxLength: 5 })
    .map((parts) => parts.join(''))
    .filter((text) => text !== ''),
);

/** Each word is tested alone before the random texts. */
const always = { examples: words.map((word): [string] => [word]) };

/** How many random texts follow them. */
const RANDOM = budget({ ci: 4, night: 20 });

const folder = folderForAll();
const at = (name: string) => join(folder, name);
const wellFormed = (text: string) => text.replace(/\p{Surrogate}/gu, '\ufffd');

let modules = 0;
/** Writes a module that exports a two-step system, which uses `text` for every name and description. */
function moduleOf(text: string): string {
  const path = at(`system-${++modules}.mjs`);
  writeFileSync(
    path,
    `const T = ${JSON.stringify(text)};
    const actor = (name, other, isFirst) => ({
      name, role: T, initial: { [T]: 0 },
      internal: (state) => (isFirst && state[T] === 0 ? [{ type: 'go', what: T }] : []),
      transition: (state, event) => {
        if (event.type === 'go') return { rule: T, state: { [T]: 1 }, send: [{ from: name, to: [other], [T]: T }] };
        if (event.type === 'receive' && state[T] === 0) return { rule: T, state: { [T]: 2, late: { [T]: T } }, send: [] };
        return { rule: null, state, send: [] };
      },
    });
    const fact = { name: T, of: [T], view: ({ state }) => state[T], combine: ([value]) => value };
    export default {
      name: T, covers: [T], actors: [actor('1' + T, T, true), actor(T, '1' + T, false)], rules: [T],
      properties: [{ name: T, kind: 'requirement', statement: T, clauses: [{ facts: [fact], check: (value) => (value === 2 ? T : undefined) }] }],
      coverageGoals: [{ name: '1' + T, statement: T, state: { facts: [fact], holds: (value) => value === 2 } }],
      describe: () => T,
    };`,
  );
  return path;
}

describe('special characters in a module', () => {
  test('are preserved in every output format', async () => {
    const results: { readonly text: string; readonly junit: string }[] = [];
    await fc.assert(
      fc.property(awkward, async (text) => {
        const module = moduleOf(text);
        const files = {
          diagram: at('d.mmd'),
          itf: at('t.itf.json'),
          junit: at('r.xml'),
          markdown: at('s.md'),
        };
        writeFileSync(files.markdown, '');
        const outputs = Object.entries(files).flatMap(([name, path]) => [`--${name}`, path]);
        const { status, stdout } = await synod('check', module, '--quiet', ...outputs);
        const [diagram, itf, junit, markdown] = Object.values(files).map((path) =>
          readFileSync(path, 'utf8'),
        );
        const same = unescaped(text);
        expect(status).toBe(1);
        expect(terminal(stdout)).toContain(`  => ${same}`);

        const { participants, lines } = readMermaid(diagram!);
        expect(participants.map(unescaped)).toEqual([`1${same}`, same]);
        expect(unescaped(lines[0]!.text)).toBe(same);

        const { words: said, code } = markdownTexts(markdown!);
        expect(said.map((each) => each.trim())).toContain(same.trim());
        expect(code).toEqual([diagram, stdout]);

        const run = JSON.parse(itf!);
        expect(run['#meta'].source).toBe(wellFormed(text));
        expect(new Set(run.vars).size).toBe(5);
        expect(Object.keys(run.states[2]).sort()).toEqual(['#meta', ...run.vars].sort());

        results.push({ text: same, junit: junit! });
      }),
      { ...always, numRuns: words.length + RANDOM, seed: 1 },
    );
    const read = junitTexts(results.map(({ junit }) => junit));
    for (const [at, { text }] of results.entries()) {
      const [[of, name, message, story] = []] = read[at]!;
      expect([of, name, message].map((each) => unescaped(each!))).toEqual([text, text, `violated: ${text}`]);
      expect(unescaped(story!.split('\n').at(-1)!)).toBe(`  => ${text}`);
    }
  });

  test('are preserved in a JSON report, which replays', async () => {
    const isHere = process.cwd();
    process.chdir(folder);
    try {
      await fc.assert(
        fc.property(awkward, async (text) => {
          const { stdout } = await synod('check', moduleOf(text), '--json');
          terminal(stdout);
          const { system, counterexample, properties } = JSON.parse(stdout);
          const same = wellFormed(text);
          expect([system, properties[0].name, counterexample.facts]).toEqual([same, same, same]);
          writeFileSync(at('found.json'), stdout);
          expect(await synod('replay', at('found.json'))).toMatchObject({ status: 1 });
        }),
        { ...always, numRuns: words.length + RANDOM, seed: 2 },
      );
    } finally {
      process.chdir(isHere);
    }
  });
});

test('refuses special characters in options and files with a one-line message', async () => {
  const file = at('options.json');
  await fc.assert(
    fc.property(awkward, async (text) => {
      writeFileSync(file, JSON.stringify({ [text]: text }));
      const asked = [
        ['check', `--property=${text}`, 'consensus'],
        ['check', `--mutant=${text}`],
        ['check', '--config', file],
        ['check', `--resume=${text}`],
        ['history', 'check', file],
      ];
      for (const args of asked) {
        const { status, stderr } = await synod(...args);
        expect(status).toBe(2);
        expect(terminal(stderr)).toHaveLength(1);
      }
    }),
    { numRuns: budget({ ci: 8, night: 20 }), seed: 3 },
  );
});

test('shows special characters in a history as plain text on its HTML page', async () => {
  // Each check starts a worker thread, so CI tries most words only together. An object inherits the three names.
  const texts = budget({ ci: [words.join(''), '__proto__', 'constructor', 'toString', 'a'], night: words });
  const pages: { readonly text: string; readonly page: string }[] = [];
  await fc.assert(
    fc.property(awkward, async (text) => {
      const line = (type: string, more: object) => `${JSON.stringify({ type, client: text, ...more })}\n`;
      const history = [
        line('invoke', { command: { op: 'set', key: text, value: text } }),
        line('return', { reply: { value: text } }),
        line('invoke', { command: { op: 'get', key: text } }),
        line('return', { reply: { value: `${text}?` } }),
      ];
      writeFileSync(at('history.jsonl'), history.join(''));
      const { status, stdout } = await synod(
        'history',
        'check',
        at('history.jsonl'),
        '--html',
        at('page.html'),
      );
      expect(status).toBe(1);
      terminal(stdout);
      pages.push({ text: unescaped(text), page: readFileSync(at('page.html'), 'utf8') });
    }),
    { examples: texts.map((text) => [text]), numRuns: texts.length + RANDOM, seed: 4 },
  );
  const read = htmlTexts(pages.map(({ page }) => page));
  const { tags } = read[pages.findIndex(({ text }) => text === 'a')]!;
  for (const [at, { text }] of pages.entries()) {
    expect(read[at]!.tags).toEqual(tags);
    expect(read[at]!.texts.map((each) => unescaped(each))).toContain(text);
  }
});

/** An acceptor that outputs all of the words, in the way that its first argument selects. */
const PROGRAM = `import { createInterface } from 'node:readline';
const [T, way] = [WORDS, process.argv[2]];
for await (const line of createInterface({ input: process.stdin })) {
  const { id, type, state } = JSON.parse(line);
  const answer = {
    hello: { protocol: 1, kind: 'stateless', restart: true },
    init: { state: { [T]: T } },
    restart: { state },
  }[type] ?? { 'a state': { state: { [T]: T + T }, send: [] }, 'a message': { state, send: [{ type: T }] }, 'an error': { error: T } }[way];
  if (answer) process.stdout.write(JSON.stringify({ id, ...answer }) + '\\n');
  else if (way === 'no JSON') process.stdout.write(T + '\\n');
  else { process.stderr.write(T); process.exit(3); }
}`;

test.each(['a state', 'a message', 'an error', 'no JSON', 'its last words'])(
  'escapes special characters from an external program: %s',
  async (way) => {
    const program = at('acceptor.mjs');
    writeFileSync(
      program,
      PROGRAM.replace('WORDS', () => JSON.stringify(words.join(' '))),
    );
    const command = [process.execPath, program, way].map(shellQuote).join(' ');
    const files = [at('f.md'), at('f.mmd')] as const;
    const outputs = ['--markdown', files[0], '--diagram', files[1], '--quiet'];
    const { status, stdout, stderr } = await synod(
      'check',
      '--acceptors',
      '1',
      '--acceptor',
      command,
      ...outputs,
    );
    expect(status).toBeLessThan(4);
    terminal(stdout + stderr);
    markdownTexts(readFileSync(files[0], 'utf8'));
    if (status === 1) readMermaid(readFileSync(files[1], 'utf8'));
  },
);
