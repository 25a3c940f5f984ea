/** Input files in various encodings and formats are read like plain UTF-8, or rejected with a line number. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { InputError } from '../../src/support/input-error.ts';
import { parseJson } from '../../src/support/json.ts';
import { readJson, readJsonLines, readNonBlankLines, readText } from '../../src/support/read-input.ts';
import { budget } from '../budget.ts';
import { temporaryFolder } from '../cli/run.ts';

const utf16le = (text: string) => Buffer.from(text, 'utf16le');
const utf16be = (text: string) => utf16le(text).swap16();

/** Ways to save a text. */
const forms: Readonly<Record<string, (text: string) => Buffer>> = {
  'as it is': (text) => Buffer.from(text),
  'with a byte-order mark': (text) => Buffer.from(`\uFEFF${text}`),
  'UTF-16': (text) => utf16le(`\uFEFF${text}`),
  'UTF-16, big-endian': (text) => utf16be(`\uFEFF${text}`),
  'lines end with a carriage return': (text) => Buffer.from(text.replaceAll('\n', '\r')),
  'lines end as on Windows': (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
  'blank lines': (text) => Buffer.from(text.replaceAll('\n', '\n \n\n')),
  compressed: (text) => gzipSync(text),
  'all of it': (text) => gzipSync(utf16be(`\uFEFF${text.replaceAll('\n', '\r\n\r\n')}`)),
  'compressed in two parts': (text) => {
    const bytes = Buffer.from(text);
    const half = bytes.length >> 1;
    return Buffer.concat([gzipSync(bytes.subarray(0, half)), gzipSync(bytes.subarray(half))]);
  },
};

function saved(bytes: Buffer): string {
  const path = join(temporaryFolder(), 'input');
  writeFileSync(path, bytes);
  return path;
}

async function textsIn(path: string): Promise<string[]> {
  const lines: string[] = [];
  for await (const { text } of readNonBlankLines(path, 'lines')) lines.push(text);
  return lines;
}

describe.each(Object.keys(forms))('a file in the format: %s', (form) => {
  const save = forms[form]!;
  const records = [{ key: 'é€😀' }, { value: 'a\r\nb' }, { deep: [{ x: null }] }];
  const text = records.map((each) => `${JSON.stringify(each)}\n`).join('');

  test('gives the same lines and values', async () => {
    expect(await textsIn(saved(save(text)))).toEqual(text.trimEnd().split('\n'));
    expect((await readJsonLines(saved(save(text)))).map(({ value }) => value)).toEqual(records);
    expect(readJson(saved(save(JSON.stringify(records, null, 2))))).toEqual(records);
    expect((await readJsonLines(saved(save(JSON.stringify(records, null, 2)))))[0]?.value).toEqual(records);
  });

  test('gives the same lines wherever the chunk boundaries fall', async () => {
    await fc.assert(
      fc.property(fc.nat({ max: 9 }), fc.constantFrom('é', '€', '😀', '\u0a0d'), async (before, sign) => {
        // Files are read in chunks of 64 KiB.
        const lines = [`{${'-'.repeat(before)}`, sign.repeat(70_000), sign];
        const read = await textsIn(saved(save(lines.join('\n'))));
        expect(read.length === 3 && read.every((text, at) => text === lines[at])).toBe(true);
      }),
      { numRuns: budget({ ci: 2, night: 8 }), seed: 16 },
    );
  });
});

describe('input validation', () => {
  const nameless = (read: () => unknown) => {
    try {
      return read();
    } catch (error) {
      expect(error).toBeInstanceOf(InputError);
      return (error as Error).message.replace(/^.*?input: /, '');
    }
  };

  test('rejects Latin-1 text and names the line', async () => {
    const path = saved(Buffer.from('{"a":"b"}\n\n{"a":"café"}\n', 'latin1'));
    const expected = `line 3: "{\\"a\\":\\"caf\ufffd\\"}": expected text in UTF-8 or UTF-16`;
    expect(nameless(() => readText(path, 'text'))).toBe(expected);
    await expect(textsIn(path)).rejects.toThrow(expected);
  });

  test('names the line of an invalid byte in a later chunk, wherever a chunk splits a line ending', async () => {
    for (const indent of ['', ' ', '  ']) {
      const path = saved(Buffer.from(`${indent}${'a\r\n'.repeat(50_000)}café\r\n`, 'latin1'));
      await expect(textsIn(path)).rejects.toThrow('line 50001: "caf\ufffd": expected text in UTF-8');
    }
  });

  test('rejects UTF-16 that has no byte-order mark, or was appended to UTF-8', async () => {
    const expected = 'UTF-16 without a byte-order mark';
    expect(() => readText(saved(utf16be('{"a":1}')), 'text')).toThrow(`line 1: ${expected}`);
    const appended = Buffer.concat([Buffer.from('first\n'), utf16le('second\r\n')]);
    await expect(textsIn(saved(appended))).rejects.toThrow(`line 2: ${expected}`);
  });

  test('rejects a file that ends inside a character', async () => {
    await expect(textsIn(saved(Buffer.from('a\n€').subarray(0, -1)))).rejects.toThrow('line 2: ');
  });

  test('counts blank lines in the position of an error', async () => {
    await expect(readJsonLines(saved(Buffer.from('\n{\n\n"a" 1}')))).rejects.toThrow('line 4, column 5');
  });

  test('rejects a truncated gzip file', async () => {
    const path = saved(gzipSync('{"a":1}\n'.repeat(1000)).subarray(0, -12));
    expect(() => readText(path, 'text')).toThrow(
      new InputError(`cannot read ${path}: gzip: unexpected end of file (expected text)`),
    );
    await expect(textsIn(path)).rejects.toThrow('gzip: unexpected end of file');
  });

  test.each([
    ['{"a":1,}', "Quoted object key expected but got '}' at column 8"],
    ['{\n  "a": 1\n  "b": 2\n}\n', `Comma ',' expected after value but got '"' at line 3, column 3`],
    ['{"a":1,\n"b":{"c":1,"c":2}}', "Duplicate key 'c' encountered at line 2, column 13"],
    ['', 'JSON value expected but reached end of input at column 1'],
  ])('rejects %j and names the position', (text, problem) => {
    expect(nameless(() => readJson(saved(Buffer.from(text))))).toBe(`not JSON: ${problem}`);
  });

  test('agrees with JSON.parse on random valid and corrupted JSON', async () => {
    const json = fc.json({ depthSize: 'large', maxDepth: 3 });
    const edited = fc
      .tuple(json, fc.nat(), fc.constantFrom('', ',', '"', ':', '{', '}', '\\', '0', '\n', '\u0007'))
      .map(([text, at, by]) => text.slice(0, at % text.length) + by + text.slice((at % text.length) + 1));
    const seen = { read: 0, refused: 0 };
    await fc.assert(
      fc.property(fc.oneof(json, edited), (text) => {
        let expected: unknown;
        try {
          expected = JSON.parse(text);
        } catch {
          seen.refused += 1;
          expect(() => parseJson(text, 'here')).toThrow(/^here: not JSON: .*$/);
          return;
        }
        seen.read += 1;
        expect(parseJson(text, 'here')).toEqual(expected);
      }),
      { numRuns: 1000, seed: 16 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(100);
  });

  test('accepts a duplicate key with an equal value', () => {
    expect(parseJson('{"a":[1],"b":":","a":[1]}', 'here')).toEqual({ a: [1], b: ':' });
  });

  test('accepts 500 levels, and refuses more', () => {
    const nest = (pairs: number) => `${'[{"a":'.repeat(pairs)}1${'}]'.repeat(pairs)}`;
    expect(JSON.stringify(parseJson(nest(250), 'here'))).toBe(nest(250));
    expect(() => parseJson(`[${nest(250)}]`, 'here')).toThrow('here: nested too deeply');
    expect(() => parseJson(`${nest(20_000)}]`, 'here')).toThrow(InputError);
  });
});
