/** Builds only the checker, without declarations, so that the GitHub Action needs few of the development dependencies. */
import { fileURLToPath } from 'node:url';
import { bundle } from '../bundle.ts';

await bundle(fileURLToPath(new URL('../../dist', import.meta.url)));
