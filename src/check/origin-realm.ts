/** Gives the system that a test passes to `assertHolds` a fresh realm, if the system comes from a module of its own. */
import { existsSync, realpathSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { findOrigin, withFreshRealm } from '../../model-check/internal.ts';
import type { AnySystem } from '../systems/registry.ts';
import { createFreshRealm, REALM_VARIABLE } from '../workers/fresh-realm.ts';

const FILE_IN_FRAME = /^\s+at (?:.*? \()?(?:async )?(.+?):\d+:\d+\)?$/gm;

/** @param callerStack the stack trace of the call of `assertHolds` or `assertVariants` */
export function withRealmOfOrigin(system: AnySystem, callerStack: string | undefined): AnySystem {
  const origin = findOrigin(system);
  const [file] = listFiles(origin?.site.stack);
  if (!file || process.env[REALM_VARIABLE]) return system;
  // Loading a test or a script again would run it again.
  const running = [...listFiles(callerStack), ...toRealFiles(process.argv.slice(1, 2))];
  if (running.includes(file) || /\.(test|spec)\.[cm]?[jt]sx?$/.test(file)) return system;
  const selection = { mutant: null, parameters: origin?.parameters && { ...origin.parameters } };
  const target = { module: pathToFileURL(file).href, selection, name: system.name };
  return withFreshRealm(system, createFreshRealm(target, relative('.', file)));
}

/** Returns the files of the frames in a stack trace, innermost first. */
function listFiles(stack = ''): string[] {
  const places = [...stack.matchAll(FILE_IN_FRAME)].map(([, place]) => place as string);
  return toRealFiles(places.map((place) => (place.startsWith('file:') ? fileURLToPath(place) : place)));
}

const toRealFiles = (paths: readonly string[]) =>
  paths.filter((path) => existsSync(path)).map((path) => realpathSync(path));
