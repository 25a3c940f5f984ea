import { expect, test } from 'vitest';
import { wrapHelpText, wrapWithHangingIndent } from '../../src/report/fit.ts';

test('wraps and indents lines between words, and ignores the width of color codes', () => {
  expect(wrapWithHangingIndent('  one two three', 11)).toEqual(['  one two', '    three']);
  expect(wrapWithHangingIndent('one two', 7)).toEqual(['one two']);
  expect(wrapWithHangingIndent('\u001b[31mone\u001b[39m two', 7)).toHaveLength(1);
  expect(wrapWithHangingIndent('unbreakable word', 5)).toEqual(['unbreakable', '  word']);
});

test('does not wrap lines without a terminal', () => {
  const line = 'word '.repeat(100);
  expect(wrapWithHangingIndent(line)).toEqual([line]);
  expect(wrapHelpText(line)).toBe(line);
});
