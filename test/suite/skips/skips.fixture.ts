/** Tests that are skipped for each reason, which ../skips.slow.test.ts counts. */
import { describe, test } from 'vitest';
import { needsShared, needsTool } from '../../needs.ts';

const pass = () => {};

test('has its tool', needsTool(process.execPath), pass);
test.runIf(false)('has no reason', pass);
test('reads shared data', needsShared, pass);
describe('a suite without its tool', needsTool('no-such-program'), () => {
  describe('an inner suite', () => {
    test.each([1, 2])('row %d', pass);
  });
});
