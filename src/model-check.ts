/** The entry point `synod/model-check` in Node. A browser gets model-check/index.ts, which cannot look at files. */
import { assertCurrentBuild } from './support/stale-build.ts';

export * from '../model-check/index.ts';
export { check } from './check/check-function.ts';

assertCurrentBuild(import.meta.url);
