/** What is derived from the table of options. */
import { expect, test } from 'vitest';
import { buildCheckRequest } from '../../src/cli/request.ts';
import { optionTable } from '../../src/cli/run-options.ts';
import { refusal, synod } from './run.ts';

test.each(['lab check', 'diff'] as const)(
  'synod %s offers no option that external programs rule out',
  (command) => {
    const offered = Object.values(optionTable).filter(({ commands }) => commands?.includes(command));
    expect(offered.length).toBeGreaterThan(5);
    expect(offered.filter(({ conflicts }) => conflicts?.externalProgram ?? conflicts?.server)).toEqual([]);
  },
);

test('synod lab check neither lists --itf nor blames --server for it', async () => {
  expect((await synod('lab', 'check', '--help')).stdout).not.toContain('--itf');
  expect(refusal(await synod('lab', 'check', '.', '--itf', 'run.json'))).toMatch(/unknown option '--itf'$/);
});

test.each(
  Object.entries({
    mutant: 'off',
    property: ['p'],
    diagram: 'f',
    itf: 'f',
    vector: 'f',
    open: true,
    verbose: true,
  }),
)('--variants refuses --%s', (name, value) => {
  expect(() => buildCheckRequest('./design.mjs', { variants: true, [name]: value })).toThrow(
    `--${name} cannot be combined with --variants: check a single variant with --mutant instead`,
  );
});
