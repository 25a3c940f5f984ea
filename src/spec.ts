/** The entry point `synod/spec` in Node. A browser gets spec/index.ts, which cannot look at files. */
import { assertCurrentBuild } from './support/stale-build.ts';

export * from '../spec/index.ts';

assertCurrentBuild(import.meta.url);
