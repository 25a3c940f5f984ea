import {
  IMPURITIES,
  prepareRepetition,
  type Recordings,
  type System,
  toExplored,
  toPlainSystem,
  type Warning,
  withFirstBuild,
} from '../../../model-check/internal.ts';
import { describeThrownValue } from '../../support/input-error.ts';
import { provideOwnPackage } from '../../workers/own-package.ts';
import { selectSystem } from '../select-system.ts';
import type { RealmRequest, RealmResult } from './fresh-realm.ts';
import { HostTraps } from './host-traps.ts';
import { findViteOfTest, importWithVite } from './vitest.ts';

type ModuleExports = Readonly<Record<string, unknown>>;

const traps = new HostTraps();

/** Counts the calls that would need an external program. The check of the programs repeats those calls itself. */
let programCallCount = 0;

function standInForProgram(): never {
  programCallCount += 1;
  throw new Error('the fresh realm starts no programs');
}

async function testModule({
  module,
  selection,
  name,
  recordings,
  programs,
}: RealmRequest): Promise<RealmResult> {
  const standIns = programs.length > 0 ? await import('./stand-ins.ts') : undefined;
  const select = (moduleExports: ModuleExports) => {
    const system = toPlainSystem(selectSystem(moduleExports, selection).system as System);
    return standIns?.withStandIns(system, programs, standInForProgram) ?? system;
  };
  // A design builds the selected parameters first here, so that a cache which ignores a parameter is not filled by
  // the default system again.
  const moduleExports = await withFirstBuild(selection, () => importModule(module));
  if (name === undefined) return await testSystem(select(moduleExports), recordings);

  // A system that the module does not export, such as the result of an exported function, cannot be tested.
  let result: RealmResult = { kind: 'omitted', reason: 'the system is not an export of its module' };
  for (const exported of new Set(Object.values(moduleExports))) {
    const system = findNamedSystem(() => select({ default: exported }), name, recordings);
    if (!system) continue;
    result = await testSystem(system, recordings);
    if (result.kind !== 'mismatch') break;
  }
  return result;
}

/** Returns the system that an export stands for, if that system has the name and the properties that were checked. */
function findNamedSystem(select: () => System, name: string, { searches }: Recordings): System | undefined {
  try {
    const system = select();
    const isDeclared = (checked: string) => system.properties.some((property) => property.name === checked);
    return system.name === name && searches.every(({ properties }) => properties.every(isDeclared))
      ? system
      : undefined;
  } catch {
    // The export is no system, or is a design with other parameters.
    return undefined;
  }
}

async function importModule(url: string): Promise<ModuleExports> {
  provideOwnPackage(url);
  try {
    return await import(url);
  } catch (error) {
    // Vitest loads more than Node does, such as enums, aliases, and `./rules.js` for `rules.ts`.
    const vite = findViteOfTest(url);
    if (!vite) throw error;
    return await importWithVite(vite, url);
  }
}

async function testSystem(system: System, { searches, explored }: Recordings): Promise<RealmResult> {
  const warnings = new Map<string, Warning>();
  let setsTimers = false;
  for (const search of searches) {
    const callLog = prepareRepetition(system, search);
    for (const call of search.calls) {
      const repeats = () => callLog.respondsAsRecorded(call);
      const programCallsBefore = programCallCount;
      const { result: isSame, used } = traps.watch(repeats);
      if (programCallCount > programCallsBefore) continue;
      for (const { feature, name, use, advice } of IMPURITIES) {
        if (!used.has(feature)) continue;
        const text = `${callLog.describeCall(call)}: the function ${use}`;
        if (!traps.passesAtExtremes(feature, repeats) && isSame)
          return { kind: 'refused', message: `${text}, and its result depends on that; ${advice}` };
        if (!warnings.has(name)) warnings.set(name, { name, text: `${text}; ${advice}` });
      }
      if (!isSame) return { kind: 'mismatch', call: callLog.describeCall(call) };
      setsTimers ||= used.has('timers');
    }
  }

  try {
    // The review of a protocol refuses a handler whose deferred work has an effect.
    if (setsTimers && explored)
      await traps.watch(() => system.reviewExploration?.(toExplored(explored))).result;
  } catch (error) {
    // The module may have its own copy of the package, whose SystemError is another class.
    if (!(error instanceof Error) || error.name !== 'SystemError') throw error;
    return { kind: 'refused', message: error.message };
  }
  return { kind: 'passed', warnings: [...warnings.values()] };
}

process.once('message', async (request: RealmRequest) => {
  const realm = await testModule(request).catch(
    (error: unknown): RealmResult => ({ kind: 'failed', reason: describeThrownValue(error) }),
  );
  process.send?.({ realm });
});
// The module may have started timers, which would keep this process alive after the check has ended.
process.once('disconnect', () => process.exit());
