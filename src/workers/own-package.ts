/** Lets a design import `synod` in a project that has not installed Synod, as with the GitHub Action. */
import { createRequire, type ResolveHookSync, registerHooks } from 'node:module';

/** A package can import itself by its name, so the hook resolves `synod` as if this file had imported it. */
const resolve: ResolveHookSync = (specifier, context, nextResolve) =>
  nextResolve(
    specifier,
    specifier.split('/')[0] === 'synod' ? { ...context, parentURL: import.meta.url } : context,
  );

let isRegistered = false;

/** Call this function before a user's module is loaded. The project's own copy of Synod takes precedence. */
export function provideOwnPackage(moduleUrl: string): void {
  // In a clone, register.mjs already maps the name to the sources.
  if (isRegistered || import.meta.url.endsWith('.ts')) return;
  try {
    createRequire(moduleUrl).resolve('synod');
  } catch {
    registerHooks({ resolve });
    isRegistered = true;
  }
}
