/**
 * Compares the code and the reports in docs/first-bug.md with the real ones. The page has no console blocks,
 * because its reader edits the model between two commands.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, synod, temporaryFolder } from '../cli/run.ts';
import { expectTranscript } from './transcripts.ts';

const page = readFileSync(join(root, 'docs/first-bug.md'), 'utf8');
const fixedPath = join(root, 'docs/examples/lock-fixed.mjs');

/** Returns the contents of the page's fenced blocks in one language. */
function findBlocks(language: string): string[] {
  const blocks = page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms'));
  return [...blocks].map(([, content = '']) => content);
}

const [shownModel = ''] = findBlocks('js');
const [shownViolatedReport = '', shownHoldsReport = '', shownVariantsReport = ''] = findBlocks('text');

const dropOpeningComment = (source: string) => source.slice(source.indexOf('import {'));

/** Runs `synod new lock.mjs` in an empty folder, and returns the path of the model. */
async function createModel(): Promise<string> {
  const path = join(temporaryFolder(), 'lock.mjs');
  expect(await synod('new', path)).toMatchObject({ status: 0 });
  return path;
}

/** Makes the edit that the page's diff shows. */
function applyShownFix(source: string): string {
  const [diff = ''] = findBlocks('diff');
  const before = diff.replace(/^\+.*\n/gm, '').replace(/^./gm, '');
  const after = diff.replace(/^-.*\n/gm, '').replace(/^./gm, '');
  return source.replace(before, after);
}

async function expectReport(
  path: string,
  shownReport: string,
  expectedStatus: number,
  ...options: string[]
): Promise<void> {
  const { status, stdout } = await synod('check', path, '--strict', ...options);
  const printedLines = stdout.replace(/module .*lock\.mjs/, 'module lock.mjs').split('\n');
  const output = shownReport.trimEnd().split('\n');
  expectTranscript({ page: 'docs/first-bug.md', after: '```text', output }, printedLines);
  expect(status).toBe(expectedStatus);
}

test('the tutorial shows the model that synod new writes', async () => {
  expect(shownModel).toBe(dropOpeningComment(readFileSync(await createModel(), 'utf8')));
});

test('docs/examples/lock-fixed.mjs is the first model with the diff applied', () => {
  expect(dropOpeningComment(readFileSync(fixedPath, 'utf8'))).toBe(applyShownFix(shownModel));
});

test('the first check prints the counterexample that the tutorial shows', async () => {
  await expectReport(await createModel(), shownViolatedReport, 1);
});

test('the check after the fix holds, and prints the report that the tutorial shows', async () => {
  const path = await createModel();
  // `synod new` has imported its file, and Node caches modules by path, so the fix needs another folder.
  const editedPath = join(temporaryFolder(), 'lock.mjs');
  writeFileSync(editedPath, applyShownFix(readFileSync(path, 'utf8')));
  await expectReport(editedPath, shownHoldsReport, 0);
  await expectReport(editedPath, shownVariantsReport, 0, '--variants');
});
