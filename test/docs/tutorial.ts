/**
 * Runs the program of a tutorial, and compares the reports on the page with the real ones. Such a page has no console
 * blocks, because its reader edits the program between two commands.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { root, temporaryFolder } from '../cli/run.ts';
import { runInShell } from './console.ts';
import { expectTranscript } from './transcripts.ts';

/** @param fileName the name under which the reader saves the program */
export function readTutorial(path: string, fileName: string) {
  const page = readFileSync(join(root, path), 'utf8');
  const findBlocks = (language: string) =>
    [...page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms'))].map(
      ([, content = '']) => content,
    );
  const [program = ''] = findBlocks('js');
  const [diff = ''] = findBlocks('diff');
  const [, command = ''] = findBlocks('sh');
  const [violatedReport = '', holdsReport = ''] = findBlocks('text');
  const fixedProgram = program.replace(
    diff.replace(/^\+.*\n/gm, '').replace(/^./gm, ''),
    diff.replace(/^-.*\n/gm, '').replace(/^./gm, ''),
  );

  /** Runs the page's command in a folder that has only the program, and expects the verdict to be easy to find. */
  async function check(source: string, expectedStatus: number): Promise<string[]> {
    const folder = temporaryFolder();
    writeFileSync(join(folder, fileName), source);
    const { status, lines } = await runInShell(command, folder);
    expect(status, lines.join('\n')).toBe(expectedStatus);
    if (status === 0) expect(lines.length).toBeLessThanOrEqual(20);
    else expect(lines.slice(-10).join('\n')).toMatch(/^✗ violated/m);
    return lines;
  }

  async function expectReport(source: string, report: string, status: number): Promise<void> {
    const output = report.trimEnd().split('\n');
    expectTranscript({ page: path, after: '```text', output }, await check(source, status));
  }

  return { page, program, fixedProgram, violatedReport, holdsReport, check, expectReport };
}
