/** Runs every command in the `console` blocks of the pages, and compares its output. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { withoutSlow } from '../budget.ts';
import { root } from '../cli/run.ts';
import { needsTool } from '../needs.ts';
import { createProjectWith, lookAlike, runInShell } from './console.ts';
import { documentsWithCommands, shownIn } from './documents.ts';
import { expectTranscript } from './transcripts.ts';

/** `npm run why` has no smaller size, and takes three CPU minutes. In CI, test/assurance/ makes its checks on samples. */
const isSlow = (command: string) => command.startsWith('npm run -s why');

const needsPython = needsTool('python3');

/** The commands of these pages check a file that the reader has saved. */
const SAVED_EXAMPLES: Record<string, string> = {
  'docs/your-own-design.md': 'payments.mjs',
  'docs/warnings.md': 'payments.mjs',
};

/** Several pages show the proof, which writes no file and so needs only one run. */
let proof: ReturnType<typeof runInShell> | undefined;
function run(command: string, folder: string) {
  if (command !== 'npm run -s prove') return runInShell(command, folder);
  proof ??= runInShell(command, folder);
  return proof;
}

for (const page of documentsWithCommands()) {
  const text = readFileSync(join(root, page), 'utf8');
  const shown = withoutSlow(shownIn(text), ({ command }) => isSlow(command));
  if (shown.length === 0) continue;
  describe(page, () => {
    const saved = SAVED_EXAMPLES[page];
    const folder = saved ? createProjectWith(saved) : lookAlike();
    for (const { line, command, output } of shown)
      test(`line ${line}: ${command}`, command.includes('python3') ? needsPython : {}, async () => {
        const after = text
          .split('\n')
          .slice(line - 1)
          .find((each) => !each.endsWith('\\')) as string;
        expectTranscript({ page, after, output }, (await run(command, folder)).lines);
      });
  });
}
