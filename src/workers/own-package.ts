/** Lets a design import `synod` in a project that has not installed Synod, as with the GitHub Action. */
import nodeModule, { createRequire, type ResolveHook } from 'node:module';

/** A package can import itself by its name, so the hook resolves `synod` as if this file had imported it. */
const createHook =
  (parentURL: string): ResolveHook =>
  (specifier, context, nextResolve) =>
    nextResolve(specifier, specifier.split('/')[0] === 'synod' ? { ...context, parentURL } : context);

/** Node 20 has only `register`, which loads the hook in another thread, and which Node 26 deprecates. */
function registerHook(): void {
  const { registerHooks } = nodeModule as { registerHooks?: (hooks: { resolve: ResolveHook }) => void };
  const source = `export const resolve = (${createHook})(${JSON.stringify(import.meta.url)});`;
  if (registerHooks) registerHooks({ resolve: createHook(import.meta.url) });
  else nodeModule.register(`data:text/javascript,${encodeURIComponent(source)}`);
}

let isRegistered = false;

/** Call this function before a user's module is loaded. The project's own copy of Synod takes precedence. */
export function provideOwnPackage(moduleUrl: string): void {
  // In a clone, register.mjs already maps the name to the sources.
  if (isRegistered || import.meta.url.endsWith('.ts')) return;
  try {
    createRequire(moduleUrl).resolve('synod');
  } catch {
    registerHook();
    isRegistered = true;
  }
}
