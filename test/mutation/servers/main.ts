/**
 * Checks every variant of the example Raft server with the built command, and fails if one is neither caught
 * nor listed in harmless.ts. Names as arguments select variants, and `--quick` skips the larger bounds.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { HARMLESS_VARIANTS } from './harmless.ts';
import { isCaught, judgeVariant, listVariants, type RunSynod } from './variants.ts';

const COMMAND = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));

const synod: RunSynod = async (...args) => {
  const { status, stdout } = spawnSync(process.execPath, [COMMAND, ...args], {
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
  return { status, stdout };
};

const { values, positionals } = parseArgs({
  options: { quick: { type: 'boolean' } },
  allowPositionals: true,
});
const variants = listVariants().filter(({ name }) => positionals.length === 0 || positionals.includes(name));
if (variants.length < positionals.length) throw new Error('some of the names are not those of variants');

const folder = mkdtempSync(join(tmpdir(), 'synod-variants-'));
const counts: Record<string, number> = {};
try {
  for (const variant of variants) {
    const { outcome, detail } = await judgeVariant(variant, synod, folder, { isQuickOnly: values.quick });
    const isListed = Object.hasOwn(HARMLESS_VARIANTS, variant.name);
    const isExpected = outcome === 'undecided' ? values.quick : isCaught(outcome) !== isListed;
    if (!isExpected) process.exitCode = 1;
    counts[outcome] = (counts[outcome] ?? 0) + 1;
    console.log([isExpected ? 'ok' : 'FAILED', outcome, variant.name, detail].join('\t'));
  }
} finally {
  rmSync(folder, { recursive: true });
}
console.log(`${variants.length} variants: ${JSON.stringify(counts)}`);
