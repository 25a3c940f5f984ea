/**
 * npm run pages: regenerates the generated parts of the Markdown pages, and their pictures.
 *
 *   PAGE...  regenerate only these pages, such as docs/cli.md
 *   --check  write nothing; exit with 1 if a file is stale
 */
import { readGeneratedFile, writeOrCheck } from '../generated.ts';
import { fillPage, listGeneratedPages } from './fill.ts';
import { drawPictures } from './pictures.ts';

const pages = listGeneratedPages();
const selectedPages = process.argv.slice(2).filter((argument) => argument !== '--check');
const unknownArgument = selectedPages.find((page) => !pages.includes(page));
if (unknownArgument !== undefined) {
  process.stderr.write(
    `npm run pages: ${unknownArgument}: expected --check or a page with generated parts\n`,
  );
  process.exit(2);
}

for (const [path, svg] of drawPictures()) writeOrCheck(path, svg, 'pages');
for (const page of selectedPages.length > 0 ? selectedPages : pages)
  writeOrCheck(page, await fillPage(page, readGeneratedFile(page)), 'pages');
