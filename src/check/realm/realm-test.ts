import { type FreshRealm, PurityTest } from '../../../model-check/internal.ts';
import type { ExternalRole } from '../../conformance/index.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { repeatInNewProcess } from './fresh-realm.ts';
import type { Source } from './source.ts';

/** @param roles the running programs that the system contains */
export const createRealm =
  (source: Source, roles: readonly ExternalRole[] = []): FreshRealm =>
  async (recordings) => {
    if (source.kind !== 'module') return { kind: 'omitted', reason: source.reason };
    // Such a check cannot hold, and it hides steps from the properties, which the realm would not do.
    if (roles.some(({ findings, kind }) => findings.length > 0 || kind === 'history'))
      return { kind: 'omitted', reason: 'the check ended before that test' };
    const programs = roles.flatMap(({ actors, hello }) =>
      actors.map((name) => ({ name, canRestart: !!hello.restart })),
    );
    return await repeatInNewProcess({ ...source.target, recordings, programs }, source.label);
  };

/** Creates the test of purity for one check of a user's system. */
export function createPurityTest(source: Source) {
  const test = new PurityTest();
  return {
    prepare: (system: AnySystem, roles: readonly ExternalRole[] = []): AnySystem =>
      test.attachTo(system, {
        realm: createRealm(source, roles),
        callsPrograms: roles.length > 0,
        hasStatefulBuild: source.kind === 'module' && source.hasStatefulBuild,
      }),
    addResultTo: test.addResultTo.bind(test),
  };
}
