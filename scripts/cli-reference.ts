/**
 * npm run cli-reference: generates docs/cli.md from the help texts of the commands. With --check, writes
 * nothing, and exits with 1 if the page is stale.
 */
import { renderCliPage } from './cli-page.ts';
import { writeOrCheck } from './generated.ts';

writeOrCheck('docs/cli.md', await renderCliPage(), 'cli-reference');
