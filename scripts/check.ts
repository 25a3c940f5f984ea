/** npm run check: `synod suite`, bundled as it ships. That takes less time than loading the sources in each thread. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundleAsPackage } from './bundle.ts';

const folder = mkdtempSync(join(tmpdir(), 'synod-check-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const main = await bundleAsPackage(folder).catch(({ message }: Error) => {
  // Not with exit status 1, which says that the suite has failed.
  console.error(message);
  process.exit(2);
});
process.argv.splice(1, 1, main, 'suite');
await import(pathToFileURL(main).href);
