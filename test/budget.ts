/** Whether this is the nightly suite, which tries more of the same: `npm run test:nightly`. */
export const nightly = process.env['SYNOD_NIGHTLY'] === '1';

/** A number of runs or a size: one value for CI, another for the nightly suite. */
export function budget({ ci, night }: { readonly ci: number; readonly night: number }): number {
  return nightly ? night : ci;
}

/** Every nth of them in CI, all at night. */
export function sampled<T>(all: readonly T[], nth: number): T[] {
  return all.filter((_, at) => nightly || at % nth === 0);
}

/** Cases that only the nightly suite has, to spread into a table of tests. */
export function atNight<T>(...cases: T[]): T[] {
  return nightly ? cases : [];
}
