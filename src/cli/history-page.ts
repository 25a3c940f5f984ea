import { PAGE_TITLE } from '../histories/page.ts';
import { assertWritable, findStandardStream, writeOutputOrExplain } from './files.ts';
import { assertSafeToOverwrite } from './protected-files.ts';

/**
 * Rejects a path for `--html` that cannot be written, or that names an existing file other than a page from
 * an earlier check.
 *
 * @param otherPaths the command's other files, which the page must not overwrite
 */
export function requireWritableHistoryPage(path: string, otherPaths: readonly string[]): void {
  assertWritable(path, otherPaths);
  if (!findStandardStream(path))
    assertSafeToOverwrite(path, 'a page of a history', (head) => head.includes(PAGE_TITLE));
}

/** Writes the HTML page that draws a non-linearizable history. Without a violation there is no page. */
export function writeHistoryPage(path: string, html: string | null): void {
  writeOutputOrExplain(path, html, 'violation to draw');
}
