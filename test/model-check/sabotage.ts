/** A fixed list of random systems, on some of which a fault must be seen. */
import * as fc from 'fast-check';
import { canonical } from '../../model-check/json/canonical.ts';
import { byOracleWithin } from './compare.ts';
import { Additions, build, extended, most, type RandomSystem, Spec } from './random-system.ts';

/** Each with what the reference checker finds of it. */
export const systems = (await fc.sample(Spec, { seed: 7, numRuns: 180 })).flatMap((spec) => {
  const system = build(spec);
  const expected = byOracleWithin(system, most(spec, 120));
  return expected ? [{ system, expected }] : [];
});

/** The same with actions, several initial states and ordered links. */
export const extendedSystems = (
  await fc.sample(fc.tuple(Spec, Additions), { seed: 8, numRuns: 180 })
).flatMap(([spec, additions]) => {
  const system = extended(build(spec), additions);
  const expected = byOracleWithin(system, most(spec, 120));
  return expected ? [{ system, expected }] : [];
});

/** The first of the systems on which a run differs from what the reference checker found, or undefined. */
export async function firstSeen(
  run: (system: RandomSystem) => Promise<unknown>,
  among = systems,
): Promise<number | undefined> {
  for (const [at, { system, expected }] of among.entries()) {
    const seen = await run(system).catch((error: Error) => error.message);
    if (canonical(seen) !== canonical(expected)) return at;
  }
  return undefined;
}
